# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`python -m tools.run_all TIER [PART]...`: runs the steps of a tier in order, and reports their times and results.

A step that fails does not keep the later ones from running, so that one run shows all there is to mend.
"""

from __future__ import annotations

import os
import re
import subprocess
import sys
import time
from dataclasses import dataclass
from pathlib import Path

from tools.benchmarks import suite
from tools.benchmarks.suite import Part, ProcessorTime, StepRecord
from tools.tiers import TIERS, Step

ROOT = Path(__file__).resolve().parents[1]

# A test, a gate, a scenario and what it took, as pytest and our own programs say it.
DURATION_OF_A_TEST = re.compile(r"([\d.]+)s (?:call|setup|teardown) +(\S.*)")
DURATION_OF_A_PART = re.compile(r"(?:ok|FAILED) +(\S+) +([\d.]+) s\b.*")
FAILURE = re.compile(r"(?:FAILED|ERROR) \S+.*|failed: .*")
HEAD_OF_DURATIONS = re.compile(r"=+ slowest \d+ durations =+")


@dataclass(frozen=True)
class Tally:
    """How many tests ended how; errors of fixtures and collection count as failed."""

    passed: int = 0
    failed: int = 0
    skipped: int = 0

    def __add__(self, other: Tally) -> Tally:
        return Tally(
            self.passed + other.passed,
            self.failed + other.failed,
            self.skipped + other.skipped,
        )

    def __str__(self) -> str:
        rest = f", {self.skipped} skipped" if self.skipped else ""
        return f"{self.passed} passed, {self.failed} failed{rest}"


@dataclass(frozen=True)
class Outcome:
    """How one step ended: its exit code is what counts, the tally is what it said of itself."""

    step: Step
    exit_code: int
    tally: Tally
    seconds: float
    busy: float = 0.0
    parts: tuple[Part, ...] = ()
    failures: tuple[str, ...] = ()
    """Its lines that tell what failed."""

    @property
    def record(self) -> StepRecord:
        slowest = sorted(self.parts, key=lambda part: -part.seconds)[: suite.SLOWEST]
        tally = self.tally
        return StepRecord(
            self.step.name,
            self.seconds,
            tally.passed,
            tally.failed,
            tally.skipped,
            self.busy,
            tuple(slowest),
        )


def tally_of(line: str) -> Tally | None:
    """The figures of a runner's closing line (pytest's, or our own `N passed, N failed`), None where the line is
    none.
    """
    closing = re.fullmatch(r"[=\s]*((?:\d+ \w+(?:, )?)+)(?: in [\d.]+s.*)?[=\s]*", line.strip())
    figures = (
        {word.rstrip("s"): int(number) for number, word in re.findall(r"(\d+) (\w+)", closing[1])} if closing else {}
    )
    if not figures.keys() & {"passed", "failed", "error"}:
        return None
    return Tally(
        figures.get("passed", 0),
        figures.get("failed", 0) + figures.get("error", 0),
        figures.get("skipped", 0),
    )


def part_of(line: str) -> Part | None:
    """The part of a step whose duration a line of its output tells, None where it tells none."""
    if test := DURATION_OF_A_TEST.fullmatch(line.strip()):
        return Part(test[2], float(test[1]))
    if part := DURATION_OF_A_PART.fullmatch(line.strip()):
        return Part(part[1], float(part[2]))
    return None


def take(step: Step) -> Outcome:
    """Runs one command of the Makefile, passing its output on as it comes.

    Its runners may be several, each with a closing line.
    """
    print(f"\n=== {step.name}", flush=True)
    started, processors = time.monotonic(), ProcessorTime.now()
    tally = Tally()
    parts = []
    failures = []
    command = ["make", *step.command]
    environment = {
        **os.environ,
        "PYTEST_ADDOPTS": f"{os.environ.get('PYTEST_ADDOPTS', '')} --durations={suite.SLOWEST} --durations-min=1",
    }
    with subprocess.Popen(
        command,
        cwd=ROOT,
        env=environment,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    ) as process:
        for line in process.stdout or ():
            if part := part_of(line):
                parts.append(part)
            if FAILURE.fullmatch(line.strip()):
                failures.append(line.strip())
            # The slowest tests are told once, at the end of everything.
            if not DURATION_OF_A_TEST.fullmatch(line.strip()) and not HEAD_OF_DURATIONS.fullmatch(line.strip()):
                print(line, end="", flush=True)
            tally += tally_of(line) or Tally()
    return Outcome(
        step,
        process.returncode,
        tally,
        time.monotonic() - started,
        ProcessorTime.now().busy_since(processors),
        tuple(parts),
        tuple(failures),
    )


def verdict(outcome: Outcome) -> str:
    """One line on a step. A step that tested nothing has not passed."""
    if outcome.exit_code:
        state = "FAILED"
    elif outcome.tally.passed:
        state = "ok"
    else:
        state = "left out" if outcome.step.optional else "FAILED"
    return f"{state:8} {outcome.step.name:12} {outcome.seconds:6.1f} s   {outcome.tally}"


def main(run: str = "test", *parts: str) -> int:
    steps = {step.name: step for step in TIERS[run]}
    if unknown := [part for part in parts if part not in steps]:
        print(f"error: make {run} has no part {', '.join(unknown)}; use one of: {', '.join(steps)}", file=sys.stderr)
        return 2
    outcomes = [take(steps[name]) for name in parts or steps]
    records = [outcome.record for outcome in outcomes]
    suite.save(run, records)
    print(f"\n=== make {run}: what it took")
    for line in suite.table(records):
        print(line)
    print()
    for outcome in outcomes:
        print(verdict(outcome))
        # Those who keep the end of a long log have to find it there.
        for failure in outcome.failures if outcome.exit_code else ():
            print(f"         {failure}")
    total = sum((outcome.tally for outcome in outcomes), Tally())
    broken = [outcome for outcome in outcomes if verdict(outcome).startswith("FAILED")]
    # A step can fail without a failed test (a crash, nothing collected); the closing line must not look green then.
    unseen = sum(1 for outcome in broken if not outcome.tally.failed)
    print(total + Tally(failed=unseen))
    return 1 if broken else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
