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
from .transport import Fields, call_error

if t.TYPE_CHECKING:
    from .rpcs import Rpc

Value = t.TypeVar("Value")

PARSE_ERRORS = (ArithmeticError, AttributeError, KeyError, RecursionError, TypeError, ValueError)

# Every client URL of every member is queried, so a list of thousands would take minutes.
_MAX_MEMBERS_AND_URLS = 500
# Versions and ports are later parsed as integers, which Python limits to 4300 digits.
_MAX_STRING_LENGTH = 4096


def parse(rpc: Rpc, url: str, response: Fields, parser: t.Callable[[Fields], Value]) -> Value:
    """Returns `parser(response)`. Raises EtcdError `not_etcd` if the response has an unexpected structure."""
    try:
        return parser(response)
    except PARSE_ERRORS as error:
        raise call_error(errors.NOT_ETCD, rpc, url, f"the response is not from etcd: {error}") from error


def status(response: Fields) -> Status:
    header = _header(response)
    return Status(
        cluster_id=_int_field(header, "cluster_id"),
        member_id=_int_field(header, "member_id"),
        version=_bounded_text(response.get("version", "")),
        leader_id=_int_field(response, "leader"),
        raft_term=_int_field(response, "raftTerm"),
        raft_index=_int_field(response, "raftIndex"),
        raft_applied_index=_int_field(response, "raftAppliedIndex"),
        revision=_int_field(header, "revision"),
        db_size=_int_field(response, "dbSize"),
        db_size_in_use=_int_field(response, "dbSizeInUse"),
        db_size_quota=_int_field(response, "dbSizeQuota"),
        storage_version=_bounded_text(response.get("storageVersion", "")),
        downgrade_target=_downgrade_target(response.get("downgradeInfo") or {}),
        is_learner=bool(response.get("isLearner")),
        errors=_text_list_field(response, "errors"),
    )


def _downgrade_target(info: Fields) -> str:
    """Returns the target version in the `downgradeInfo` of a status; empty unless a downgrade is enabled."""
    return _bounded_text(info.get("targetVersion", "")) if info.get("enabled") else ""


def member_list(response: Fields) -> MemberList:
    header = _header(response)
    members = response.get("members") or ()
    member_and_url_count = sum(1 + len(fields.get("clientURLs") or ()) for fields in members)
    if member_and_url_count > _MAX_MEMBERS_AND_URLS:
        raise ValueError(f"it lists more than {_MAX_MEMBERS_AND_URLS} members and client URLs")
    return MemberList(
        cluster_id=_int_field(header, "cluster_id"),
        answered_by=_int_field(header, "member_id"),
        members=tuple(_parse_member(fields) for fields in members),
        raft_term=_int_field(header, "raft_term"),
    )


def added_member(response: Fields) -> tuple[int, MemberList]:
    """Parses a MemberAdd response into the new member's ID and the new member list."""
    return _int_field(response.get("member") or {}, "ID"), member_list(response)


def alarms(response: Fields) -> tuple[Alarm, ...]:
    return tuple(
        Alarm(_int_field(alarm, "memberID"), _bounded_text(alarm.get("alarm", "NONE")))
        for alarm in response.get("alarms") or ()
    )


def keyspace_hash(response: Fields) -> KeyspaceHash:
    """Parses a HashKV response. Before etcd 3.6, it has no `hash_revision`, so the store's revision is used."""
    header = _header(response)
    return KeyspaceHash(
        member_id=_int_field(header, "member_id"),
        hash=_int_field(response, "hash"),
        revision=_int_field(response, "hash_revision") or _int_field(header, "revision"),
        compact_revision=_int_field(response, "compact_revision"),
    )


def count(response: Fields) -> int:
    """Returns the number of keys that a Range response reports."""
    return _int_field(response, "count")


def txn(response: Fields) -> TxnResult:
    """Parses a Txn response, including the keys that its range operations have read."""
    key_values = {}
    total = 0
    for operation in response.get("responses") or ():
        total += count(operation.get("response_range", {}))
        for fields in operation.get("response_range", {}).get("kvs") or ():
            key_values[_bytes_field(fields, "key")] = KeyValue(
                _bytes_field(fields, "value"),
                _int_field(fields, "mod_revision"),
                _int_field(fields, "create_revision"),
                _int_field(fields, "lease"),
            )
    return TxnResult(bool(response.get("succeeded")), _int_field(_header(response), "revision"), key_values, total)


def granted_ttl(response: Fields) -> int:
    """Returns the granted TTL in a LeaseTimeToLive response; 0 unless the lease is live."""
    # etcd reports a negative TTL for a lease that has expired or does not exist.
    return _int_field(response, "grantedTTL") if _int_field(response, "TTL") >= 0 else 0


def lease_id(response: Fields) -> int:
    return _int_field(response, "ID")


def token(response: Fields) -> str:
    """Returns the token from an Authenticate response."""
    auth_token = str(response["token"])
    # The token is sent in request headers, also to other members, so it must not contain a line break.
    if not auth_token.isascii() or not auth_token.isprintable():
        raise ValueError("the token contains characters that are invalid in a header")
    return auth_token


def users(response: Fields) -> tuple[str, ...]:
    return _text_list_field(response, "users")


def roles(response: Fields) -> tuple[str, ...]:
    return _text_list_field(response, "roles")


def permissions(response: Fields) -> tuple[Permission, ...]:
    return tuple(
        Permission(
            _bytes_field(entry, "key"),
            _bytes_field(entry, "range_end"),
            _bounded_text(entry.get("permType", "READ")).lower(),
        )
        for entry in response.get("perm") or ()
    )


def major_and_minor(version: str) -> tuple[int, int] | None:
    """Returns (major, minor) for a version such as `3.5.30`, or None if the text is not a version."""
    parts = version.split(".")
    if len(parts) > 1 and parts[0].isdecimal() and parts[1].isdecimal():
        return int(parts[0]), int(parts[1])
    return None


def _header(response: Fields) -> Fields:
    header = response.get("header")
    if not isinstance(header, dict) or not _int_field(header, "cluster_id"):
        raise ValueError("the response has no cluster ID")
    return header


def _parse_member(fields: Fields) -> Member:
    return Member(
        member_id=_int_field(fields, "ID"),
        name=_bounded_text(fields.get("name", "")),
        peer_urls=_text_list_field(fields, "peerURLs"),
        client_urls=_text_list_field(fields, "clientURLs"),
        is_learner=bool(fields.get("isLearner")),
    )


def _text_list_field(fields: Fields, name: str) -> tuple[str, ...]:
    return tuple(_bounded_text(value) for value in fields.get(name) or ())


def _bounded_text(value: t.Any) -> str:
    text = str(value)
    if len(text) > _MAX_STRING_LENGTH:
        raise ValueError(f"oversized string of {len(text)} characters")
    return text


def _bytes_field(fields: Fields, name: str) -> bytes:
    """Returns a bytes field of a response, decoding the Base64 in which the JSON gateway sends it."""
    value = fields.get(name) or b""
    return value if isinstance(value, bytes) else binascii.a2b_base64(value)


def _int_field(fields: Fields, name: str) -> int:
    return int(fields.get(name) or 0)
