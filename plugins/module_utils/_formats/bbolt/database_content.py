# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the metadata in etcd's database. Password hashes are never read.

See etcd 3.7.3 server/storage/schema and server/storage/mvcc. 3.4 and 3.5 store a subset in the same format.
"""

from __future__ import annotations

import json
import struct
import typing as t
from dataclasses import dataclass

from ..raft.stored_members import InvalidMember, Members, StoredMember, parse_member_record, parse_stored_id
from ..wire_format import Malformed, decode
from .database import ReadAt
from .database_pages import DamagedPage, Database

_NUMBER = struct.Struct(">Q")
# A revision key: the main revision, an underscore, the sub-revision within the transaction, and an optional tombstone
# marker (server/storage/mvcc/revision.go).
_REVISION_SIZES = (17, 18)
_REVISION_SEPARATOR = ord("_")
_FIRST_REVISION = 1
# The key in the `meta` bucket under which a restore records the origin of its cluster. etcd ignores it.
ORIGIN_KEY = b"quorum.etcd/origin"

T = t.TypeVar("T")
Values = t.Dict[bytes, bytes]


@dataclass(frozen=True)
class DatabaseContent:
    """The metadata of a database. A field is None if it is absent or unreadable.

    `problems` lists what is unreadable, and why. `alarms` holds (member ID, alarm) pairs. `size` is the total size of
    all pages, and `transaction` is the ID of the last transaction. `raft_learners` are the IDs of the learners in
    Raft's own configuration, which etcd stores from 3.5. `origin` is the record of the restore that created the data.
    """

    transaction: int
    page_size: int
    size: int
    consistent_index: int | None
    term: int | None
    storage_version: str | None
    cluster_version: str | None
    downgrade_target: str | None
    revision: int | None
    compacted_revision: int | None
    members: tuple[StoredMember, ...] | None
    removed: tuple[int, ...] | None
    auth_enabled: bool | None
    users: tuple[str, ...] | None
    roles: tuple[str, ...] | None
    alarms: tuple[tuple[int, str], ...] | None
    problems: tuple[str, ...] = ()
    raft_learners: tuple[int, ...] | None = None
    auth_revision: int | None = None
    origin: str = ""

    @property
    def known_term(self) -> int:
        """The term of the last applied entry, or 0. etcd 3.4 stores none, or keeps the term 1 of a restore."""
        return self.term if self.term and self.term > 1 else 0

    @property
    def lost_votes(self) -> tuple[int, ...]:
        """The IDs of the members that are stored as voting members, but as learners in Raft's configuration."""
        voters = {member.member_id for member in self.members or () if not member.is_learner}
        return tuple(member_id for member_id in self.raft_learners or () if member_id in voters)

    @property
    def known_members(self) -> Members | None:
        """The current and the removed members, or None if either cannot be read."""
        if self.members is None or self.removed is None:
            return None
        return Members({member.member_id: member for member in self.members}, frozenset(self.removed))


class _Reader:
    """A reader of the parts of a database, which records an error in `problems` instead of stopping at it."""

    def __init__(self, database: Database) -> None:
        self.database = database
        self.problems: list[str] = []

    def part(self, name: str, read: t.Callable[[], T]) -> T | None:
        """Returns the result of `read`. If the data is damaged, records a problem for `name` and returns None."""
        try:
            return read()
        except (DamagedPage, InvalidMember, Malformed, _InvalidValue) as error:
            self.problems.append(f"the {name} in the database cannot be read: {error}")
            return None

    def values(self, bucket: str) -> Values | None:
        """Returns all keys and values of a small bucket, or None if it cannot be read."""
        return self.part(f"bucket {bucket}", lambda: self.database.values(bucket.encode()))

    def value(self, name: str, values: Values | None, key: bytes, read: t.Callable[[bytes], T | None]) -> T | None:
        """Returns the value of a key, parsed by `read`; None if it is missing, invalid or in an unreadable bucket."""
        stored = (values or {}).get(key)
        if stored is None:
            return None
        return self.part(name, lambda: read(stored))


class _InvalidValue(ValueError):
    """A value does not have the expected format."""


