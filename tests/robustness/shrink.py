# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Minimizes a failing plan by dropping steps as long as the same property is violated (ddmin)."""

from __future__ import annotations

from collections.abc import Callable

from .plan import Plan, Step


def shrink(plan: Plan, still_fails: Callable[[Plan], bool], most_runs: int = 100) -> Plan:
    """Returns the shortest failing plan found within `most_runs` attempts.

    `still_fails` executes a plan and returns whether it violates the same property as the original.
    """
    steps = plan.steps
    chunk = max(1, len(steps) // 2)
    runs = 0
    while True:
        position, is_shorter = 0, False
        while position < len(steps) and runs < most_runs:
            runs += 1
            fewer: tuple[Step, ...] = steps[:position] + steps[position + chunk :]
            if fewer and still_fails(plan.with_steps(fewer)):
                steps, is_shorter = fewer, True
            else:
                position += chunk
        if runs >= most_runs or (chunk == 1 and not is_shorter):
            return plan.with_steps(steps)
        if not is_shorter:
            chunk = max(1, chunk // 2)
