# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides from the members' files which listed voting members have lost their vote, and are learners to Raft.

Each member keeps its own list of Raft's voters. A member whose snapshot has a voter counts that vote permanently. A
member that has only applied the promotion is no counterevidence: its WAL has the same entries, so its next restart can
undo the promotion too.
"""

from __future__ import annotations

import typing as t

from ..records.hosts import Observed
from .quorum import Quorum


class VoteEvidence(t.NamedTuple):
    """What the members' files say about whether `member_id` can vote. All values are hexadecimal member IDs.

    lost_on: the members whose database, snapshot and WAL agree that it is a learner.
    unverified_on: the members whose database has it as a learner, and whose other files are unreadable.
    kept_on: the members whose snapshot has it as a voter.
    """

    member_id: str
    lost_on: tuple[str, ...]
    unverified_on: tuple[str, ...]
    kept_on: tuple[str, ...]

    @property
    def is_lost(self) -> bool:
        """Whether the member must be rebuilt: it is a learner to itself, or to more members than count its vote."""
        return self.member_id in self.lost_on or len(self.lost_on) > len(self.kept_on)

    def is_kept_by_majority(self, voter_ids: t.Collection[str]) -> bool:
        """Returns whether a majority of these voting members has the member as a voter in its snapshot."""
        keeping_ids = [member_id for member_id in self.kept_on if member_id in voter_ids]
        return Quorum(len(voter_ids), len(keeping_ids)).holds


def vote_evidence(hosts: t.Collection[Observed]) -> list[VoteEvidence]:
    """Returns the evidence about each member that has lost its vote according to some running member."""
    suspects: set[str] = set()
    for host in hosts:
        suspects.update(_lost_votes_on(host))
    return [_evidence_about(member_id, hosts) for member_id in sorted(suspects)]


def _lost_votes_on(host: Observed) -> list[str]:
    """Returns the IDs of the listed voting members that Raft treats as learners, according to this host's database."""
    if not host["host"]["running"]:
        # The database of a stopped member may date from the middle of a replay, before a promotion.
        return []
    return host["history"]["lost_votes"]


def _evidence_about(member_id: str, hosts: t.Iterable[Observed]) -> VoteEvidence:
    """Groups the hosts' members by whether their files have `member_id` as a learner or as a voter."""
    lost_on: list[str] = []
    unverified_on: list[str] = []
    kept_on: list[str] = []
    for host in hosts:
        own_id = host["host"]["data_dir"]["member_id"] or ""
        voters = host["history"]["snapshot_voters"]
        is_suspected = member_id in _lost_votes_on(host)
        if is_suspected and voters is None:
            unverified_on.append(own_id)
        elif is_suspected:
            lost_on.append(own_id)
        elif member_id in (voters or ()):
            kept_on.append(own_id)
    return VoteEvidence(member_id, tuple(lost_on), tuple(unverified_on), tuple(kept_on))
