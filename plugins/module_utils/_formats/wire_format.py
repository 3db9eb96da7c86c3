# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A protobuf codec for etcd's API messages and on-disk records.

The API messages are from etcd api/etcdserverpb/rpc.proto, api/mvccpb/kv.proto and api/authpb/auth.proto. Unknown fields
are skipped, as in protobuf.

The messages in the etcd3 package (0.12) date from etcd 3.3, and lack learners, promotion and the linearizable member
list. This codec also does not depend on the installed protobuf version.
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass
from functools import lru_cache

Fields = t.Dict[str, t.Any]

_VARINT = 0
_FIXED64 = 1
_LENGTH = 2
_FIXED32 = 5
_MASK64 = (1 << 64) - 1

# Field types. Any other string is the name of a message.
UINT64 = "uint64"
INT64 = "int64"
BOOL = "bool"
STRING = "string"
BYTES = "bytes"
ALARM_TYPE = "AlarmType"
DOWNGRADE_ACTION = "DowngradeAction"
ALARM_ACTION = "AlarmAction"
PERMISSION_TYPE = "PermissionType"
COMPARE_TARGET = "CompareTarget"
COMPARE_RESULT = "CompareResult"

_ENUMERATIONS = {
    ALARM_TYPE: ("NONE", "NOSPACE", "CORRUPT"),
    ALARM_ACTION: ("GET", "ACTIVATE", "DEACTIVATE"),
    DOWNGRADE_ACTION: ("VALIDATE", "ENABLE", "CANCEL"),
    PERMISSION_TYPE: ("READ", "WRITE", "READWRITE"),
    COMPARE_TARGET: ("VERSION", "CREATE", "MOD", "VALUE", "LEASE"),
    COMPARE_RESULT: ("EQUAL", "GREATER", "LESS", "NOT_EQUAL"),
}


class Malformed(ValueError):
    """The data is not a valid encoding of the expected message."""


@dataclass(frozen=True)
class Field:
    """One field of a message."""

    number: int
    kind: str
    repeated: bool = False


_HEADER = Field(1, "ResponseHeader")
_HEADER_AND_MEMBERS = {"header": _HEADER, "members": Field(2, "Member", repeated=True)}

