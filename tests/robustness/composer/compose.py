# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`python -m tests.robustness compose`: runs timelines of a test template and evaluates their assertions together."""

from __future__ import annotations

import argparse
import shutil
import time
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path
from random import SystemRandom

from .judgement import Verdict, judge
from .play import Outcome, play
from .template import Template, read_template
from .timeline import batches

MEMBERSHIP = Path(__file__).resolve().parents[1] / "template" / "membership"
OUTPUT = Path("tests/output/composer")


@dataclass
class Total:
    """The combined results of all timelines."""

    timelines: int = 0
    seconds: float = 0.0
    commands: Counter[str] = field(default_factory=Counter)
    killed: int = 0
    faults: Counter[str] = field(default_factory=Counter)
    problems: list[str] = field(default_factory=list)
    """Failures other than those of assertions."""
    verdicts: list[Verdict] = field(default_factory=list)

    @property
    def failures(self) -> list[str]:
        """One line for each problem and each failed assertion."""
        return [
            *self.problems,
            *(f"{verdict.message}: {verdict.problem}" for verdict in self.verdicts if verdict.problem),
        ]

    def add(self, outcome: Outcome) -> None:
        self.timelines += 1
        self.commands += outcome.commands
        self.killed += outcome.killed
        self.faults += outcome.faults
        self.problems += outcome.problems


def compose(template: Template, seed: int, seconds: float, folder: Path, release: str | None = None) -> Total:
    """Runs whole batches of timelines until `seconds` have passed. Each timeline writes to its own subdirectory."""
    began = time.monotonic()
    total = Total()
    assertions: list[str] = []
    for batch in batches(template, seed):
        for timeline in batch:
            outcome = play(timeline, folder / timeline.name.replace("/", "-"), release)
            total.add(outcome)
            assertions += outcome.assertions
            print(f"  {timeline}: {outcome}", flush=True)
        if time.monotonic() > began + seconds:
            break
    total.seconds = time.monotonic() - began
    # The parent directory also holds the modules that the commands import.
    total.verdicts = judge(template.folder.parent, assertions)
    return total


def print_totals(total: Total) -> None:
    print(f"\n{total.timelines} timelines in {total.seconds:.0f} s, {total.killed} commands were killed\n")
    for counts in (total.commands, total.faults):
        for name, number in sorted(counts.items()):
            print(f"{number:6}  {name}")
        print()
    print("  held   hits")
    for verdict in total.verdicts:
        print(verdict)
    print()
    for failure in total.failures:
        print(f"FAILED: {failure}")


def add_arguments(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--seed", type=int, default=SystemRandom().randrange(10**6))
    parser.add_argument("--seconds", type=float, default=60.0)
    parser.add_argument("--release", help="the newest here otherwise")
    parser.set_defaults(act=run)


def run(arguments: argparse.Namespace) -> int:
    print(f"seed {arguments.seed}, for {arguments.seconds:g} s; what is written lies in {OUTPUT}", flush=True)
    shutil.rmtree(OUTPUT, ignore_errors=True)
    total = compose(read_template(MEMBERSHIP), arguments.seed, arguments.seconds, OUTPUT, arguments.release)
    print_totals(total)
    return 1 if total.failures else 0