def read_content(read_at: ReadAt) -> DatabaseContent:
    """Reads the metadata of a database. Raises InvalidDatabase."""
    database = Database(read_at)
    reader = _Reader(database)
    meta, cluster, auth = map(reader.values, ("meta", "cluster", "auth"))
    compacted = None
    if meta is not None:
        compacted = reader.part("compacted revision", lambda: _compacted_revision(meta))
    return DatabaseContent(
        transaction=database.meta.transaction,
        page_size=database.meta.page_size,
        size=database.meta.page_size * database.meta.pages,
        consistent_index=reader.value("consistent index", meta, b"consistent_index", _parse_number),
        term=reader.value("term", meta, b"term", _parse_number),
        storage_version=reader.value("storage version", meta, b"storageVersion", _parse_text),
        cluster_version=reader.value("cluster version", cluster, b"clusterVersion", _parse_text),
        downgrade_target=reader.value("downgrade", cluster, b"downgrade", _downgrade_target),
        revision=None if compacted is None else reader.part("revision", lambda: _current_revision(database, compacted)),
        compacted_revision=compacted,
        members=reader.part("bucket members", lambda: tuple(_members(database))),
        removed=reader.part(
            "bucket members_removed",
            lambda: tuple(parse_stored_id(_decode_name(key)) for key, _value in database.items(b"members_removed")),
        ),
        auth_enabled=None if auth is None else auth.get(b"authEnabled") == b"\x01",
        users=reader.part("bucket authUsers", lambda: _key_names(database, b"authUsers")),
        roles=reader.part("bucket authRoles", lambda: _key_names(database, b"authRoles")),
        alarms=reader.part("bucket alarm", lambda: tuple(_alarms(database))),
        raft_learners=_raft_learners((meta or {}).get(b"confState", b"")),
        auth_revision=reader.value("auth revision", auth, b"authRevision", _parse_number),
        origin=_decode_name((meta or {}).get(ORIGIN_KEY, b"")),
        problems=tuple(reader.problems),
    )


def _parse_number(value: bytes) -> int:
    if len(value) != _NUMBER.size:
        raise _InvalidValue("it is not a number")
    number: int = _NUMBER.unpack(value)[0]
    return number


def _parse_text(value: bytes) -> str:
    if not value.isascii() or not value.decode().isprintable():
        raise _InvalidValue("it is not text")
    return value.decode()


def _decode_name(key: bytes) -> str:
    return key.decode("utf-8", "replace")


def _key_names(database: Database, bucket: bytes) -> tuple[str, ...]:
    return tuple(_decode_name(key) for key, _value in database.items(bucket))


def _parse_revision(key: bytes) -> int:
    """Returns the main revision in a revision key. Raises _InvalidValue."""
    if len(key) not in _REVISION_SIZES or key[_NUMBER.size] != _REVISION_SEPARATOR:
        raise _InvalidValue("it is not a revision")
    revision: int = _NUMBER.unpack_from(key)[0]
    return revision


def _compacted_revision(meta: t.Mapping[bytes, bytes]) -> int:
    """Returns the revision of the last scheduled or finished compaction in the `meta` bucket, or 0."""
    # etcd completes a scheduled compaction at the next start (server/storage/mvcc/kvstore.go restore).
    stored = [meta.get(key) for key in (b"scheduledCompactRev", b"finishedCompactRev")]
    return max((_parse_revision(value) for value in stored if value), default=0)


def _current_revision(database: Database, compacted: int) -> int:
    """Returns the revision at which etcd would start with this database, which is compacted at `compacted`."""
    # Compaction can remove the latest revision if it is a tombstone (kvstore.go restore).
    last = database.last_key(b"key")
    last_stored = _parse_revision(last) if last else 0
    return max(_FIRST_REVISION, compacted, last_stored)


def _downgrade_target(value: bytes) -> str | None:
    """Returns the target version in a stored downgrade record, or None if no downgrade is enabled."""
    try:
        fields = json.loads(value)
        if not fields["enabled"]:
            return None
        return str(fields["target-version"])
    except (ValueError, LookupError, TypeError, RecursionError) as error:
        raise _InvalidValue("it is not a downgrade record") from error


def _raft_learners(value: bytes) -> tuple[int, ...] | None:
    """Returns the IDs of the learners in a stored `confState`, or None if the value is unreadable."""
    try:
        return tuple(int(member_id) for member_id in json.loads(value).get("learners") or ())
    except (ValueError, AttributeError, TypeError, OverflowError, RecursionError):
        # This is no damage, because etcd starts with the configuration in its WAL.
        return None


def _members(database: Database) -> t.Iterator[StoredMember]:
    """Yields the member records in the database. Raises InvalidMember and DamagedPage."""
    for key, value in database.items(b"members"):
        yield parse_member_record(value, parse_stored_id(_decode_name(key)))


def _alarms(database: Database) -> t.Iterator[tuple[int, str]]:
    """Yields the member ID and the type of each stored alarm."""
    for key, _value in database.items(b"alarm"):
        alarm = decode("AlarmMember", key)
        yield alarm.get("memberID", 0), alarm.get("alarm", "NONE")
