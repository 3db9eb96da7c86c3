# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Cross-checks histories with an independent linearizability checker: https://github.com/anishathalye/porcupine."""

from __future__ import annotations

import tempfile
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

from etcd_testbed.go_modules import ENVIRONMENT, find_go
from etcd_testbed.release_cache import run

from .history import History, as_line

PROGRAM = Path(__file__).with_name("porcupine")
SECONDS = 300


@dataclass(frozen=True)
class Opinion:
    """Porcupine's result for one history. ``verdict`` is ``Ok``, ``Illegal``, or ``Unknown`` after a timeout."""

    verdict: str
    operations: int
    """The number of operations checked, which are those on keys that no lease could delete."""


def opinions(histories: Iterable[History]) -> list[Opinion]:
    """Returns Porcupine's result for each history. Raises FetchFailed if Go or the Go module is unavailable."""
    with tempfile.TemporaryDirectory() as folder:
        files = []
        for number, history in enumerate(histories):
            file = Path(folder, f"{number}.jsonl")
            file.write_text("".join(as_line(operation) + "\n" for operation in history.operations))
            files.append(str(file))
        # -trimpath reuses the standard library that Go has already compiled for the etcd builds.
        output = run("porcupine", [find_go(), "run", "-trimpath", ".", *files], SECONDS, PROGRAM, ENVIRONMENT)
    return [Opinion(verdict, int(count)) for verdict, count in map(str.split, output.splitlines())]
