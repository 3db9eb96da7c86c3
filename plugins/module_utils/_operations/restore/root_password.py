# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verifies and replaces the root password in a database that no etcd serves.

etcd stores a bcrypt hash (server/auth/store.go). The system's libcrypt computes it, so this also works in check mode,
and before etcd is installed.
"""

from __future__ import annotations

import contextlib
import ctypes
import hashlib
import os
import typing as t

from ..._core.backup.restore_password import CURRENT, NEITHER, PREVIOUS, UNUSED, UNVERIFIABLE
from ..._formats.bbolt.database_changes import Transaction
from ..._formats.bbolt.database_pages import Database
from ..._formats.wire_format import decode, encode

_USERS, _ROOT = b"authUsers", b"root"
# The algorithm and etcd's default cost. The salt follows.
_DEFAULT_PREFIX = b"$2a$10$"
_SALT_SIZE, _HASH_SIZE = 22, 60
_FASTEST_SETTING = b"$2a$04$" + b"." * _SALT_SIZE


def stored_hash(path: str) -> bytes | None:
    """None if authentication is disabled; empty if root has no password. Raises OSError and bbolt's errors."""
    with open(path, "rb") as file:
        database = Database(lambda position, size: os.pread(file.fileno(), size, position))
        if dict(database.items(b"auth")).get(b"authEnabled") != b"\1":
            return None
        return t.cast(bytes, decode("User", dict(database.items(_USERS)).get(_ROOT, b"")).get("password", b""))


def find_match(stored: bytes | None, password: str, previous: str = "") -> str:
    if stored is None or not password:
        return UNUSED
    if not _bcrypt("", _FASTEST_SETTING):
        return UNVERIFIABLE
    candidates = ((CURRENT, password), (PREVIOUS, previous))
    return next((match for match, one in candidates if one and _bcrypt(one, stored) == stored), NEITHER)


def new_hash(stored: bytes, password: str, cluster_id: int) -> bytes | None:
    """It has the old cost. Its salt depends on the old one and the new cluster, so all members compute the same."""
    salt = hashlib.sha256(b"%b%x" % (stored, cluster_id)).hexdigest()[: _SALT_SIZE - 1].encode() + b"."
    return _bcrypt(password, (stored[: len(_DEFAULT_PREFIX)] if len(stored) == _HASH_SIZE else _DEFAULT_PREFIX) + salt)


def store_hash(database: Transaction, hashed: bytes) -> None:
    """Like any change of a user, it raises the auth revision, which invalidates earlier JWTs."""
    users, auth = database.values(_USERS), database.values(b"auth")
    root = {**decode("User", users[_ROOT]), "password": hashed, "options": {}}
    database.replace(_USERS, {**users, _ROOT: encode("User", root)})
    revision = int.from_bytes(auth.get(b"authRevision", b""), "big") + 1
    database.replace(b"auth", {**auth, b"authRevision": revision.to_bytes(8, "big")})


def _bcrypt(password: str, setting: bytes) -> bytes | None:
    """None if the system lacks bcrypt, or the setting is invalid. The last library is musl's."""
    for name in ("libcrypt.so.1", "libcrypt.so.2", None):
        with contextlib.suppress(OSError, AttributeError):
            crypt = ctypes.CDLL(name).crypt
            crypt.restype = ctypes.c_char_p
            # bcrypt ignores all but the first 72 bytes, and libcrypt rejects a very long password.
            hashed: bytes | None = crypt(password.encode("utf-8")[:72], setting)
            if hashed and len(hashed) == _HASH_SIZE:
                return hashed
    return None
