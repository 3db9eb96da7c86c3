# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The return values that the modules for one member share, such as etcd_member and etcd_gate."""

from __future__ import annotations

from .._core.output.report import cluster_data, diff_data, member_data, step_data
from .._operations.member.apply import Outcome
from .results import Result, waits_data


def outcome_data(outcome: Outcome, check_mode: bool) -> Result:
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
