# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Looks for evidence that a member's data has another history than a snapshot, although the IDs are the same."""

from __future__ import annotations

import contextlib

from ..._formats.bbolt.database import InvalidDatabase, ReadAt, newest_meta
from ..._formats.bbolt.database_content import read_content
from ..._formats.bbolt.key_history import histories_differ, newest_puts
from ..._formats.raft.origin import OriginReader, Reached, StoredPut
from ..data.database_file import database_path, open_database
from ..data.raft_files import Unreadable, read_entries
from .member_logs import Paths

_SAMPLED_PUTS = 8
_ATTEMPTS = 20


class _Changed(Exception):
    """etcd has committed a transaction, and may reuse the pages of the previous one."""


def log_difference(snapshot: str, paths: Paths) -> str:
    """Compares it with the entries that led to it, which needs no database. Raises OSError."""
    with open_database(snapshot) as (read_at, _size, _in_use):
        content = read_content(read_at)
        puts = [
            StoredPut(one.get("key", b""), one.get("value", b""), (content.revision or 0) - one.get("mod_revision", 0))
            for one in newest_puts(read_at, _SAMPLED_PUTS)
        ]
    reader = OriginReader(content.consistent_index or 0, puts)
    with contextlib.suppress(Reached, Unreadable):
        read_entries(*paths, 0, reader)
    return reader.difference(content.term or 0)


def database_difference(snapshot: str, paths: Paths) -> str:
    """Compares it with the member's database, unless that is damaged. etcd may be running."""
    for _attempt in range(_ATTEMPTS):
        try:
            with open_database(snapshot) as older, open_database(database_path(paths.data_dir)) as newer:
                differs = histories_differ(older[0], _unchanged(newer[0]))
            return "its database has other writes at the same revisions" if differs else ""
        except _Changed:
            continue
        except (OSError, InvalidDatabase, ValueError):
            break
    return ""


def _unchanged(read_at: ReadAt) -> ReadAt:
    transaction = newest_meta(read_at).transaction

    def read(position: int, size: int) -> bytes:
        content = read_at(position, size)
        if newest_meta(read_at).transaction != transaction:
            raise _Changed
        return content

    return read
