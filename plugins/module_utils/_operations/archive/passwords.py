# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the clear-text passwords in the WAL of etcd 3.4 out of unencrypted uploads. A backup has only their hashes."""

from __future__ import annotations

import contextlib
import functools
import os
import typing as t

from ..._core.backup.names import backups_by_short_name
from ..._core.state.versions import minor_of
from ..._formats.bounded import open_file
from ..._formats.raft.committed import has_password, is_write
from ..._formats.wire_format import Fields
from ..cluster.exceptions import Refused
from ..data.database_file import read_database_file
from ..host.atomic import remove
from .capture import EndOfSeries
from .directory import find_increments
from .increment_file import DamagedIncrement, Increment


def is_public_write(entry: Fields, backed_up: int) -> bool:
    """Returns whether an entry is a write without a password.

    Raises EndOfSeries for a password, unless a backup was taken after the entry `backed_up` and so has its effect.
    """
    if not has_password(entry):
        return is_write(entry)
    if entry["Index"] > backed_up:
        raise EndOfSeries(f"entry {entry['Index']} has a password in clear text, and uploads are not encrypted")
    return False


def remove_with_passwords(directory: str, names: t.Container[str]) -> list[str]:
    """Deletes those of the named increments that have a password, and returns a warning for each."""
    warnings = []
    hashes_passwords = functools.lru_cache(maxsize=None)(_hashes_passwords)
    backups = backups_by_short_name(os.listdir(directory))
    for name, path in find_increments(directory):
        if name.text not in names or hashes_passwords(os.path.join(directory, backups.get(name.backup, ""))):
            continue
        with contextlib.suppress(DamagedIncrement, Refused, FileNotFoundError), open_file(path) as file:
            if any(map(has_password, Increment(file, path).entries())):
                remove(path)
                warnings.append(f"Deleted {path}: it has a password in clear text, and uploads are not encrypted.")
    return warnings


def _hashes_passwords(backup: str) -> bool:
    """Returns whether a backup is known to be of etcd 3.5 or newer, so that its increments need not be read."""
    content = read_database_file(backup)
    minor = minor_of(content.cluster_version or "") if content else None
    return minor is not None and minor >= (3, 5)
