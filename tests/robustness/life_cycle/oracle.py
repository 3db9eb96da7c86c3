# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The properties of a life cycle. Each check yields a property's name and a message for each violation."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass

from .probe import PKI, RIGHT_VALUE
from .site import HOSTS, RUN_SECONDS, LifeSite, Outcome
from .state import State

PROPERTIES = {
    "data": "No acknowledged write is lost without consent, and the revision never falls",
    "good_copy": "No run deletes the last copy with the right value, and the next steps do not spread a wrong one",
    "backup": "A backup has every write that was acknowledged before it began",
    "encryption": "No plain copy leaves a cluster that encrypts, until the recipients are set to []",
    "writable": "A restored or recovered cluster accepts a write",
    "keys": "A key restore returns the selected keys, keeps a writer's puts, and stops no member",
    "unchanged": "Check mode, a refusal before the plan, and a run that reports no change, change nothing",
    "plan": "A run changes only what its plan lists",
    "neighbor": "The second cluster is untouched",
    "credentials": "Retired passwords and CAs stay rejected, and a former host has no secrets",
    "check": "check passes exactly when the members, the client and the timers work, and names a fault",
    "success": "A playbook succeeds on a working cluster that matches its inventory",
    "output": "A run ends, without a traceback and without printing a password",
    "next_steps": "The printed next steps lead to a working cluster",
}
Violations = Iterator[tuple[str, str]]
READ_ONLY = ("plan", "status", "check", "monitor")
# A plan names these files by their purpose.
TOPICS = {
    PKI: "certificate|CA",
    "/etc/orders": "orders|client",
    "backup": "backup",
    "archive": "WAL archive",
    "maintain": "maintenance",
    ".conf": "password",
    "change.json": "interrupted change",
    "history": "",
    "encryption": "encrypt",
}
_COPY = re.compile(r"/\.([^/]+)\.(?:staged|previous|rejected)$")


@dataclass(frozen=True)
class Effect:
    """A run, and the states before and after it. `on_controller` lists the CA files and backups that it changed."""

    outcome: Outcome
    before: State
    after: State
    on_controller: list[str]

    def changed_files(self, host: str) -> list[str]:
        """Returns the paths that the run has created, changed or deleted on the host."""
        old, new = (state.hosts[host]["files"] for state in (self.before, self.after))
        return sorted(path for path in {*old, *new} if old.get(path) != new.get(path))

    def is_in_unfinished_change(self, host: str, path: str) -> bool:
        """Returns whether an earlier run has left a staged or previous copy of this file, or of its original."""
        live = _COPY.sub(r"/\1", path)
        copies = (copy for copy in self.before.hosts[host]["files"] if copy.endswith((".staged", ".previous")))
        return any(_COPY.sub(r"/\1", copy) == live for copy in copies)

    def has_new_process(self, host: str) -> bool:
        """Returns whether the run has started or stopped etcd. Ignores a failing member, which does both by itself."""
        old, new = self.before.etcd(host), self.after.etcd(host)
        is_failing = old["ActiveState"] == "activating" or self.before.hosts[host]["is_full"]
        return not is_failing and int(new["NRestarts"]) <= int(old["NRestarts"]) and old != new

    def has_new_data(self, host: str) -> bool:
        """Returns whether the run has created, replaced or deleted the host's member directory."""
        return self.before.hosts[host]["data"] != self.after.hosts[host]["data"]

    def changes(self) -> Iterator[str]:
        """Yields a description of each change that the run has made."""
        yield from self.on_controller
        for host in self.after.hosts:
            yield from (f"{path} on {host}" for path in self.changed_files(host))
            yield from [f"the process on {host}"] * self.has_new_process(host)
            yield from [f"the data on {host}"] * self.has_new_data(host)
            old, new = self.before.member(host), self.after.member(host)
            if old and new:
                yield from (f"the {key} on {host}" for key in ("members", "password") if old[key] != new[key])


def nothing_changes(effect: Effect) -> Violations:
    """Yields a violation if a run changed something though it is read-only, reported no change or refused early."""
    outcome = effect.outcome
    # Before it plans, a run finishes or rolls back the change of a killed one.
    has_leftovers = any("/etc/etcd/change.json" in host["files"] for host in effect.before.hosts.values())
    promises = {
        "is read-only": outcome.command.check or outcome.command.playbook in READ_ONLY,
        "reports no change": not outcome.was_killed and not any(task.changed for task in outcome.tasks),
        "refuses before its plan": "refusal" in outcome.failure and not (_planned_hosts(outcome.plan) or has_leftovers),
    }
    changes = ", ".join(effect.changes())
    for promise in [text for text, applies in promises.items() if applies and changes][:1]:
        yield "unchanged", f"{outcome.command.playbook} {promise}, but changed {changes}"


def _planned_hosts(plan: str) -> set[str]:
    return {host for line in re.findall(r"^ +[-+~] .*", plan, re.MULTILINE) for host in re.findall(r"\bn\d\b", line)}


def members_are_planned(effect: Effect, site: LifeSite) -> Violations:
    """Yields a violation for each member that the run has started, stopped or wiped without listing it in its plan."""
    command = effect.outcome.command
    # `uninstall` and `remove` have no moves. They may stop the members that their command names.
    named = {"uninstall": site.group, "remove": [command.variables.get("member")]}
    planned = named.get(command.playbook) or _planned_hosts(effect.outcome.plan)
    for host in (host for host in HOSTS if host in effect.after.hosts):
        is_allowed = host in planned and command.limit in ("", host)
        if not is_allowed and (effect.has_new_process(host) or effect.has_new_data(host)):
            yield "plan", f"{command.playbook} has started, stopped or wiped {host}, which its plan does not list"


