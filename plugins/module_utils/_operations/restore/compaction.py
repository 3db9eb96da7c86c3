# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Uses a temporary etcd to compact and defragment a database to which a WAL was applied.

etcd applies a log faster than it performs the compactions in it, so the database grows by every replayed write. It can
reach many times the size that it ever had on a member, and the quota counts free pages too.
"""

from __future__ import annotations

import contextlib
import os
import shutil
import time
import typing as t
from pathlib import Path

from ..._client import rpcs
from ..._formats.bbolt.database import InvalidDatabase, newest_meta
from ..._formats.bbolt.database_pages import DamagedPage
from ..._formats.bbolt.database_walk import walk
from ..._formats.raft.bootstrap_files import WAL_NAME, initial_wal, new_cluster
from ..backup.disk_space import require_disk_space
from ..cluster.exceptions import Refused
from ..data.data_dir import wal_directory
from ..data.database_file import database_path, open_database, read_database
from ..host.throwaway import UNREACHABLE_URL, NotReady, NotStarted, run_throwaway
from .data_dir_copy import assign_cluster, edit_database
from .isolated_member import RequestFailed, await_read, isolated_environment, logged_cause, send_request
from .writer import WAL_SEGMENT_BYTES

_NAME = "compaction"
_HIDDEN_PREFIX = b"hidden-"
_SCHEDULED = b"scheduledCompactRev"
_FINISHED = b"finishedCompactRev"
_MIN_SHARE_IN_USE = 0.9


def compact_database(path: str, revision: int, program: str, seconds: float, harmless_size: int = 0) -> list[str]:
    """Drops a database's history before `revision` and its free pages, using the etcd binary `program`.

    A database of up to `harmless_size` bytes keeps its free pages if they are few. Changes nothing else. If etcd fails,
    returns a warning instead of raising: the database stays valid, and may be the only way out of an outage. Raises
    OSError.
    """
    try:
        # A defragmentation writes a second file, and a member may use the same disk.
        require_disk_space(path, os.path.getsize(path) + 2 * WAL_SEGMENT_BYTES)
        with _other_buckets_hidden(path), _in_temporary_data_dir(path) as data_dir:
            _run_etcd(program, data_dir, revision, time.monotonic() + seconds, harmless_size)
    except Refused as refused:
        cause = refused.refusal.message
    except (NotStarted, NotReady) as error:
        cause = str(error)
    else:
        return []
    return [f"The replayed database is larger than necessary, because it could not be compacted: {cause}"]


@contextlib.contextmanager
def _other_buckets_hidden(path: str) -> t.Iterator[None]:
    """Hides all buckets of a database except `key` and `meta` during the block.

    Then no lease expires, and no alarm or authentication rejects a request. On exit, `meta` gets its original content
    back, apart from the progress of the compaction.
    """
    with edit_database(path) as database:
        meta = database.values(b"meta")
        hidden = [name for name in database.names() if name not in (b"key", b"meta")]
        for name in hidden:
            database.rename(name, _HIDDEN_PREFIX + name)
        # etcd would resume a compaction in the background, and reject a request for the same revision.
        database.replace(b"meta", {key: value for key, value in meta.items() if key != _SCHEDULED})
    try:
        yield
    finally:
        with edit_database(path) as database:
            for name in hidden:
                database.rename(_HIDDEN_PREFIX + name, name)
            progress = {key: value for key, value in database.values(b"meta").items() if key in (_SCHEDULED, _FINISHED)}
            database.replace(b"meta", {**meta, **progress})


@contextlib.contextmanager
def _in_temporary_data_dir(path: str) -> t.Iterator[str]:
    """Moves a database into a new cluster's data directory, yields that directory, and moves the database back."""
    work = f"{path}.{_NAME}"
    data_dir = os.path.join(work, "data")
    cluster = new_cluster({_NAME: [UNREACHABLE_URL]}, _NAME)
    for directory in (work, os.path.dirname(database_path(data_dir)), wal_directory(data_dir)):
        os.makedirs(directory, 0o700)
    os.rename(path, database_path(data_dir))
    try:
        assign_cluster(data_dir, cluster)
        Path(wal_directory(data_dir), WAL_NAME).write_bytes(initial_wal(cluster, _NAME))
        yield data_dir
    finally:
        os.rename(database_path(data_dir), path)
        shutil.rmtree(work, ignore_errors=True)


def _run_etcd(program: str, data_dir: str, revision: int, deadline: float, harmless_size: int) -> None:
    """Starts etcd on the data directory, compacts up to `revision` and may defragment. Raises NotStarted, NotReady."""
    work = os.path.dirname(data_dir)
    content = read_database(data_dir)
    is_compacted = content is not None and (content.compacted_revision or 0) >= revision
    with run_throwaway([program], work, isolated_environment(data_dir)) as etcd:
        try:
            await_read(etcd, work, revision, deadline)
            if not is_compacted:
                send_request(work, rpcs.COMPACT, {"revision": revision, "physical": True}, deadline)
            # A physical compaction and a defragmentation commit the database, so etcd needs no clean stop.
            if _needs_defragmentation(database_path(data_dir), harmless_size):
                send_request(work, rpcs.DEFRAGMENT, {}, deadline)
        except (NotReady, RequestFailed) as error:
            raise NotReady(f"{error}; its log: {logged_cause(etcd)}") from error


def _needs_defragmentation(path: str, harmless_size: int) -> bool:
    """Returns whether a database is above `harmless_size` bytes, or has many free pages. Raises OSError."""
    # etcd's own size in use includes the pages that its last commit has freed. A further commit can disturb the walk.
    with open_database(path) as (read_at, _size, _in_use), contextlib.suppress(InvalidDatabase, DamagedPage):
        meta = newest_meta(read_at)
        return meta.pages * meta.page_size > harmless_size or walk(read_at, {}).pages < _MIN_SHARE_IN_USE * meta.pages
    return True
