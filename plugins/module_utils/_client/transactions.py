# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the requests for `Endpoint.txn`. None of them can delete a key."""

from __future__ import annotations

import typing as t

from .transport import Fields


def read_values(keys: t.Iterable[bytes]) -> Fields:
    return {"success": [{"request_range": {"key": key}} for key in keys]}


def read_at_revision(key: bytes, revision: int) -> Fields:
    """Reads a key without its value."""
    return {"success": [{"request_range": {"key": key, "revision": revision, "keys_only": True}}]}


def compare_value(key: bytes, value: bytes) -> Fields:
    """Succeeds if the key has this value. The response omits the stored value, which may have any size."""
    read = [{"request_range": {"key": key, "keys_only": True}}]
    return {"compare": [{"target": "VALUE", "key": key, "value": value}], "success": read, "failure": read}


def put_guarded(puts: t.Iterable[tuple[bytes, bytes, int, int]]) -> Fields:
    """Writes each key, value and lease, if all keys have the given mod_revision. That of a missing key is 0."""
    request: Fields = {"compare": [], "success": []}
    for key, value, lease, mod_revision in puts:
        request["compare"].append({"target": "MOD", "key": key, "mod_revision": mod_revision})
        request["success"].append({"request_put": {"key": key, "value": value, "lease": lease}})
    return request
