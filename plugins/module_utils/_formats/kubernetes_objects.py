# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Reads whether a stored Kubernetes object is marked for deletion."""

from __future__ import annotations

import json

from .wire_format import decode

_PROTOBUF = b"k8s\0"
_ENCRYPTED = b"k8s:enc:"
_MARK = "deletionTimestamp"


def is_object(value: bytes) -> bool:
    """Recognizes a built-in or an encrypted object."""
    return value.startswith((_PROTOBUF, _ENCRYPTED))


def is_terminating(value: bytes) -> bool | None:
    """Returns None if the value is encrypted or is no object."""
    try:
        if value.startswith(_PROTOBUF):
            return _MARK in decode("KubernetesEnvelope", value[len(_PROTOBUF) :])["raw"]["metadata"]
        if value.startswith(b"{") and b'"metadata"' in value:
            return _MARK.encode() in value and bool(json.loads(value)["metadata"].get(_MARK))
    except (ValueError, KeyError, AttributeError, RecursionError):
        return None
    return None
