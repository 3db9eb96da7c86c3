# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Injects each fault separately, and prints the test that caught it."""

from __future__ import annotations

import argparse
import os
import sys
import time
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from itertools import groupby

from .fault import Fault
from .faults import FAULTS
from .planting import NoVerdict, StaleFault, Verdict, first_failure_without_fault, part_of, run_fault

STAGE_TIMEOUT = 240.0


def select_faults(words: Sequence[str]) -> tuple[Fault, ...]:
    """Returns the faults whose names or paths contain any of the words, or all faults if there are no words."""
    return tuple(fault for fault in FAULTS if not words or any(word in f"{fault.name} {fault.file}" for word in words))


def run_faults(faults: Sequence[Fault], workers: int, seconds: float) -> Iterator[Verdict]:
    """Tests the faults in parallel, each in its own copy of the checkout. Yields the results in order."""
    with ThreadPoolExecutor(workers) as pool:
        yield from pool.map(partial(run_fault, seconds=seconds), faults)


def print_verdicts(verdicts: Iterator[Verdict]) -> Iterator[Verdict]:
    """Prints and yields each verdict, under a heading for its area of the code."""
    for part, part_verdicts in groupby(verdicts, lambda verdict: part_of(verdict.fault).name):
        print(f"\n{part}", flush=True)
        for verdict in part_verdicts:
            print(f"{verdict.seconds:6.1f} s  {verdict.fault.name}\n          {verdict}", flush=True)
            yield verdict


def main() -> int:
    parser = argparse.ArgumentParser(prog="python -m tools.mutation", description=__doc__)
    parser.add_argument(
        "words", nargs="*", metavar="WORD", help="inject only faults with this word in their name or path"
    )
    parser.add_argument("--workers", type=int, default=os.cpu_count() or 1, help="number of parallel workers")
    parser.add_argument("--seconds", type=float, default=STAGE_TIMEOUT, help="timeout for each pytest run")
    options = parser.parse_args()
    faults = select_faults(options.words)
    if not faults:
        names = "\n  ".join(fault.name for fault in FAULTS)
        print(f"error: no fault name matches; the faults are:\n  {names}", file=sys.stderr)
        return 2
    started_at = time.monotonic()
    print(f"{len(faults)} faults, injected one at a time, and the tests that caught them:", flush=True)
    try:
        verdicts = list(print_verdicts(run_faults(faults, options.workers, options.seconds)))
        broken_test = first_failure_without_fault(verdicts, options.seconds)
    except (StaleFault, NoVerdict) as problem:
        print(f"error: {problem}", file=sys.stderr)
        return 2
    missed = [verdict.fault.name for verdict in verdicts if not verdict.caught_by]
    print(f"\n{len(faults) - len(missed)} of {len(faults)} faults caught in {time.monotonic() - started_at:.0f} s")
    for name in missed:
        print(f"error: no test caught {name!r}: write one that does", file=sys.stderr)
    if broken_test:
        print(f"error: {broken_test} also fails without a fault; fix that test first", file=sys.stderr)
    return 1 if missed or broken_test else 0


if __name__ == "__main__":
    sys.exit(main())
