# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Records and reports the last test run: duration, test count and CPU usage per step, and the slowest tests."""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import asdict, dataclass
from pathlib import Path

from .figures import Target

RECORD = Path("tests/output/suite.json")
SLOWEST = 10
TIME_BUDGETS = {"test": 420.0, "test-all": 10800.0, "quick": 120.0}
"""The time budget of each tier on two cores."""
PROC_STAT = Path("/proc/stat")
IDLE = (3, 4)
"""The idle and iowait columns of /proc/stat."""


@dataclass(frozen=True)
class Part:
    """The duration of a test, lint gate or scenario."""

    name: str
    seconds: float


@dataclass(frozen=True)
class StepRecord:
    """The measurements of one step. `busy` is the machine's CPU utilization, from 0 to 1."""

    step: str
    seconds: float
    passed: int
    failed: int
    skipped: int
    busy: float
    slowest: tuple[Part, ...]


@dataclass(frozen=True)
class CpuTime:
    """The machine's CPU time since boot, in kernel ticks."""

    worked: int
    total: int

    @classmethod
    def now(cls) -> CpuTime:
        ticks = [int(tick) for tick in PROC_STAT.read_text().splitlines()[0].split()[1:9]]
        return cls(sum(ticks) - sum(ticks[column] for column in IDLE), sum(ticks))

    def busy_since(self, earlier: CpuTime) -> float:
        return (self.worked - earlier.worked) / max(1, self.total - earlier.total)


def save(run: str, steps: Sequence[StepRecord]) -> None:
    RECORD.parent.mkdir(parents=True, exist_ok=True)
    RECORD.write_text(json.dumps({"run": run, "steps": [asdict(step) for step in steps]}, indent=1) + "\n")


def load() -> tuple[str, list[StepRecord]]:
    """The last run. Raises FileNotFoundError where there was none."""
    record = json.loads(RECORD.read_text())
    return record["run"], [
        StepRecord(**{**step, "slowest": tuple(Part(**part) for part in step["slowest"])}) for step in record["steps"]
    ]


def table(steps: Sequence[StepRecord]) -> list[str]:
    """The steps and their slowest parts, in 80 columns."""
    lines = [f"{'step':14}{'seconds':>9}{'tests':>7}{'CPU usage':>17}"]
    for step in steps:
        tests = step.passed + step.failed
        lines.append(f"{step.step:14}{step.seconds:9.0f}{tests:7}{step.busy:17.0%}")
    seconds = sum(step.seconds for step in steps)
    busy = sum(step.busy * step.seconds for step in steps) / seconds if seconds else 0.0
    lines.append(f"{'all':14}{seconds:9.0f}{sum(step.passed + step.failed for step in steps):7}{busy:17.0%}")
    parts = sorted(((part.seconds, step.step, part.name) for step in steps for part in step.slowest), reverse=True)[
        :SLOWEST
    ]
    return [
        *lines,
        "",
        f"the {len(parts)} slowest",
        *(f"{seconds:7.0f} s  {step:12} {_short(name)}" for seconds, step, name in parts),
    ]


def _short(name: str) -> str:
    """The test name without its file, truncated to fit."""
    name = name.rpartition("::")[2] or name
    return name if len(name) <= 56 else name[:53] + "..."


def measure() -> list[Target]:
    """Prints the last recorded run and returns its time budget as a target."""
    try:
        run, steps = load()
    except FileNotFoundError:
        print("no test run is recorded; run make test or make quick first")
        return []
    print(f"\nmake {run}, last run")
    for line in table(steps):
        print(line)
    return [Target(f"make {run}", TIME_BUDGETS[run], sum(step.seconds for step in steps), "s")]
