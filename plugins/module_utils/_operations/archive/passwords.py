# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the clear-text passwords in the WAL of etcd 3.4 out of unencrypted uploads. A backup has only their hashes."""

from __future__ import annotations

import contextlib
import typing as t

from ..._formats.raft.committed import has_password, is_write
from ..._formats.raft.continuation import MissingEntries
from ..._formats.wire_format import Fields
from ..cluster.exceptions import Refused
from ..host.atomic import remove
from .increment_file import DamagedIncrement, Increment


class WithheldPassword(MissingEntries):
    """An entry cannot be archived, because it has a password."""


def is_public_write(entry: Fields, backed_up: int) -> bool:
    """Returns whether an entry is a write without a password.

    Raises WithheldPassword for a password, unless a backup was taken after the entry `backed_up` and so has its effect.
    """
    if not has_password(entry):
        return is_write(entry)
    if entry["Index"] > backed_up:
        raise WithheldPassword(f"entry {entry['Index']} has a password in clear text, and uploads are not encrypted")
    return False


def remove_with_passwords(paths: t.Iterable[str]) -> None:
    """Deletes those of the increment files that have a password. Other files are kept."""
    for path in paths:
        with contextlib.suppress(DamagedIncrement, Refused, FileNotFoundError), open(path, "rb") as file:
            if any(map(has_password, Increment(file, path).entries())):
                remove(path)
