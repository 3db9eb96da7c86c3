# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads which writes a database, an increment or a WAL has. Shares no code with the collection."""

from __future__ import annotations

import re
import struct
import zipfile
from pathlib import Path
from typing import NamedTuple

# Every write also puts a key with its number. A change of users adds such a role instead.
MARK = "/written/{:05}"
# A key with a lease, by its TTL.
LEASED = "/leased/{}"
# A lease's ID is this plus its TTL, and so takes six bytes in the request that revokes it.
LEASE_IDS = 2**40
_REVOCATION = re.compile(rb"\x4a\x07\x08([\x80-\xff]{5}\x20)")
_MARK = re.compile(rb"/written/(\d{5})")
_PAGE_HEADER = 16
_BRANCH = 1
_TOMBSTONE_LENGTH = 18
# etcd preallocates 64 MB, of which a disaster fills little.
_WAL_BYTES = 2**20


class Database(NamedTuple):
    keys: dict[str, str]
    users: frozenset[str]
    roles: frozenset[str]
    member_ids: frozenset[int] = frozenset()

    @property
    def writes(self):
        return writes_in(" ".join([*self.keys, *self.roles]).encode())

    @property
    def lease_ttls(self):
        prefix = LEASED.format("")
        return frozenset(int(key.removeprefix(prefix)) for key in self.keys if key.startswith(prefix))

    def without_leases(self, ttls):
        revoked = set(map(LEASED.format, ttls))
        return self._replace(keys={key: value for key, value in self.keys.items() if key not in revoked})


def writes_in(data):
    return frozenset(map(int, _MARK.findall(data)))


def writes_in_increment(path):
    with zipfile.ZipFile(path) as increment:
        return writes_in(increment.read("entries"))


def writes_in_wal(directory):
    return writes_in(_read_wal(directory))


def ttls_revoked_in_wal(directory):
    return {_varint(lease_id)[0] - LEASE_IDS for lease_id in _REVOCATION.findall(_read_wal(directory))}


def _read_wal(directory):
    data = b""
    for path in directory.glob("*.wal"):
        with path.open("rb") as segment:
            data += segment.read(_WAL_BYTES)
    return data


def read_database(path):
    """Returns the current keys, the users, the roles and the members in a bbolt file."""
    data = Path(path).read_bytes()
    (page_size,) = struct.unpack_from("<I", data, _PAGE_HEADER + 8)
    metas = [struct.unpack_from("<5Q", data, page * page_size + _PAGE_HEADER + 16) for page in (0, 1)]
    root = max(metas, key=lambda meta: meta[4])[0]

    def items(page):
        flags, count = struct.unpack_from("<HH", page, 8)
        for start in range(_PAGE_HEADER, _PAGE_HEADER + 16 * count, 16):
            if flags & _BRANCH:
                yield from items(data[struct.unpack_from("<Q", page, start + 8)[0] * page_size :])
                continue
            offset, key_size, value_size = struct.unpack_from("<3I", page, start + 4)
            key_end = start + offset + key_size
            yield page[start + offset : key_end], page[key_end : key_end + value_size]

    def bucket(name):
        header = dict(items(data[root * page_size :]))[name]
        (page,) = struct.unpack_from("<Q", header)
        return items(data[page * page_size :] if page else header[16:])

    def names(name):
        return frozenset(key.decode() for key, _record in bucket(name))

    keys = {}
    for revision, record in bucket(b"key"):
        fields = _fields(record)
        if len(revision) == _TOMBSTONE_LENGTH:
            keys.pop(fields[1].decode(), None)
        elif 1 in fields:
            keys[fields[1].decode()] = fields.get(5, b"").decode()
    member_ids = frozenset(int(member_id, 16) for member_id in names(b"members"))
    return Database(keys, names(b"authUsers"), names(b"authRoles"), member_ids)


def _fields(message):
    """Returns the byte strings in a protobuf message, by their field numbers."""
    fields = {}
    while message:
        tag, message = _varint(message)
        number, message = _varint(message)
        if tag & 7:
            fields[tag >> 3], message = message[:number], message[number:]
    return fields


def _varint(data):
    length = next(position for position, byte in enumerate(data, 1) if byte < 0x80)
    return sum((byte & 0x7F) << 7 * position for position, byte in enumerate(data[:length])), data[length:]
