# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verifies that etcd can decode the records of a database (etcd 3.7.3 server/storage/schema, server/storage/mvcc).

`read_content` decodes the remaining ones: members, alarms, the downgrade, and the raft and compaction state. Error
messages never quote a record, because it may hold a secret.
"""

from __future__ import annotations

import json
import re
import typing as t

from ..wire_format import Malformed, read_varint
from .database import ReadAt
from .database_pages import DamagedPage
from .database_walk import Content, RecordCheck, Summary, walk

_VARINT = 0
_FIXED64 = 1
_BYTES = 2
_FIXED32 = 5
_FIXED_SIZES = {_FIXED64: 8, _FIXED32: 4}
_MAX_VARINT_SIZE = 10
_MAX_FIELD_NUMBER = (1 << 29) - 1
_MAX_SETTING_SIZE = 64 * 1024

# Maps a protobuf field number to its wire type, or to the schema of a nested message.
_Schema = t.Dict[int, t.Union[int, "_Schema"]]
_KEY_VALUE: _Schema = {1: _BYTES, 2: _VARINT, 3: _VARINT, 4: _VARINT, 5: _BYTES, 6: _VARINT}
_LEASE: _Schema = {1: _VARINT, 2: _VARINT, 3: _VARINT}
_USER: _Schema = {1: _BYTES, 2: _BYTES, 3: _BYTES, 4: {1: _VARINT}}
_ROLE: _Schema = {1: _BYTES, 2: {1: _VARINT, 2: _BYTES, 3: _BYTES}}
_KEY_FIELD = 1
_MOD_REVISION_FIELD = 3
_ATTACHED_LEASE_FIELD = 6
_LEASE_ID_FIELD = 1
_TTL_FIELD = 2
_VERSION_FIELD = 4
_FIRST_VERSION = b"\x20\x01"
_LEASE_ID_SIZE = 8

# Two non-negative 64-bit numbers. A tombstone has a "t" after them.
_REVISION = rb"[\0-\x7f]......._[\0-\x7f]......."
_REVISION_SIZE = 17
_NUMBER = rb"[\x80-\xff]{0,8}[\0-\x7f]"
_SHORT_KEY = rb"\x0a(?:%b)" % b"|".join(rb"\x%02x.{%d}" % (size, size) for size in range(1, 128))
_PUT = rb"%b%b\x10%b\x18%b\x20%b" % (_REVISION, _SHORT_KEY, _NUMBER, _NUMBER, _NUMBER)
_is_revision = re.compile(_REVISION + b"t?", re.DOTALL).fullmatch
_match_put = re.compile(_PUT, re.DOTALL).match
_is_lease_field = re.compile(rb"\x30" + _NUMBER).fullmatch
_may_end_with_lease = re.compile(rb"\x30[\x80-\xff]{0,9}[\0-\x7f]\Z").search
_VALUE_TAG = 0x2A

_VERSION = re.compile(rb"\d+\.\d+\.\d+([-+][0-9A-Za-z.+-]+)?")

_REQUIRED_BUCKETS = frozenset((b"key", b"meta"))
_BUCKETS = _REQUIRED_BUCKETS.union(
    (b"alarm", b"auth", b"authRoles", b"authUsers", b"cluster", b"lease", b"members", b"members_removed")
)


def verify_database(read_at: ReadAt, visit: RecordCheck | None = None) -> Summary:
    """Checks every page and record in one pass. Raises InvalidDatabase and DamagedPage.

    `visit` gets each valid record of the `key` bucket.
    """
    checks = dict(_CHECKS)
    if visit:
        checks[b"key"] = _check_and_visit(visit)
    summary = walk(read_at, checks)
    # An unknown bucket in place of a known one is a damaged name. etcd would start without that bucket's records.
    expected = _REQUIRED_BUCKETS if summary.buckets <= _BUCKETS else _BUCKETS
    missing = expected - summary.buckets
    if missing:
        raise DamagedPage(f"bucket {min(missing).decode()!r} is missing")
    return summary


def _check_and_visit(visit: RecordCheck) -> RecordCheck:
    def check(key: bytes, content: Content, start: int, end: int) -> None:
        _check_revision(key, content, start, end)
        visit(key, content, start, end)

    return check


def _check_revision(key: bytes, content: Content, start: int, end: int) -> None:
    """Raises Malformed unless `content[start:end]` is a valid record of the `key` bucket.

    Accepts the usual put (key below 128 bytes, value below 16 KiB) several times faster than `_decode_revision`.
    """
    if len(key) == _REVISION_SIZE and isinstance(content, bytes):
        put = _match_put(content, start - _REVISION_SIZE, end)
        if put:
            position = put.end()
            if position + 2 < end and content[position] == _VALUE_TAG:
                # Skip the value's tag, its size as a varint of one or two bytes, and the value itself.
                size = content[position + 1]
                if size < 0x80:
                    position += 2 + size
                elif content[position + 2] < 0x80:
                    position += 3 + size - 0x80 + content[position + 2] * 0x80
            if position == end or _is_lease_field(content, position, end):
                return
    _decode_revision(key, content, start, end)


def _decode_revision(key: bytes, content: Content, start: int, end: int) -> None:
    """Checks a record of the `key` bucket, at `content[start:end]`, field by field. Raises Malformed."""
    if not _is_revision(key):
        raise Malformed("a key is not a revision")
    # A restore that bumps the revision writes an empty record.
    if start == end:
        return
    fields = _scan_message(_KEY_VALUE, content, start, end)
    if _KEY_FIELD not in fields or (len(key) == _REVISION_SIZE and _MOD_REVISION_FIELD not in fields):
        raise Malformed("a record lacks its key or revision")


def creates_key(content: Content, start: int, end: int) -> bool:
    """Returns whether the put at `content[start:end]` is the first version of its key. Raises Malformed."""
    if isinstance(content, bytes):
        # A fast path: the pattern ends with the version field.
        put = _match_put(content, start - _REVISION_SIZE, end)
        if put:
            return put[0].endswith(_FIRST_VERSION)
    return _scan_message(_KEY_VALUE, content, start, end).get(_VERSION_FIELD) == 1


def attached_lease(content: Content, start: int, end: int) -> int:
    """Returns the lease ID of the put at `content[start:end]`; 0 without one, or for a deletion. Raises Malformed."""
    # A fast path: the lease is the last field.
    if not _may_end_with_lease(content[max(start, end - 1 - _MAX_VARINT_SIZE) : end]):
        return 0
    return _scan_message(_KEY_VALUE, content, start, end).get(_ATTACHED_LEASE_FIELD, 0)


def lease_ttl(content: Content, start: int, end: int) -> int:
    """Returns the granted TTL of the lease at `content[start:end]`. Raises Malformed."""
    return _scan_message(_LEASE, content, start, end).get(_TTL_FIELD, 0)


def _check_lease(key: bytes, content: Content, start: int, end: int) -> None:
    """Raises Malformed unless `content[start:end]` is a valid lease whose ID is `key`."""
    lease_id = _scan_message(_LEASE, content, start, end).get(_LEASE_ID_FIELD, 0)
    if key != lease_id.to_bytes(_LEASE_ID_SIZE, "big"):
        raise Malformed("a lease is not stored under its ID")


def _check_user(_key: bytes, content: Content, start: int, end: int) -> None:
    """Raises Malformed unless `content[start:end]` is a valid user record."""
    _scan_message(_USER, content, start, end)


def _check_role(_key: bytes, content: Content, start: int, end: int) -> None:
    """Raises Malformed unless `content[start:end]` is a valid role record."""
    _scan_message(_ROLE, content, start, end)


def _check_setting(key: bytes, content: Content, start: int, end: int) -> None:
    """Raises Malformed if a known key of the `auth`, `cluster` or `meta` bucket has an invalid value."""
    is_valid = _SETTINGS.get(key)
    if is_valid is not None and (end - start > _MAX_SETTING_SIZE or not is_valid(content[start:end])):
        raise Malformed(f"{key.decode()} has an invalid value")


def _is_json_object(value: bytes) -> bool:
    try:
        return isinstance(json.loads(value), dict)
    except (ValueError, RecursionError):
        return False


def _scan_message(schema: _Schema, content: Content, position: int, end: int) -> dict[int, int]:
    """Checks a protobuf message without reading its byte strings. Returns the value or size of each known field."""
    fields = {}
    while position < end:
        tag, position = _varint(content, position)
        number = tag >> 3
        wire_type = tag & 7
        # Like etcd, skip unknown fields.
        expected = schema.get(number, wire_type)
        expected_type = _BYTES if isinstance(expected, dict) else expected
        if not 0 < number <= _MAX_FIELD_NUMBER or wire_type != expected_type:
            raise Malformed("a record has an invalid field")
        if wire_type in (_VARINT, _BYTES):
            value, position = _varint(content, position)
        elif wire_type in _FIXED_SIZES:
            value = _FIXED_SIZES[wire_type]
        else:
            raise Malformed("a record has an invalid field")
        if wire_type != _VARINT:
            position += value
        if position > end:
            raise Malformed("a record ends in the middle of a field")
        if isinstance(expected, dict):
            _scan_message(expected, content, position - value, position)
        if number in schema:
            fields[number] = value
    return fields


def _varint(content: Content, position: int) -> tuple[int, int]:
    """Returns the varint at `position` of a page, and the next position. Raises Malformed, also above 64 bits."""
    encoded = content[position : position + _MAX_VARINT_SIZE]
    if encoded and encoded[0] < 0x80:
        return encoded[0], position + 1
    value, size = read_varint(encoded, 0)
    if size == _MAX_VARINT_SIZE and encoded[-1] > 1:
        raise Malformed("a record has a number of more than 64 bits")
    return value, position + size


_SETTINGS: dict[bytes, t.Callable[[bytes], object]] = {
    b"authEnabled": lambda value: value in (b"\0", b"\1"),
    b"authRevision": lambda value: len(value) == 8,
    b"clusterVersion": _VERSION.fullmatch,
    b"confState": _is_json_object,
    b"finishedCompactRev": _is_revision,
    b"scheduledCompactRev": _is_revision,
    b"storageVersion": _VERSION.fullmatch,
}
_CHECKS: dict[bytes, RecordCheck] = {
    b"auth": _check_setting,
    b"authRoles": _check_role,
    b"authUsers": _check_user,
    b"cluster": _check_setting,
    b"key": _check_revision,
    b"lease": _check_lease,
    b"meta": _check_setting,
}
