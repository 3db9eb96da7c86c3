# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Deterministically crashes a joining member between receiving and applying a snapshot."""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import TYPE_CHECKING

from . import waiting

if TYPE_CHECKING:
    from .member import Member

ENTRIES_MEANWHILE = 5
"""Entries that the leader may apply before it takes the snapshot. etcd purges snapshot files beyond this number."""


def crash(joiner: Member, term: int, index: int, recorded: bool, timeout: float) -> None:
    """Starts and crashes the member. ``term`` and ``index`` identify the leader's last applied entry."""
    folder = joiner.data_dir / "member" / "snap"
    folder.mkdir(parents=True)
    fifos = [folder / f"{term:016x}-{index + offset:016x}.snap" for offset in range(ENTRIES_MEANWHILE)]
    # etcd records a snapshot in a file named after its last entry. A FIFO with that name and no reader blocks the
    # open().
    for fifo in fifos:
        os.mkfifo(fifo)
    joiner.start(wait=False)
    waiting.until(
        f"{joiner.name} to receive a snapshot", lambda: None if any(folder.glob("*.snap.db")) else "none", timeout
    )
    if not recorded:
        joiner.kill()
    for fifo in fifos:
        fifo.unlink()
    if recorded:
        with _database_path_blocked(folder / "db", joiner.data_dir.with_name("db")):
            # The kernel restarts the open(), and the FIFO is now gone.
            joiner.pause()
            joiner.resume()
            joiner.wait_end(timeout)


@contextmanager
def _database_path_blocked(database: Path, moved_to: Path) -> Iterator[None]:
    """Puts a directory at the database path, so that etcd fails to rename the snapshot to it."""
    database.rename(moved_to)
    database.mkdir()
    yield
    database.rmdir()
    moved_to.rename(database)
