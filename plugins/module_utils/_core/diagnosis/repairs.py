# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Selects the command for a repair. A playbook is named only in a state that it accepts."""

from __future__ import annotations

import shlex
import typing as t

from ..backup.backups import continuing, newest_of
from ..backup.point_in_time import END
from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import FOREIGN, Advice, Text, advise, joined
from ..state.finding import Finding
from ..state.hosts import ABSENT, DATA, EMPTY
from ..state.quorum import Quorum
from .observation import MemberHost, Observation
from .offers import LATER, offer_of

_AGAIN = "run this playbook again"
_INSPECT = "The repair depends on the other hosts. Run quorum.etcd.status so that it inspects all of them."


def _start_command(host: MemberHost) -> str:
    if host.unit:
        return f"systemctl start {shlex.quote(host.unit)} on {host.host}"
    return f"the kubelet does, from {host.manifest}" if host.manifest else "as it was started before"


def _stop_command(host: MemberHost) -> str:
    if host.unit:
        return f"systemctl stop {shlex.quote(host.unit)} on {host.host}"
    return f"move {host.manifest} away on {host.host}" if host.manifest else f"end its process on {host.host}"


def _enable(hosts: t.Iterable[MemberHost]) -> Advice:
    """`remove` disables another tool's unit, and `replace` does not change it."""
    steps = (
        f" After the join, run systemctl enable {shlex.quote(one.unit)} on {one.host}." for one in hosts if one.unit
    )
    return Advice("", foreign="".join(steps))


