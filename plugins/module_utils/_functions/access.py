# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result fields that etcd_user and etcd_role share."""

from __future__ import annotations

import typing as t

from .._core.output.report import step_data
from .._core.state.steps import Step

if t.TYPE_CHECKING:
    from .._core.access.plan import AccessPlan
    from .._core.records.cluster import MoveData
    from .._core.refusals.advice import Text


class AccessChange(t.TypedDict):
    """The steps that change a user or a role."""

    changed: bool
    plan: list[MoveData]
    done: list[MoveData]
    diff: dict[str, str]
    warnings: list[Text]


def plan_data(plan: AccessPlan, before: str, after: str, check_mode: bool) -> AccessChange:
    """Returns the result fields for a planned change to a user or role. `before` and `after` are the diff's sides."""
    steps = [step_data(Step(step.action)) for step in plan.steps]
    done = [] if check_mode else steps
    return {
        "changed": before != after,
        "plan": steps,
        "done": done,
        "diff": {"before": before, "after": after},
        "warnings": list(plan.warnings),
    }
