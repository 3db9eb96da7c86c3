# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Builds the would_lose_quorum refusal, which lists the unhealthy voting members and how to fix each."""

from __future__ import annotations

import typing as t

from ..state.model import Cluster, Member
from ..state.quorum import (
    ALARMED,
    FOREIGN,
    LAGGING,
    NOT_FOLLOWING,
    UNRESPONSIVE,
    UNSTARTED,
    Diagnosis,
    Quorum,
    diagnosis,
    has_unreachable_live_voters,
    quorum_of,
)
from ..state.steps import REMOVE, Step
from .refusal import WOULD_LOSE_QUORUM, Refusal


def would_lose_quorum(cluster: Cluster, step: Step, after: Quorum, why: str = "", otherwise: str = "") -> Refusal:
    """`otherwise` is the next step to suggest when no unhealthy voting member is the cause."""
    before = quorum_of(cluster)
    unhealthy = unhealthy_voters(cluster)
    lagging = sum(1 for _voter, found in unhealthy if found.kind == LAGGING)
    message = f"cannot {step}: {after.healthy} of {after.voters} voters would be healthy and {after.size} are needed"
    return Refusal(
        WOULD_LOSE_QUORUM,
        "; ".join(part for part in (message, why, describe_unhealthy(cluster)) if part),
        _remedies(cluster, [one for one in unhealthy if not _is_being_removed(step, one[0])]) or otherwise,
        before=before,
        after=after,
        passing=Quorum(after.voters, after.healthy + lagging).holds,
    )


def _is_being_removed(step: Step, voter: Member) -> bool:
    return step.action == REMOVE and step.member_id == voter.member_id


def _remedies(cluster: Cluster, unhealthy: t.Sequence[tuple[Member, Diagnosis]]) -> str:
    by_kind: dict[str, list[Member]] = {}
    for voter, found in unhealthy:
        by_kind.setdefault(found.kind, []).append(voter)
    remedies = {**_REMEDIES, UNRESPONSIVE: _UNREACHABLE_REMEDY} if has_unreachable_live_voters(cluster) else _REMEDIES
    return " ".join(remedies[kind].format(labels(voters)) for kind, voters in by_kind.items())


_REMEDIES: t.Mapping[str, str] = {
    UNSTARTED: "Start the {}, or remove it.",
    UNRESPONSIVE: "Remove {} first, or start it again.",
    FOREIGN: "Remove {} first, or correct the client URLs that it advertises.",
    NOT_FOLLOWING: "Check the network between {} and the leader.",
    ALARMED: "Fix the cause of the alarm on {} first, then disarm it (quorum.etcd.etcd_alarm).",
    LAGGING: "Wait until {} has caught up.",
}
_UNREACHABLE_REMEDY = (
    "Do not remove {}: etcd has quorum, so at least one unreachable member is still voting. Open the client port to "
    "this host, or run the task on a host that can reach all members."
)


def unhealthy_voters(cluster: Cluster) -> list[tuple[Member, Diagnosis]]:
    found = ((voter, diagnosis(cluster, voter)) for voter in cluster.voters)
    return [(voter, one) for voter, one in found if one]


def describe_unhealthy(cluster: Cluster) -> str:
    return "; ".join(f"{voter.label} {found.words}" for voter, found in unhealthy_voters(cluster))


def labels(members: t.Sequence[Member]) -> str:
    return " and ".join(sorted(member.label for member in members))
