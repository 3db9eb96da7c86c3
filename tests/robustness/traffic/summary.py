# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Formats the drivers' operations as a table for the terminal."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from statistics import median
from typing import get_args

from .history import Kind, Operation, Outcome

OUTCOMES: tuple[Outcome, ...] = get_args(Outcome)
ROW = "{:<18}{:>13}{:>9}{:>9}{:>13}{:>13}"


def table(operations: Iterable[Operation]) -> str:
    """Returns a row for each kind of operation, with its outcome counts and the latency of acknowledged requests."""
    by_kind: dict[Kind, list[Operation]] = {kind: [] for kind in get_args(Kind)}
    for operation in operations:
        by_kind[operation.kind].append(operation)
    heading = ROW.format("", *OUTCOMES, "median", "longest")
    return "\n".join([heading, *(_row(kind, group) for kind, group in by_kind.items())])


def _row(kind: Kind, operations: list[Operation]) -> str:
    counts = Counter(operation.outcome for operation in operations)
    durations = [operation.seconds for operation in operations if operation.outcome == "acknowledged"]
    times = [f"{1000 * seconds:.1f} ms" for seconds in (median(durations), max(durations))] if durations else ["-", "-"]
    return ROW.format(kind, *(counts[outcome] for outcome in OUTCOMES), *times)
