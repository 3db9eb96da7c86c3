# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`track-record`: replays known etcd membership bugs and prints the results by version."""

from __future__ import annotations

import argparse
import multiprocessing
import os
from collections.abc import Sequence
from concurrent.futures import Future, ProcessPoolExecutor

from rich.console import Console
from rich.text import Text

from etcd_testbed import releases
from etcd_testbed.catalogue import minor
from etcd_testbed.programs import COMMAND

from .carry_out import Report
from .track_record import Bug, Cell, bugs, not_replayed

WIDTH = 80
CELL = 4
RACE_RUNS = 5
LEGEND = """
bug  reproduced       40%  reproduction rate of a race
ok   not found        -    the version does not support the steps
!    differs from tests/robustness/track_record.toml"""


def add_command(commands: argparse._SubParsersAction[argparse.ArgumentParser]) -> None:
    command = commands.add_parser("track-record", help="try to reproduce known etcd membership bugs")
    command.add_argument("row", nargs="*", help="names in track_record.toml (default: all)")
    command.add_argument("--release", action="append", help="etcd version, may be repeated (default: all available)")
    command.add_argument("--times", type=int, help=f"runs per bug (default: {RACE_RUNS} for races, otherwise 1)")
    command.add_argument("--workers", type=int, default=os.cpu_count() or 1, help="parallel runs")
    command.set_defaults(act=show)


def show(arguments: argparse.Namespace) -> int:
    """Replays the selected bugs and prints a row for each. Returns 0 if all results match track_record.toml."""
    known = bugs()
    if unknown := [name for name in arguments.row if name not in known]:
        print(f"no row {', '.join(unknown)} in track_record.toml; there are {', '.join(known)}")
        return 2
    available = releases.available()
    wanted = [known[name] for name in arguments.row or known]
    rows = [bug for bug in wanted if all(version in available for version in bug.fetch)]
    chosen = [releases.find(version).version for version in arguments.release or available]
    console = Console(width=WIDTH, highlight=False)
    for line in heading(chosen):
        console.print(line)
    cells: list[Cell] = []
    with ProcessPoolExecutor(arguments.workers, multiprocessing.get_context("spawn")) as pool:
        for bug, runs in [(bug, _submit(pool, bug, chosen, arguments.times)) for bug in rows]:
            done = [
                Cell(bug, release, [run.result() for run in runs[release]]) if release in runs else None
                for release in chosen
            ]
            console.print(row_of(bug, done))
            cells += filter(None, done)
    status = _print_summary(console, cells)
    _print_skipped(console, [bug for bug in wanted if bug not in rows])
    return status


def _print_skipped(console: Console, without_release: Sequence[Bug]) -> None:
    for bug in without_release:
        console.print(
            f"skipped: {bug.name}; download its etcd version with `{COMMAND} releases --fetch {' '.join(bug.fetch)}`"
        )
    console.print("\nBugs without reproduction steps:")
    for unreplayed in not_replayed():
        console.print(
            f"- {unreplayed.title} ({', '.join(f'#{issue}' for issue in unreplayed.issues)}). {unreplayed.reason}"
        )


def _submit(
    pool: ProcessPoolExecutor, bug: Bug, chosen: Sequence[str], times: int | None
) -> dict[str, list[Future[Report]]]:
    number = times or (RACE_RUNS if bug.is_race else 1)
    return {
        release: [pool.submit(bug.replay, release) for _ in range(number)]
        for release in chosen
        if bug.concerns(release)
    }


def heading(chosen: Sequence[str]) -> list[str]:
    """Returns the two header lines: each minor version above its first column, and then the patch numbers."""
    minors = [minor(release) for release in chosen]
    tops = ["" if before == this else this for before, this in zip(["", *minors], minors, strict=False)]
    lines = [tops, [f".{release.rpartition('.')[2]}" for release in chosen]]
    return [" " * _label_width(len(chosen)) + "".join(f"{text:>{CELL}}" for text in line) for line in lines]


def _label_width(columns: int) -> int:
    return WIDTH - CELL * columns


def row_of(bug: Bug, cells: Sequence[Cell | None]) -> Text:
    """Returns a bug's table row. A cell is None if that version does not support the steps."""
    issue = f" #{bug.issues[0]}" if bug.issues else ""
    width = _label_width(len(cells))
    line = Text(f"{bug.name[: width - len(issue)]}{issue}".ljust(width))
    for cell in cells:
        words, style = _format_cell(cell)
        line.append(f"{words:>{CELL}}", style)
    return line


def _format_cell(cell: Cell | None) -> tuple[str, str]:
    if cell is None:
        return "-", "dim"
    if not cell.is_as_recorded:
        return ("bug!" if cell.hits else "?!" if cell.others else "ok!"), "bold magenta"
    if cell.hits:
        return (f"{100 * cell.hits // len(cell.reports)}%" if cell.bug.is_race else "bug"), "red"
    return ("0%", "yellow") if cell.bug.is_in(cell.release) else ("ok", "green")


def _print_summary(console: Console, cells: Sequence[Cell]) -> int:
    """Prints the legend, the totals and any unexpected results. Returns the exit code."""
    console.print(LEGEND)
    reproduced = {cell.bug.name for cell in cells if cell.hits and cell.bug.is_in(cell.release)}
    console.print(f"\n{len(reproduced)} of {len({cell.bug.name for cell in cells})} bugs reproduced")
    surprises = [cell for cell in cells if not cell.is_as_recorded]
    for cell in surprises:
        recorded = "is affected" if cell.bug.is_in(cell.release) else "is unaffected"
        console.print(
            f"! {cell.bug.name}: etcd {cell.release} {recorded} according to the record; {_describe_result(cell)}",
            style="magenta",
        )
    return 1 if surprises else 0


def _describe_result(cell: Cell) -> str:
    violations = [str(report.violation) for report in cell.reports if report.violation]
    return f"found: {violations[0][:300]}" if violations else "nothing found"
