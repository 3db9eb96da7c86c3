# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`python -m tests.robustness`: runs random membership histories, replays them, and shrinks those that fail."""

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

from .again import load_report, shorten
from .carry_out import carry_out, steps_of
from .compare import compare
from .composer import compose
from .disasters import search as disasters
from .life_cycle import search as life_cycles
from .mirror import side_by_side
from .properties import ALWAYS, SOMETIMES, Count, unmet
from .report import page
from .report.history import RecordUnreadable
from .search import Total, comparisons, orders, records_directory, search, shorten_findings
from .track_record_table import add_command as add_track_record

WORKERS_PER_PROCESSOR = 4
"""The default parallelism. With etcd's strict reconfiguration check, a worker mostly waits."""
RUNS_TO_COVER_ALWAYS = 40
"""The number of runs that must check every ALWAYS property. The rarest is checked in one run of six."""
RUNS_TO_COVER_SOMETIMES = 100
"""The number of runs in which every SOMETIMES property must be met at least once."""
NO_SHORTER = "no shorter history found the same"
SHRINK_ATTEMPTS = 2
"""The default number of attempts to reproduce a violation with each shorter history."""


def run(arguments: argparse.Namespace) -> int:
    """Runs random histories, shrinks the failing ones and writes the report. Returns the exit code."""
    versions = [releases.find(version).version for version in arguments.release or releases.TESTED_MINORS]
    print(
        f"seed {arguments.seed}, etcd {', '.join(versions)}, through {arguments.through}, {arguments.minutes:g} min",
        flush=True,
    )
    rules = releases.find(arguments.rules).version if arguments.rules else ""
    all_orders = orders(
        arguments.seed,
        versions,
        arguments.through,
        arguments.strict,
        rules,
        tuple(arguments.ignore),
        arguments.break_links,
    )
    todo = itertools.islice(all_orders, arguments.runs)
    shutil.rmtree(records_directory(arguments.seed), ignore_errors=True)
    total = search(todo, 60 * arguments.minutes, arguments.workers)
    print_totals(total)
    proves_too_little = print_unmet(total, arguments.through)
    if total.findings and arguments.shrink:
        print(f"\nlooking for shorter histories, for {arguments.shrink:g} s", flush=True)
        shortened = shorten_findings(total, SHRINK_ATTEMPTS, arguments.shrink, arguments.workers)
        for order, record in shortened.items():
            print(f"{order.name} ", end="")
            print_shortest(record)
        if not shortened:
            print(NO_SHORTER)
    write_report(records_directory(arguments.seed))
    return 1 if total.findings or total.broken or proves_too_little else 0


def print_unmet(total: Total, through: str) -> bool:
    """Prints the properties that were never met. Returns whether there were enough runs to make that a failure."""
    missing = unmet(total.counts, through)
    if missing:
        print(f"never seen in {total.runs} runs, so they prove nothing about it: {', '.join(missing)}")
    return any(total.runs >= (RUNS_TO_COVER_ALWAYS if code in ALWAYS else RUNS_TO_COVER_SOMETIMES) for code in missing)


def compare_releases(arguments: argparse.Namespace) -> int:
    """Runs the same histories on two etcd versions. Returns 1 if no version rule explains a difference."""
    first_version, second_version = (releases.find(version).version for version in arguments.releases)
    print(
        f"seed {arguments.seed}, {arguments.runs} runs on etcd {first_version}, the same steps on {second_version}",
        flush=True,
    )
    todo = list(itertools.islice(orders(arguments.seed, [first_version], "etcd", arguments.strict), arguments.runs))
    unexplained = 0
    for order, comparison in comparisons(todo, second_version, arguments.workers):
        print(f"  {order.name}: {comparison}", flush=True)
        unexplained += comparison.difference is not None and comparison.difference.rule is None
    return 1 if unexplained else 0


def print_totals(total: Total) -> None:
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


def report(arguments: argparse.Namespace) -> int:
    write_report(arguments.record, arguments.output)
    return 0


def write_report(record: Path, folder: Path | None = None) -> None:
    """Writes the pages and images for a record or a directory of records, and prints the path of the first page."""
    first, *others = page.write(record, folder)
    print(f"{first}" + (f" and {len(others)} more" if others else ""), flush=True)


