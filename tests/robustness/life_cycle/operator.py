# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An operator who repairs the cluster by doing what `check` and the refusals print."""

from __future__ import annotations

import re
from collections import Counter

from . import faults
from .life import Life, LifeCycleAborted
from .site import PREFIX, Command, Outcome

ROUNDS = 10
TRIES = 2
"""The maximum number of times that the operator follows the same next step."""
_OPTION = rf"-e {PREFIX}(\w+)=([\w,./-]*\w)"
_PLAYBOOK = re.compile(rf"quorum\.etcd\.(\w+)((?: {_OPTION})*)")
_UNREACHABLE = re.compile(r"[Bb]ring (it )?back|Wait for .* to return|Check the network and Ansible's login")
_IF_CAS_ARE_LOST = "If the CA keys are lost"
_WITHOUT_VACANT_HOSTS = re.compile(r"If the keys are lost, take ((?:n\d(?:, )?)+) out of the group")


def commands_in(text: str) -> list[Command]:
    """Returns the playbook commands that a text names, except `status` and `check`."""
    matches = _PLAYBOOK.finditer(text)
    return [
        Command(match[1], dict(re.findall(_OPTION, match[2])))
        for match in matches
        if match[1] not in ("status", "check")
    ]


class Operator:
    """A simulated operator who follows the printed next steps.

    With `waits`, lost hosts return if a next step asks for that. Otherwise the operator takes the step's alternative.
    """

    def __init__(self, life: Life, waits: bool) -> None:
        self.life, self.site, self.waits = life, life.site, waits
        self._followed: Counter[str] = Counter()

    def repair(self) -> None:
        """Follows next steps until `check` passes and nothing is pending. Aborts the life cycle after ROUNDS rounds."""
        life = self.life
        for _ in range(ROUNDS):
            outcome = life.check()
            if outcome.succeeded and not (life.is_edited or life.interrupted):
                return
            if outcome.succeeded or not life.is_installed:
                self.run_and_follow_advice(Command("deploy"))
            elif not any(map(self._follow, outcome.next_steps)):
                self._repair_without_advice(outcome)
            life.changed()
        life.report([("next_steps", f"after {ROUNDS} rounds, {[*life.problems, 'deploy fails'][0]}")])
        raise LifeCycleAborted

    def run_and_follow_advice(self, command: Command) -> Outcome:
        """Runs the command, follows its next step if it fails, and returns the outcome of the first run."""
        outcome = self.life.run(self._fill_placeholders(command))
        if outcome.succeeded:
            return outcome
        if not any(self._follow(step, command) for step in outcome.next_steps):
            self._repair_without_advice(outcome)
        return outcome

    def _repair_without_advice(self, outcome: Outcome) -> None:
        """Reports that no next step works, undoes the faults and deploys. Aborts the life cycle if that fails too."""
        reasons = outcome.failures or [outcome.reason]
        step = reasons[0].get("next_step") or str(outcome.failure.get("msg"))[:200]
        self.life.report(
            [("next_steps", f"{outcome.command.playbook} has no working step for {reasons[0].get('code')}: {step}")]
        )
        for host in self.life.state.hosts_where("is_full"):
            faults.free_disk(self.site, host)
        for host in self.life.state.hosts_where("is_blocked"):
            faults.open_port(self.site, host)
        self._return_lost_hosts()
        self.life.changed()
        if not self.life.run(Command("deploy")).succeeded or self.life.problems:
            raise LifeCycleAborted

    def _follow(self, step: str, refused: Command | None = None) -> bool:
        """Carries out a next step, and returns whether there was anything to do. `refused` is the failed command."""
        self.life.log(f"Next step: {step}", 1)
        self._followed[step] += 1
        if self._followed[step] > TRIES:
            return False
        if _UNREACHABLE.search(step) and self.site.lost & {*self.site.group}:
            return self._handle_lost_hosts(step)
        if (match := _WITHOUT_VACANT_HOSTS.search(step)) and not self.site.has_ca:
            return self._replace_cas(re.findall(r"n\d", match[1]), commands_in(step)[-1])
        usual, _, otherwise = step.partition(_IF_CAS_ARE_LOST)
        step = otherwise if otherwise and not self.site.has_ca else usual
        step = step.rpartition("or accept the interruption")[2]
        if match := re.search(r"remove ((?:n\d(?:, )?)+) from the group, or stop their etcd", step):
            for host in re.findall(r"n\d", match[1]):
                self.site.shell(host, "systemctl stop etcd")
            self.life.changed()
        if self._restore_recipients(step) or self._follow_manual_step(step):
            self.life.changed()
            if refused:
                self.run_and_follow_advice(refused)
            return True
        return self._run_commands(step, refused)

    def _run_commands(self, step: str, refused: Command | None) -> bool:
        """Runs the commands in the first sentence of a next step that has any, and returns whether there was one.

        Of two alternatives, it takes the first unless that is the command that has just been refused.
        """
        for sentence in re.split(r"(?<=\.) ", step):
            first, _, alternative = sentence.partition("), or ")
            commands = [named for named in commands_in(first) if named != refused or not alternative] or commands_in(
                alternative
            )
            options = dict(re.findall(_OPTION, sentence))
            if not commands and options and refused:
                commands = [refused.with_changes(variables={**refused.variables, **options})]
            if commands:
                # A name that the operator is to fill in comes from the findings of the next round.
                for command in (named for named in commands if "NAME" not in named.variables.values()):
                    self.run_and_follow_advice(command)
                return True
        return False

    def _replace_cas(self, vacant: list[str], rotation: Command) -> bool:
        """Rotates the CAs without the `vacant` hosts, which have no certificates. Always returns True.

        Their members are removed, and the hosts return to the group after the rotation.
        """
        cluster = self.life.state.cluster(self.life.ledger.cluster_id)
        members = {self.site.host_at(url) for url in cluster["members"]} if cluster else set()
        self.site.group = [host for host in self.site.group if host not in vacant]
        self.life.changed()
        for host in sorted(members & {*vacant}):
            self.run_and_follow_advice(Command("remove", {"member": host}))
        self.run_and_follow_advice(rotation)
        self.site.group = sorted({*self.site.group, *vacant})
        return True

    def _restore_recipients(self, step: str) -> bool:
        """Sets the lost recipients again if the step names them, and returns whether it did."""
        if not (self.site.has_lost_recipients and f"{PREFIX}backup_recipients" in step):
            return False
        self.site.set_recipients([self.site.key.recipient])
        self.life.is_edited = True
        return True

    def _follow_manual_step(self, step: str) -> bool:
        """Carries out a next step that describes manual work, and returns whether it recognized the text."""
        if match := re.search(r"grow the disk until \S+ on (n\d)", step):
            faults.free_disk(self.site, match[1])
        elif match := re.search(r"Allow TCP connections from .* to ([\d.]+:)", step):
            faults.open_port(self.site, self.site.host_at(match[1]))
        elif match := re.search(r"Remove (n\d) from the group, unless", step):
            self.site.group.remove(match[1])
        elif match := re.search(r"(systemctl \w+ (?:--no-block )?etcd\S*) on ((?:n\d(?:, )?)+)", step):
            for host in re.findall(r"n\d", match[2]):
                self.site.shell(host, f"timeout 20 {match[1]}; true")
        elif match := re.search(rf"set {PREFIX}(service) to (\w+) in the inventory", step):
            self.site.variables[match[1]] = match[2]
        elif match := re.search("Rebuild no member yet", step):
            for host in list(self.life.state.serving(self.life.ledger.cluster_id))[:1]:
                faults.write_right_value(self.site, host, self.life.password)
        elif "within a minute" in step:
            self.life.wait_for(lambda: self.life.state.cluster(self.life.ledger.cluster_id), 60)
        return bool(match) or "within a minute" in step

    def _return_lost_hosts(self) -> None:
        for host in sorted(self.site.lost & {*self.site.group}):
            faults.return_host(self.site, host)
            self.life.crashed.discard(host)

    def _handle_lost_hosts(self, step: str) -> bool:
        """Brings back, replaces or drops the lost hosts, as the next step allows. Always returns True."""
        commands, lost = commands_in(step), sorted(self.site.lost & {*self.site.group})
        if self.waits or len(lost) == len(self.site.group) or not (commands or "group" in step):
            self._return_lost_hosts()
        elif commands and commands[-1].playbook == "replace" and self.site.spares:
            self._swap_for_spare(commands[-1].variables["member"])
            self.run_and_follow_advice(commands[-1])
        elif commands and commands[0].playbook in ("remove", "recover"):
            self.run_and_follow_advice(commands[0])
        else:
            self.site.group = [host for host in self.site.group if host not in lost]
        return True

    def _swap_for_spare(self, host: str) -> None:
        """Takes a host out of the group, and adds a spare if there is one, preferably without data."""
        spares = sorted(self.site.spares, key=self.life.state.has_data)
        self.site.group = sorted({*self.site.group, *spares[:1]} - {host})

    def _fill_placeholders(self, command: Command) -> Command:
        """Returns the command with VERSION and FILE filled in. Before a recovery, swaps lost hosts for spares."""
        version, interrupted = self.site.variables["version"], self.life.interrupted
        variables = {name: version if value == "VERSION" else value for name, value in command.variables.items()}
        if "recover_from" in variables and not self.life.state.cluster(self.life.ledger.cluster_id):
            for host in sorted(self.site.lost & {*self.site.group}):
                self._swap_for_spare(host)
        if variables.get("restore_from") == "FILE":
            if interrupted and interrupted.playbook == "restore":
                return interrupted
            variables.update(restore_variables(self.life, len(self.life.backups) - 1))
        return command.with_changes(variables=variables)


def restore_variables(life: Life, number: int) -> dict[str, str]:
    """Returns the variables that restore the backup with this index, with its root password if that has changed."""
    backup = life.backups[number]
    is_current = backup.password == life.site.variables["root_password"]
    return {"restore_from": str(backup.path), **({} if is_current else {"previous_root_password": backup.password})}