class Repairs(t.NamedTuple):
    """`lost` are the members that cannot start again with their data, and `blocked` those that need another repair."""

    seen: Observation
    lost: t.Sequence[MemberHost]
    blocked: t.Sequence[MemberHost]
    # The number of members whose address has changed.
    moved: int = 0
    # Those of `blocked` that etcd's initial corruption check keeps from starting, and that may be right.
    held: t.Sequence[MemberHost] = ()
    # The databases differ, and it is unknown which is right.
    is_disputed: bool = False

    @property
    def _possible_quorum(self) -> Quorum:
        """If every member that is not lost returns."""
        seen = self.seen
        lost = sum(not (member and member["is_learner"]) for member in map(seen.member_of, self.lost))
        return Quorum(seen.voters, seen.voters - lost)

    def _is_only_problem(self, host: MemberHost) -> bool:
        """The playbooks need every host, and start every stopped member."""
        return not self.seen.unseen and all(one is host for one in (*self.lost, *self.blocked))

    def start(self, host: MemberHost, cause: Finding) -> Text:
        is_accepted = offer_of(cause._replace(next_step=terms.START), self.seen.context) not in self.seen.objections
        if self.seen.is_resumable:
            command: Text = _AGAIN
        elif host.is_operable and self._is_only_problem(host) and is_accepted:
            command = terms.START
        else:
            command = _start_command(host)
        return advise("Start the member ({}).", command)

    def restart(self, host: MemberHost) -> Text:
        is_safe = self.seen.cluster.get("healthy") and self._possible_quorum.fault_tolerance
        if is_safe and host.is_operable and self._is_only_problem(host):
            return advise("A restart clears this finding ({}).", terms.playbook("restart", members=host.name))
        return "This finding ends with the next deliberate restart, or after a day."

    def rebuild(self, host: MemberHost) -> Text:
        if self.seen.failed or self.seen.skipped:
            return _INSPECT
        if not self._possible_quorum.holds:
            return self._recovery(host)
        if not self.seen.has_quorum or self.seen.unreachable or self.blocked or self.is_disputed:
            return f"The member can be rebuilt from the others once they all work. {LATER}"
        return self._rebuild_command(host)

    def restore_vote(self, host: MemberHost) -> Text:
        """For a running member that has lost its vote, and so is not needed for the quorum."""
        if self.seen.unseen or self.lost or self.blocked:
            return f"The member can be rebuilt from the others once they all work. {LATER}"
        return self._replace(lost=[host])._rebuild_command(host)

    def resolve(self, wrong: t.Container[str]) -> Text:
        """For the members whose data differs from that of the right side. A rebuild sets their data aside."""
        hosts = [one for one in self.lost if one.name in wrong]
        if self.seen.is_corrupt and not self.seen.unseen:
            removals = joined(" and ", (terms.playbook("remove", member=one.name) for one in hosts))
            disarm = terms.playbook("maintain", accept=codes.CORRUPTION_PASSED)
            is_rebuilt = len(hosts) == 1 and hosts[0].is_operable and not hosts[0].manifest
            join = terms.rebuild(hosts[0].name) if is_rebuilt else "quorum.etcd.status shows how"
            template = "Remove the wrong members ({}), disarm the alarm ({}), and join them again ({})."
            return advise(template, removals, disarm, join)
        running = [one for one in hosts if one.is_running and not one.evidence["exit_reason"]]
        if not (self.held and running):
            return self._replace(blocked=[one for one in self.blocked if one not in self.held]).rebuild(hosts[0])
        stops, starts = (
            ", ".join(map(command, some)) for command, some in ((_stop_command, running), (_start_command, self.held))
        )
        is_ready = not self.seen.unseen and len(self.held) == len(self.blocked)
        return advise(
            "Stop the wrong members ({}), and start the right ones ({}). Writes fail until a quorum runs. {}",
            stops,
            starts,
            self._rebuild_command(hosts[0]) if is_ready else "Then run quorum.etcd.status again.",
        )

    def _rebuild_command(self, host: MemberHost) -> Text:
        if host.distribution:
            return host.distribution.alternative("replace")
        if host.manifest or not host.is_operable:
            remove = terms.playbook("remove", member=host.name, wipe_stale_data="true")
            return advise("Remove the member ({}), and join its host again with the tool that installed it.", remove)
        if len(self.lost) == 1:
            return advise("Rebuild the member from the others ({}).", terms.rebuild(host.name))
        # `replace` would try to start the other members that still have a WAL.
        first, *others = sorted(self.lost, key=lambda one: one.data["state"] != DATA)
        removed = [one for one in others if one.data["state"] == DATA]
        commands = [terms.playbook("remove", member=one.name) for one in removed]
        commands.append(terms.playbook("replace", member=first.name, accept="data_lost", wipe_stale_data="true"))
        return advise(
            "Rebuild all members without usable data ({}).{}", joined(" and then ", commands), _enable(removed)
        )

    def _recovery(self, host: MemberHost) -> Text:
        restore = terms.playbook("restore", restore_from="FILE")
        if self.seen.has_quorum:
            return "Restart no member. Take a backup now (quorum.etcd.backup), and restore it."
        has_data = any(one.data["state"] not in (ABSENT, EMPTY) for one in self.seen.hosts)
        if host.distribution:
            return host.distribution.alternative("recover" if has_data else "restore")
        if not has_data:
            return LATER if self.seen.unreachable else advise("No member has data, so restore a backup ({}).", restore)
        step = "The quorum cannot return. Recover the cluster from the best remaining data (quorum.etcd.recover)."
        if len(self.lost) < len(self.seen.hosts):
            return step
        newest = newest_of(self.seen.backups)
        if newest and continuing(newest, self.seen.wals):
            replay = terms.playbook("restore", restore_from=newest.path, restore_until=END)
            return step + advise(" If none is usable, restore the newest backup with the later writes ({}).", replay)
        return step + advise(" If none is usable, restore a backup ({}).", restore)

    def rejoin(self, host: MemberHost) -> Text:
        if not self._is_only_problem(host):
            return f"Remove {host.host} from the group, unless it is to join again. {LATER}"
        own: Text = terms.rebuild(host.name) if host.is_operable and host.unit else "with the tool that installed it"
        wipe = Advice(terms.playbook("deploy", wipe_stale_data="true"), foreign=own)
        enable = _enable([] if host.observed["service"]["enabled"] else [host])
        return advise("Remove {} from the group, or wipe its data and join it again ({}).{}", host.host, wipe, enable)

    def readdress(self, host: MemberHost, is_configured: bool) -> Text:
        """`is_configured`: the inventory, or the other tool, already has the new address."""
        if self.seen.context == FOREIGN:
            command = f"etcdctl member update {host.data['member_id']} --peer-urls=URL"
            return f"Restore the address, or change the member's URLs and certificates, and run {command}."
        first = "" if is_configured else f"Set etcd_cluster_address of {host.host} to {host.address or 'its address'}. "
        if self.seen.has_quorum:
            return first + ("Run quorum.etcd.deploy." if self._is_only_problem(host) else LATER)
        possible = self._possible_quorum
        if Quorum(possible.voters, possible.healthy - self.moved).holds:
            return first + LATER
        recover = terms.playbook("recover", accept="quorum_can_return")
        return advise("Restore the old addresses if you can. Otherwise: {}Run {}.", first, recover)

    def unreachable(self, name: str) -> Text:
        """For the member of an unreachable host."""
        seen = self.seen
        member = next((one for one in seen.members if one["name"] == name), None)
        if member and dict(member).get("reachable"):
            return "Its member still responds, so check Ansible's address and login for it."
        if seen.members and not member:
            unclaimed = [one for one in seen.members if one not in map(seen.member_of, seen.hosts)]
            # The inventory may have another name for the member.
            return "Bring it back." if unclaimed else "Bring it back, or remove it from the group."
        possible = self._possible_quorum
        if not seen.has_quorum and Quorum(possible.voters, possible.healthy - len(seen.unreachable)).holds:
            return f"Bring it back. The other members are enough for a quorum. {LATER}"
        for distribution in filter(None, (one.distribution for one in self.seen.hosts)):
            entry_point = "remove" if self.seen.has_quorum else "recover"
            return f"Bring it back, unless it is lost. {distribution.alternative(entry_point)}"
        if not self.seen.has_quorum:
            return "Bring it back. If a majority of the members is permanently lost, run quorum.etcd.recover."
        replace = advise(", or put a new host in its place in the group ({})", terms.rebuild(name))
        remove = terms.playbook("remove", member=name)
        return advise("Bring it back. If it is lost, remove its member ({}){}.", remove, Advice(replace, foreign=""))
