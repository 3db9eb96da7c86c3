# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`python -m tools.run_all TIER [PART]...`: runs the steps of a tier in order, and reports their times and results.

Later steps still run after a failure, so that one run reports every problem.
"""

from __future__ import annotations

import io
import os
import platform
import re
import subprocess
import sys
import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace
from importlib import metadata
from pathlib import Path
from typing import TextIO

from tools.benchmarks import suite
from tools.benchmarks.suite import CpuTime, Part, StepRecord
from tools.tiers import REST, TIERS, Step, select

ROOT = Path(__file__).resolve().parents[1]
UNPRIVILEGED_MAKE = "QUORUM_ETCD_UNPRIVILEGED_MAKE"
"""The variable that names a replacement for `make` in the unprivileged steps."""

# Duration and failure lines, as printed by pytest and by the runners in tools/.
TEST_DURATION = re.compile(r"([\d.]+)s (?:call|setup|teardown) +(\S.*)")
PART_DURATION = re.compile(r"(?:ok|FAILED) +(\S+) +([\d.]+) s\b.*")
FAILURE = re.compile(r"(?:FAILED|ERROR) \S+.*|failed: .*")
DURATIONS_HEADER = re.compile(r"=+ slowest \d+ durations =+")


@dataclass(frozen=True)
class Tally:
    """Test counts by outcome. Fixture and collection errors count as failures."""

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
    """The result of one step. The counts are parsed from its output; a non-zero exit code overrides them."""

    step: Step
    exit_code: int
    tally: Tally
    seconds: float
    busy: float = 0.0
    parts: tuple[Part, ...] = ()
    failures: tuple[str, ...] = ()
    """The output lines that name a failure."""
    overlap: float = 0.0
    """The seconds that it shared with later steps. The record omits them, so that the records add up to the run."""

    @property
    def record(self) -> StepRecord:
        slowest = sorted(self.parts, key=lambda part: -part.seconds)[: suite.SLOWEST]
        tally = self.tally
        return StepRecord(
            self.step.name,
            self.seconds - self.overlap,
            tally.passed,
            tally.failed,
            tally.skipped,
            self.busy,
            tuple(slowest),
        )


def parse_summary(line: str) -> Tally | None:
    """Parses a summary line (pytest's, or `N passed, N failed`). Returns None for other lines."""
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


def parse_duration(line: str) -> Part | None:
    """Parses a duration line. Returns None for other lines."""
    if test := TEST_DURATION.fullmatch(line.strip()):
        return Part(test[2], float(test[1]))
    if part := PART_DURATION.fullmatch(line.strip()):
        return Part(part[1], float(part[2]))
    return None


def run_step(step: Step, output: TextIO | None = None) -> Outcome:
    """Runs a make target, streams its output, and adds up its summary lines."""
    print(f"\n=== {step.name}", file=output, flush=True)
    started, processors = time.monotonic(), CpuTime.now()
    tally = Tally()
    parts = []
    failures = []
    make = os.environ.get(UNPRIVILEGED_MAKE, "make") if step.unprivileged else "make"
    command = [make, *step.command]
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
            if part := parse_duration(line):
                parts.append(part)
            if FAILURE.fullmatch(line.strip()):
                failures.append(line.strip())
            # The slowest tests are reported once, in the final summary.
            if not TEST_DURATION.fullmatch(line.strip()) and not DURATIONS_HEADER.fullmatch(line.strip()):
                print(line, end="", file=output, flush=True)
            tally += parse_summary(line) or Tally()
    return Outcome(
        step,
        process.returncode,
        tally,
        time.monotonic() - started,
        CpuTime.now().busy_since(processors),
        tuple(parts),
        tuple(failures),
    )


def run_steps(steps: Sequence[Step]) -> list[Outcome]:
    """Runs the steps in order. The output of a background step follows that of the later ones."""
    outcomes: list[Outcome] = []
    for done, step in enumerate(steps, start=1):
        if step.background and steps[done:]:
            print(f"\n=== {step.name} runs in the background", flush=True)
            with ThreadPoolExecutor() as pool, io.StringIO() as output:
                running = pool.submit(run_step, step, output)
                later = run_steps(steps[done:])
                if running.running():
                    print(f"\nWaiting for {step.name}.", flush=True)
                outcome = running.result()
                print(output.getvalue(), end="")
            overlap = min(outcome.seconds, sum(one.record.seconds for one in later))
            return [*outcomes, replace(outcome, overlap=overlap), *later]
        outcomes.append(run_step(step))
    return outcomes


def verdict(outcome: Outcome) -> str:
    """The summary line of a step. A step that ran no tests does not pass."""
    if outcome.exit_code:
        state = "FAILED"
    elif outcome.tally.passed:
        state = "ok"
    else:
        state = "skipped" if outcome.step.optional else "FAILED"
    return f"{state:8} {outcome.step.name:12} {outcome.seconds:6.1f} s   {outcome.tally}"


def main(run: str = "test", *parts: str) -> int:
    try:
        steps = select(TIERS[run], parts)
    except KeyError as unknown:
        names = ", ".join(dict.fromkeys(step.name for step in TIERS[run]))
        print(f"error: make {run} has no part {unknown.args[0]}; use one of: {names}", file=sys.stderr)
        return 2
    outcomes = run_steps(steps)
    records = [outcome.record for outcome in outcomes]
    suite.save(run, records)
    print(f"\n=== make {run}: summary")
    print(f"ansible-core {metadata.version('ansible-core')}, Python {platform.python_version()}")
    for line in suite.table(records):
        print(line)
    print()
    for outcome in outcomes:
        print(verdict(outcome))
        # Repeat the failures, because CI may keep only the end of the log.
        if outcome.exit_code:
            for failure in outcome.failures:
                print(f"         {failure}")
    if not parts and any(step.deferred for step in TIERS[run]):
        print(f"CI also runs the slower tests: make {run} PART={REST}")
    total = sum((outcome.tally for outcome in outcomes), Tally())
    broken = [outcome for outcome in outcomes if verdict(outcome).startswith("FAILED")]
    # A step can fail without a failed test (a crash, nothing collected). Count it in the last line.
    unseen = sum(1 for outcome in broken if not outcome.tally.failed)
    print(total + Tally(failed=unseen))
    return 1 if broken else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
