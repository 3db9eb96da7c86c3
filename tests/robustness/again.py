# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Loads the result of a run from its record, and shrinks a failing history."""

from __future__ import annotations

import time
from contextlib import suppress
from pathlib import Path

from .carry_out import Report, carry_out, steps_of
from .plan import Plan, Setting, Step
from .properties import Properties, Violation
from .report.history import entries_of
from .shrink import shrink

SHORTEST = ".shortest.jsonl"
"""The file name suffix for the record of a shrunk history."""


def load_report(record: Path) -> tuple[Report, str]:
    """Returns the report and the seed of a recorded run, even an unfinished one. Raises RecordUnreadable."""
    entries = entries_of(record)
    finished_steps = [entry for entry in entries if "outcome" in entry]
    violation = next((entry["violation"] for entry in entries if entry.get("violation")), None)
    steps = tuple(Step.parse(entry["step"]) for entry in entries if "step" in entry)
    report = Report(
        Plan(Setting(**entries[0]["setting"]), steps),
        Violation.parse(violation) if violation else None,
        Properties(),
        entries[-1]["at"],
        [entry["outcome"] for entry in finished_steps],
        [entry["members"] for entry in finished_steps],
    )
    return report, entries[0]["seed"]


def shorten(failed_report: Report, seed: str, record: Path, times: int, seconds: float) -> Path | None:
    """Shrinks a failing history. Returns the new record, next to `record`, or None if no shorter history fails alike.

    Each candidate is tried up to `times` times, because a failure may be random. No attempt starts after `seconds`.
    """
    assert failed_report.violation
    kind = failed_report.violation.kind
    shortest = record.with_name(record.stem + SHORTEST)
    shortest.unlink(missing_ok=True)
    attempt = shortest.with_suffix(".attempt")
    deadline = time.monotonic() + seconds

    def reproduces_violation(plan: Plan) -> bool:
        for _ in range(times):
            if time.monotonic() > deadline:
                return False
            violation = None
            # A step may depend on a dropped step, and the cluster may fail to start on a busy machine.
            with suppress(Exception):
                violation = carry_out(plan.setting, steps_of(plan), seed, attempt).violation
            if violation and violation.kind == kind:
                attempt.replace(shortest)
                return True
        return False

    shrink(failed_report.plan, reproduces_violation)
    attempt.unlink(missing_ok=True)
    return shortest if shortest.exists() else None
