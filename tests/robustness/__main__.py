# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`python -m tests.robustness`: random membership histories for as long as asked, replay of one, and its shortest
form.
"""

from __future__ import annotations

import argparse
import itertools
import math
import os
import shutil
import sys
from pathlib import Path
from random import SystemRandom

from etcd_testbed import releases
from etcd_testbed.releases import ReleaseMissing

from .again import recorded, shorten
from .carry_out import carry_out, steps_of
from .compare import compare
from .composer import compose
from .life_cycle import search as life_cycles
from .mirror import side_by_side
from .properties import ALWAYS, SOMETIMES, Count, unmet
from .report import page
from .report.history import RecordUnreadable
from .search import Total, comparisons, orders, records_of, search, shorten_findings
from .track_record_table import add_command as add_track_record

WORKERS_PER_PROCESSOR = 4
"""With the strict check on, most of the time is waiting."""
ENOUGH_TO_CHECK = 40
"""So many runs check each property that always has to hold: the rarest in one of six."""
ENOUGH_TO_HAPPEN = 100
"""In so many runs, all happens at least once that has to happen sometimes."""
NO_SHORTER = "no shorter history found the same"
TIMES = 2
"""So often a shorter history is tried, unless told otherwise."""


def run(asked: argparse.Namespace) -> int:
    chosen = [releases.find(version).version for version in asked.release or releases.TESTED_MINORS]
    print(f"seed {asked.seed}, etcd {', '.join(chosen)}, through {asked.through}, {asked.minutes:g} min", flush=True)
    rules = releases.find(asked.rules).version if asked.rules else ""
    drawn = orders(asked.seed, chosen, asked.through, asked.strict, rules, tuple(asked.ignore), asked.break_links)
    todo = itertools.islice(drawn, asked.runs)
    shutil.rmtree(records_of(asked.seed), ignore_errors=True)
    total = search(todo, 60 * asked.minutes, asked.workers)
    tell(total)
    proves_too_little = tell_unmet(total, asked.through)
    if total.findings and asked.shrink:
        print(f"\nlooking for shorter histories, for {asked.shrink:g} s", flush=True)
        shortened = shorten_findings(total, TIMES, asked.shrink, asked.workers)
        for order, record in shortened.items():
            print(f"{order.name} ", end="")
            tell_shortest(record)
        if not shortened:
            print(NO_SHORTER)
    show(records_of(asked.seed))
    return 1 if total.findings or total.broken or proves_too_little else 0


def tell_unmet(total: Total, through: str) -> bool:
    """What was never checked, or never happened; and whether so many runs should have shown it."""
    missing = unmet(total.counts, through)
    if missing:
        print(f"never seen in {total.runs} runs, so they prove nothing about it: {', '.join(missing)}")
    return any(total.runs >= (ENOUGH_TO_CHECK if code in ALWAYS else ENOUGH_TO_HAPPEN) for code in missing)


def compare_releases(asked: argparse.Namespace) -> int:
    one, other = (releases.find(version).version for version in asked.releases)
    print(f"seed {asked.seed}, {asked.runs} runs on etcd {one}, the same steps on {other}", flush=True)
    todo = list(itertools.islice(orders(asked.seed, [one], "etcd", asked.strict), asked.runs))
    unexplained = 0
    for order, found in comparisons(todo, other, asked.workers):
        print(f"  {order.name}: {found}", flush=True)
        unexplained += found.difference is not None and found.difference.rule is None
    return 1 if unexplained else 0


def tell(total: Total) -> None:
    steps = total.steps.total()
    print(f"\n{total.runs} runs, {steps} steps, {steps / total.seconds:.1f} steps/s")
    for code, sentence in {**ALWAYS, **SOMETIMES}.items():
        count = total.counts.get(code, Count())
        print(f"  {code:4}{sentence:58}{count.met:7} of {count.checked}")
    for action, number in total.steps.most_common():
        print(f"  {number:6} {action}")
    for order, report in total.findings:
        print(f"{order.name} etcd {order.release}: {str(report.violation)[:160]}")
        print(f"  {page.replay_command(order.record)}")


def report(asked: argparse.Namespace) -> int:
    show(asked.record, asked.output)
    return 0


def show(record: Path, folder: Path | None = None) -> None:
    """Makes the pages and pictures of a record, or of a folder of them, and says where the first one is."""
    first, *others = page.write(record, folder)
    print(f"{first}" + (f" and {len(others)} more" if others else ""), flush=True)


def replay(asked: argparse.Namespace) -> int:
    """On another release, it also tells what that one answers differently from the recorded one."""
    first, seed = recorded(asked.record)
    plan = first.plan.on(releases.find(asked.release).version) if asked.release else first.plan
    found = None
    for number in range(asked.times):
        report = carry_out(plan.setting, steps_of(plan), seed)
        found = report if report.violation else found
        print(f"{number + 1}: {report.violation or 'every property held'}", flush=True)
        if asked.release:
            print(f"   {compare(first, report)}", flush=True)
    if found and asked.shrink:
        if record := shorten(found, seed, asked.record, max(TIMES, asked.times), math.inf):
            tell_shortest(record)
        else:
            print(NO_SHORTER)
    return 1 if found else 0


def tell_shortest(record: Path) -> None:
    print("shortest: " + ", ".join(map(str, recorded(record)[0].plan.steps)))
    print(f"  {page.replay_command(record)}", flush=True)


def main() -> int:
    parser = argparse.ArgumentParser(prog="python -m tests.robustness", description=__doc__)
    commands = parser.add_subparsers(required=True)
    running = commands.add_parser("run", help="random plans for as long as asked")
    running.add_argument("--minutes", type=float, default=1.0)
    running.add_argument("--runs", type=int, help="no more than so many")
    running.add_argument("--release", action="append", help="may be repeated; the newest of each minor otherwise")
    running.add_argument("--through", choices=("collection", "etcd"), default="collection")
    running.add_argument("--rules", metavar="RELEASE", help="judge changes as if this release ran; with --through etcd")
    running.add_argument(
        "--ignore", metavar="PROPERTY", action="append", default=[], help="a known fault, such as P26; may be repeated"
    )
    running.add_argument(
        "--shrink", metavar="SECONDS", type=float, default=60, help="look so long for shorter histories of findings"
    )
    running.add_argument(
        "--break-links", action="store_true", help="wrong peer URLs and blocked peer ports in every history"
    )
    running.set_defaults(act=run)
    comparing = commands.add_parser("compare", help="random plans on two releases: what they answer differently")
    comparing.add_argument("releases", nargs=2, metavar="RELEASE")
    comparing.add_argument("--runs", type=int, default=10)
    comparing.set_defaults(act=compare_releases)
    for drawing in (running, comparing):
        drawing.add_argument("--seed", type=int, default=SystemRandom().randrange(10**6))
        drawing.add_argument("--strict", action=argparse.BooleanOptionalAction, help="drawn for each run otherwise")
        drawing.add_argument("--workers", type=int, default=WORKERS_PER_PROCESSOR * (os.cpu_count() or 1))
    again = commands.add_parser("replay", help="a record's plan again")
    again.add_argument("record", type=Path)
    again.add_argument("--release")
    again.add_argument("--times", type=int, default=1)
    again.add_argument("--shrink", action="store_true", help="look for the shortest plan that finds the same")
    again.set_defaults(act=replay)
    compose.add_arguments(commands.add_parser("compose", help="the test template, without the Antithesis platform"))
    side_by_side.add_arguments(commands.add_parser("mirror", help="two clusters, of which one follows the other"))
    showing = commands.add_parser("report", help="a page and a picture of a record, or one page about a folder of them")
    showing.add_argument("record", type=Path)
    showing.add_argument("--output", type=Path, help="the folder to write to; beside the record otherwise")
    showing.set_defaults(act=report)
    add_track_record(commands)
    life_cycles.add_arguments(commands.add_parser("life-cycles", help="playbooks, inventory changes and faults"))
    asked = parser.parse_args()
    try:
        return int(asked.act(asked))
    except (ReleaseMissing, RecordUnreadable) as problem:
        print(f"robustness: {problem}", file=sys.stderr)
        return 2


if __name__ == "__main__":
    sys.exit(main())
