# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the named benchmarks, or all of them."""

from __future__ import annotations

import argparse
import importlib.metadata
import os
import platform
import sys
from collections.abc import Callable
from pathlib import Path

from etcd_testbed import ReleaseMissing, releases
from tests.support.ansible_playbook import STOCK, PlaybookBroken

from . import availability, backup_rows, bucket, imports, snapshot, suite, tasks, testbed
from .figures import Target
from .role_rows import ROWS

PLOT = Path(__file__).resolve().parents[2] / "docs" / "images" / "availability.svg"
BENCHMARKS = (
    "tasks",
    "imports",
    "testbed",
    "availability",
    "snapshot",
    "role",
    "checks",
    "restore",
    "backups",
    "transfers",
    "archive",
    "bucket",
    "clients",
    "suite",
)
RELEASES = releases.TESTED_MINORS[-1:]
ROW_NAMES = {
    "role": tuple(row.name for row in ROWS),
    "restore": backup_rows.RESTORE_ROWS,
    "backups": backup_rows.NAMES,
}


def main() -> int:
    arguments = _arguments()
    os.environ[STOCK] = "1"
    print(
        f"{os.cpu_count()} cores, load {os.getloadavg()[0]:.1f}, Python {platform.python_version()}, ansible-core "
        f"{importlib.metadata.version('ansible-core')}"
    )
    benchmarks: dict[str, Callable[[], list[Target]]] = {
        "tasks": lambda: tasks.measure(arguments.rounds or 20),
        "imports": lambda: imports.measure(arguments.rounds or 20),
        "testbed": lambda: testbed.measure(arguments.rounds or 20),
        "availability": lambda: _availability(
            arguments.rounds or 5, arguments.release or list(RELEASES), arguments.plot, arguments.profile
        ),
        "snapshot": lambda: snapshot.measure(arguments.rounds or 5, arguments.size or snapshot.SIZES),
        "role": lambda: _role(arguments.rounds or 3, arguments),
        "checks": lambda: _checks(arguments.rounds or 3, arguments),
        "restore": lambda: _restore(arguments.rounds or 3, arguments),
        "backups": lambda: _backups(arguments.rounds or 3, arguments),
        "transfers": lambda: _transfers(arguments.rounds or 3),
        "archive": lambda: _archive(arguments.rounds or 5),
        "bucket": lambda: bucket.measure(arguments.rounds or 3),
        "clients": lambda: _clients(arguments.rounds or 1),
        "suite": suite.measure,
    }
    try:
        targets = [target for name in arguments.benchmark or benchmarks for target in benchmarks[name]()]
    except (ReleaseMissing, PlaybookBroken) as error:
        sys.exit(str(error))
    except KeyboardInterrupt:
        return 130
    # A limit of zero is about correctness, such as lost writes. Times depend on the machine, and are only reported.
    return 0 if all(target.is_met or target.limit for target in targets) else 1


def _availability(rounds: int, versions: list[str], file: Path, profile: bool) -> list[Target]:
    samples, targets = availability.measure(rounds, [releases.find(version).version for version in versions], profile)
    # matplotlib is slow to import, and only this benchmark needs it.
    from .plot import draw

    draw(samples, file)
    print(f"\nPlot: {file}")
    return targets


def _role(rounds: int, arguments: argparse.Namespace) -> list[Target]:
    # Only this benchmark and the next five need the Docker library.
    from . import role

    if arguments.baseline:
        return role.compare(arguments.baseline, rounds, arguments.only)
    return role.measure(rounds, arguments.only, arguments.growth, arguments.profile)


def _checks(rounds: int, arguments: argparse.Namespace) -> list[Target]:
    from . import checks

    return checks.measure(rounds, max(arguments.size or [checks.SIZE]), arguments.baseline)


def _restore(rounds: int, arguments: argparse.Namespace) -> list[Target]:
    from . import restore, restore_kinds

    if arguments.baseline or set(arguments.only) & set(backup_rows.RESTORE_ROWS):
        return restore_kinds.measure(arguments.baseline, rounds, arguments.size or (), arguments.only)
    return restore.measure(rounds, arguments.size or snapshot.SIZES, arguments.profile)


def _backups(rounds: int, arguments: argparse.Namespace) -> list[Target]:
    from . import backups

    return backups.measure(rounds, arguments.size or (), arguments.only, arguments.profile)


def _transfers(rounds: int) -> list[Target]:
    from . import transfers

    return transfers.measure(rounds)


def _clients(rounds: int) -> list[Target]:
    from . import clients

    return clients.measure(rounds)


def _archive(rounds: int) -> list[Target]:
    # Only this benchmark imports the collection.
    from . import archive

    return archive.measure(rounds)


def _size(text: str) -> int:
    if not text.isdecimal() or not int(text):
        raise argparse.ArgumentTypeError(f"{text!r} is not a positive number of MiB")
    return int(text)


def _arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="python -m tools.benchmarks", description=__doc__)
    parser.add_argument("benchmark", nargs="*", choices=[[], *BENCHMARKS], metavar="|".join(BENCHMARKS))
    parser.add_argument(
        "--rounds",
        type=int,
        help="repetitions (default: 20 for tasks, imports and testbed, 3 for role, checks, restore, backups and "
        "transfers, 1 for clients, otherwise 5)",
    )
    parser.add_argument(
        "--release",
        action="append",
        help=f"availability: etcd version, may be repeated ({', '.join(RELEASES)})",
    )
    parser.add_argument(
        "--growth",
        action="store_true",
        help="role: also measure 5 and 9 hosts, and an inventory with 1,000 unrelated hosts",
    )
    parser.add_argument(
        "--only",
        type=lambda text: text.split(","),
        default=[],
        metavar="ROW,...",
        help="measure only these rows; " + "; ".join(f"{name}: {', '.join(rows)}" for name, rows in ROW_NAMES.items()),
    )
    parser.add_argument(
        "--profile",
        action="store_true",
        help="availability, role, restore, backups: print the time of each task even if the targets are met",
    )
    parser.add_argument(
        "--size",
        type=_size,
        action="append",
        metavar="MIB",
        help=f"snapshot, restore, backups: database size in MiB, repeatable {snapshot.SIZES}; checks uses the largest, "
        "and the rows undo and history have their own default",
    )
    parser.add_argument("--baseline", metavar="COMMIT", help="role, checks, restore: compare with this commit")
    parser.add_argument("--plot", type=Path, default=PLOT, help="availability: output file for the plot")
    arguments = parser.parse_args()
    rows = [row for name in arguments.benchmark or BENCHMARKS for row in ROW_NAMES.get(name, ())]
    for name in arguments.only:
        if name not in rows:
            parser.error(f"--only: {name!r} is not a row of these benchmarks, which have {', '.join(rows) or 'none'}")
    return arguments


if __name__ == "__main__":
    sys.exit(main())
