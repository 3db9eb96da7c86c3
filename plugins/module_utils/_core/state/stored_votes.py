# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Weighs what the members' files say about lost votes.

Each member keeps its own list of Raft's voters. One whose snapshot has a voter counts that vote for good. One that has
only applied the promotion contradicts nothing: its WAL has the same entries, so its next restart can undo that too.
"""

from __future__ import annotations

import typing as t

from ..records.hosts import Observed
from .quorum import Quorum


class VoteEvidence(t.NamedTuple):
    """The members whose files say something about the vote of `member_id`. All are hexadecimal member IDs.

    lost_on: the database, the snapshot and the WAL agree that it is a learner.
    unverified_on: the database says so, but the other files are unreadable.
    kept_on: the snapshot has it as a voter.
    """

    member_id: str
    lost_on: tuple[str, ...]
    unverified_on: tuple[str, ...]
    kept_on: tuple[str, ...]

    @property
    def is_lost(self) -> bool:
        """Whether the member itself is the one to rebuild. It is if it takes itself for a learner."""
        return self.member_id in self.lost_on or len(self.lost_on) > len(self.kept_on)

    def is_kept_by_majority(self, voter_ids: t.Collection[str]) -> bool:
        return Quorum(len(voter_ids), sum(member_id in voter_ids for member_id in self.kept_on)).holds


def vote_evidence(hosts: t.Collection[Observed]) -> list[VoteEvidence]:
    """Returns the evidence about each member that has lost its vote according to some running member."""
    suspects = {member_id for host in hosts for member_id in _suspects_of(host)}
    return [_evidence_about(member_id, hosts) for member_id in sorted(suspects)]


def _suspects_of(host: Observed) -> list[str]:
    """The database of a stopped member may date from the middle of a replay, before a promotion."""
    return host["history"]["lost_votes"] if host["host"]["running"] else []


def _evidence_about(member_id: str, hosts: t.Iterable[Observed]) -> VoteEvidence:
    lost_on: list[str] = []
    unverified_on: list[str] = []
    kept_on: list[str] = []
    for host in hosts:
        own_id = host["host"]["data_dir"]["member_id"] or ""
        voters = host["history"]["snapshot_voters"]
        is_suspected = member_id in _suspects_of(host)
        if is_suspected and voters is None:
            unverified_on.append(own_id)
        elif is_suspected:
            lost_on.append(own_id)
        elif member_id in (voters or ()):
            kept_on.append(own_id)
    return VoteEvidence(member_id, tuple(lost_on), tuple(unverified_on), tuple(kept_on))
