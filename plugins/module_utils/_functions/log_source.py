# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Opens the entries after a backup, for a search or a replay."""

from __future__ import annotations

import contextlib
import typing as t

from .._operations.restore.member_logs import open_member_data
from .._operations.restore.replay_source import Archived, Source
from .transfers import refusing_os_errors

if t.TYPE_CHECKING:
    from .member_logs import LogSource


@contextlib.contextmanager
def open_source(log: LogSource) -> t.Iterator[Source]:
    """Yields the source of the entries. An OSError, also one of the caller's block, becomes a refusal."""
    archived = Archived(**log["archived"]) if log["archived"] else None
    with refusing_os_errors(log["data_dir"]), open_member_data(log["data_dir"], log["wal_dir"], log["suffix"]) as paths:
        yield Source(paths if log["uses_wal"] else None, archived)
