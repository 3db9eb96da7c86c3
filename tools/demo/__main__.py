# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`python -m tools.demo`: starts a cluster, runs the demo steps, and reports write availability."""

from __future__ import annotations

import contextlib
import signal
import sys
import time

from etcd_testbed import Cluster, ReleaseMissing
from etcd_testbed.member import MemberExited
from etcd_testbed.session import current
from etcd_testbed.waiting import NotInTime
from etcd_testbed.writer import Report, Writer
from tests.support.ansible_playbook import PlaybookBroken

from .hosts import Hosts
from .screen import BOLD, DIM, GREEN, RED, Screen
from .script import Script, Unexpected, check_writes

NEW_HOSTS = ("etcd2", "etcd3", "etcd4")
WRITES_PER_SECOND = 100
ELECTION_SECONDS = 1.0
"""etcd's default election timeout, the reference for write gaps. Machine load alone can cause a longer gap."""


def main() -> int:
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    screen = Screen(sys.stdout)
    started = time.monotonic()
    try:
        check_writes(_demo(screen))
    except (Unexpected, PlaybookBroken, ReleaseMissing, NotInTime, MemberExited) as problem:
        screen.line()
        screen.paragraph(str(problem), RED)
        return 1
    except KeyboardInterrupt:
        screen.line()
        screen.paragraph("Interrupted. The demo cluster was removed.")
        return 130
    screen.line()
    screen.paragraph(f"Done in {time.monotonic() - started:.0f} s. The demo cluster was removed.", GREEN)
    screen.paragraph("Playbooks: examples/join.yml and examples/remove.yml", DIM)
    return 0


def _demo(screen: Screen) -> Report:
    screen.line(screen.paint("quorum.etcd: a cluster grows, loses a member, is repaired and shrinks", BOLD))
    screen.paragraph("The playbooks run against real etcd. All four inventory hosts are local.", DIM, first="", rest="")
    screen.line()
    with contextlib.ExitStack() as stack:
        with screen.waiting("Starting a single-member cluster") as set_status:
            cluster = stack.enter_context(Cluster(size=1, timing="default"))
            set_status("ready", GREEN)
        hosts = [*cluster.members, *(cluster.spare(name) for name in NEW_HOSTS)]
        inventory = stack.enter_context(Hosts(hosts, current().new_directory())).inventory
        writer = stack.enter_context(
            Writer(cluster, rate=WRITES_PER_SECOND, endpoints=[host.client_url for host in hosts])
        )
        script = Script(cluster, hosts, inventory, writer, screen)
        script.play()
        screen.heading("Write availability")
        with screen.waiting("Reading every acknowledged write back from every member") as set_status:
            report = writer.stop()
            set_status("done", GREEN)
    _print_writes(screen, report, script)
    return report


def _print_writes(screen: Screen, report: Report, script: Script) -> None:
    worst = max(report.gaps, key=lambda gap: gap.seconds, default=None)
    screen.line()
    for figure, words, is_good in (
        (f"{report.acknowledged}", "writes acknowledged", report.acknowledged > 0),
        (f"{report.failed}", "writes failed", report.failed == 0),
        (f"{report.lost}", "acknowledged writes lost", report.lost == 0),
        (
            f"{report.longest_gap * 1000:.0f} ms",
            "longest time between two acknowledgements",
            report.longest_gap < ELECTION_SECONDS,
        ),
    ):
        screen.line(f"  {screen.paint(f'{figure:>8}', BOLD, GREEN if is_good else RED)}  {words}")
    if worst is not None:
        screen.line(f"  {'':8}  {screen.paint(f'during: {script.step_at(worst.at)}', DIM)}")


if __name__ == "__main__":
    sys.exit(main())
