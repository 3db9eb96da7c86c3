# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`python -m tools.drill [--fix] [CASE]...`: breaks a cluster, then reports the recovery time and lost writes."""

from __future__ import annotations

import argparse
import contextlib
import select
import shlex
import signal
import sys
import time
from collections.abc import Iterator
from typing import NamedTuple

from etcd_testbed import ReleaseMissing
from etcd_testbed.backend import BackendUnavailable
from etcd_testbed.waiting import NotInTime
from etcd_testbed.writer import Writer
from tests.support.ansible_playbook import ROOT
from tools.demo.screen import BOLD, DIM, GREEN, RED, YELLOW, Screen

from .cases import CASES, Case
from .stage import HOSTS, CommandFailed, DrillLab
from .watch import HealthCheck

WRITES_PER_SECOND = 10
WRITERS = 4
POLL_INTERVAL = 1.0
RECOVERY_TIMEOUT = 120
"""How long to wait for a healthy cluster after the last playbook of `--fix`."""


class NotRecovered(Exception):
    """The playbooks ran, and the cluster is not healthy."""


class CaseResult(NamedTuple):
    case: Case
    seconds: float
    acknowledged: int
    lost: int


def main() -> int:
    options = _options()
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    screen = Screen(sys.stdout)
    try:
        results = _drill(screen, [case for case in CASES if case.name in (options.case or _names())], options.fix)
    except (BackendUnavailable, ReleaseMissing, CommandFailed, NotInTime, NotRecovered) as problem:
        screen.line()
        for line in str(problem).splitlines():
            screen.paragraph(line, RED)
        return 1
    except KeyboardInterrupt:
        screen.line()
        screen.paragraph("Interrupted. The drill's containers were removed.")
        return 130
    screen.heading("Results")
    for one in results:
        screen.line(f"  {one.case.name:10}{_minutes(one.seconds):>8}   {one.lost} of {one.acknowledged} writes lost")
    return 0


def _options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="make drill", usage='make drill [ARGS="[--fix] [CASE]..."]')
    parser.add_argument("case", nargs="*", metavar="CASE", help=f"failure case: {', '.join(_names())} (default: all)")
    parser.add_argument("--fix", "--mend", action="store_true", help="run the repair playbooks automatically")
    options = parser.parse_args()
    unknown = set(options.case) - set(_names())
    if unknown:
        parser.error(f"unknown case {', '.join(sorted(unknown))}; use one of: {', '.join(_names())}")
    return options


def _names() -> list[str]:
    return [case.name for case in CASES]


def _drill(screen: Screen, cases: list[Case], auto_fix: bool) -> list[CaseResult]:
    screen.line(screen.paint("quorum.etcd drill: repair a broken cluster", BOLD))
    screen.paragraph("The hosts are local containers, which are removed afterwards.", DIM, first="", rest="")
    screen.line()
    with contextlib.ExitStack() as exits:
        with screen.waiting("Creating three hosts") as set_status:
            stage = exits.enter_context(DrillLab())
            set_status("ready", GREEN)
        with screen.waiting("Deploying the cluster") as set_status:
            stage.run("ansible-playbook quorum.etcd.deploy")
            set_status("healthy", GREEN)
        if not auto_fix:
            _print_instructions(screen, stage)
        results: list[CaseResult] = []
        for number, case in enumerate(cases, start=1):
            results.append(_run_case(screen, stage, case, f"{number} of {len(cases)}: {case.name}", auto_fix))
            if not auto_fix:
                # The user's playbook may still be running.
                screen.paragraph("Press Enter to continue.", DIM)
                sys.stdin.readline()
        return results


def _print_instructions(screen: Screen, stage: DrillLab) -> None:
    screen.line()
    screen.paragraph("Open another terminal and load the drill's inventory:")
    screen.line()
    screen.line(f"      cd {shlex.quote(str(ROOT))}")
    screen.line(f"      . {stage.settings.relative_to(ROOT)}")
    screen.line("      ansible-playbook quorum.etcd.status")
    screen.line()
    screen.paragraph(f"Client endpoints: {', '.join(stage.endpoints)}", DIM)


def _run_case(screen: Screen, stage: DrillLab, case: Case, heading: str, auto_fix: bool) -> CaseResult:
    """Breaks the cluster, and returns once it is healthy."""
    with Writer(stage.cluster, rate=WRITES_PER_SECOND, workers=WRITERS) as writer:
        writer.wait_acknowledged(WRITES_PER_SECOND)
        case.inject(stage)
        began = time.monotonic()
        screen.heading(heading)
        stamp = time.strftime("  PAGER %H:%M  ")
        screen.paragraph(case.pager, BOLD, first=stamp, rest=" " * len(stamp))
        screen.line()
        watch = HealthCheck(stage.cluster, writer, len(HOSTS))
        if auto_fix:
            _fix(screen, stage, case, watch)
        else:
            _watch_the_operator(screen, case, watch)
        seconds = time.monotonic() - began
        report = writer.stop()
    screen.line()
    screen.paragraph(f"Healthy again after {_minutes(seconds)}.", GREEN)
    screen.paragraph(
        f"{report.acknowledged} writes were acknowledged in total. Lost: {report.lost}.",
        GREEN if report.lost == 0 else RED,
    )
    return CaseResult(case, seconds, report.acknowledged, report.lost)


def _fix(screen: Screen, stage: DrillLab, case: Case, watch: HealthCheck) -> None:
    """Runs the repair commands and waits until the cluster is healthy."""
    for command in case.fixes:
        screen.line(f"  {screen.paint(f'$ {command}', BOLD)}")
        with screen.waiting("Running the playbook") as set_status:
            stage.run(command)
            set_status("done", GREEN)
    deadline = time.monotonic() + RECOVERY_TIMEOUT
    while not watch.is_healthy():
        if time.monotonic() > deadline:
            raise NotRecovered(f"The cluster is not healthy {RECOVERY_TIMEOUT} s after the last playbook.")
        time.sleep(POLL_INTERVAL)


def _watch_the_operator(screen: Screen, case: Case, watch: HealthCheck) -> None:
    hints = iter(case.hints)
    screen.paragraph("Press Enter for a hint, Ctrl-C to end the drill.", DIM)
    while not _wait_for_repair(screen, watch):
        hint = next(hints, "")
        lines = [hint] if hint else case.fixes
        for line in lines:
            screen.paragraph(line, YELLOW, first="  Hint: ", rest="        ")


def _wait_for_repair(screen: Screen, watch: HealthCheck) -> bool:
    """Waits until the cluster is healthy (True) or the user requests a hint (False)."""
    with screen.waiting("Waiting for the repair") as set_status:
        for pressed in _poll_enter():
            if pressed:
                screen.undo_enter()
                set_status("a hint", YELLOW)
                return False
            if watch.is_healthy():
                set_status("healthy", GREEN)
                return True
    return False


def _poll_enter() -> Iterator[bool]:
    """Yields, once per poll interval, whether the user pressed Enter."""
    while True:
        if sys.stdin.isatty():
            pressed, _, _ = select.select([sys.stdin], [], [], POLL_INTERVAL)
            yield bool(pressed and sys.stdin.readline())
        else:
            time.sleep(POLL_INTERVAL)
            yield False


def _minutes(seconds: float) -> str:
    return f"{int(seconds) // 60}:{int(seconds) % 60:02} min" if seconds >= 60 else f"{seconds:.0f} s"


if __name__ == "__main__":
    sys.exit(main())
