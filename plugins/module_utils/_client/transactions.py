# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the requests for `Endpoint.txn`. None of them can delete a key."""

from __future__ import annotations

import typing as t

from .transport import Fields


def read_values(keys: t.Iterable[bytes]) -> Fields:
    """Returns a transaction that reads these keys with their values."""
    return {"success": [{"request_range": {"key": key}} for key in keys]}


def read_range(start: bytes, end: bytes, limit: int) -> Fields:
    """Returns a transaction that reads up to `limit` keys of a range with their values."""
    return {"success": [{"request_range": {"key": start, "range_end": end, "limit": limit}}]}


def read_at_revision(key: bytes, revision: int) -> Fields:
    """Returns a transaction that reads a key at a revision, without its value."""
    return {"success": [{"request_range": {"key": key, "revision": revision, "keys_only": True}}]}


def read_version(key: bytes, revision: int) -> Fields:
    """Returns a transaction that reads a key at a revision, with its value."""
    return {"success": [{"request_range": {"key": key, "revision": revision}}]}


def list_keys(start: bytes, revision: int, limit: int) -> Fields:
    """Returns a transaction that reads up to `limit` keys from `start` on at a revision, without their values."""
    read = {"key": start, "range_end": b"\0", "revision": revision, "limit": limit, "keys_only": True}
    return {"success": [{"request_range": read}]}


def compare_value(key: bytes, value: bytes, needs_lease: bool = False) -> Fields:
    """Returns a transaction that succeeds if the key has this value."""
    # The response omits the stored value, which may have any size. etcd 3.7 then omits the lease too.
    read = [{"request_range": {"key": key, "keys_only": not needs_lease}}]
    return {"compare": [{"target": "VALUE", "key": key, "value": value}], "success": read, "failure": read}


def put_guarded(puts: t.Iterable[tuple[bytes, bytes, int, int]]) -> Fields:
    """Returns a transaction that writes the keys only if all of them still have the expected mod_revision.

    Each put is (key, value, lease ID, expected mod_revision). The mod_revision of a missing key is 0.
    """
    request: Fields = {"compare": [], "success": []}
    for key, value, lease, mod_revision in puts:
        request["compare"].append({"target": "MOD", "key": key, "mod_revision": mod_revision})
        request["success"].append({"request_put": {"key": key, "value": value, "lease": lease}})
    return request
