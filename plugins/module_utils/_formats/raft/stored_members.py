# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses the membership that etcd stores in the database, in raft snapshots and in the WAL.

At startup etcd loads the members from the snapshot (up to 3.5) or the database (since 3.6), and then applies later
changes from the WAL (etcd 3.5.34 and 3.6.16 server/etcdserver/api/membership/cluster.go Recover).
"""

from __future__ import annotations

import json
import re
import typing as t
from dataclasses import dataclass, replace

from ..wire_format import Malformed, decode

ADD = "add"
PROMOTE = "promote"
REMOVE = "remove"
UPDATE = "update"
ATTRIBUTES = "attributes"
_ADD_NODE, _REMOVE_NODE, _UPDATE_NODE, _ADD_LEARNER_NODE = range(4)
_HEXADECIMAL = re.compile("[0-9a-f]{1,16}")
_ATTRIBUTES_PATH = re.compile("/0/members/([0-9a-f]{1,16})/attributes")


class InvalidMember(ValueError):
    """The data is not a valid member record."""


@dataclass(frozen=True)
class StoredMember:
    """A member as etcd stores it (server/etcdserver/api/membership/member.go Member)."""

    member_id: int
    name: str = ""
    peer_urls: tuple[str, ...] = ()
    client_urls: tuple[str, ...] = ()
    is_learner: bool = False


@dataclass(frozen=True)
class MemberChange:
    """A membership change and the index of its entry. Only the changed fields of `member` are meaningful."""

    index: int
    kind: str
    member: StoredMember


class Members(t.NamedTuple):
    """The current members by ID, and the IDs of removed members, which cannot be reused."""

    present: t.Mapping[int, StoredMember]
    removed: frozenset[int]


def parse_stored_id(text: str) -> int:
    """Parses a hexadecimal member ID, which etcd uses as a key. Raises InvalidMember."""
    if not _HEXADECIMAL.fullmatch(text):
        raise InvalidMember(f"{text!r:.60} is not a member ID")
    return int(text, 16)


def parse_member_record(value: str | bytes, member_id: int) -> StoredMember:
    """Parses a JSON member record from the database or a ConfChange. Raises InvalidMember."""
    fields = _parse_json_object(value)
    if fields.get("id") != member_id:
        raise InvalidMember(f"the record of member {member_id:x} does not match that ID")
    return _member_from_fields(member_id, fields)


def _member_from_fields(member_id: int, fields: t.Mapping[str, t.Any]) -> StoredMember:
    """Builds a member from the fields of its JSON record. Raises InvalidMember if one has the wrong type."""
    name = fields.get("name") or ""
    is_learner = fields.get("isLearner") or False
    peer_urls = fields.get("peerURLs") or []
    client_urls = fields.get("clientURLs") or []
    has_valid_urls = _is_string_list(peer_urls) and _is_string_list(client_urls)
    if not (isinstance(name, str) and isinstance(is_learner, bool) and has_valid_urls):
        raise InvalidMember(f"the record of member {member_id:x} is malformed")
    return StoredMember(member_id, name, tuple(peer_urls), tuple(client_urls), is_learner)


def _is_string_list(value: object) -> bool:
    return isinstance(value, list) and all(isinstance(element, str) for element in value)


def members_in_v2(store: bytes) -> Members | None:
    """Returns the members in the v2 store of a snapshot file, or None if the store is empty. Raises InvalidMember."""
    if not store:
        return None
    try:
        nodes = json.loads(store)["Root"]["Children"]["0"]["Children"]
        members = (nodes["members"].get("Children") or {}).items()
        removed = (nodes.get("removed_members") or {}).get("Children") or {}
        records_by_id = {
            parse_stored_id(name): {key: child["Value"] for key, child in node["Children"].items()}
            for name, node in members
        }
        present = {}
        for member_id, records in records_by_id.items():
            fields = {
                **_parse_json_object(records["raftAttributes"]),
                **_parse_json_object(records.get("attributes", "{}")),
            }
            present[member_id] = _member_from_fields(member_id, fields)
        return Members(present, frozenset(map(parse_stored_id, removed)))
    except InvalidMember:
        raise
    except (ValueError, LookupError, TypeError, AttributeError, RecursionError) as error:
        raise InvalidMember(f"the members in the v2 store cannot be read ({type(error).__name__})") from error


def configuration_change(index: int, data: bytes) -> t.Iterator[MemberChange]:
    """Parses a ConfChange (etcd server/etcdserver/server.go applyConfChange). Raises InvalidMember and Malformed."""
    change = decode("ConfChange", data)
    kind = change.get("type", _ADD_NODE)
    member_id = change.get("node_id", 0)
    if kind == _REMOVE_NODE:
        yield MemberChange(index, REMOVE, StoredMember(member_id))
        return
    if kind not in (_ADD_NODE, _UPDATE_NODE, _ADD_LEARNER_NODE):
        raise Malformed(f"entry {index} has an unknown membership change type")
    context = change.get("context", b"")
    member = parse_member_record(context, member_id)
    if kind == _UPDATE_NODE:
        yield MemberChange(index, UPDATE, member)
    elif _parse_json_object(context).get("isPromote"):
        yield MemberChange(index, PROMOTE, member)
    else:
        yield MemberChange(index, ADD, member)


def attribute_change(index: int, data: bytes) -> t.Iterator[MemberChange]:
    """Yields the name and client URLs if a member publishes them with this request, since 3.6. Raises Malformed."""
    request = decode("InternalRaftRequest", data).get("cluster_member_attr_set")
    if request:
        fields = request.get("member_attributes", {})
        member = StoredMember(
            request.get("member_ID", 0), fields.get("name", ""), client_urls=tuple(fields.get("client_urls", ()))
        )
        yield MemberChange(index, ATTRIBUTES, member)


def v2_attribute_change(index: int, method: str, path: str, value: str) -> t.Iterator[MemberChange]:
    """Yields the name and client URLs if a member publishes them with this v2 request, up to 3.5.

    Raises InvalidMember.
    """
    match = _ATTRIBUTES_PATH.fullmatch(path)
    if match and method == "PUT":
        yield MemberChange(index, ATTRIBUTES, _member_from_fields(int(match.group(1), 16), _parse_json_object(value)))


def apply_member_changes(members: Members, changes: t.Iterable[MemberChange]) -> Members:
    """Returns the members after applying the changes.

    Like etcd, this skips a change that is committed but invalid (etcd 3.7.3 server/etcdserver/api/membership/cluster.go
    ValidateConfigurationChange).
    """
    present = dict(members.present)
    removed = set(members.removed)
    url_owners = {url: member.member_id for member in present.values() for url in member.peer_urls}
    for change in changes:
        member_id = change.member.member_id
        before = present.get(member_id)
        if member_id in removed or not _is_valid_change(change, before, url_owners):
            continue
        if before:
            for url in before.peer_urls:
                url_owners.pop(url, None)
        if change.kind == REMOVE:
            del present[member_id]
            removed.add(member_id)
        else:
            present[member_id] = _apply_change(before, change)
            url_owners.update(dict.fromkeys(present[member_id].peer_urls, member_id))
    return Members(present, frozenset(removed))


def _is_valid_change(change: MemberChange, before: StoredMember | None, url_owners: t.Mapping[str, int]) -> bool:
    """Returns whether etcd accepts a change to the member `before`, which is None if the member does not exist.

    `url_owners` maps each peer URL in the cluster to its member ID.
    """
    member = change.member
    has_url_conflict = any(url_owners.get(url, member.member_id) != member.member_id for url in member.peer_urls)
    if change.kind in (ADD, UPDATE) and has_url_conflict:
        return False
    if change.kind == ADD:
        return before is None
    if before is None:
        return False
    return change.kind != PROMOTE or before.is_learner


def _apply_change(before: StoredMember | None, change: MemberChange) -> StoredMember:
    """Returns a member's record after a change other than a removal. `before` is None for an addition."""
    member = change.member
    if before is None:
        return member
    if change.kind == PROMOTE:
        return replace(before, is_learner=False)
    if change.kind == UPDATE:
        return replace(before, peer_urls=member.peer_urls)
    return replace(before, name=member.name, client_urls=member.client_urls)


def _parse_json_object(value: str | bytes) -> t.Mapping[str, t.Any]:
    try:
        fields = json.loads(value)
    except (ValueError, RecursionError) as error:
        raise InvalidMember("a member record is not valid JSON") from error
    if not isinstance(fields, dict):
        raise InvalidMember("a member record is not a JSON object")
    return fields