MESSAGES: dict[str, dict[str, Field]] = {
    "ResponseHeader": {
        "cluster_id": Field(1, UINT64),
        "member_id": Field(2, UINT64),
        "revision": Field(3, INT64),
        "raft_term": Field(4, UINT64),
    },
    "Member": {
        "ID": Field(1, UINT64),
        "name": Field(2, STRING),
        "peerURLs": Field(3, STRING, repeated=True),
        "clientURLs": Field(4, STRING, repeated=True),
        "isLearner": Field(5, BOOL),
    },
    "AuthenticateRequest": {"name": Field(1, STRING), "password": Field(2, STRING)},
    "AuthenticateResponse": {"header": _HEADER, "token": Field(2, STRING)},
    "RangeRequest": {
        "key": Field(1, BYTES),
        "range_end": Field(2, BYTES),
        "limit": Field(3, INT64),
        "revision": Field(4, INT64),
        "serializable": Field(7, BOOL),
        "keys_only": Field(8, BOOL),
        "count_only": Field(9, BOOL),
    },
    "RangeResponse": {"header": _HEADER, "kvs": Field(2, "KeyValue", repeated=True), "count": Field(4, INT64)},
    "KeyValue": {
        "key": Field(1, BYTES),
        "create_revision": Field(2, INT64),
        "mod_revision": Field(3, INT64),
        "value": Field(5, BYTES),
        "lease": Field(6, INT64),
    },
    "PutRequest": {"key": Field(1, BYTES), "value": Field(2, BYTES), "lease": Field(3, INT64)},
    "Compare": {
        "result": Field(1, COMPARE_RESULT),
        "target": Field(2, COMPARE_TARGET),
        "key": Field(3, BYTES),
        "mod_revision": Field(6, INT64),
        "value": Field(7, BYTES),
    },
    "RequestOp": {"request_range": Field(1, "RangeRequest"), "request_put": Field(2, "PutRequest")},
    "ResponseOp": {"response_range": Field(1, "RangeResponse")},
    "TxnRequest": {
        "compare": Field(1, "Compare", repeated=True),
        "success": Field(2, "RequestOp", repeated=True),
        "failure": Field(3, "RequestOp", repeated=True),
    },
    "TxnResponse": {"header": _HEADER, "succeeded": Field(2, BOOL), "responses": Field(3, "ResponseOp", repeated=True)},
    "StatusRequest": {},
    "StatusResponse": {
        "header": _HEADER,
        "version": Field(2, STRING),
        "dbSize": Field(3, INT64),
        "leader": Field(4, UINT64),
        "raftIndex": Field(5, UINT64),
        "raftTerm": Field(6, UINT64),
        "raftAppliedIndex": Field(7, UINT64),
        "errors": Field(8, STRING, repeated=True),
        "dbSizeInUse": Field(9, INT64),
        "isLearner": Field(10, BOOL),
        "storageVersion": Field(11, STRING),
        "dbSizeQuota": Field(12, INT64),
        "downgradeInfo": Field(13, "DowngradeInfo"),
    },
    "DowngradeRequest": {"action": Field(1, DOWNGRADE_ACTION), "version": Field(2, STRING)},
    "DowngradeResponse": {"header": _HEADER, "version": Field(2, STRING)},
    "DowngradeInfo": {"enabled": Field(1, BOOL), "targetVersion": Field(2, STRING)},
    "MemberListRequest": {"linearizable": Field(1, BOOL)},
    "MemberListResponse": _HEADER_AND_MEMBERS,
    "MemberAddRequest": {"peerURLs": Field(1, STRING, repeated=True), "isLearner": Field(2, BOOL)},
    "MemberAddResponse": {
        "header": _HEADER,
        "member": Field(2, "Member"),
        "members": Field(3, "Member", repeated=True),
    },
    "MemberUpdateRequest": {"ID": Field(1, UINT64), "peerURLs": Field(2, STRING, repeated=True)},
    "MemberUpdateResponse": _HEADER_AND_MEMBERS,
    "MemberPromoteRequest": {"ID": Field(1, UINT64)},
    "MemberPromoteResponse": _HEADER_AND_MEMBERS,
    "MemberRemoveRequest": {"ID": Field(1, UINT64)},
    "MemberRemoveResponse": _HEADER_AND_MEMBERS,
    "MoveLeaderRequest": {"targetID": Field(1, UINT64)},
    "MoveLeaderResponse": {"header": _HEADER},
    "AlarmRequest": {
        "action": Field(1, ALARM_ACTION),
        "memberID": Field(2, UINT64),
        "alarm": Field(3, ALARM_TYPE),
    },
    "AlarmResponse": {"header": _HEADER, "alarms": Field(2, "AlarmMember", repeated=True)},
    "AlarmMember": {"memberID": Field(1, UINT64), "alarm": Field(2, ALARM_TYPE)},
    "CompactRequest": {"revision": Field(1, INT64), "physical": Field(2, BOOL)},
    "CompactResponse": {"header": _HEADER},
    "SnapshotRequest": {},
    "SnapshotResponse": {"header": _HEADER, "remaining_bytes": Field(2, UINT64), "blob": Field(3, BYTES)},
    "DefragmentRequest": {},
    "DefragmentResponse": {"header": _HEADER},
    "HashKVRequest": {"revision": Field(1, INT64)},
    "HashKVResponse": {
        "header": _HEADER,
        "hash": Field(2, UINT64),
        "compact_revision": Field(3, INT64),
        "hash_revision": Field(4, INT64),
    },
    "LeaseGrantRequest": {"TTL": Field(1, INT64), "ID": Field(2, INT64)},
    "LeaseGrantResponse": {"header": _HEADER, "ID": Field(2, INT64), "TTL": Field(3, INT64), "error": Field(4, STRING)},
    "LeaseRevokeRequest": {"ID": Field(1, INT64)},
    "LeaseRevokeResponse": {"header": _HEADER},
    "LeaseTimeToLiveRequest": {"ID": Field(1, INT64)},
    "LeaseTimeToLiveResponse": {"header": _HEADER, "TTL": Field(3, INT64), "grantedTTL": Field(4, INT64)},
    "AuthEnableRequest": {},
    "AuthEnableResponse": {"header": _HEADER},
    "AuthUserListRequest": {},
    "AuthUserListResponse": {"header": _HEADER, "users": Field(2, STRING, repeated=True)},
    "AuthUserGetRequest": {"name": Field(1, STRING)},
    "AuthUserGetResponse": {"header": _HEADER, "roles": Field(2, STRING, repeated=True)},
    "UserAddOptions": {"no_password": Field(1, BOOL)},
    "User": {
        "name": Field(1, BYTES),
        "password": Field(2, BYTES),
        "roles": Field(3, BYTES, repeated=True),
        "options": Field(4, "UserAddOptions"),
    },
    "AuthUserAddRequest": {
        "name": Field(1, STRING),
        "password": Field(2, STRING),
        "options": Field(3, "UserAddOptions"),
    },
    "AuthUserAddResponse": {"header": _HEADER},
    "AuthUserChangePasswordRequest": {"name": Field(1, STRING), "password": Field(2, STRING)},
    "AuthUserChangePasswordResponse": {"header": _HEADER},
    "AuthUserGrantRoleRequest": {"user": Field(1, STRING), "role": Field(2, STRING)},
    "AuthUserGrantRoleResponse": {"header": _HEADER},
    "AuthUserRevokeRoleRequest": {"name": Field(1, STRING), "role": Field(2, STRING)},
    "AuthUserRevokeRoleResponse": {"header": _HEADER},
    "AuthUserDeleteRequest": {"name": Field(1, STRING)},
    "AuthUserDeleteResponse": {"header": _HEADER},
    "AuthRoleListRequest": {},
    "AuthRoleListResponse": {"header": _HEADER, "roles": Field(2, STRING, repeated=True)},
    "AuthRoleAddRequest": {"name": Field(1, STRING)},
    "AuthRoleAddResponse": {"header": _HEADER},
    "Permission": {"permType": Field(1, PERMISSION_TYPE), "key": Field(2, BYTES), "range_end": Field(3, BYTES)},
    "AuthRoleGetRequest": {"role": Field(1, STRING)},
    "AuthRoleGetResponse": {"header": _HEADER, "perm": Field(2, "Permission", repeated=True)},
    "AuthRoleGrantPermissionRequest": {"name": Field(1, STRING), "perm": Field(2, "Permission")},
    "AuthRoleGrantPermissionResponse": {"header": _HEADER},
    "AuthRoleRevokePermissionRequest": {"role": Field(1, STRING), "key": Field(2, BYTES), "range_end": Field(3, BYTES)},
    "AuthRoleRevokePermissionResponse": {"header": _HEADER},
    "AuthRoleDeleteRequest": {"role": Field(1, STRING)},
    "AuthRoleDeleteResponse": {"header": _HEADER},
    # WAL records (server/storage/wal/walpb/record.proto, api/etcdserverpb/etcdserver.proto, raftpb/raft.proto).
    "Record": {"type": Field(1, INT64), "crc": Field(2, UINT64), "data": Field(3, BYTES)},
    "Metadata": {"NodeID": Field(1, UINT64), "ClusterID": Field(2, UINT64)},
    "HardState": {"term": Field(1, UINT64), "vote": Field(2, UINT64), "commit": Field(3, UINT64)},
    "SnapshotRecord": {"index": Field(1, UINT64), "term": Field(2, UINT64), "conf_state": Field(3, "ConfState")},
    "Entry": {
        "Type": Field(1, UINT64),
        "Term": Field(2, UINT64),
        "Index": Field(3, UINT64),
        "Data": Field(4, BYTES),
    },
    # Entry payloads (api/etcdserverpb/raft_internal.proto, api/membershippb/membership.proto, and etcdserver.proto of
    # 3.5): only the fields that distinguish the request types or change the membership.
    "InternalRaftRequest": {
        "ID": Field(1, UINT64),
        "v2": Field(2, "V2Request"),
        "range": Field(3, BYTES),
        "put": Field(4, BYTES),
        "delete_range": Field(5, BYTES),
        "txn": Field(6, BYTES),
        "lease_revoke": Field(9, BYTES),
        "alarm": Field(10, BYTES),
        "header": Field(100, BYTES),
        "authenticate": Field(1012, BYTES),
        "auth_status": Field(1013, BYTES),
        "user_add": Field(1100, "LoggedPassword"),
        "user_get": Field(1102, BYTES),
        "user_change_password": Field(1103, "LoggedPassword"),
        "user_list": Field(1106, BYTES),
        "role_list": Field(1107, BYTES),
        "role_get": Field(1202, BYTES),
        "cluster_version_set": Field(1300, BYTES),
        "cluster_member_attr_set": Field(1301, "ClusterMemberAttrSetRequest"),
        "downgrade_info_set": Field(1302, BYTES),
    },
    "LoggedPassword": {"password": Field(2, BYTES)},
    # The parts of an InternalRaftRequest that decide how root logs in. A hash is in Base64.
    "LoggedAuth": {
        "header": Field(100, "RequestHeader"),
        "enable": Field(1000, BYTES),
        "disable": Field(1011, BYTES),
        "user_add": Field(1100, "LoggedNewUser"),
        "user_delete": Field(1101, "AuthUserDeleteRequest"),
        "user_change_password": Field(1103, "LoggedNewPassword"),
    },
    "LoggedNewUser": {"name": Field(1, STRING), "password": Field(2, STRING), "hash": Field(4, BYTES)},
    "LoggedNewPassword": {"name": Field(1, STRING), "password": Field(2, STRING), "hash": Field(3, BYTES)},
    "LoggedTxn": {"success": Field(2, "LoggedOp", repeated=True), "failure": Field(3, "LoggedOp", repeated=True)},
    "LoggedOp": {"put": Field(2, BYTES), "delete_range": Field(3, BYTES), "txn": Field(4, BYTES)},
    # The key of any request, without the value of a put.
    "KeyRequest": {"key": Field(1, BYTES)},
    "LoggedGuards": {"compare": Field(1, "Compare", repeated=True)},
    "DeleteRangeRequest": {"key": Field(1, BYTES), "range_end": Field(2, BYTES)},
    "RequestHeader": {"username": Field(2, STRING), "auth_revision": Field(3, UINT64)},
    "ClusterMemberAttrSetRequest": {
        "member_ID": Field(1, UINT64),
        "member_attributes": Field(2, "MemberAttributes"),
    },
    "MemberAttributes": {"name": Field(1, STRING), "client_urls": Field(2, STRING, repeated=True)},
    "ConfChange": {
        "id": Field(1, UINT64),
        "type": Field(2, UINT64),
        "node_id": Field(3, UINT64),
        "context": Field(4, BYTES),
    },
    "V2Request": {
        "ID": Field(1, UINT64),
        "Method": Field(2, STRING),
        "Path": Field(3, STRING),
        "Val": Field(4, STRING),
        "Dir": Field(5, BOOL),
        "PrevValue": Field(6, BYTES),
        "PrevIndex": Field(7, UINT64),
        "Recursive": Field(12, BOOL),
    },
    # Raft snapshot files (server/etcdserver/api/snap/snappb/snap.proto, raftpb/raft.proto).
    "SnapshotFile": {"crc": Field(1, UINT64), "data": Field(2, BYTES)},
    "Snapshot": {"data": Field(1, BYTES), "metadata": Field(2, "SnapshotMetadata")},
    "SnapshotMetadata": {"conf_state": Field(1, "ConfState"), "index": Field(2, UINT64), "term": Field(3, UINT64)},
    "ConfState": {"voters": Field(1, UINT64, repeated=True), "auto_leave": Field(5, BOOL)},
    # Stored Kubernetes objects (k8s.io/apimachinery pkg/runtime/generated.proto, pkg/apis/meta/v1/generated.proto).
    "KubernetesEnvelope": {"raw": Field(2, "KubernetesObject")},
    "KubernetesObject": {"metadata": Field(1, "KubernetesMetadata")},
    "KubernetesMetadata": {
        "uid": Field(5, STRING),
        "deletionTimestamp": Field(9, BYTES),
        "ownerReferences": Field(13, "KubernetesOwner", repeated=True),
    },
    "KubernetesOwner": {"uid": Field(4, STRING)},
    # k8s.io/api coordination/v1/generated.proto
    "KubernetesLeaseEnvelope": {"raw": Field(2, "KubernetesLease")},
    "KubernetesLease": {"spec": Field(2, "KubernetesLeaseSpec")},
    "KubernetesLeaseSpec": {"holderIdentity": Field(1, STRING), "renewTime": Field(4, "KubernetesTime")},
    "KubernetesTime": {"seconds": Field(1, INT64)},
    # The fields with allocated values (k8s.io/api core/v1, networking/v1, and resource/v1alpha3 to v1).
    "KubernetesUnknown": {"raw": Field(2, BYTES)},
    "Service": {"spec": Field(2, "ServiceSpec")},
    "ServiceSpec": {
        "ports": Field(1, "ServicePort", repeated=True),
        "clusterIP": Field(3, STRING),
        "healthCheckNodePort": Field(12, INT64),
        "clusterIPs": Field(18, STRING, repeated=True),
    },
    "ServicePort": {"nodePort": Field(5, INT64)},
    "IPAddress": {"spec": Field(2, "IPAddressSpec")},
    "IPAddressSpec": {"parentRef": Field(1, "ParentReference")},
    "ParentReference": {"resource": Field(2, STRING), "namespace": Field(3, STRING), "name": Field(4, STRING)},
    "ServiceCIDR": {"spec": Field(2, "ServiceCIDRSpec")},
    "ServiceCIDRSpec": {"cidrs": Field(1, STRING, repeated=True)},
    "RangeAllocation": {"range": Field(2, STRING), "data": Field(3, BYTES)},
    "Node": {"spec": Field(2, "NodeSpec")},
    "NodeSpec": {"podCIDR": Field(1, STRING), "podCIDRs": Field(7, STRING, repeated=True)},
    "PersistentVolume": {"spec": Field(2, "PersistentVolumeSpec"), "status": Field(3, "PersistentVolumeStatus")},
    "PersistentVolumeSpec": {"claimRef": Field(4, "ObjectReference")},
    "PersistentVolumeStatus": {"phase": Field(1, STRING)},
    "ObjectReference": {"namespace": Field(2, STRING), "name": Field(3, STRING)},
    "PersistentVolumeClaim": {"spec": Field(2, "PersistentVolumeClaimSpec")},
    "PersistentVolumeClaimSpec": {"volumeName": Field(3, STRING)},
    "ResourceClaim": {"status": Field(3, "ResourceClaimStatus")},
    "ResourceClaimStatus": {"allocation": Field(1, "AllocationResult")},
    "AllocationResult": {"devices": Field(1, "DeviceAllocationResult")},
    "DeviceAllocationResult": {"results": Field(1, "DeviceRequestAllocationResult", repeated=True)},
    "DeviceRequestAllocationResult": {
        "driver": Field(2, STRING),
        "pool": Field(3, STRING),
        "device": Field(4, STRING),
        "adminAccess": Field(5, BOOL),
        "shareID": Field(9, STRING),
    },
    # k8s.io/api apps/v1/generated.proto
    "StatefulSet": {"spec": Field(2, "StatefulSetSpec")},
    "StatefulSetSpec": {"volumeClaimTemplates": Field(4, "ClaimTemplate", repeated=True)},
    "ClaimTemplate": {"metadata": Field(1, "KubernetesName")},
    "KubernetesName": {"name": Field(1, STRING)},
}


