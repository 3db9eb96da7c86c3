# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Backup records (the metadata file next to each snapshot) and snapshot removal."""

from __future__ import annotations

import calendar
import contextlib
import fcntl
import os
import time
import typing as t

from ..._core.backup.snapshots import Snapshot
from ..._core.records.snapshots import ReplayOrigin
from ..._core.refusals.refusal import RECORD_UNREADABLE, Refusal
from ..._core.state.model import Member, hex_id
from ..._formats.bbolt.database import InvalidDatabase, newest_meta
from ..._formats.bounded import open_file
from ..cluster.exceptions import Refused
from ..host.atomic import remove
from ..host.digest import file_digest
from ..host.stored_format import Fields, StoredFormat, field, warning_text

SUFFIX = ".json"
# The suffix of a snapshot that is still being written.
PARTIAL_SUFFIX = ".partial"
_TIME_FORMAT = "%Y-%m-%dT%H:%M:%SZ"
_FORMAT = StoredFormat(
    "backup record",
    version=1,
    if_newer="Upgrade the collection, or use another path. This release restores the snapshot, but does not prune it.",
    if_unreadable=(
        "The snapshot can be restored without it, but is not pruned. Repair the record, or delete both files when you "
        "no longer need the snapshot."
    ),
)


class Record(t.NamedTuple):
    """The stored metadata that identifies a snapshot or cannot be read from it.

    An encrypted backup also has its `recipients`, `raft_index`, `key_count` and `origin`, and a saved history its
    `key_digest`. One that is the result of a point-in-time restore has `replay`, and one of a data directory has
    `source_digest`.
    """

    sha256: str
    size: int
    revision: int | None
    hash: int | None
    cluster_id: str | None
    member: str | None
    taken_at: str | None
    members: tuple[Member, ...] | None
    recipients: tuple[str, ...] = ()
    raft_index: int | None = None
    key_count: int | None = None
    replay: ReplayOrigin | None = None
    is_stale: bool | None = None
    origin: str | None = None
    key_digest: str | None = None
    source_digest: str | None = None

    def apply_to(self, snapshot: Snapshot) -> Snapshot:
        """Returns the snapshot with this record's metadata, or unchanged if their checksums differ."""
        if self.sha256 != snapshot.sha256:
            return snapshot
        return snapshot._replace(
            hash=self.hash,
            cluster_id=self.cluster_id,
            member=self.member,
            taken_at=self.taken_at,
            members=self.members,
            is_stale=self.is_stale,
        )


def snapshot_data(snapshot: Snapshot) -> dict[str, t.Any]:
    """Serializes a snapshot for the module result and the record."""
    members = None
    if snapshot.members is not None:
        members = [
            {
                "id": hex_id(member.member_id),
                "name": member.name,
                "peer_urls": list(member.peer_urls),
                "is_learner": member.is_learner,
            }
            for member in snapshot.members
        ]
    fields = {**snapshot._asdict(), "members": members}
    del fields["key_count"]
    return fields


def time_text(seconds: float) -> str:
    """Formats a Unix time as ISO 8601 in UTC."""
    return time.strftime(_TIME_FORMAT, time.gmtime(seconds))


def parse_time(text: str) -> int:
    """Converts an ISO 8601 time in UTC to a Unix time. Raises ValueError."""
    return calendar.timegm(time.strptime(text, _TIME_FORMAT))


def read_record(path: str) -> Record | None:
    """Returns a snapshot's record, or None if it is missing or unusable. `record_warnings` reports the latter."""
    try:
        return _FORMAT.read(path + SUFFIX, _parse_record)
    except Refused:
        return None


def record_warnings(*snapshots: Snapshot | str) -> list[str]:
    """Returns a warning for each snapshot whose record is unreadable, has a newer format or describes another file.

    For a path, only the size is compared with the record. For a verified snapshot, the checksum is compared too.
    """
    checksums = {snapshot.path: snapshot.sha256 for snapshot in snapshots if not isinstance(snapshot, str)}
    unverified_paths = [path for path in snapshots if isinstance(path, str)]
    warnings = []
    for path in sorted({*checksums, *unverified_paths}):
        try:
            record = _FORMAT.read(path + SUFFIX, _parse_record)
            if record and (record.size, record.sha256) != (os.path.getsize(path), checksums.get(path, record.sha256)):
                warnings.append(mismatch_warning(path))
        except Refused as refused:
            warnings.append(warning_text(refused.refusal))
        except FileNotFoundError:
            continue
    return warnings


