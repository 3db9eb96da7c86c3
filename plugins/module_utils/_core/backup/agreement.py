# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decides whose snapshot to keep, from digests of the snapshots that the members have sent one after another."""

from __future__ import annotations

import typing as t

from ..refusals.refusal import Refusal
from ..state.model import Member
from ..state.quorum import Quorum
from .snapshot_refusals import without_majority, without_quorum


class Sample(t.NamedTuple):
    """The digests of a member's snapshot, at its own revision and at those of the earlier samples."""

    member: Member
    revision: int
    compacted: int
    digests: t.Mapping[int, str]


class Verdict(t.NamedTuple):
    """The members with the data of the latest sample, starting with its own, and those with other data."""

    agreeing: list[Member]
    differing: list[Member]
    is_confirmed: bool

    def confirms(self, member: Member) -> bool:
        return self.is_confirmed and member in self.agreeing


def judge(samples: t.Sequence[Sample], voters: int) -> Verdict:
    """Compares the last of the samples with the earlier ones.

    One more member confirms it, but after a difference only a majority does. Each member has applied all acknowledged
    writes before its snapshot, so one that lacks the revision of an earlier sample has lost writes.
    """
    agreeing: list[Member] = []
    differing: list[Member] = []
    revision = 0
    for sample in samples:
        has_same_data = samples[-1].digests.get(sample.revision) == sample.digests[sample.revision]
        if has_same_data and sample.revision >= revision:
            agreeing.insert(0, sample.member)
            revision = sample.revision
        else:
            differing.append(sample.member)
    needed = Quorum(voters, voters).size if differing else 2
    return Verdict(agreeing, differing, len(agreeing) >= needed)


def check_current(member: Member, verdict: Verdict, has_quorum: bool) -> Refusal | None:
    """Returns why a member's snapshot is stale, if it is: the cluster has no quorum, or no majority has its data."""
    if not has_quorum:
        return without_quorum()
    if verdict.differing and not verdict.confirms(member):
        return without_majority(_labels([*verdict.agreeing, *verdict.differing]))
    return None


def agreement_warnings(member: Member, verdict: Verdict, voters: int, problems: t.Sequence[str]) -> list[str]:
    """Returns a warning if a current snapshot was contradicted, or not compared because of the members' `problems`."""
    if verdict.differing:
        warning = (
            f"The data of {_labels(verdict.differing)} differs from that of the majority, so the snapshot was "
            f"taken from {member.label}. Run quorum.etcd.check for the repair."
        )
        return [warning]
    if not verdict.confirms(member) and voters > 1:
        reason = "; ".join(problems) or "no other voting member responds"
        return [f"The snapshot was not compared with another member's data: {reason}."]
    return []


def _labels(members: t.Iterable[Member]) -> str:
    return ", ".join(member.label for member in members)
