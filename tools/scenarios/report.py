# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Console output and exit code of a scenario run."""

from __future__ import annotations

import threading
import time

from ..benchmarks.suite import CpuTime
from .catalogue import ROOT
from .outcome import Outcome

LAST_LINES = 60


class Report:
    """Prints and counts the outcomes."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._began = time.monotonic()
        self._processors = CpuTime.now()
        self._last: dict[str, Outcome] = {}
        self._seconds = 0.0

    def record(self, outcome: Outcome) -> None:
        with self._lock:
            remark = f"on the hosts of {outcome.adopted}" if outcome.adopted else ""
            self._last[outcome.name] = outcome
            self._seconds += outcome.seconds
            verdict = "ok" if outcome.passed else "FAILED"
            print(f"{verdict:6} {outcome.name:24} {outcome.seconds:6.1f} s {remark}".rstrip(), flush=True)
            for line in outcome.measured:
                print(f"       {line}", flush=True)
            for warning in outcome.warnings:
                print(f"       warning: {warning}", flush=True)
            if not outcome.passed:
                # Prefix the lines, so that run_all does not count pytest's summary in them.
                print(
                    "\n".join(
                        f"| {line}" for line in outcome.log.read_text(errors="replace").splitlines()[-LAST_LINES:]
                    )
                )
                print(f"full log: {outcome.log.relative_to(ROOT)}", flush=True)

    def close(self, wanted: int) -> int:
        """Prints the summary and returns the exit code. A scenario that did not run counts as failed."""
        passed = sum(outcome.passed for outcome in self._last.values())
        failed = wanted - passed
        busy = CpuTime.now().busy_since(self._processors)
        # CPU usage is machine-wide, because container processes are children of the Docker engine.
        print(f"{self._seconds:.0f} s of scenarios in {time.monotonic() - self._began:.0f} s, CPU usage {busy:.0%}")
        # Repeat the failures, because CI may keep only the end of the log.
        for outcome in self._last.values():
            if not outcome.passed:
                print(f"failed: {outcome.name}: {outcome.reason}")
        print(f"{passed} passed, {failed} failed")
        return 1 if failed else 0
