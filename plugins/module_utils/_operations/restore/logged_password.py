# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Predicts the root password after a replay, for check mode on hosts that have no etcd to make that replay."""

from __future__ import annotations

import base64
import typing as t

from ..._core.backup.restore_password import UNVERIFIABLE
from ..._core.deploy.authentication import ROOT
from ..._formats.wire_format import Fields, decode
from .root_password import cheap_hash, match_root_password, read_root


def match_after_writes(snapshot: str, writes: t.Iterable[Fields], password: str, previous: str) -> str:
    """Returns which password root has after these Raft entries, as `match_root_password` does. Raises OSError.

    The log does not show whether etcd has allowed another user's change, so that makes the result UNVERIFIABLE.
    """
    is_enabled, stored = read_root(snapshot)
    for entry in writes:
        request = decode("LoggedAuth", entry["Data"])
        user = request.pop("header", {}).get("username", "")
        for kind, fields in request.items():
            if isinstance(fields, dict) and fields.get("name") != ROOT:
                continue
            if is_enabled and user != ROOT:
                return UNVERIFIABLE
            if kind in ("enable", "disable"):
                is_enabled = kind == "enable" and stored is not None
            elif kind == "user_delete":
                stored = stored if is_enabled else None
            elif (kind == "user_add") == (stored is None):
                stored = _logged_hash(fields)
    return match_root_password(stored if is_enabled else None, password, previous)


def _logged_hash(fields: Fields) -> bytes:
    """Returns the hash of the password in a request. etcd 3.4 logs the password itself."""
    if fields.get("password"):
        return cheap_hash(fields["password"])
    return base64.b64decode(fields.get("hash", b""))
