# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A pytest plugin that runs the tests once, and then repeats some of them in a forked process for each argument."""

from __future__ import annotations

import gc
import os
import time
import traceback
from collections.abc import Sequence
from dataclasses import dataclass

import pytest
from _pytest.runner import runtestprotocol

from ..planting import NoVerdict
from .tracing import Argument, Tracer

NOT_REACHED = "no test reaches the call"
NEVER_SET = "no test gives it a value"
NOT_CHECKED = "the tests pass without it"


@dataclass(frozen=True)
class Trial:
    """The result of dropping an argument. `gap` says why no test has noticed, and is empty if one has."""

    argument: Argument
    gap: str = ""


class Trials:
    """A pytest plugin that drops each argument in turn, and records whether a test fails.

    `words`, if not empty, selects the arguments by label. If `error` is set, the results are invalid.
    """

    def __init__(self, tracer: Tracer, words: Sequence[str]) -> None:
        self.results: list[Trial] = []
        self.error = ""
        self._tracer = tracer
        self._words = words
        self._items: dict[str, pytest.Item] = {}
        self._seconds: dict[str, float] = {}
        # For each test that has noticed an argument, the number of the last such trial.
        self._noticed: dict[str, int] = {}

    def pytest_runtestloop(self, session: pytest.Session) -> bool:
        """Runs the trials instead of pytest's own test loop."""
        self._items = {item.nodeid: item for item in session.items}
        try:
            if session.testsfailed:
                raise NoVerdict("the tests cannot be collected")
            self._run_trials()
        except NoVerdict as problem:
            self.error = str(problem)
        return True

    def _run_trials(self) -> None:
        failure = self._first_failure(list(self._items))
        if failure is not None:
            raise NoVerdict(f"{failure.nodeid} fails although no argument is dropped:\n{failure.longreprtext}")
        # Otherwise each child's garbage collector would touch, and so copy, the whole heap.
        gc.freeze()
        for argument, tests in self._tracer.senders().items():
            if not self._words or any(word in argument.label for word in self._words):
                self.results.append(self._run_trial(argument, tests))
        broken_test = self._first_failure_in_fork(None, sorted(self._noticed))
        if broken_test:
            raise NoVerdict(f"{broken_test} fails when it is repeated, although no argument is dropped")

    def _run_trial(self, argument: Argument, tests: set[str]) -> Trial:
        """Drops the argument, and repeats the tests that send it until one fails."""
        if not tests:
            return Trial(argument, NEVER_SET if argument.name else NOT_REACHED)
        # A test that has noticed the previous argument probably notices this one too.
        ordered = sorted(tests, key=lambda test: (-self._noticed.get(test, -1), self._seconds[test]))
        failed = self._first_failure_in_fork(argument, ordered)
        if not failed:
            return Trial(argument, NOT_CHECKED)
        self._noticed[failed] = len(self.results)
        return Trial(argument)

    def _first_failure_in_fork(self, dropped: Argument | None, tests: Sequence[str]) -> str:
        """Returns the first test that fails without the argument, or an empty string. Raises NoVerdict."""
        reader, writer = os.pipe()
        child = os.fork()
        if child == 0:
            try:
                self._tracer.dropped = dropped
                failure = self._first_failure(tests)
                if failure is not None:
                    os.write(writer, failure.nodeid.encode())
                os._exit(0)
            finally:
                traceback.print_exc()
                os._exit(1)
        os.close(writer)
        with open(reader, encoding="utf-8") as pipe:
            failed = pipe.read()
        if os.waitpid(child, 0)[1]:
            raise NoVerdict(f"the tests crashed without {dropped.label if dropped else 'a dropped argument'}")
        return failed

    def _first_failure(self, tests: Sequence[str]) -> pytest.TestReport | None:
        """Runs and times the tests in order. Returns the report of the first failure, or None if all pass."""
        for test, next_test in zip(tests, [*tests[1:], ""]):
            self._tracer.test = test
            started_at = time.process_time()
            reports = runtestprotocol(self._items[test], log=False, nextitem=self._items.get(next_test))
            self._seconds[test] = time.process_time() - started_at
            for report in reports:
                if report.failed:
                    return report
        return None
