# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads checkpoints and key versions from a database, which etcd may be writing. The cost does not grow with its size.

Increments store these digests, so they must stay the same.
"""

from __future__ import annotations

import hashlib
import itertools
import typing as t
import zlib

from ..._core.backup.checkpoints import DELETED, VERSION, Changes, Checkpoint, Version
from ..._core.state.versions import minor_of
from ..._formats.bbolt.database import InvalidDatabase, ReadAt
from ..._formats.bbolt.database_content import DatabaseContent, read_content
from ..._formats.bbolt.database_pages import Database
from ..._formats.bbolt.key_digests import DatabaseKeepsChanging, read_between_commits, read_records
from ..._formats.spill import Spill
from ..._formats.wire_format import decode, read_varint
from .database_file import open_database

Items = t.List[t.Tuple[bytes, bytes]]

_UNREADABLE = (OSError, ValueError, InvalidDatabase, DatabaseKeepsChanging)
# The buckets must be read between two commits of etcd.
_MAX_ITEMS = 10_000
_LEASE_ATTEMPTS = 10
_VERSIONS_PER_PIECE = 4096
_TOMBSTONE_SIZE = 18


def read_checkpoint(path: str) -> Checkpoint | None:
    """Returns the state of a database file as of one transaction, or None if it is unreadable."""
    try:
        with open_database(path) as (read_at, _size, _in_use):
            content, users, roles, leases = _read_state(read_at)
        auth = _auth_digest(content, users, roles)
    except _UNREADABLE:
        return None
    if not (content.consistent_index and content.revision):
        return None
    return Checkpoint(
        index=content.consistent_index,
        term=content.term or 0,
        revision=content.revision,
        compacted=content.compacted_revision or 0,
        leases=_lease_digest(content, leases),
        auth=auth,
    )


def _read_state(read_at: ReadAt) -> tuple[DatabaseContent, Items, Items, Items | None]:
    """Returns the metadata, users, roles and leases of one transaction. The leases are None if etcd is too busy."""

    def read(database: Database) -> tuple[DatabaseContent, Items, Items]:
        return read_content(read_at), _first_items(database, b"authUsers"), _first_items(database, b"authRoles")

    try:
        return read_between_commits(
            read_at, lambda database: (*read(database), _first_items(database, b"lease")), _LEASE_ATTEMPTS
        )
    except DatabaseKeepsChanging:
        # From 3.4.30 and 3.5.12, etcd commits each revocation at once (server/storage/backend/batch_tx.go Unlock).
        return (*read_between_commits(read_at, read), None)


def read_changes(path: str, since: int, checkpoint: Checkpoint, directory: str | None = None) -> Changes | None:
    """Returns the versions in a database file between the revision `since` and a checkpoint; None if unreadable.

    `directory` is for temporary files.
    """
    try:
        with open_database(path) as (read_at, _size, _in_use):
            versions = _packed(_read_versions(read_at, since, checkpoint.revision), directory)
            # etcd may have started a compaction meanwhile.
            content = read_between_commits(read_at, lambda _database: read_content(read_at))
            changes = Changes(since, checkpoint._replace(compacted=content.compacted_revision or 0), versions)
            if min(changes.checkpoint.compacted, checkpoint.revision) <= since:
                return changes
            return changes._replace(versions=_packed(_without_compacted_puts(read_at, changes), directory))
    except _UNREADABLE:
        return None


def _read_versions(read_at: ReadAt, since: int, revision: int) -> t.Iterator[Version]:
    for revision_key, record in read_records(read_at, since, revision):
        size, start = read_varint(record, 1)
        yield Version(
            revision=int.from_bytes(revision_key[:8], "big"),
            key=key_digest(record[start : start + size]),
            record=DELETED if len(revision_key) == _TOMBSTONE_SIZE else zlib.crc32(record) or 1,
        )


def _without_compacted_puts(read_at: ReadAt, changes: Changes) -> t.Iterator[Version]:
    """Drops the puts that a running compaction has removed since they were read. Their deletions may be missing."""
    compacted = min(changes.checkpoint.compacted, changes.checkpoint.revision)
    # A compaction keeps the order of the versions, and adds none.
    remaining = _read_versions(read_at, changes.since, compacted)
    next_remaining = next(remaining, None)
    for version in changes.unpacked():
        if version == next_remaining:
            next_remaining = next(remaining, None)
        elif version.revision <= compacted and version.record != DELETED:
            continue
        yield version


def _packed(versions: t.Iterator[Version], directory: str | None) -> Spill:
    pieces = Spill(directory)
    packed = itertools.starmap(VERSION.pack, versions)
    for piece in iter(lambda: b"".join(itertools.islice(packed, _VERSIONS_PER_PIECE)), b""):
        pieces.append(piece)
    return pieces


def key_digest(key: bytes) -> int:
    return int.from_bytes(hashlib.sha256(key).digest()[:8], "big")


def _first_items(database: Database, bucket: bytes) -> Items:
    return list(itertools.islice(database.items(bucket), _MAX_ITEMS))


def _lease_digest(content: DatabaseContent, leases: Items | None) -> str:
    """Returns a digest of the first lease IDs. The TTLs depend on the member's election timeout."""
    # etcd 3.4 does not store the Raft index with a new lease.
    if leases is None or (minor_of(content.cluster_version or "") or (0, 0)) < (3, 5):
        return ""
    return _digest(lease_id for lease_id, _record in leases)


def _auth_digest(content: DatabaseContent, users: Items, roles: Items) -> str:
    """Returns a digest of the first users and roles. It omits the passwords, which etcd 3.4 salts on each member."""
    parts = [b"%d" % bool(content.auth_enabled), *(record for _name, record in roles)]
    for name, record in users:
        parts.append(b"\0".join([name, *decode("User", record).get("roles", ())]))
    return _digest(parts)


def _digest(parts: t.Iterable[bytes]) -> str:
    return hashlib.sha256(b"".join(b"%d %b" % (len(part), part) for part in parts)).hexdigest()
