# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The origin of the entries that continue a backup: archived increments, a member's WAL, or one after the other."""

from __future__ import annotations

import contextlib
import typing as t

from ..._formats.raft.committed import CommittedReader, entry_digest
from ..._formats.raft.origin import EntryReached
from ..._formats.wire_format import Fields
from ..data.raft_files import Unreadable, read_entries
from .member_logs import Paths


class Archived(t.NamedTuple):
    """The path of a tar file with archived WAL entries, and the index and digest of the archive's last write."""

    path: str
    last_index: int
    last_digest: str


class Source(t.NamedTuple):
    """The source of the entries after a backup: a member's WAL, archived increments, both, or neither."""

    paths: Paths | None
    archived: Archived | None = None


def archive_difference(source: Source) -> str:
    """Returns how a member's WAL contradicts the archive's last write, or an empty string if it does not.

    Raises Unreadable if the WAL lacks the entry of that write.
    """
    paths, archived = source
    if paths is None or archived is None:
        return ""
    digests = []

    def digest_first_entry(entry: Fields) -> None:
        digests.append(entry_digest(entry))
        raise EntryReached

    reader = CommittedReader(archived.last_index - 1, digest_first_entry)
    with contextlib.suppress(EntryReached):
        read_entries(*paths, reader.start, reader)
        reader.release(archived.last_index)
    if not digests:
        raise Unreadable(f"the WAL does not have entry {archived.last_index}, with which the archive ends")
    if digests[0] != archived.last_digest:
        return f"its entry {archived.last_index} differs from that in the archive"
    return ""
