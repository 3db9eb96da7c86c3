# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verifies and sets the root password in a database that no etcd serves.

etcd stores a bcrypt hash (server/auth/store.go). The system's libcrypt computes it, so this also works in check mode,
and before etcd is installed.
"""

from __future__ import annotations

import contextlib
import ctypes
import hashlib
import os
import typing as t

from ..._core.backup.restore_password import CURRENT, DISABLED, NEITHER, PREVIOUS, UNUSED, UNVERIFIABLE
from ..._formats.bbolt.database_changes import Transaction
from ..._formats.bbolt.database_pages import Database
from ..._formats.wire_format import decode, encode

_USERS = b"authUsers"
_ROOT = b"root"
# The algorithm and etcd's default cost. The salt follows.
_DEFAULT_PREFIX = b"$2a$10$"
_SALT_SIZE = 22
_HASH_SIZE = 60
_FASTEST_SETTING = b"$2a$04$" + b"." * _SALT_SIZE


def read_root_hash(path: str) -> bytes | None:
    """Returns the hash of the root password in a database file.

    The result is None if authentication is disabled, and empty if root has no password. Raises OSError and bbolt's
    errors.
    """
    is_enabled, stored = read_root(path)
    return (stored or b"") if is_enabled else None


def read_root(path: str) -> tuple[bool, bytes | None]:
    """Returns whether a database file has authentication, and the hash of root's password; None without that user."""
    with open(path, "rb") as file:
        database = Database(lambda position, size: os.pread(file.fileno(), size, position))
        is_enabled = database.values(b"auth").get(b"authEnabled") == b"\1"
        record = next((user for name, user in database.items(_USERS) if name == _ROOT), None)
    return is_enabled, None if record is None else t.cast(bytes, decode("User", record).get("password", b""))


def match_root_password(stored: bytes | None, password: str, previous: str = "") -> str:
    """Returns which password has the `stored` hash: CURRENT, PREVIOUS or NEITHER.

    Returns UNUSED without a password, DISABLED without a hash, and UNVERIFIABLE if the system lacks bcrypt.
    """
    if not password:
        return UNUSED
    if stored is None:
        return DISABLED
    if not _bcrypt("", _FASTEST_SETTING):
        return UNVERIFIABLE
    if _bcrypt(password, stored) == stored:
        return CURRENT
    if previous and _bcrypt(previous, stored) == stored:
        return PREVIOUS
    return NEITHER


def new_hash(stored: bytes, password: str, cluster_id: int) -> bytes | None:
    """Returns a bcrypt hash of `password` with the cost of the `stored` hash, or None if it cannot be computed."""
    # The salt depends only on the old hash and the new cluster, so all members compute the same hash.
    seed = hashlib.sha256(b"%b%x" % (stored, cluster_id)).hexdigest()
    salt = seed[: _SALT_SIZE - 1].encode() + b"."
    prefix = stored[: len(_DEFAULT_PREFIX)] if len(stored) == _HASH_SIZE else _DEFAULT_PREFIX
    return _bcrypt(password, prefix + salt)


def cheap_hash(password: str) -> bytes:
    """Returns a hash that serves only for a comparison in this process; empty if it cannot be computed."""
    return _bcrypt(password, _FASTEST_SETTING) or b""


def store_root_hash(database: Transaction, hashed: bytes) -> None:
    """Enables authentication in the database, with a user root that has the root role and this password hash."""
    users = database.values(_USERS)
    auth = database.values(b"auth")
    # etcd finds a user's role by binary search. The root role needs no record of its own.
    roles = sorted({*decode("User", users.get(_ROOT, b"")).get("roles", ()), _ROOT})
    root = {"name": _ROOT, "password": hashed, "roles": roles, "options": {}}
    database.replace(_USERS, {**users, _ROOT: encode("User", root)})
    # Like any change of a user, this raises the auth revision, which invalidates earlier JWTs.
    revision = int.from_bytes(auth.get(b"authRevision", b""), "big") + 1
    database.replace(b"auth", {**auth, b"authEnabled": b"\1", b"authRevision": revision.to_bytes(8, "big")})


def _bcrypt(password: str, setting: bytes) -> bytes | None:
    """Hashes a password with the cost and salt in `setting`. Returns None if that is invalid or bcrypt is missing."""
    # None stands for the C library, in which musl has the function.
    for name in ("libcrypt.so.1", "libcrypt.so.2", None):
        with contextlib.suppress(OSError, AttributeError):
            crypt = ctypes.CDLL(name).crypt
            crypt.restype = ctypes.c_char_p
            # bcrypt ignores all but the first 72 bytes, and libcrypt rejects a very long password.
            hashed: bytes | None = crypt(password.encode("utf-8")[:72], setting)
            if hashed and len(hashed) == _HASH_SIZE:
                return hashed
    return None