def key_restore_leaves_members(effect: Effect) -> Violations:
    """Yields a violation for each member that a key restore has started, stopped or wiped."""
    if "restore_keys" in effect.outcome.command.variables:
        for host in effect.after.hosts:
            if effect.has_new_process(host) or effect.has_new_data(host):
                yield "keys", f"a key restore has started, stopped or wiped {host}"


def files_are_planned(effect: Effect, plan: str) -> Violations:
    """Yields a violation for each changed file that the output of the playbook `plan` does not mention."""
    # A host that joins or leaves gets or loses all files.
    for host in (host for host in effect.after.hosts if not re.search(rf"^ +[-+] {host} ", plan, re.MULTILINE)):
        for path in effect.changed_files(host):
            words = [re.escape(path), *(words for part, words in TOPICS.items() if part in path)]
            words += ["interrupted change"] * effect.is_in_unfinished_change(host, path)
            if not re.search("|".join(words), plan):
                yield "plan", f"deploy has changed {path} on {host}, which plan does not list"


def right_copy_remains(effect: Effect) -> Violations:
    """Yields a violation if the run has deleted the last database, live or set aside, with the uncorrupted value."""
    playbook, holders_before = effect.outcome.command.playbook, effect.before.hosts_where("has_right_copy")
    if holders_before and not effect.after.hosts_where("has_right_copy") and playbook != "uninstall":
        yield "good_copy", f"{playbook} has deleted the last copy with the right value"


def right_value_is_served(before: State, after: State, cluster_id: int | None) -> Violations:
    """Yields a violation if a member had the watched key's correct value before a repair, but not all have it after."""
    old, new = ([member["value"] for member in state.serving(cluster_id).values()] for state in (before, after))
    # `check` does not compare the data of fewer than three members.
    if RIGHT_VALUE in old and len(new) > 2 and set(new) != {RIGHT_VALUE}:
        yield "good_copy", "after the next steps, a member has the wrong value"


def restored_cluster_is_writable(effect: Effect, group: list[str], write: Callable[[], str]) -> Violations:
    """Yields a violation if a write fails after a restore or a recovery. `write` returns the error, or "".

    The write is also tried if the run has failed after it started all members.
    """
    outcome = effect.outcome
    if outcome.command.playbook not in ("restore", "recover") or outcome.was_killed or not any(effect.changes()):
        return
    is_started = all(effect.after.is_active(host) and effect.has_new_data(host) for host in group)
    has_fault = effect.after.hosts_where("is_full") or effect.after.hosts_where("is_blocked")
    if outcome.succeeded or (is_started and not has_fault):
        error = write()
        if error:
            yield "writable", f"after {outcome.command.playbook}, a write fails: {error}"


def neighbor_is_untouched(effect: Effect) -> Violations:
    """Yields a violation if the run has changed the second cluster. Only a reboot may restart its members."""
    is_reboot = effect.outcome.command.playbook == "reboot"
    for host in effect.before.hosts_where("neighbor"):
        old, new = (state.hosts[host]["neighbor"] for state in (effect.before, effect.after))
        if keys := [key for key in old if old[key] != new[key] and not (is_reboot and key == "InvocationID")]:
            yield "neighbor", f"{effect.outcome.command.playbook} has changed the {', '.join(keys)} of events on {host}"
            return


def former_host_has_no_secrets(effect: Effect, site: LifeSite) -> Violations:
    """Yields a violation if a removed or replaced host still has private keys or job configuration files."""
    outcome, host = effect.outcome, effect.outcome.command.variables.get("member")
    if outcome.succeeded and not outcome.command.check and host in effect.after.hosts and host not in site.group:
        secrets = [path for path in effect.after.hosts[host]["files"] if path.endswith((".key", ".conf"))]
        if secrets:
            yield "credentials", f"{outcome.command.playbook} has left {', '.join(secrets)} on {host}"


def output_is_clean(outcome: Outcome, site: LifeSite) -> Violations:
    """Yields a violation if the run has timed out, printed a root password or crashed."""
    playbook = outcome.command.playbook
    if outcome.was_killed and outcome.command.kill is None:
        yield "output", f"{playbook} has not ended within {RUN_SECONDS} s"
    if any(password in outcome.printed for password in site.passwords):
        yield "output", f"{playbook} has printed a root password"
    message = str(outcome.failure.get("msg"))
    if re.search("Traceback|Task failed|MODULE FAILURE|Module failed", message):
        yield "output", f"{playbook} has crashed: {message}"


def retired_credentials_are_rejected(serving: Mapping[str, Mapping], passwords: list[str]) -> Violations:
    """Yields a violation for each member that accepts one of the retired `passwords` or a retired CA's certificate."""
    for host, member in serving.items():
        if member["password"] in passwords:
            yield "credentials", f"{host} accepts a retired root password"
        if member["accepted_certificates"]:
            yield "credentials", f"{host} accepts a certificate of a retired CA"


def check_is_right(outcome: Outcome, problems: list[str], doubts: list[str]) -> Violations:
    """Yields a violation if `check` passes despite problems, or fails although there are no problems or doubts."""
    if outcome.succeeded and problems:
        yield "check", f"check passes, but {problems[0]}"
    if not outcome.succeeded and not problems and not doubts:
        codes = [finding["code"] for finding in outcome.failures] or outcome.failure.get("msg")
        yield "check", f"everything works, but check fails: {codes}"
