# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts permissions between the form that users write and etcd's key ranges."""

from __future__ import annotations

import typing as t

from ..state.model import Permission

READWRITE = "readwrite"
HEX = "hex"
# As a range end, this means no upper limit. It is also the lowest key, because keys cannot be empty.
_ZERO = b"\0"


class InvalidPermission(ValueError):
    """An invalid entry in a role's list of permissions.

    The message continues a sentence that starts with the entry's position.
    """


def parse_permission(entry: t.Mapping[str, t.Any]) -> Permission:
    """Converts an entry with `key`, `prefix`, or `key` and `range_end` to a key range. Raises InvalidPermission."""
    key, prefix, range_end = (_field_bytes(entry, name) for name in ("key", "prefix", "range_end"))
    if prefix is not None and key is None and range_end is None:
        return Permission(*_prefix_range(prefix), entry["access"])
    if prefix is not None or key is None:
        raise InvalidPermission("must have either key, or prefix, or key and range_end")
    if not key:
        raise InvalidPermission('has an empty key: set a key, or use prefix: "" for all keys')
    if range_end is not None and range_end != _ZERO and range_end <= key:
        raise InvalidPermission('covers no keys: range_end must sort after key, or be "\\0" for no upper limit')
    return Permission(key, range_end or b"", entry["access"])


def _field_bytes(entry: t.Mapping[str, t.Any], name: str) -> bytes | None:
    """Returns a field of a permission entry as bytes, in the entry's `encoding`; None if the field is not set."""
    value: str | None = entry.get(name)
    if value is None:
        return None
    try:
        if entry.get("encoding") == HEX:
            return bytes.fromhex(value)
        return value.encode()
    except ValueError:
        raise InvalidPermission(
            f"has an invalid {name}: use UTF-8 text, or pairs of digits with encoding: hex"
        ) from None


def _prefix_range(prefix: bytes) -> tuple[bytes, bytes]:
    """Returns the key and range end that etcdctl grants for a prefix (etcd client/v3/op.go, getPrefix)."""
    stem = prefix.rstrip(b"\xff")
    if not stem:
        # No byte can be incremented, so the range has no upper limit.
        return prefix or _ZERO, _ZERO
    return prefix, stem[:-1] + bytes((stem[-1] + 1,))


def merge_permissions(permissions: t.Iterable[Permission]) -> tuple[Permission, ...]:
    """Returns one permission for each key range, sorted. Read and write access add up, as they do in etcd."""
    access: dict[tuple[bytes, bytes], str] = {}
    for permission in permissions:
        if permission.span not in access:
            access[permission.span] = permission.access
        elif access[permission.span] != permission.access:
            access[permission.span] = READWRITE
    return tuple(Permission(*span, access[span]) for span in sorted(access))


def permission_data(permission: Permission) -> dict[str, str]:
    """Returns a permission in the form that users write: as a prefix if possible, and in hex unless it is UTF-8."""
    key, range_end = permission.span
    if permission.span == _prefix_range(b""):
        fields = {"prefix": b""}
    elif permission.span == _prefix_range(key):
        fields = {"prefix": key}
    elif range_end:
        fields = {"key": key, "range_end": range_end}
    else:
        fields = {"key": key}
    try:
        data = {name: value.decode() for name, value in fields.items()}
    except UnicodeDecodeError:
        data = {**{name: value.hex() for name, value in fields.items()}, "encoding": HEX}
    return {**data, "access": permission.access}
