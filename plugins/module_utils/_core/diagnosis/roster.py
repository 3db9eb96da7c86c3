# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The members and the hosts of the group, sorted by the repair that each needs."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass
from functools import cached_property

from ..records.evidence import KnownMember
from ..state.hosts import DATA
from ..state.quorum import Quorum
from .observation import MemberHost, Observation


def label_of(member: KnownMember) -> str:
    """Returns the member's name, or its ID if the member has never started."""
    return member["name"] or member["id"]


def responds(member: KnownMember) -> bool:
    return bool(dict(member).get("reachable"))


@dataclass(frozen=True)
class Roster:
    """The hosts of the group, sorted by the repair that each needs. `seen` is the observation that this is based on."""

    seen: Observation
    # The hosts whose members only need to be started.
    stopped: t.Sequence[MemberHost]
    # The hosts that need a repair before their members can start.
    blocked: t.Sequence[MemberHost]
    # The hosts whose members cannot start again with their data.
    lost: t.Sequence[MemberHost]
    # The hosts that have the data of a removed member.
    removed: t.Sequence[MemberHost]
    # The hosts that are configured as members, but have yet to join.
    unjoined: t.Sequence[MemberHost]
    # Those of `blocked` whose data is not where the inventory says, and that match no member by name or address.
    unidentified: t.Sequence[MemberHost]
    # The number of members whose address has changed.
    moved: int
    # Those of `blocked` that etcd's initial corruption check keeps from starting, and that may be right.
    held: t.Sequence[MemberHost]
    # The databases differ, and it is unknown which is right.
    is_disputed: bool

    @property
    def is_incomplete(self) -> bool:
        """Whether a host may be up, but its member was not inspected."""
        return bool(self.seen.failed or self.seen.skipped or self.unidentified)

    @cached_property
    def absent(self) -> list[KnownMember]:
        """The members whose hosts are unreachable, or are not in the group."""
        if self.is_incomplete or not (self.seen.hosts or self.seen.blank_hosts or self.seen.unreachable):
            return []
        hosted = [self.seen.member_on(result["host"]) for result in self.seen.results]
        hosted += self.registered_for(self.seen.hosts)
        return [member for member in self.seen.members if member not in hosted]

    @property
    def unclaimed(self) -> list[KnownMember]:
        """The members that have no inspected host, and whose names match no unreachable host either."""
        return [member for member in self.absent if member["name"] not in self.seen.unreachable.values()]

    @property
    def missing(self) -> list[KnownMember]:
        """The members that have no inspected host, and show no sign of running."""
        return [member for member in self.absent if not self._runs_elsewhere(member)]

    @property
    def running_elsewhere(self) -> list[KnownMember]:
        """The members that have no inspected host, but appear to be running."""
        return [member for member in self.absent if self._runs_elsewhere(member)]

    @property
    def joining(self) -> list[KnownMember]:
        """The members whose join blocks other membership changes: unstarted voters, then learners."""
        members = [member for member in self.seen.members if member["is_learner"] or not member["name"]]
        # An unstarted voter also blocks a promotion.
        return sorted(members, key=lambda member: member["is_learner"])

    @property
    def on_blank_hosts(self) -> list[KnownMember]:
        """The members that are down, and whose hosts are new or were reinstalled."""
        members = map(self.seen.member_on, self.seen.blank_hosts.values())
        return [member for member in members if member and not responds(member)]

    @property
    def renamed(self) -> dict[str, str]:
        """The member's name in the cluster, for each host whose member name in the inventory differs from it."""
        hosts = {**{host.host: host.observed["host"] for host in self.seen.hosts}, **self.seen.blank_hosts}
        names = {}
        for host, observed in hosts.items():
            member = self.seen.member_on(observed)
            if member and member["name"] not in ("", observed["name"]):
                names[host] = member["name"]
        return names

    @property
    def surviving_quorum(self) -> Quorum:
        """The quorum if every member that has not lost its data returns, wherever it is."""
        return self._quorum_without(self.lost, [])

    @property
    def available_quorum(self) -> Quorum:
        """The quorum once the members with usable data on the inspected hosts are repaired and started."""
        return self.quorum_without([])

    def quorum_without(self, hosts: t.Sequence[MemberHost]) -> Quorum:
        """Returns the quorum once the inspected members with usable data are started, except those on `hosts`."""
        with_data = self.members_of(host for host in self.seen.hosts if host.data["state"] == DATA)
        unstarted = [member for member in self.seen.members if not member["name"] and member not in with_data]
        quorum = self._quorum_without(
            [*hosts, *self.lost, *self.unjoined], [*self.missing, *self.on_blank_hosts, *unstarted]
        )
        if self.seen.members:
            return quorum
        return Quorum(quorum.voters, quorum.healthy - len(self.seen.unreachable))

    @property
    def is_outage(self) -> bool:
        """Whether repairs and starts on the inspected hosts cannot restore the quorum."""
        if self.seen.has_quorum or self.is_incomplete:
            return False
        quorum = self.surviving_quorum if self.seen.is_rejected else self.available_quorum
        return not quorum.holds

    def members_of(self, hosts: t.Iterable[MemberHost]) -> list[KnownMember]:
        return [member for member in map(self.seen.member_of, hosts) if member]

    def registered_for(self, hosts: t.Iterable[MemberHost]) -> list[KnownMember]:
        """Returns the unstarted members at the hosts' peer URLs. A host may still have an earlier member's data."""
        urls = [host.observed["host"]["peer_urls"] for host in hosts]
        return [member for member in self.seen.members if not member["name"] and member["peer_urls"] in urls]

    def selector(self, member: KnownMember) -> str:
        """Returns the value of etcd_cluster_member for the member: its name if that is unique, or else its ID."""
        names = [listed["name"] for listed in self.seen.members]
        if member["name"] and names.count(member["name"]) == 1:
            return member["name"]
        return f"0x{member['id']}"

    def _quorum_without(self, hosts: t.Sequence[MemberHost], members: t.Sequence[KnownMember]) -> Quorum:
        """Returns the quorum if only the given members and those on the given hosts are down."""
        if self.seen.members:
            down = {member["id"] for member in (*self.members_of(hosts), *members) if not member["is_learner"]}
        else:
            # Without a member list, every host counts as a voting member.
            down = {host.name for host in hosts}
        return Quorum(self.seen.voters, self.seen.voters - len(down))

    def _runs_elsewhere(self, member: KnownMember) -> bool:
        """Returns whether a member that has no inspected host appears to be running."""
        if responds(member):
            return True
        if self.seen.has_quorum:
            return False
        # Without quorum, a running member may not respond to clients, but it listens on its peer URL.
        for host in self.seen.hosts:
            for port in host.evidence["ports"]:
                if port["url"] in member["peer_urls"] and not (port["unreachable"] or port["tls_error"]):
                    return True
        return False
