# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The expected state of the cluster after the steps so far: its members, their roles and their states."""

from __future__ import annotations

from collections.abc import Callable, Collection
from dataclasses import dataclass, field
from itertools import combinations

from etcd_testbed import Conditions, Member
from tests.small_scope import etcd
from tests.small_scope.etcd import State

LINKS: dict[str, Conditions] = {
    "steady": Conditions(),
    "slow": Conditions(delay=0.01, jitter=0.02),
    "lossy": Conditions(loss=0.02),
}
"""The possible conditions of the peer links. A lost packet arrives after 0.2 s, within the election timeout."""
EVERYBODY = "all"
"""The entry of `Node.blocked_callers` that stands for all present and future members."""
CLIENT_PORT, CLOSED_PORT = "client port", "closed port"


@dataclass(eq=False)
class Node:
    """A host and the expected state of its etcd member, if it has one."""

    member: Member
    member_id: int = 0
    """The member ID, or 0 if the host is not a member."""
    is_voter: bool = False
    is_started: bool = False
    """Whether the member has ever run since it was added."""
    is_up: bool = False
    """Whether the process is running and is neither paused nor cut off."""
    is_paused: bool = False
    is_cut_off: bool = False
    peer_urls: list[str] = field(default_factory=list)
    is_clean: bool = True
    """Whether the disk is empty or holds the data of the current member."""
    pid_with_clock_ahead: int | None = None
    """The ID of the process whose clock was set ahead. A restart resets the clock."""
    wrong_url: str = ""
    """What its peer URL points to instead of its peer port: CLIENT_PORT or CLOSED_PORT."""
    blocked_callers: set[str] = field(default_factory=set)
    """The names of the hosts that cannot connect to its peer port, or EVERYBODY."""
    is_in_sync: bool | None = None
    """Whether it had the leader's log after the last step. Observed only while links are broken; None if unknown."""

    @property
    def name(self) -> str:
        return self.member.name

    @property
    def state(self) -> State:
        if not self.is_started:
            return State.UNSTARTED
        return State.RUNNING if self.is_up else State.DOWN

    @property
    def is_clock_ahead(self) -> bool:
        return self.pid_with_clock_ahead is not None and self.member.pid == self.pid_with_clock_ahead

    @property
    def peer_fault(self) -> str:
        """The reason why other members cannot connect to this one, or an empty string if all can."""
        blocked = f"blocked for {' '.join(sorted(self.blocked_callers))}" if self.blocked_callers else ""
        return ", ".join(filter(None, (self.wrong_url, blocked)))

    def can_connect_to(self, peer: Node) -> bool:
        return self is peer or not (peer.wrong_url or peer.blocked_callers & {self.name, EVERYBODY})

    def is_linked_with(self, peer: Node) -> bool:
        """Returns whether the two members can exchange Raft messages.

        One direction suffices: a member receives a stream over the connection that it opens, and sends over the same
        peer URL if the other has opened none (etcd's rafthttp).
        """
        return self.can_connect_to(peer) or peer.can_connect_to(self)

    def replicates_with(self, peer: Node) -> bool:
        """Returns whether each of the two members is certain to follow the other as its leader.

        One direction suffices only for members that are in sync: a snapshot needs a connection from the leader, and no
        member connects to a peer that it has not heard of.
        """
        if self.is_in_sync and peer.is_in_sync:
            return self.is_linked_with(peer)
        return self.can_connect_to(peer) and peer.can_connect_to(self)

    @property
    def role(self) -> str:
        return "" if not self.member_id else "voter" if self.is_voter else "learner"

    @property
    def condition(self) -> str:
        """The state as written to the record: `up`, `paused`, `cut off`, `down` or `unstarted`."""
        if self.is_up:
            return "up"
        if self.is_paused:
            return "paused"
        if self.is_cut_off:
            return "cut off"
        return "down" if self.is_started else "unstarted"


@dataclass
class Model:
    """The expected state of the cluster. `nodes` holds the hosts, oldest first."""

    release: str
    is_strict: bool
    is_partitionable: bool = False
    rules: str = ""
    """The etcd version whose behavior is expected. Defaults to `release` if empty."""
    links: str = "steady"
    """One of LINKS."""
    can_break_links: bool = False
    nodes: list[Node] = field(default_factory=list)

    def members(self, fits: Callable[[Node], bool] = lambda node: True) -> list[Node]:
        """Returns the members for which `fits` is true, newest first."""
        return [node for node in reversed(self.nodes) if node.member_id and fits(node)]

    @property
    def voters(self) -> list[Node]:
        return self.members(lambda node: node.is_voter)

    @property
    def learners(self) -> list[Node]:
        return self.members(lambda node: not node.is_voter)

    @property
    def healthy_voters(self) -> list[Node]:
        return [node for node in self.voters if node.is_up]

    @property
    def hanging(self) -> list[Node]:
        """The members that are paused or cut off, which appear to accept connections but never respond."""
        return self.members(lambda node: node.is_paused or node.is_cut_off)

    @property
    def has_broken_links(self) -> bool:
        return any(node.peer_fault for node in self.members())

    @property
    def serving(self) -> list[Node]:
        """The members that are certain to follow the leader, if there is one."""
        return self.members(
            lambda node: node.is_up and (bool(node.is_in_sync) or all(map(node.replicates_with, self.healthy_voters)))
        )

    def largest_groups(
        self, are_connected: Callable[[Node, Node], bool] = Node.replicates_with, without: Collection[Node] = ()
    ) -> list[tuple[Node, ...]]:
        """Returns the largest sets of running voters that are all connected with each other.

        A majority of this kind always elects a leader. One that is connected only through a single member does so only
        if that member has the longest log.
        """
        voters = [node for node in self.healthy_voters if node not in without]
        for size in range(len(voters), 0, -1):
            groups = combinations(voters, size)
            if connected := [group for group in groups if all(are_connected(*pair) for pair in combinations(group, 2))]:
                return connected
        return [()]

    @property
    def majority(self) -> int:
        return etcd.majority(len(self.voters))

    def survives(self, stopped: Collection[Node]) -> bool:
        """Returns whether the cluster is certain to keep its quorum without the `stopped` members."""
        return len(self.largest_groups(without=stopped)[0]) >= self.majority

    @property
    def spare(self) -> int:
        """The number of connected voters beyond a majority. If negative, writes are not certain to succeed."""
        return len(self.largest_groups()[0]) - self.majority

    @property
    def has_quorum(self) -> bool:
        return self.spare >= 0

    def as_etcd_has_it(self, group: Collection[Node] = ()) -> etcd.Cluster:
        """Returns the cluster as input for the model of etcd's rules in `tests.small_scope.etcd`.

        The leader is any eligible voter, because no rule depends on which. A member that does not replicate with all of
        `group` counts as down.
        """

        def state_of(node: Node) -> State:
            return State.DOWN if node.is_up and not all(map(node.replicates_with, group)) else node.state

        members = tuple(etcd.Member(node.member_id, state_of(node), node.is_voter) for node in self.members()[::-1])
        return etcd.led(etcd.Cluster(members, 0, etcd.release_of(self.rules or self.release), self.is_strict))