def encode(message: str, fields: Fields) -> bytes:
    """Encodes a message. An unknown field raises KeyError instead of being dropped silently."""
    schema = MESSAGES[message]
    encoded = []
    for name, value in fields.items():
        field = schema[name]
        if field.repeated:
            encoded += [_encode_field(field, element) for element in value]
        else:
            encoded.append(_encode_field(field, value))
    return b"".join(encoded)


def _encode_field(field: Field, value: t.Any) -> bytes:
    """Encodes one value of a protobuf field, with its tag. An enumeration value is given by its name."""
    if field.kind == STRING:
        return _encode_length_delimited(field.number, value.encode())
    if field.kind == BYTES:
        return _encode_length_delimited(field.number, value)
    if field.kind in MESSAGES:
        return _encode_length_delimited(field.number, encode(field.kind, value))
    number = _ENUMERATIONS[field.kind].index(value) if field.kind in _ENUMERATIONS else int(value)
    return _encode_varint(field.number << 3 | _VARINT) + _encode_varint(number & _MASK64)


def _encode_length_delimited(number: int, content: bytes) -> bytes:
    return _encode_varint(number << 3 | _LENGTH) + _encode_varint(len(content)) + content


def _encode_varint(value: int) -> bytes:
    encoded = bytearray()
    while value > 0x7F:
        encoded.append(value & 0x7F | 0x80)
        value >>= 7
    encoded.append(value)
    return bytes(encoded)


