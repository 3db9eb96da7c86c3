# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A detached background writer, which scenarios start before they change a cluster.

Its directory holds `connection.json` (the modules' connection options), `writer.log` and finally `report.json`. A
writer that is never stopped exits after a time limit.
"""

from __future__ import annotations

import argparse
import dataclasses
import json
import os
import signal
import subprocess
import time
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

from . import programs, waiting
from .remote import RemoteCluster
from .writer import Writer

CONNECTION = "connection.json"
READY = "writer.pid"
REPORT = "report.json"
LOG = "writer.log"

# High enough to detect relevant gaps, and low enough not to slow the scenario.
KEYS_A_SECOND = 25.0
LONGEST_SECONDS = 1800.0
READY_SECONDS = waiting.DEADLINE_SECONDS
REPORT_SECONDS = 3 * waiting.DEADLINE_SECONDS


def start(folder: Path, connection: Mapping[str, Any]) -> None:
    """Starts a writer to the cluster in ``connection``, and waits until its first write is acknowledged."""
    for leftover in (REPORT, READY):
        (folder / leftover).unlink(missing_ok=True)
    (folder / CONNECTION).touch(mode=0o600)
    (folder / CONNECTION).write_text(json.dumps(dict(connection)))
    with (folder / LOG).open("w") as log:
        writer = subprocess.Popen(
            programs.command("writing", str(folder)),
            env=programs.environment(), stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True,
        )  # fmt: skip

    def check() -> str | None:
        if writer.poll() is not None:
            return "the writer exited: " + _log_tail(folder)
        return None if (folder / READY).exists() else "no write was acknowledged yet"

    waiting.until("the writer to write", check, READY_SECONDS)


def stop(folder: Path) -> dict[str, Any]:
    """Stops the writer, waits for it to read all keys back, and returns its report. Idempotent."""
    if not (folder / REPORT).exists():
        os.kill(int((folder / READY).read_text()), signal.SIGTERM)
        waiting.until(
            "the writer's report", lambda: None if (folder / REPORT).exists() else _log_tail(folder), REPORT_SECONDS
        )
    report: dict[str, Any] = json.loads((folder / REPORT).read_text())
    return report


def end(folder: Path) -> None:
    """Kills the writer, if there is one, without a report."""
    if not (folder / READY).exists() or (folder / REPORT).exists():
        return
    pid = int((folder / READY).read_text())
    with suppress(OSError):
        if str(folder) in Path(f"/proc/{pid}/cmdline").read_text():
            os.kill(pid, signal.SIGKILL)


def _log_tail(folder: Path) -> str:
    return (folder / LOG).read_text()[-500:] or "it is still reading back"


def run(folder: Path) -> None:
    """Writes until SIGTERM or the time limit."""
    # Reset an inherited nice value, which would distort the measurement. This requires root.
    with suppress(PermissionError):
        os.setpriority(os.PRIO_PROCESS, 0, 0)
    stopping: list[int] = []
    signal.signal(signal.SIGTERM, lambda number, _frame: stopping.append(number))
    deadline = time.monotonic() + LONGEST_SECONDS
    cluster = RemoteCluster(json.loads((folder / CONNECTION).read_text()))
    with Writer(cluster, rate=KEYS_A_SECOND, deadline=waiting.DEADLINE_SECONDS) as writer:
        writer.wait_acknowledged()
        (folder / READY).write_text(str(os.getpid()))
        while not stopping and time.monotonic() < deadline:
            signal.sigtimedwait([], 0.1)
        report = writer.stop()
    (folder / (REPORT + ".part")).write_text(json.dumps(dataclasses.asdict(report)))
    (folder / (REPORT + ".part")).rename(folder / REPORT)


def main() -> None:
    parser = argparse.ArgumentParser(description="Writes in the foreground, unless an option is given.")
    parser.add_argument("folder", type=Path)
    action = parser.add_mutually_exclusive_group()
    action.add_argument("--start", nargs="+", metavar="ENDPOINT", help="start a writer in the background")
    action.add_argument("--stop", action="store_true", help="stop the writer, and print its report as JSON")
    args = parser.parse_args()
    folder = args.folder.absolute()
    if args.start:
        end(folder)
        start(folder, {"endpoints": args.start})
    elif args.stop:
        print(json.dumps(stop(folder)))
    else:
        run(folder)


if __name__ == "__main__":
    main()
