# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`python -m tools.mutation [words of a name ...]`: plants each fault by itself, and prints which test caught it."""

from __future__ import annotations

import argparse
import os
import sys
import time
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from itertools import groupby

from .faults import FAULTS, Fault
from .planting import NotPlanted, NoVerdict, Verdict, failures_without_a_fault, judge, part_of

SECONDS_FOR_A_STAGE = 240.0


def chosen(words: Sequence[str]) -> tuple[Fault, ...]:
    """The faults whose names have any of these words in them; all of them where none are given."""
    return tuple(fault for fault in FAULTS if not words or any(word in fault.name for word in words))


def judged(faults: Sequence[Fault], workers: int, seconds: float) -> Iterator[Verdict]:
    """In the order of the faults, several planted at once, each in a copy of its own."""
    with ThreadPoolExecutor(workers) as pool:
        yield from pool.map(partial(judge, seconds=seconds), faults)


def told(verdicts: Iterator[Verdict]) -> Iterator[Verdict]:
    """The same, each printed as soon as it is known."""
    for part, of_part in groupby(verdicts, lambda verdict: part_of(verdict.fault).name):
        print(f"\n{part}", flush=True)
        for verdict in of_part:
            print(f"{verdict.seconds:6.1f} s  {verdict.fault.name}\n          {verdict}", flush=True)
            yield verdict


def main() -> int:
    parser = argparse.ArgumentParser(prog="python -m tools.mutation", description=__doc__)
    parser.add_argument("words", nargs="*", metavar="WORD", help="plant only the faults that have it in their name")
    parser.add_argument("--workers", type=int, default=os.cpu_count() or 1, help="how many are planted at once")
    parser.add_argument(
        "--seconds", type=float, default=SECONDS_FOR_A_STAGE, help="the longest that one run of pytest may take"
    )
    asked = parser.parse_args()
    faults = chosen(asked.words)
    if not faults:
        names = "\n  ".join(fault.name for fault in FAULTS)
        print(f"error: no fault has that in its name; there are:\n  {names}", file=sys.stderr)
        return 2
    began = time.monotonic()
    print(f"{len(faults)} faults, planted one at a time. What caught them:", flush=True)
    try:
        verdicts = list(told(judged(faults, asked.workers, asked.seconds)))
        unsound = failures_without_a_fault(verdicts, asked.seconds)
    except (NotPlanted, NoVerdict) as problem:
        print(f"error: {problem}", file=sys.stderr)
        return 2
    missed = [verdict.fault.name for verdict in verdicts if not verdict.caught_by]
    print(f"\n{len(faults) - len(missed)} of {len(faults)} faults caught in {time.monotonic() - began:.0f} s")
    for name in missed:
        print(f"error: no test caught {name!r}: write one that does", file=sys.stderr)
    if unsound:
        print(f"error: {unsound} fails without any fault as well, so it has caught nothing", file=sys.stderr)
    return 1 if missed or unsound else 0


if __name__ == "__main__":
    sys.exit(main())
