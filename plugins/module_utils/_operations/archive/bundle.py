# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes and reads bundles: temporary tar files with the archived WAL entries that a restore needs.

Each file in a bundle is a verified and decrypted increment. They are in the order of their entries.
"""

from __future__ import annotations

import shutil
import tarfile
import typing as t

from ..._core.backup.checkpoints import Changes, Checkpoint
from ..._formats.wire_format import Fields
from .increment_file import Increment


def append(bundle: t.IO[bytes], name: str, increment: t.IO[bytes], size: int) -> None:
    """Appends an increment's file to an open tar file. Unlike a TarFile, keeps nothing in memory. Raises OSError."""
    member = tarfile.TarInfo(name)
    member.size = size
    bundle.write(member.tobuf())
    increment.seek(0)
    shutil.copyfileobj(increment, bundle)
    bundle.write(bytes(-size % tarfile.BLOCKSIZE))


def increments_in(path: str) -> t.Iterator[Increment]:
    """Yields the increments in a bundle file. Each can be read only until the next is yielded. Raises OSError."""
    with tarfile.open(path, "r:") as bundle:
        for member in bundle:
            yield Increment(t.cast(t.IO[bytes], bundle.extractfile(member)), member.name)


def archived_changes(path: str, last: Checkpoint) -> t.Iterator[Changes]:
    """Yields the key versions of the increments in a bundle file, up to the increment with the checkpoint `last`.

    Those of each increment can be read only once, and only until the next are yielded.
    """
    for increment in increments_in(path):
        checkpoint = increment.header.checkpoint
        if checkpoint:
            yield Changes(increment.header.since, checkpoint, increment.versions())
        if checkpoint == last:
            return


def archived_writes(path: str, start: int, last_index: int) -> t.Iterator[Fields]:
    """Yields the writes in a bundle file after the entry `start`, up to `last_index`.

    Each write is yielded once, although increments may overlap.
    """
    reached = start
    for increment in increments_in(path):
        if increment.header.last <= reached:
            continue
        for entry in increment.entries():
            if entry["Index"] > last_index:
                return
            if entry["Index"] > reached:
                reached = entry["Index"]
                yield entry
