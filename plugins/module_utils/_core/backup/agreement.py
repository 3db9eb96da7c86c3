# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decides whose snapshot to keep, from digests of the snapshots that the members have sent one after another."""

from __future__ import annotations

import typing as t

from ..state.model import Member
from ..state.quorum import Quorum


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
