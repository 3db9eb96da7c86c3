# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads stored Kubernetes objects, which are Protobuf, JSON or encrypted."""

from __future__ import annotations

import json

from .wire_format import Fields, decode

_PROTOBUF = b"k8s\0"
_ENCRYPTED = b"k8s:enc:"
# Both encodings begin with the API version and the kind.
_NAMESPACE_STARTS = (_PROTOBUF + b"\n\x0f\n\x02v1\x12\tNamespace", b'{"kind":"Namespace","apiVersion":"v1"')
_DELETION_MARK = "deletionTimestamp"
# Any client can store a value that only resembles an object.
_UNREADABLE = (ValueError, KeyError, TypeError, AttributeError, RecursionError)


def is_object(value: bytes) -> bool:
    """Returns whether the value is a built-in (Protobuf) or an encrypted Kubernetes object."""
    return value.startswith((_PROTOBUF, _ENCRYPTED))


def is_namespace(value: bytes) -> bool:
    """Returns whether the value is a Namespace that is not encrypted."""
    return value.startswith(_NAMESPACE_STARTS)


def may_contain_object(record: bytes) -> bool:
    """Returns whether `is_object` may be true of the value in an encoded record. This is faster than decoding it."""
    return _PROTOBUF in record or _ENCRYPTED in record


def is_encrypted(value: bytes) -> bool:
    return value.startswith(_ENCRYPTED)


def is_terminating(value: bytes) -> bool | None:
    """Returns whether the object is marked for deletion, or None if the value is encrypted or is no object."""
    if _may_be_json_object(value) and _DELETION_MARK.encode() not in value:
        return False
    try:
        return _decode(value, "KubernetesEnvelope")["metadata"].get(_DELETION_MARK) is not None
    except _UNREADABLE:
        return None


def read_metadata(value: bytes) -> tuple[str, tuple[str, ...], bool] | None:
    """Returns an object's UID, its owners' UIDs, and whether it is marked for deletion; None if it is unreadable."""
    try:
        metadata = _decode(value, "KubernetesEnvelope")["metadata"]
        owners = tuple(str(owner["uid"]) for owner in metadata.get("ownerReferences") or ())
        return str(metadata["uid"]), owners, metadata.get(_DELETION_MARK) is not None
    except _UNREADABLE:
        return None


def lease_holder(value: bytes) -> str:
    """Returns the identity that holds a Lease, or "" if it has none or cannot be read."""
    try:
        return str(_decode(value, "KubernetesLeaseEnvelope")["spec"]["holderIdentity"] or "")
    except _UNREADABLE:
        return ""


def lease_renewal(value: bytes) -> int:
    """Returns the Unix time at which a Protobuf Lease was renewed, or 0 if it cannot be read."""
    try:
        return int(_decode(value, "KubernetesLeaseEnvelope")["spec"]["renewTime"]["seconds"])
    except _UNREADABLE:
        return 0


def read_object(value: bytes, kind: str) -> Fields | None:
    """Returns the fields of an object, or None if it is encrypted or unreadable.

    From Protobuf, it reads the fields of the message `kind`. Without a kind, it reads only JSON.
    """
    try:
        if value.startswith(_PROTOBUF):
            return decode(kind, decode("KubernetesUnknown", value[len(_PROTOBUF) :])["raw"])
        return dict(json.loads(value))
    except _UNREADABLE:
        return None


def _may_be_json_object(value: bytes) -> bool:
    return value.startswith(b"{") and b'"metadata"' in value


def _decode(value: bytes, envelope: str) -> Fields:
    """Decodes a Kubernetes object from JSON or from the Protobuf message `envelope`; empty for any other value."""
    if value.startswith(_PROTOBUF):
        return dict(decode(envelope, value[len(_PROTOBUF) :])["raw"])
    if _may_be_json_object(value):
        return dict(json.loads(value))
    return {}