def decode(message: str, content: bytes) -> Fields:
    """Decodes a message. Absent fields are omitted. Raises Malformed."""
    by_number = _fields_by_number(message)
    fields: Fields = {}
    position = 0
    while position < len(content):
        tag, position = read_varint(content, position)
        number = tag >> 3
        wire_type = tag & 7
        raw, position = _read_raw(content, position, wire_type)
        if number not in by_number:
            continue
        name, field = by_number[number]
        value = _decode_field(field, raw)
        if field.repeated:
            fields.setdefault(name, []).append(value)
        else:
            fields[name] = value
    return fields


@lru_cache(maxsize=None)
def _fields_by_number(message: str) -> dict[int, tuple[str, Field]]:
    return {field.number: (name, field) for name, field in MESSAGES[message].items()}


def read_varint(content: bytes, position: int) -> tuple[int, int]:
    """Decodes the varint at `position`. Returns it and the next position. Raises Malformed."""
    value = 0
    for shift in range(0, 70, 7):
        if position >= len(content):
            raise Malformed("ends in the middle of a number")
        byte = content[position]
        position += 1
        value |= (byte & 0x7F) << shift
        if byte < 0x80:
            return value & _MASK64, position
    raise Malformed("a varint exceeds 10 bytes")


def _read_raw(content: bytes, position: int, wire_type: int) -> tuple[int | bytes, int]:
    """Returns the number or the bytes of the field value at `position`, and the next position. Raises Malformed."""
    if wire_type == _VARINT:
        return read_varint(content, position)
    if wire_type == _LENGTH:
        size, position = read_varint(content, position)
    elif wire_type in (_FIXED64, _FIXED32):
        size = 8 if wire_type == _FIXED64 else 4
    else:
        raise Malformed(f"unsupported wire type {wire_type}")
    if position + size > len(content):
        raise Malformed("ends in the middle of a field")
    return content[position : position + size], position + size


def _decode_field(field: Field, raw: int | bytes) -> t.Any:
    """Converts a raw value to the field's type. An enumeration value becomes its name. Raises Malformed."""
    if isinstance(raw, bytes):
        return _decode_bytes(field, raw)
    if field.kind == BOOL:
        return bool(raw)
    if field.kind == INT64:
        # Two's complement.
        return raw - (1 << 64) if raw >> 63 else raw
    if field.kind == UINT64:
        return raw
    if field.kind in _ENUMERATIONS:
        names = _ENUMERATIONS[field.kind]
        if raw < len(names):
            return names[raw]
        return str(raw)
    raise Malformed(f"field {field.number} is a number, not {field.kind}")


def _decode_bytes(field: Field, raw: bytes) -> t.Any:
    """Converts a length-delimited value to the field's type: bytes, a string or a message. Raises Malformed."""
    if field.kind == BYTES:
        return raw
    if field.kind == STRING:
        return raw.decode("utf-8", "replace")
    if field.kind in MESSAGES:
        return decode(field.kind, raw)
    raise Malformed(f"field {field.number} is not {field.kind}")
