# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs random plans in parallel. Each depends only on the seed and its own number, so it can be reproduced alone."""

from __future__ import annotations

import itertools
import multiprocessing
import os
import threading
import time
from collections import Counter
from collections.abc import Iterator, Sequence
from concurrent.futures import FIRST_COMPLETED, ProcessPoolExecutor, wait
from contextlib import suppress
from dataclasses import dataclass, field, replace
from pathlib import Path
from random import Random

from etcd_testbed import releases, session
from etcd_testbed.catalogue import is_next
from etcd_testbed.releases import ReleaseMissing

from .again import shorten
from .carry_out import Report, carry_out, random_steps, steps_of
from .compare import Comparison, compare
from .plan import random_setting
from .properties import Count

OUTPUT = Path("tests/output/robustness")
MOST_STEPS = 30
PROGRESS_INTERVAL_SECONDS = 10.0


def records_directory(seed: int) -> Path:
    """Returns the directory for the records of all runs with this seed."""
    return OUTPUT / str(seed)


@dataclass(frozen=True)
class Order:
    """The parameters for generating and executing one random plan."""

    seed: int
    number: int
    release: str
    through: str
    is_strict: bool | None
    rules: str = ""
    ignored: tuple[str, ...] = ()
    """See :class:`.plan.Setting`."""
    most_steps: int = MOST_STEPS
    breaks_links: bool = False
    """Whether to force broken links. If False, each history decides at random."""

    @property
    def name(self) -> str:
        return f"{self.seed}/{self.number}"

    @property
    def record(self) -> Path:
        return records_directory(self.seed) / f"{self.number}.jsonl"


@dataclass
class Total:
    """The combined results of all runs."""

    runs: int = 0
    seconds: float = 0.0
    steps: Counter[str] = field(default_factory=Counter)
    counts: dict[str, Count] = field(default_factory=dict)
    findings: list[tuple[Order, Report]] = field(default_factory=list)
    broken: list[Order] = field(default_factory=list)
    """The orders whose run failed with an error in the test code."""

    def add(self, order: Order, report: Report) -> None:
        self.runs += 1
        self.steps.update(step.action for step in report.plan.steps)
        for code, count in report.properties.counts.items():
            total = self.counts.setdefault(code, Count())
            total.checked += count.checked
            total.met += count.met
        if report.violation:
            self.findings.append((order, report))


def run_order(order: Order) -> Report:
    """Generates the order's random plan and executes it."""
    rng = Random(order.name)
    setting = random_setting(
        rng, order.release, order.through, order.is_strict, _next_release(order.release), order.breaks_links
    )
    setting = replace(setting, rules=order.rules, ignored=order.ignored)
    order.record.parent.mkdir(parents=True, exist_ok=True)
    return carry_out(setting, random_steps(rng, order.most_steps), order.name, order.record)


def _next_release(release: str) -> tuple[str, ...]:
    """Returns the next minor version if it is available. Further upgrades would need a snapshot in between."""
    with suppress(ReleaseMissing):
        return tuple(releases.find(later).version for later in releases.TESTED_MINORS if is_next(later, release))
    return ()


def orders(
    seed: int,
    chosen: Sequence[str],
    through: str,
    is_strict: bool | None,
    rules: str = "",
    ignored: tuple[str, ...] = (),
    breaks_links: bool = False,
) -> Iterator[Order]:
    """Yields orders endlessly, cycling through the `chosen` etcd versions."""
    for number, release in enumerate(itertools.cycle(chosen)):
        yield Order(seed, number, release, through, is_strict, rules, ignored, breaks_links=breaks_links)


def _initialize_worker() -> None:
    """Starts the worker's process supervisor at normal priority, so that etcd does not inherit a lower one."""
    niceness = os.nice(0)
    with suppress(PermissionError):
        os.setpriority(os.PRIO_PROCESS, 0, 0)
    session.current()
    os.setpriority(os.PRIO_PROCESS, 0, niceness)
    end_with_the_parent()


def end_with_the_parent() -> None:
    """Makes this worker exit when its parent does. It would otherwise wait forever and keep its clusters running."""
    parent = multiprocessing.parent_process()
    assert parent is not None

    def exit_after_parent() -> None:
        parent.join()
        os._exit(1)

    threading.Thread(target=exit_after_parent, daemon=True).start()


def _pool(workers: int) -> ProcessPoolExecutor:
    return ProcessPoolExecutor(workers, multiprocessing.get_context("spawn"), _initialize_worker)


def search(todo: Iterator[Order], seconds: float, workers: int) -> Total:
    """Executes orders in parallel until they run out or `seconds` have passed, and prints the progress."""
    began = last_progress = time.monotonic()
    total = Total()
    todo = itertools.takewhile(lambda _order: time.monotonic() < began + seconds, todo)
    with _pool(workers) as pool:
        running = {pool.submit(run_order, order): order for order in itertools.islice(todo, workers)}
        while running:
            for future in wait(running, PROGRESS_INTERVAL_SECONDS, FIRST_COMPLETED).done:
                order = running.pop(future)
                running |= {pool.submit(run_order, order): order for order in itertools.islice(todo, 1)}
                if problem := future.exception():
                    total.broken.append(order)
                    print(f"  {order.name} etcd {order.release} broke off: {problem!r}"[:300], flush=True)
                    continue
                total.add(order, future.result())
                if future.result().violation:
                    finding = f"{order.name} etcd {order.release}: {future.result().violation}"
                    print(f"  {time.monotonic() - began:4.0f} s: {finding}"[:300], flush=True)
            if time.monotonic() > last_progress + PROGRESS_INTERVAL_SECONDS:
                last_progress = time.monotonic()
                print(f"  {last_progress - began:4.0f} s: {total.runs} runs, {total.steps.total()} steps", flush=True)
    total.seconds = time.monotonic() - began
    return total


def shorten_findings(total: Total, times: int, seconds: float, workers: int) -> dict[Order, Path]:
    """Shrinks the shortest finding of each kind. Returns the records of the shrunk histories by original order."""
    by_length = sorted(total.findings, key=lambda finding: len(finding[1].plan.steps), reverse=True)
    of_each_kind = {report.violation.kind: (order, report) for order, report in by_length if report.violation}
    with _pool(workers) as pool:
        running = {
            order: pool.submit(shorten, report, order.name, order.record, times, seconds)
            for order, report in of_each_kind.values()
        }
        shortened = {order: work.result() for order, work in running.items()}
    return {order: record for order, record in shortened.items() if record}


def comparisons(todo: Sequence[Order], other_release: str, workers: int) -> Iterator[tuple[Order, Comparison]]:
    """Yields each order with a comparison of its steps on its own etcd version and on `other_release`."""
    with _pool(workers) as pool:
        yield from zip(todo, pool.map(_comparison, todo, itertools.repeat(other_release)), strict=True)


def _comparison(order: Order, other_release: str) -> Comparison:
    report = run_order(order)
    plan = report.plan.on(other_release)
    return compare(report, carry_out(plan.setting, steps_of(plan), order.name))