def mismatch_warning(path: str) -> str:
    """Returns the warning for a snapshot whose size or checksum differs from that in its metadata file."""
    message = f"the backup record {path}{SUFFIX} is ignored, because its size or checksum does not match the snapshot"
    next_step = "The snapshot was replaced or damaged, and is not pruned. Verify it, or delete both files."
    return warning_text(Refusal(RECORD_UNREADABLE, message, next_step))


def differs_from_record(path: str) -> bool:
    """Returns whether a snapshot's checksum differs from its record; False if either is missing.

    Reads the whole file. Raises OSError.
    """
    record = read_record(path)
    try:
        checksum = file_digest(path)
    except FileNotFoundError:
        return False
    return record is not None and record.sha256 != checksum


def _parse_record(fields: Fields) -> Record:
    """Parses the JSON fields of a snapshot's metadata file, and checks their types."""
    record = Record(
        sha256=field(fields, "sha256", str),
        size=field(fields, "size", int),
        revision=field(fields, "revision", int, nullable=True),
        hash=field(fields, "hash", int, nullable=True),
        cluster_id=field(fields, "cluster_id", str, nullable=True),
        member=field(fields, "member", str, nullable=True),
        taken_at=field(fields, "taken_at", str, nullable=True),
        members=parse_members(field(fields, "members", list, nullable=True)),
        recipients=tuple(map(str, _optional_field(fields, "recipients", list) or ())),
        raft_index=_optional_field(fields, "raft_index", int),
        key_count=_optional_field(fields, "key_count", int),
        replay=parse_replay(_optional_field(fields, "replay", dict)),
        is_stale=_optional_field(fields, "is_stale", bool),
        origin=_optional_field(fields, "origin", str),
        key_digest=_optional_field(fields, "key_digest", str),
        source_digest=_optional_field(fields, "source_digest", str),
    )
    if record.taken_at is not None:
        parse_time(record.taken_at)  # Raises ValueError if retention could not use it.
    return record


def _optional_field(fields: Fields, name: str, kind: type) -> t.Any:
    """Returns a field after checking its type, or None if it is absent or null."""
    if name not in fields:
        return None
    return field(fields, name, kind, nullable=True)


def parse_replay(fields: Fields | None) -> ReplayOrigin | None:
    """Parses the origin of a point-in-time replay, if there is one: its backup's checksum and its target."""
    if fields is None:
        return None
    return {"sha256": field(fields, "sha256", str), "until": field(fields, "until", str)}


def parse_members(members: t.Sequence[t.Mapping[str, t.Any]] | None) -> tuple[Member, ...] | None:
    """Parses the members that `snapshot_data` serialized."""
    if members is None:
        return None
    return tuple(
        Member(int(member["id"], 16), member["name"], tuple(member["peer_urls"]), is_learner=member["is_learner"])
        for member in members
    )


def require_replaceable(path: str) -> None:
    """Raises Refused if the snapshot at this path has a record in a newer format."""
    _FORMAT.require_replaceable(path + SUFFIX)


def write_record(snapshot: Snapshot, **details: t.Any) -> None:
    """Writes the record next to a snapshot, with `details` as its optional fields. Raises Refused and OSError."""
    _FORMAT.write(snapshot.path + SUFFIX, {**snapshot_data(snapshot), **details}, 0o600)


def copy_record(encrypted: str, plain: str) -> None:
    """Gives a decrypted copy the record of its backup, if that is usable. Raises OSError."""
    with contextlib.suppress(Refused):
        fields = _FORMAT.read(encrypted + SUFFIX, lambda stored: {**stored, **field(stored, "plain", dict)})
        if fields:
            _FORMAT.write(plain + SUFFIX, fields, 0o600)


def list_abandoned(path: str) -> list[str]:
    """Returns the unlocked partial snapshots that killed tasks left in the path's directory. Raises OSError."""
    directory = os.path.dirname(path)
    partial_files = [
        os.path.join(directory, name) for name in sorted(os.listdir(directory)) if name.endswith(PARTIAL_SUFFIX)
    ]
    return [file for file in partial_files if _is_abandoned(file)]


def _is_abandoned(path: str) -> bool:
    """Returns whether a partial file begins like a database, and no task has locked it."""
    with contextlib.suppress(OSError, Refused, InvalidDatabase), open_file(path) as file:
        fcntl.flock(file, fcntl.LOCK_SH | fcntl.LOCK_NB)
        return newest_meta(lambda position, size: os.pread(file.fileno(), size, position)) is not None
    return False


def remove_snapshot(path: str) -> None:
    """Deletes a snapshot and its record. Raises OSError."""
    # The record goes last, because a snapshot without one is never pruned.
    remove(path, path + SUFFIX)