def replay(arguments: argparse.Namespace) -> int:
    """Replays a recorded history, and returns 1 if it violates a property.

    With --release, also prints how the outcomes on that version differ from the recorded ones.
    """
    original, seed = load_report(arguments.record)
    plan = original.plan.on(releases.find(arguments.release).version) if arguments.release else original.plan
    failed_report = None
    for number in range(arguments.times):
        report = carry_out(plan.setting, steps_of(plan), seed)
        failed_report = report if report.violation else failed_report
        print(f"{number + 1}: {report.violation or 'every property held'}", flush=True)
        if arguments.release:
            print(f"   {compare(original, report)}", flush=True)
    if failed_report and arguments.shrink:
        if record := shorten(failed_report, seed, arguments.record, max(SHRINK_ATTEMPTS, arguments.times), math.inf):
            print_shortest(record)
        else:
            print(NO_SHORTER)
    return 1 if failed_report else 0


def print_shortest(record: Path) -> None:
    print("shortest: " + ", ".join(map(str, load_report(record)[0].plan.steps)))
    print(f"  {page.replay_command(record)}", flush=True)


def main() -> int:
    parser = argparse.ArgumentParser(prog="python -m tests.robustness", description=__doc__)
    commands = parser.add_subparsers(required=True)
    run_parser = commands.add_parser("run", help="random plans for as long as asked")
    run_parser.add_argument("--minutes", type=float, default=1.0)
    run_parser.add_argument("--runs", type=int, help="no more than so many")
    run_parser.add_argument("--release", action="append", help="may be repeated; the newest of each minor otherwise")
    run_parser.add_argument("--through", choices=("collection", "etcd"), default="collection")
    run_parser.add_argument(
        "--rules", metavar="RELEASE", help="judge changes as if this release ran; with --through etcd"
    )
    run_parser.add_argument(
        "--ignore", metavar="PROPERTY", action="append", default=[], help="a known fault, such as P26; may be repeated"
    )
    run_parser.add_argument(
        "--shrink", metavar="SECONDS", type=float, default=60, help="look so long for shorter histories of findings"
    )
    run_parser.add_argument(
        "--break-links", action="store_true", help="wrong peer URLs and blocked peer ports in every history"
    )
    run_parser.set_defaults(act=run)
    compare_parser = commands.add_parser("compare", help="random plans on two releases: what they answer differently")
    compare_parser.add_argument("releases", nargs=2, metavar="RELEASE")
    compare_parser.add_argument("--runs", type=int, default=10)
    compare_parser.set_defaults(act=compare_releases)
    for subparser in (run_parser, compare_parser):
        subparser.add_argument("--seed", type=int, default=SystemRandom().randrange(10**6))
        subparser.add_argument("--strict", action=argparse.BooleanOptionalAction, help="drawn for each run otherwise")
        subparser.add_argument("--workers", type=int, default=WORKERS_PER_PROCESSOR * (os.cpu_count() or 1))
    replay_parser = commands.add_parser("replay", help="a record's plan again")
    replay_parser.add_argument("record", type=Path)
    replay_parser.add_argument("--release")
    replay_parser.add_argument("--times", type=int, default=1)
    replay_parser.add_argument("--shrink", action="store_true", help="look for the shortest plan that finds the same")
    replay_parser.set_defaults(act=replay)
    compose.add_arguments(commands.add_parser("compose", help="the test template, without the Antithesis platform"))
    side_by_side.add_arguments(commands.add_parser("mirror", help="two clusters, of which one follows the other"))
    report_parser = commands.add_parser(
        "report", help="a page and a picture of a record, or one page about a folder of them"
    )
    report_parser.add_argument("record", type=Path)
    report_parser.add_argument("--output", type=Path, help="the folder to write to; beside the record otherwise")
    report_parser.set_defaults(act=report)
    add_track_record(commands)
    life_cycles.add_arguments(commands.add_parser("life-cycles", help="playbooks, inventory changes and faults"))
    disasters.add_arguments(commands.add_parser("disasters", help="restores and recoveries after generated disasters"))
    arguments = parser.parse_args()
    try:
        return int(arguments.act(arguments))
    except (ReleaseMissing, RecordUnreadable) as problem:
        print(f"robustness: {problem}", file=sys.stderr)
        return 2


if __name__ == "__main__":
    sys.exit(main())
