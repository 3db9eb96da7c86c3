# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The return values that the functions for one member share, such as etcd_member and etcd_gate."""

from __future__ import annotations

import typing as t

from .._core.output.report import cluster_data, diff_data, member_data, step_data
from .._core.records.cluster import Membership
from .waits import waits_data

if t.TYPE_CHECKING:
    from .._core.records.cluster import MemberData, MoveData
    from .._core.refusals.advice import Text
    from .._operations.member.apply import Outcome
    from .results import Result


class MemberOutcome(Membership):
    """The cluster after a change to a member, or as check mode predicts it."""

    # None if the goal concerns no member, or the member is not in the cluster.
    member: MemberData | None
    plan: list[MoveData]
    done: list[MoveData]
    waits: list[Result]
    diff: dict[str, str]
    warnings: list[Text]


def outcome_data(outcome: Outcome, check_mode: bool) -> MemberOutcome:
    """Returns the result fields for a change to a member: the resulting cluster, and the steps planned and done."""
    changes = outcome.plan.steps if check_mode else outcome.done
    return {
        "changed": bool(changes),
        "member": member_data(outcome.after, outcome.target) if outcome.target else None,
        **cluster_data(outcome.after),
        "plan": [step_data(step) for step in outcome.plan.steps],
        "done": [step_data(step) for step in outcome.done],
        "waits": waits_data(outcome.waits),
        "diff": diff_data(outcome.before, outcome.after),
        "warnings": list(outcome.warnings),
    }
