# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One life cycle: runs commands, keeps what the operator knows, and applies the oracle."""

from __future__ import annotations

import contextlib
import itertools
import json
import shutil
import subprocess
import textwrap
import time
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from pathlib import Path
from typing import TextIO

from etcd_testbed import waiting

from . import faults, oracle
from .copies import Copies, Encryption
from .ledger import Ledger
from .probe import PKI, copies_in
from .site import CLIENT, RUN_SECONDS, Command, LifeSite, Outcome
from .state import JOBS, State, doubts, issuer_of, observe, problems

FRESH_SECONDS = 0.1
"""The maximum age at which an observation is reused as the state before a run."""
SETTLING_SECONDS = 8
"""The time allowed for an election, or for systemd's delay before it restarts a member."""


class LifeCycleAborted(Exception):
    """The early end of a life cycle, after a violation that makes further steps meaningless."""


@dataclass(frozen=True)
class Backup:
    """A backup file, the keys that it must contain, and the cluster's root password, version and ID at that time."""

    path: Path
    keys: set[str]
    password: str
    version: str
    cluster_id: int | None

    @property
    def revision(self) -> int:
        return json.loads(Path(f"{self.path}.json").read_text())["revision"]


class Life:
    """One cluster's life cycle: its hosts, their last observed state, the operator's knowledge and the violations."""

    def __init__(self, site: LifeSite, log: TextIO) -> None:
        self.site, self._log = site, log
        self.ledger = Ledger()
        self.encryption = Encryption()
        self.violations: dict[tuple[str, str], None] = {}
        self.backups: list[Backup] = []
        self.kept_until: dict[str, set[str]] = {}
        """The keys that had been acknowledged at each Raft index to which the operator has returned."""
        self.interrupted: Command | None = None
        self.is_edited = False
        """Whether the inventory has changes that no deployment has applied."""
        self.is_installed = False
        self.is_writing = False
        self.labels = itertools.count(1)
        self.crashed: set[str] = set()
        """The hosts whose member was killed repeatedly, and not restarted on purpose since."""
        self.password = site.passwords[0]
        """The newest root password that the cluster has accepted."""
        self._certificates: dict[str, str] = {}
        """A client certificate and key for each CA that was ever in use."""
        self._retired: dict[str, str] = {}
        self._checked: Outcome | None = None
        self.state, self._observed_at = observe(site, {}), 0.0

    def log(self, text: str, depth: int = 0) -> None:
        print(textwrap.indent(text.strip("\n"), "    " * depth), file=self._log, flush=True)

    def report(self, violations: Iterable[tuple[str, str]]) -> None:
        """Records and logs each new violation, which is a property's name and a message."""
        for violation in (violation for violation in violations if violation not in self.violations):
            self.violations[violation] = None
            self.log("VIOLATION of {}: {}".format(*violation))

    @property
    def problems(self) -> list[str]:
        """The reasons why the members, the client or the timers do not work. Empty if all of them do."""
        crashes = [f"{host} has crashed repeatedly" for host in self.site.group if host in self.crashed]
        return [*problems(self.site, self.state, self.ledger.cluster_id), *crashes]

    @property
    def is_calm(self) -> bool:
        """Whether everything works and matches the inventory, and no change is unfinished."""
        return not (self.problems or self.is_edited or self.interrupted or self._doubts)

    @property
    def lacks_at_most_a_minority(self) -> bool:
        """Whether the cluster has quorum and no problem or pending change, apart from lost hosts."""
        if self.is_edited or self.interrupted or not self.state.cluster(self.ledger.cluster_id):
            return False
        if self.site.lost.isdisjoint(self.site.group):
            return self.is_calm
        return all(problem.split()[0] in self.site.lost for problem in self.problems)

    @property
    def _doubts(self) -> list[str]:
        """The unfinished or risky conditions for which `check` may fail although everything works."""
        return [] if self.problems else list(doubts(self.site, self.state, self.ledger.cluster_id))

    def changed(self) -> None:
        """Observes the hosts again, and discards the cached result of `check`.

        Call this after anything other than a playbook run has changed the hosts or the controller's directory.
        """
        self._checked = None
        self.observe()

    def observe(self) -> State:
        """Probes the hosts, verifies data and credentials, and returns the state. Data loss aborts the life cycle."""
        self.state, self._observed_at = observe(self.site, self._retired), time.monotonic()
        if data_problems := list(self.ledger.record(self.state, self.site.group)):
            self.report(("data", text) for text in data_problems[:1])
            raise LifeCycleAborted
        serving, passwords = self.state.serving(self.ledger.cluster_id), self.site.passwords
        self.report(oracle.retired_credentials_are_rejected(serving, passwords[: passwords.index(self.password)]))
        for host, member in serving.items():
            self.password = max(self.password, member["password"] or "")
            certificate, key = (self.state.hosts[host]["pem"][f"{PKI}/client.{kind}"] for kind in ("crt", "key"))
            self._certificates.setdefault(issuer_of(certificate), certificate + key)
        return self.state

    def wait_for(self, condition: Callable[[], object], seconds: float) -> None:
        """Observes the hosts until the condition holds or the time is up. The next `check` judges the result."""

        def remaining_problems() -> str | None:
            self.observe()
            return None if condition() else ", ".join(self.problems)

        with contextlib.suppress(waiting.NotInTime):
            waiting.until("the cluster to settle", remaining_problems, seconds)

    def run(self, command: Command) -> Outcome:
        """Runs a playbook, and reports the properties that the run has violated."""
        is_fresh = time.monotonic() - self._observed_at < FRESH_SECONDS
        before = self.state if is_fresh and self.state.hosts.keys() == {CLIENT, *self.site.observed} else self.observe()
        ca_files, backups = self.site.ca_files(command.copy), self.site.backups(command.copy)
        copies = self._backup_copies(command.copy)
        plan = self._plan_of(command)
        kept_keys = self._keys_kept_by(command)
        earlier_consent = self.ledger.consent(kept_keys) if kept_keys is not None else None
        required = kept_keys if command.playbook == "recover" and kept_keys is not None else self.ledger.required
        outcome = self._run_and_log(command)
        if outcome.was_killed:
            waiting.until("the modules of the killed run to end", self._hosts_running_modules, RUN_SECONDS)
        new_backups = [path for path in self.site.backups(command.copy) if path not in backups]
        self._keep_backups(new_backups, required)
        self._remember(outcome)
        # `recover` keeps the trial snapshot on which its plan depends.
        saved = new_backups if command.check or command.playbook != "recover" else []
        on_controller = [*map(str, saved), *["the CA directory"] * (ca_files != self.site.ca_files(command.copy))]
        effect = oracle.Effect(outcome, before, self.observe(), on_controller)
        if any(effect.changes()) or outcome.was_killed:
            self._checked = None
        elif kept_keys is not None:
            self.ledger.consent(earlier_consent)
        self._verify_effect(effect, plan)
        self._verify_encryption(effect, copies)
        return outcome

    def _backup_copies(self, copy: int | None = None) -> Copies:
        """Returns the backup copies in a controller's directory, and the timers' uploads as last observed."""
        directory = self.site.directory(copy)
        uploaded = {
            host: host_state["offsite"] for host, host_state in self.state.hosts.items() if host in self.site.group
        }
        return {f"the controller ({directory.parent.name})": copies_in(directory), **uploaded}

    def _verify_encryption(self, effect: oracle.Effect, before: Copies) -> None:
        """Reports each plain backup copy that the run has made although the cluster encrypts."""
        command = effect.outcome.command
        recipients = self.site.recipients(command.copy)
        has_acted = any(effect.changes())
        if has_acted and recipients == []:
            self.encryption.end()
        self.report(self.encryption.record(before, self._backup_copies(command.copy), bool(recipients)))
        # The next cluster on these hosts is a new one.
        if has_acted and command.playbook == "uninstall" and "wipe_stale_data" in command.variables:
            self.encryption.end()

    def _try_write(self) -> str:
        """Puts a key as root, whose access does not depend on the backup. Returns the error, or "" on success."""
        host = next(host for host in self.site.group if host not in self.site.lost)
        member = self.state.member(host)
        password = member["password"] if member else None
        put = "{etcdctl} --command-timeout 30s put /writable value 2>&1 | tail -n 1"
        printed = faults.run_as_etcd_root(self.site, host, password or self.password, put)
        return "" if printed == "OK" else printed or "no response"

    def _verify_effect(self, effect: oracle.Effect, plan: str) -> None:
        """Applies the oracle to a run. `plan` is the earlier output of the playbook `plan`, or ""."""
        self.crashed -= {host for host in self.crashed if host in effect.after.hosts and effect.has_new_process(host)}
        self.report(oracle.output_is_clean(effect.outcome, self.site))
        self.report(oracle.nothing_changes(effect))
        self.report(oracle.members_are_planned(effect, self.site))
        self.report(itertools.islice(oracle.files_are_planned(effect, plan), 1) if plan else ())
        self.report(oracle.key_restore_leaves_members(effect))
        self.report(oracle.right_copy_remains(effect))
        self.report(oracle.restored_cluster_is_writable(effect, self.site.group, self._try_write))
        self.report(oracle.neighbor_is_untouched(effect))
        self.report(oracle.former_host_has_no_secrets(effect, self.site))

    def _hosts_running_modules(self) -> str | None:
        return ", ".join(observe(self.site, {}).hosts_where("has_running_module")) or None

    def _plan_of(self, command: Command) -> str:
        """Runs `plan` if the command is a plain `deploy`, and returns the plan. Returns "" if there is none."""
        is_plain = command.playbook == "deploy" and not (command.check or command.variables)
        # Without quorum, a plan is incomplete: it ends with the start of the members.
        if not is_plain or not self.state.cluster(self.ledger.cluster_id):
            return ""
        outcome = self._run_and_log(command.with_changes(playbook="plan", kill=None))
        return outcome.plan if outcome.succeeded else ""

    def _keys_kept_by(self, command: Command) -> set[str] | None:
        """Returns the keys that must survive a command that accepts data loss, or None for any other command."""
        if command.check or "restore_keys" in command.variables:
            return None
        until = command.variables.get("restore_until")
        if until in self.kept_until:
            return self.kept_until[until]
        if until == "end" or (command.playbook == "recover" and "recover_from" in command.variables):
            held = (self.ledger.held[host] for host in self.site.group if host not in self.site.lost)
            return self.ledger.required & set().union(*held)
        paths = {str(backup.path): backup.keys for backup in self.backups}
        return paths.get(command.variables.get("restore_from", ""))

    def _keep_backups(self, new_backups: list[Path], required: set[str]) -> None:
        """Copies new backups out of the reach of retention, and verifies that they contain the required keys."""
        for path in new_backups:
            folder = self.site.folder / f"backup-{len(self.backups)}"
            folder.mkdir()
            for file in path.parent.glob(f"{path.name}*"):
                shutil.copy2(file, folder)
            origin = self.password, self.site.variables["version"], self.ledger.cluster_id
            self.backups.append(Backup(folder / path.name, required, *origin))
            content = path.read_bytes()
            if path.suffix == ".age":
                content = subprocess.check_output(["age", "--decrypt", "--identity", self.site.key.identity, path])
            if missing := [key for key in required if key.encode() not in content]:
                self.report([("backup", f"a new backup lacks {len(missing)} of {len(required)} acknowledged writes")])

    def _remember(self, outcome: Outcome) -> None:
        """Updates what the operator knows after a run, such as whether it must be resumed or followed by `deploy`."""
        command, has_acted = outcome.command, any(task.changed for task in outcome.tasks)
        if command.check or command.playbook in oracle.READ_ONLY:
            return
        if outcome.was_killed:
            self.interrupted = command.with_changes(kill=None)
        if has_acted and (command.copy is not None or command.limit):
            self.is_edited = True
        # After a wipe, the operator may give up an interrupted restore.
        if command.playbook == "deploy" and self.ledger.cluster_id is None:
            self.ledger.consent(None)
        if has_acted and command.playbook == "uninstall":
            self._remember_uninstall(command)
        if outcome.succeeded and command.copy is None and not command.limit:
            self._remember_success(command)

    def _remember_uninstall(self, command: Command) -> None:
        self.is_installed = False
        if "wipe_stale_data" in command.variables:
            self.ledger.forget(observe(self.site, {}))

    def _remember_success(self, command: Command) -> None:
        """Records what a successful run completed. A removed host leaves the group, and replaced CAs are retired."""
        if self.interrupted and command.playbook in (self.interrupted.playbook, "deploy"):
            self.interrupted = None
        self.is_edited &= command.playbook != "deploy"
        self.is_installed |= command.playbook in ("deploy", "restore")
        if command.playbook == "remove" and command.variables["member"] in self.site.group:
            self.site.group.remove(command.variables["member"])
        if "rotate_ca" in command.variables and not {"pause_rotation", "keep_old_ca"} & command.variables.keys():
            current = issuer_of(self.site.shell(self.site.group[0], f"cat {PKI}/client.crt"))
            self._retired = {issuer: pem for issuer, pem in self._certificates.items() if issuer != current}

    def _run_and_log(self, command: Command) -> Outcome:
        began, outcome = time.monotonic(), self.site.execute(command)
        changes, seconds = sum(task.changed for task in outcome.tasks), time.monotonic() - began
        self.log(
            f"$ {' '.join(outcome.command.arguments)}: exit {outcome.exit_code}, {changes} changes, {seconds:.0f} s", 1
        )
        summaries = [task.result["text"] for task in outcome.tasks if "summary" in task.result]
        last = [f"Last task: {task.name} on {task.host}" for task in outcome.tasks[-1:] if outcome.was_killed]
        message = str(outcome.failure.get("msg", ""))
        for text in dict.fromkeys(filter(None, [outcome.plan, *summaries, *last, message])):
            self.log(text, 2)
        return outcome

    def check(self) -> Outcome:
        """Runs `check`, verifies its verdict and returns the outcome, which is cached until something changes.

        A wrong verdict counts only if it is repeated, because the cluster may change between the probe and the run.
        """
        if self._checked is None:
            outcome = self.run(Command("check"))
            if list(oracle.check_is_right(outcome, self.problems, self._doubts)):
                self.wait_for(lambda: not self.problems, SETTLING_SECONDS)
                outcome = self.run(Command("check"))
                self.report(oracle.check_is_right(outcome, self.problems, self._doubts))
            if outcome.succeeded and not self.problems:
                self._run_timers()
            self._checked = outcome
        return self._checked

    def _run_timers(self) -> None:
        """Runs the scheduled jobs on one host, and reports failed jobs and uploads that should be encrypted."""
        copies = self._backup_copies()
        host = self.site.group[len(self.backups) % len(self.site.group)]
        scheduled = [job for job in JOBS if self.site.variables[f"{job}_schedule"]]
        if "backup" in scheduled:
            # The archive job runs before the backup, so it has to handle whatever has happened since its last run.
            scheduled.insert(0, "archive")
        for job in scheduled:
            if self.site.shell(host, f"systemctl start etcd-{job}.service || echo failed"):
                self.report([("check", f"check passes, but the {job} job fails on {host}")])
                self.log(self.site.shell(host, f"journalctl --unit etcd-{job} --lines 8 --output cat"), 1)
        self.observe()
        # Other sources do not count: until a run updates this timer, it keeps its own setting.
        self.report(self.encryption.record(copies, {host: self._backup_copies()[host]}, bool(self.site.recipients())))

    def set_writing(self, is_writing: bool) -> None:
        """Starts or stops the client's background writer, and attempts one write."""
        self.site.shell(CLIENT, f"systemctl {'start' if is_writing else 'stop'} writer; write; true")
        self.is_writing = is_writing

    def log_journals(self) -> None:
        for host in self.site.group:
            self.log(f"{host}:\n{self.site.shell(host, 'journalctl --unit etcd --lines 15 --output cat')}", 1)
