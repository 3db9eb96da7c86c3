# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses etcd API responses (dictionaries, see `transport.Transport`) into the collection's types.

A server that returns JSON is not necessarily etcd. Every function except `parse` raises one of `PARSE_ERRORS` for
a response with an unexpected structure.
"""

from __future__ import annotations

import binascii
import typing as t

from .._core.state.model import Alarm, Member, MemberList, Permission, Status
from . import errors
from .endpoint import KeyspaceHash, KeyValue, TxnResult
from .transport import Fields, failure

if t.TYPE_CHECKING:
    from .rpcs import Rpc

Value = t.TypeVar("Value")

PARSE_ERRORS = (ArithmeticError, AttributeError, KeyError, RecursionError, TypeError, ValueError)

# Every client URL of every member is queried, so a list of thousands would take minutes.
_MAX_MEMBERS_AND_URLS = 500
# Versions and ports are later parsed as integers, which Python limits to 4300 digits.
_MAX_STRING_LENGTH = 4096


def parse(rpc: Rpc, url: str, response: Fields, parser: t.Callable[[Fields], Value]) -> Value:
    """Applies one of the parsers below. Raises EtcdError `not_etcd` if the structure is unexpected."""
    try:
        return parser(response)
    except PARSE_ERRORS as error:
        raise failure(errors.NOT_ETCD, rpc, url, f"the response is not from etcd: {error}") from error


def status(response: Fields) -> Status:
    header = _header(response)
    return Status(
        cluster_id=_number(header, "cluster_id"),
        member_id=_number(header, "member_id"),
        version=_text(response.get("version", "")),
        leader_id=_number(response, "leader"),
        raft_term=_number(response, "raftTerm"),
        raft_index=_number(response, "raftIndex"),
        raft_applied_index=_number(response, "raftAppliedIndex"),
        revision=_number(header, "revision"),
        db_size=_number(response, "dbSize"),
        db_size_in_use=_number(response, "dbSizeInUse"),
        db_size_quota=_number(response, "dbSizeQuota"),
        storage_version=_text(response.get("storageVersion", "")),
        downgrade_target=_downgrade_target(response.get("downgradeInfo") or {}),
        is_learner=bool(response.get("isLearner")),
        errors=_texts(response, "errors"),
    )


def _downgrade_target(info: Fields) -> str:
    return _text(info.get("targetVersion", "")) if info.get("enabled") else ""


def member_list(response: Fields) -> MemberList:
    header = _header(response)
    members = response.get("members") or ()
    if sum(1 + len(fields.get("clientURLs") or ()) for fields in members) > _MAX_MEMBERS_AND_URLS:
        raise ValueError(f"it lists more than {_MAX_MEMBERS_AND_URLS} members and client URLs")
    return MemberList(
        cluster_id=_number(header, "cluster_id"),
        answered_by=_number(header, "member_id"),
        members=tuple(_member(fields) for fields in members),
        raft_term=_number(header, "raft_term"),
    )


def added_member(response: Fields) -> tuple[int, MemberList]:
    """The new member's ID and the new member list."""
    return _number(response.get("member") or {}, "ID"), member_list(response)


def alarms(response: Fields) -> tuple[Alarm, ...]:
    return tuple(
        Alarm(_number(alarm, "memberID"), _text(alarm.get("alarm", "NONE"))) for alarm in response.get("alarms") or ()
    )


def keyspace_hash(response: Fields) -> KeyspaceHash:
    """Uses `hash_revision` if the response has it (3.6 and newer), and otherwise the store's revision."""
    header = _header(response)
    return KeyspaceHash(
        member_id=_number(header, "member_id"),
        hash=_number(response, "hash"),
        revision=_number(response, "hash_revision") or _number(header, "revision"),
        compact_revision=_number(response, "compact_revision"),
    )


def count(response: Fields) -> int:
    return _number(response, "count")


def txn(response: Fields) -> TxnResult:
    found = {}
    for operation in response.get("responses") or ():
        for fields in operation.get("response_range", {}).get("kvs") or ():
            found[_bytes(fields, "key")] = KeyValue(_bytes(fields, "value"), _number(fields, "mod_revision"))
    return TxnResult(bool(response.get("succeeded")), _number(_header(response), "revision"), found)


def lease_exists(response: Fields) -> bool:
    """etcd reports a negative TTL for a lease that has expired or does not exist."""
    return _number(response, "grantedTTL") > 0 and _number(response, "TTL") >= 0


def lease_id(response: Fields) -> int:
    return _number(response, "ID")


def token(response: Fields) -> str:
    """The token is sent in request headers, also to other members, so it must not contain a line break."""
    found = str(response["token"])
    if not found.isascii() or not found.isprintable():
        raise ValueError("the token contains characters that are invalid in a header")
    return found


def users(response: Fields) -> tuple[str, ...]:
    return _texts(response, "users")


def roles(response: Fields) -> tuple[str, ...]:
    return _texts(response, "roles")


def permissions(response: Fields) -> tuple[Permission, ...]:
    return tuple(
        Permission(_bytes(entry, "key"), _bytes(entry, "range_end"), _text(entry.get("permType", "READ")).lower())
        for entry in response.get("perm") or ()
    )


def release(version: str) -> tuple[int, int] | None:
    """Major and minor of a version such as `3.5.30`."""
    parts = version.split(".")
    return (int(parts[0]), int(parts[1])) if len(parts) > 1 and parts[0].isdecimal() and parts[1].isdecimal() else None


def _header(response: Fields) -> Fields:
    header = response.get("header")
    if not isinstance(header, dict) or not _number(header, "cluster_id"):
        raise ValueError("the response has no cluster ID")
    return header


def _member(fields: Fields) -> Member:
    return Member(
        member_id=_number(fields, "ID"),
        name=_text(fields.get("name", "")),
        peer_urls=_texts(fields, "peerURLs"),
        client_urls=_texts(fields, "clientURLs"),
        is_learner=bool(fields.get("isLearner")),
    )


def _texts(fields: Fields, name: str) -> tuple[str, ...]:
    return tuple(_text(value) for value in fields.get(name) or ())


def _text(value: t.Any) -> str:
    text = str(value)
    if len(text) > _MAX_STRING_LENGTH:
        raise ValueError(f"oversized string of {len(text)} characters")
    return text


def _bytes(fields: Fields, name: str) -> bytes:
    """The gateway sends bytes in Base64."""
    value = fields.get(name) or b""
    return value if isinstance(value, bytes) else binascii.a2b_base64(value)


def _number(fields: Fields, name: str) -> int:
    return int(fields.get(name) or 0)
