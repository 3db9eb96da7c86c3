# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every broken cluster of a few members, up to the order of its members, with each kind of inventory."""

from __future__ import annotations

import typing as t
from itertools import combinations_with_replacement, product

HEALTHY = "healthy"
STOPPED = "stopped"
UNSTARTED = "unstarted"
DAMAGED = "damaged"
EMPTIED = "emptied"
LOST = "lost"
CONDITIONS = (HEALTHY, STOPPED, UNSTARTED, DAMAGED, EMPTIED, LOST)

VOTER = "voter"
LEARNER = "learner"
NO_MEMBER = "non-member"


class Node(t.NamedTuple):
    """A host and its member. `is_blank`: etcd is not configured. `is_renamed`: the inventory has another name."""

    condition: str
    role: str = VOTER
    is_listed: bool = True
    is_blank: bool = False
    is_renamed: bool = False

    @property
    def is_member(self):
        return self.role != NO_MEMBER

    @property
    def is_inspected(self):
        return self.is_listed and self.condition != LOST

    @property
    def has_files(self):
        return self.condition in (HEALTHY, STOPPED, DAMAGED)

    @property
    def has_good_copy(self):
        return self.is_member and self.condition in (HEALTHY, STOPPED)

    def __str__(self):
        marks = {self.role: self.role != VOTER, "unlisted": not self.is_listed, "blank": self.is_blank}
        marks["renamed"] = self.is_renamed
        return " ".join([self.condition, *(mark for mark, applies in marks.items() if applies)])


NEW_HOST = Node(EMPTIED, NO_MEMBER, is_blank=True)


class State(t.NamedTuple):
    """The nodes are numbered from 1.

    is_mute: without quorum, no member responds to clients, as after a restart.
    is_salvageable: `recover` can use the data of the damaged members.
    """

    nodes: tuple[Node, ...]
    is_foreign: bool = False
    is_mute: bool = False
    is_salvageable: bool = False

    @property
    def numbered(self):
        return dict(enumerate(self.nodes, 1))

    @property
    def members(self):
        return {number: node for number, node in enumerate(self.nodes, 1) if node.is_member}

    @property
    def inspected(self):
        return {number: node for number, node in enumerate(self.nodes, 1) if node.is_inspected}

    @property
    def has_quorum(self):
        conditions = [node.condition for node in self.nodes if node.role == VOTER]
        return 2 * conditions.count(HEALTHY) > len(conditions)

    @property
    def has_good_copy(self):
        return any(node.has_good_copy for node in self.nodes)

    @property
    def has_usable_data(self):
        is_damaged = any(node.condition == DAMAGED for node in self.members.values())
        return self.has_good_copy or (is_damaged and self.is_salvageable)

    @property
    def is_healthy(self):
        return all(node.condition == HEALTHY for node in self.members.values())

    def changed(self, numbers, **fields):
        nodes = (node._replace(**fields) if number in numbers else node for number, node in self.numbered.items())
        return self._replace(nodes=tuple(nodes))

    def canonical(self):
        """Returns the one state that stands for all that differ only in their order, or in what has no effect."""
        nodes = sorted(node for node in self.nodes if node.is_member or node.is_listed)
        is_mute = self.is_mute and self.has_good_copy and not self.has_quorum
        is_salvageable = self.has_usable_data and not self.has_good_copy
        return State(tuple(nodes), self.is_foreign, is_mute, is_salvageable)

    def __str__(self):
        marks = {"foreign": self.is_foreign, "mute": self.is_mute, "salvageable": self.is_salvageable}
        nodes = ", ".join(f"n{number} {node}" for number, node in self.numbered.items())
        return "; ".join([nodes, *(mark for mark, applies in marks.items() if applies)])


def states(most_members):
    found = set()
    for nodes, is_foreign in product(_clusters(most_members), (False, True)):
        for state, flag in product(_inventories(State(nodes, is_foreign)), (False, True)):
            if any(node.is_listed for node in state.nodes):
                # At most one of the two has an effect.
                found.add(state._replace(is_mute=flag, is_salvageable=flag).canonical())
    return sorted(found, key=lambda state: (len(state.nodes), state))


def _clusters(most_members):
    """Yields those with at most one learner, in which a voting member has once run."""
    for size in range(1, most_members + 1):
        for conditions in combinations_with_replacement(CONDITIONS, size):
            if set(conditions) == {UNSTARTED}:
                continue
            voters = tuple(map(Node, conditions))
            yield voters
            if size < most_members:
                yield from ((*voters, Node(condition, LEARNER)) for condition in CONDITIONS)


def _inventories(state):
    """Yields the state with a group that matches, has a new host or reinstalled ones, lacks hosts, or renames one."""
    nodes = state.numbered
    yield state
    yield state._replace(nodes=(*state.nodes, NEW_HOST))
    yield state.changed([number for number in nodes if nodes[number].condition in (UNSTARTED, EMPTIED)], is_blank=True)
    yield state.changed([number for number in nodes if nodes[number].condition != HEALTHY], is_listed=False)
    for number, node in nodes.items():
        without_host = state.changed([number], is_listed=False)
        yield without_host
        if node.condition == LOST:
            yield without_host._replace(nodes=(*without_host.nodes, NEW_HOST))
        # Discovery reads the name of another tool's member from its host.
        if node.condition == LOST or not (state.is_foreign or node.condition == UNSTARTED):
            yield state.changed([number], is_renamed=True)
