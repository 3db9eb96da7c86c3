# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Kubernetes objects as the API server stores them, with only the fields that a key restore reads."""

import base64
import json

from ansible_collections.quorum.etcd.plugins.module_utils._formats.wire_format import encode

LEASE = b"/registry/leases/kube-system/kube-controller-manager"
ENCRYPTED = b"k8s:enc:aescbc:v1:test:ciphertext"


def built_in(uid, *owners, is_marked=False):
    """Returns a built-in object as protobuf. `owners` are UIDs, and `is_marked` marks the object for deletion."""
    metadata = {"uid": uid, "ownerReferences": [{"uid": owner} for owner in owners]}
    if is_marked:
        metadata["deletionTimestamp"] = b"\x08\x01"
    return b"k8s\0" + encode("KubernetesEnvelope", {"raw": {"metadata": metadata}})


def custom(uid, *owners, is_marked=False):
    """Returns a custom resource as JSON. `owners` are UIDs, and `is_marked` marks the object for deletion."""
    metadata = {"uid": uid, "ownerReferences": [{"uid": owner} for owner in owners]}
    if is_marked:
        metadata["deletionTimestamp"] = "2026-01-01T00:00:00Z"
    return json.dumps({"metadata": metadata}).encode()


def lease(holder, renewed_at=0):
    spec = {"holderIdentity": holder, "renewTime": {"seconds": renewed_at}}
    return b"k8s\0" + encode("KubernetesLeaseEnvelope", {"raw": {"spec": spec}})


def stored_as(encoding, kind, uid="u", owners=(), **fields):
    """Returns an object with these fields, as `json` or as the Protobuf message `kind`."""
    identity = {"uid": uid, "ownerReferences": [{"uid": owner} for owner in owners]}
    if encoding == "json":
        return json.dumps({"metadata": identity, **fields}, default=_base64).encode()
    metadata = encode("KubernetesObject", {"metadata": identity})
    return b"k8s\0" + encode("KubernetesUnknown", {"raw": metadata + encode(kind, fields)})


def _base64(content):
    return base64.b64encode(content).decode()
