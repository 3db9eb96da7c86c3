# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps a snapshot under another name when one of another source takes its path."""

from __future__ import annotations

import contextlib
import itertools
import os
import typing as t

from ..._core.backup.snapshots import Snapshot
from ..host.atomic import rename
from .snapshot_records import SUFFIX

_CHECKSUM_CHARS = 8


class SetAside(t.TypedDict, total=False):
    """The field of a module's result that has the new path of the file that was at its `dest`."""

    set_aside: str


def aside_path(snapshot: Snapshot) -> str:
    """Returns an unused path beside a snapshot. It is the same in check mode, and after an interrupted run."""
    first = f"{snapshot.path}.replaced-{snapshot.sha256[:_CHECKSUM_CHARS]}"
    candidates = itertools.chain([first], (f"{first}_{number}" for number in itertools.count(2)))
    return next(path for path in candidates if not os.path.lexists(path))


@contextlib.contextmanager
def setting_aside(path: str, aside: str | None) -> t.Iterator[None]:
    """Renames a snapshot and its record to `aside`, if that is set, and back if the block fails. Raises OSError."""
    # The record goes first. If it stayed behind in a killed run, the next run would overwrite it.
    renames = [(path + SUFFIX, aside + SUFFIX), (path, aside)] if aside else []
    with contextlib.ExitStack() as undo:
        for source, target in renames:
            if os.path.lexists(source):
                rename(source, target)
                undo.callback(rename, target, source)
        yield
        undo.pop_all()
