# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the puts and deletions in a WAL's committed entries. An entry does not show whether its request succeeded."""

from __future__ import annotations

import typing as t

from ..wire_format import Fields, decode
from .committed import CommittedReader
from .continuation import data_request, write_operations


class LoggedWrite(t.NamedTuple):
    """A put or a deletion in the WAL, with the index of its `entry`.

    `value` is None for a deletion. `is_update` means that the transaction requires the key to exist. The revocation
    of a lease is a deletion with a `lease` and without a key.
    """

    entry: int
    user: str
    key: bytes
    range_end: bytes
    value: bytes | None
    is_update: bool
    lease: int = 0


class WriteReader(CommittedReader):
    """A WAL reader that visits the puts and deletions of each committed entry after `start`. Raises Malformed."""

    def __init__(self, start: int, visit: t.Callable[[LoggedWrite], None]) -> None:
        super().__init__(start, lambda entry: visit_writes(entry, visit))


def visit_writes(entry: Fields, visit: t.Callable[[LoggedWrite], None]) -> None:
    """Calls `visit` once for each distinct put or deletion in a Raft entry."""
    # Both branches of a transaction may have the same write.
    for write in dict.fromkeys(_writes_of(entry)):
        visit(write)


def _writes_of(entry: Fields) -> t.Iterator[LoggedWrite]:
    """Yields the puts and deletions in a Raft entry, including those in both branches of a transaction."""
    request = data_request(entry) or {}
    user = decode("RequestHeader", request.get("header", b"")).get("username", "")
    revoked = decode("LeaseRevokeRequest", request.get("lease_revoke", b"")).get("ID")
    if revoked:
        yield LoggedWrite(entry["Index"], user, b"", b"", None, is_update=False, lease=revoked)
    guards = decode("LoggedGuards", request.get("txn", b"")).get("compare", ())
    # A guard without a result tests for equality, and only an existing key has a mod_revision.
    existing = {guard.get("key") for guard in guards if guard.get("mod_revision") and "result" not in guard}
    for name, content in write_operations(request):
        if name == "put":
            fields = decode("PutRequest", content)
            value = fields.get("value", b"")
        else:
            fields = decode("DeleteRangeRequest", content)
            value = None
        key = fields.get("key", b"")
        range_end = fields.get("range_end", b"")
        yield LoggedWrite(entry["Index"], user, key, range_end, value, key in existing, fields.get("lease", 0))
