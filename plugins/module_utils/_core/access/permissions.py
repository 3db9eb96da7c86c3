# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts permissions between the form that users write and etcd's key ranges."""

from __future__ import annotations

import typing as t

from ..state.model import Permission

READWRITE = "readwrite"
TEXT, HEX = "text", "hex"
# As a range end, this means no upper limit. It is also the lowest key, because keys cannot be empty.
_ZERO = b"\0"


class InvalidPermission(ValueError):
    """The message continues a sentence that starts with the entry's position."""


def parse_permission(entry: t.Mapping[str, t.Any]) -> Permission:
    """Raises InvalidPermission."""
    key, prefix, range_end = (_decoded(entry, name) for name in ("key", "prefix", "range_end"))
    if prefix is not None and key is None and range_end is None:
        return Permission(*_prefix_range(prefix), entry["access"])
    if prefix is not None or key is None:
        raise InvalidPermission("must have either key, or prefix, or key and range_end")
    if not key:
        raise InvalidPermission('has an empty key: set a key, or use prefix: "" for all keys')
    if range_end is not None and range_end != _ZERO and range_end <= key:
        raise InvalidPermission('covers no keys: range_end must sort after key, or be "\\0" for no upper limit')
    return Permission(key, range_end or b"", entry["access"])


def _decoded(entry: t.Mapping[str, t.Any], name: str) -> bytes | None:
    value: str | None = entry.get(name)
    if value is None:
        return None
    try:
        return bytes.fromhex(value) if entry.get("encoding") == HEX else value.encode()
    except ValueError:
        raise InvalidPermission(
            f"has an invalid {name}: use UTF-8 text, or pairs of digits with encoding: hex"
        ) from None


def _prefix_range(prefix: bytes) -> tuple[bytes, bytes]:
    """The range that etcdctl grants for a prefix (etcd client/v3/op.go, getPrefix)."""
    stem = prefix.rstrip(b"\xff")
    return prefix or _ZERO, stem[:-1] + bytes((stem[-1] + 1,)) if stem else _ZERO


def merged(permissions: t.Iterable[Permission]) -> tuple[Permission, ...]:
    """One entry for each range, sorted. Access adds up, as it does in etcd."""
    access: dict[tuple[bytes, bytes], str] = {}
    for one in permissions:
        access[one.span] = one.access if access.get(one.span, one.access) == one.access else READWRITE
    return tuple(Permission(*span, access[span]) for span in sorted(access))


def permission_data(permission: Permission) -> dict[str, str]:
    """The inverse of parse_permission."""
    key, range_end = permission.span
    prefix = next((one for one in (b"", key) if _prefix_range(one) == permission.span), None)
    if prefix is not None:
        fields = {"prefix": prefix}
    else:
        fields = {"key": key, "range_end": range_end} if range_end else {"key": key}
    try:
        data = {name: value.decode() for name, value in fields.items()}
    except UnicodeDecodeError:
        data = {**{name: value.hex() for name, value in fields.items()}, "encoding": HEX}
    return {**data, "access": permission.access}
