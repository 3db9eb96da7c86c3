# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`python -m tools.drill [--mend] [CASE]...`: breaks a cluster, and tells when it is healthy again and what it lost."""

from __future__ import annotations

import argparse
import contextlib
import select
import signal
import sys
import time
from collections.abc import Iterator
from typing import NamedTuple

from etcd_testbed import ReleaseMissing
from etcd_testbed.backend import BackendUnavailable
from etcd_testbed.waiting import NotInTime
from etcd_testbed.writer import Writer
from tests.ansible_playbook import ROOT
from tools.demo.screen import BOLD, DIM, GREEN, RED, YELLOW, Screen

from .cases import CASES, Case
from .stage import HOSTS, CommandFailed, Stage
from .watch import Watch

WRITES_PER_SECOND = 10
WRITERS = 4
SECONDS_BETWEEN_LOOKS = 1.0
SECONDS_TO_HEAL = 120
"""After the last playbook of `--mend`."""


class NotMended(Exception):
    """The playbooks ran, and the cluster is not healthy."""


class Ended(NamedTuple):
    """How a case ended."""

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
        ended = _drill(screen, [case for case in CASES if case.name in (options.case or _names())], options.mend)
    except (BackendUnavailable, ReleaseMissing, CommandFailed, NotInTime, NotMended) as problem:
        screen.line()
        for line in str(problem).splitlines():
            screen.say(line, RED)
        return 1
    except KeyboardInterrupt:
        screen.line()
        screen.say("Stopped; everything that was started is gone.")
        return 130
    screen.heading("The drill is over")
    for one in ended:
        screen.line(f"  {one.case.name:10}{_minutes(one.seconds):>8}   {one.lost} of {one.acknowledged} writes lost")
    return 0


def _options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="make drill", usage='make drill [ARGS="[--mend] [CASE]..."]')
    parser.add_argument("case", nargs="*", metavar="CASE", help=f"what is to break: {', '.join(_names())}; all of them")
    parser.add_argument("--mend", action="store_true", help="mend it without you, as an operator would")
    options = parser.parse_args()
    unknown = set(options.case) - set(_names())
    if unknown:
        parser.error(f"there is no case {', '.join(sorted(unknown))}; there are: {', '.join(_names())}")
    return options


def _names() -> list[str]:
    return [case.name for case in CASES]


def _drill(screen: Screen, cases: list[Case], mends: bool) -> list[Ended]:
    screen.line(screen.paint("quorum.etcd: a drill. A real cluster breaks, and you mend it", BOLD))
    screen.say("Its hosts are containers of this machine, and end with the drill.", DIM, first="", rest="")
    screen.line()
    with contextlib.ExitStack() as exits:
        with screen.waiting("Making three hosts") as end_with:
            stage = exits.enter_context(Stage())
            end_with("ready", GREEN)
        with screen.waiting("Deploying the cluster") as end_with:
            stage.run("ansible-playbook quorum.etcd.deploy")
            end_with("healthy", GREEN)
        if not mends:
            _tell_how_to_work(screen, stage)
        ended: list[Ended] = []
        for number, case in enumerate(cases, start=1):
            ended.append(_play(screen, stage, case, f"{number} of {len(cases)}: {case.name}", mends))
            if not mends:
                # The playbook that has mended it may still be at work.
                screen.say("Press Enter to go on.", DIM)
                sys.stdin.readline()
        return ended


def _tell_how_to_work(screen: Screen, stage: Stage) -> None:
    screen.line()
    screen.say("Open another terminal, and give it the inventory of these hosts:")
    screen.line()
    screen.line(f"      cd {ROOT}")
    screen.line(f"      . {stage.settings.relative_to(ROOT)}")
    screen.line("      ansible-playbook quorum.etcd.status")
    screen.line()
    screen.say(f"etcd answers at {', '.join(stage.endpoints)}", DIM)


def _play(screen: Screen, stage: Stage, case: Case, heading: str, mends: bool) -> Ended:
    """Breaks the cluster, and returns once it is healthy."""
    with Writer(stage.cluster, rate=WRITES_PER_SECOND, workers=WRITERS) as writer:
        writer.wait_acknowledged(WRITES_PER_SECOND)
        case.breaks(stage)
        began = time.monotonic()
        screen.heading(heading)
        stamp = time.strftime("  PAGER %H:%M  ")
        screen.say(case.pager, BOLD, first=stamp, rest=" " * len(stamp))
        screen.line()
        watch = Watch(stage.cluster, writer, len(HOSTS))
        if mends:
            _mend(screen, stage, case, watch)
        else:
            _watch_the_operator(screen, case, watch)
        seconds = time.monotonic() - began
        report = writer.stop()
    screen.line()
    screen.say(f"Healthy again after {_minutes(seconds)}.", GREEN)
    screen.say(
        f"{report.acknowledged} writes were acknowledged, before and since. Lost: {report.lost}.",
        GREEN if report.lost == 0 else RED,
    )
    return Ended(case, seconds, report.acknowledged, report.lost)


def _mend(screen: Screen, stage: Stage, case: Case, watch: Watch) -> None:
    """Plays the operator."""
    for command in case.mends:
        screen.line(f"  {screen.paint(f'$ {command}', BOLD)}")
        with screen.waiting("Waiting for it to end") as end_with:
            stage.run(command)
            end_with("done", GREEN)
    ends = time.monotonic() + SECONDS_TO_HEAL
    while not watch.is_healthy():
        if time.monotonic() > ends:
            raise NotMended(f"The cluster is not healthy {SECONDS_TO_HEAL} s after the last playbook.")
        time.sleep(SECONDS_BETWEEN_LOOKS)


def _watch_the_operator(screen: Screen, case: Case, watch: Watch) -> None:
    hints = iter(case.hints)
    screen.say("Press Enter for a hint, Ctrl-C to end the drill.", DIM)
    while not _is_mended(screen, watch):
        hint = next(hints, "")
        for line in [hint] if hint else case.mends:
            screen.say(line, YELLOW, first="  Hint: ", rest="        ")


def _is_mended(screen: Screen, watch: Watch) -> bool:
    """Waits until the cluster is healthy, or until somebody asks for a hint."""
    with screen.waiting("Waiting for you") as end_with:
        for asks in _seconds():
            if asks:
                screen.undo_enter()
                end_with("a hint", YELLOW)
                return False
            if watch.is_healthy():
                end_with("healthy", GREEN)
                return True
    return False


def _seconds() -> Iterator[bool]:
    """One after the other, each with whether somebody pressed Enter meanwhile."""
    while True:
        if sys.stdin.isatty():
            asks, _, _ = select.select([sys.stdin], [], [], SECONDS_BETWEEN_LOOKS)
            yield bool(asks and sys.stdin.readline())
        else:
            time.sleep(SECONDS_BETWEEN_LOOKS)
            yield False


def _minutes(seconds: float) -> str:
    return f"{int(seconds) // 60}:{int(seconds) % 60:02} min" if seconds >= 60 else f"{seconds:.0f} s"


if __name__ == "__main__":
    sys.exit(main())
