# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The requested state of a cluster, and its validation."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Literal

Timing = Literal["fast", "default"]
MAX_MEMBERS = 9
ROLES = ("leader", "follower")
"""Roles that ``partitioned`` accepts in place of member names."""


def member_name(number: int) -> str:
    """Returns the name of a cluster's n-th host, counted from 1: voters, then learners, then those never started."""
    return f"etcd{number}"


class ImpossibleState(ValueError):
    """The requested state is contradictory, or the etcd version does not support it."""


@dataclass(frozen=True)
class State:
    """The initial state of a cluster.

    ``size`` is the number of voting members to start, including those that are then killed. It excludes learners and
    unstarted members.
    """

    size: int = 3
    dead: int = 0
    """Voters to kill after startup. These are the last members, and exclude the leader unless ``leader_dead``."""
    leader_dead: bool = False
    """Includes the leader in the killed members. Without ``dead``, kills only the leader."""
    unstarted: int = 0
    """Voters that are registered and never started."""
    learners: int = 0
    """Learners that run and are in sync."""
    unstarted_learners: int = 0
    """Learners that are registered and never started."""
    tls: bool = False
    """Enables mutual TLS for client and peer traffic."""
    auth: bool = False
    """Enables authentication with the user ``root``."""
    partitioned: tuple[tuple[str, ...], ...] = ()
    """Groups of members that reach only each other. Unlisted members form an additional group."""
    partitionable: bool = False
    """Allows injecting network faults later."""
    strict: bool = True
    """etcd's strict reconfiguration check (its default), once the state is built."""
    timing: Timing = "fast"
    """``fast``: heartbeat 50 ms, election 300 ms; ``default``: etcd's own 100 and 1000 ms."""
    names: tuple[str, ...] = ()
    """The names of the first hosts, in place of ``etcd1``, ``etcd2`` and so on."""

    def name_of(self, number: int) -> str:
        """Returns the name of the cluster's n-th host, counted from 1."""
        return self.names[number - 1] if number <= len(self.names) else member_name(number)

    @property
    def killed(self) -> int:
        """The number of voters to kill."""
        return max(self.dead, int(self.leader_dead))

    @property
    def voters(self) -> int:
        """The number of voting members, including dead and unstarted ones."""
        return self.size + self.unstarted

    @property
    def changes_membership(self) -> bool:
        return bool(self.unstarted or self.learners or self.unstarted_learners)

    @property
    def loses_quorum_when_registering(self) -> bool:
        """Whether registering the unstarted voters leaves the started ones without a quorum."""
        return self.size <= self.voters // 2

    @property
    def needs_network(self) -> bool:
        return self.partitionable or bool(self.partitioned)

    def check(self, version: str) -> None:
        """Raises :class:`ImpossibleState` if the state cannot be built with that etcd version."""
        self._check_counts()
        self._check_names()
        self._check_learners(version)
        self._check_unstarted()
        if self.timing not in ("fast", "default"):
            raise ImpossibleState(f"timing={self.timing!r}: must be 'fast' or 'default'")
        self._check_partitions()

    def _check_counts(self) -> None:
        if not 1 <= self.size <= MAX_MEMBERS:
            raise ImpossibleState(f"size={self.size}: a cluster must have 1 to {MAX_MEMBERS} voters")
        for name in ("dead", "unstarted", "learners", "unstarted_learners"):
            if getattr(self, name) < 0:
                raise ImpossibleState(f"{name}={getattr(self, name)} is negative")
        if self.killed >= self.size:
            raise ImpossibleState(f"killing {self.killed} of {self.size} voters leaves none running; increase the size")

    def _check_names(self) -> None:
        if len(set(self.names)) != len(self.names):
            raise ImpossibleState(f"the names of the hosts are not unique: {', '.join(self.names)}")
        for name in self.names:
            # These separate the entries of etcd's initial-cluster.
            if "," in name or "=" in name:
                raise ImpossibleState(f"etcd accepts no comma or equals sign in the name of a member; rename {name}")

    def _check_learners(self, version: str) -> None:
        release = tuple(int(part) for part in version.split(".")[:2])
        learners = self.learners + self.unstarted_learners
        if learners and release < (3, 4):
            raise ImpossibleState(f"etcd {version} does not support learners; use 3.4 or newer")
        if learners > 1 and release < (3, 6):
            raise ImpossibleState(f"{learners} learners: etcd {version} allows one at a time; use 3.6 or newer")

    def _check_unstarted(self) -> None:
        counts = f"{self.unstarted} unstarted voters with {self.size} started ones"
        if self.unstarted and self.size < (self.voters - 1) // 2 + 1:
            raise ImpossibleState(f"{counts}: the last could not be registered without a quorum")
        if self.loses_quorum_when_registering and self.size > 1 and self.strict:
            raise ImpossibleState(f"{counts}: etcd's strict check forbids it; pass strict=False")

    def _check_partitions(self) -> None:
        named = [name for group in self.partitioned for name in group]
        if len(named) != len(set(named)):
            raise ImpossibleState("partitioned names a member in two groups")
        started = [self.name_of(number) for number in range(1, self.size + self.learners + 1)]
        for name in named:
            if name not in (*started, *ROLES):
                raise ImpossibleState(
                    f"partitioned: there will be no member named {name}; use {', '.join(started)}, or "
                    f"{' or '.join(ROLES)}"
                )
