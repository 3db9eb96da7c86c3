# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the member that a goal refers to. Matching is exact: 10.0.0.2 is not 10.0.0.21, and pg1 is not pg10.

etcd identifies members only by ID. Names need not be unique (server/etcdserver/api/membership/cluster.go), and a member
that never started has no name, unless this collection has recorded one.
"""

from __future__ import annotations

import re
import typing as t

from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import Advice, advise, in_order
from ..refusals.refusal import Refusal
from ..state.model import Cluster, Member, hex_id
from ..state.peer_urls import addresses, comparable_urls
from ..state.registrations import has_name, was_registered_under_other_name

_HEXADECIMAL = re.compile(r"(0x)?[0-9a-f]{1,16}", re.IGNORECASE)
_DECIMAL = re.compile(r"[0-9]{1,20}")
# A float with fewer than 15 digits is too inexact to tell whether its member has left.
_FLOAT = re.compile(r"[0-9]\.[0-9]{14,}e\+?1[0-9]|[0-9]{15,20}\.0+", re.IGNORECASE)
_DEFAULT_NAME = "default"
_UNIQUE_NAME_ADVICE = Advice(
    "To add a member, give it a unique name. To change the peer URLs of an existing one, set member_id.",
    "Give each host a unique etcd_cluster_member_name.",
)


class InvalidMemberIDError(ValueError):
    """The text is not a valid member ID."""


def parse_member_id(text: str) -> tuple[int, ...]:
    """Returns the possible values of a member ID.

    Text with `0x` or a letter is hexadecimal; digits alone may also be decimal.

    A float is accepted so that the member whose ID was rounded can be named. Raises InvalidMemberIDError.
    """
    text = str(text).strip()
    values = []
    if _DECIMAL.fullmatch(text) and int(text) < 1 << 64:
        values.append(int(text))
    if _HEXADECIMAL.fullmatch(text):
        values.append(int(text, 16))
    if _FLOAT.fullmatch(text):
        values.append(int(float(text)))
    if not values:
        raise InvalidMemberIDError(
            f"{text!r} is not a member ID: use the hexadecimal form that etcdctl prints (for example "
            "8e9e05c52164694d) or a decimal number"
        )
    return tuple(dict.fromkeys(values))


class Identity(t.NamedTuple):
    """Selects a member by any combination of name, normalised peer URLs and the possible values of its ID."""

    name: str = ""
    peer_urls: tuple[str, ...] = ()
    member_ids: tuple[int, ...] = ()

    def __str__(self) -> str:
        parts = []
        if self.name:
            parts.append(self.name)
        if self.member_ids:
            parts.append(f"ID {hex_id(self.member_ids[-1])}")
        if self.peer_urls and not self.name:
            parts.append(", ".join(self.peer_urls))
        return " ".join(parts) or "member"


def find(cluster: Cluster, identity: Identity, updates_urls: bool) -> Member | Refusal | None:
    """Returns the member that matches the identity, or None.

    Refuses if the parts of the identity contradict each other.

    With `updates_urls` (state: present), the peer URLs are the desired ones and need not match yet.
    """
    with_id = [member for member in cluster.members if member.member_id in identity.member_ids]
    by_id = _single_match(identity, "ID", with_id)
    if isinstance(by_id, Refusal):
        return by_id
    by_urls = _single_match(identity, "peer URLs", _with_urls(cluster, identity.peer_urls))
    if isinstance(by_urls, Refusal):
        return by_urls
    by_name = _find_by_name(cluster, identity, updates_urls, has_other_match=bool(by_id or by_urls))
    if isinstance(by_name, Refusal):
        return by_name
    return _reconcile(identity, by_id, by_name, by_urls, updates_urls)


def _find_by_name(
    cluster: Cluster, identity: Identity, updates_urls: bool, has_other_match: bool
) -> Member | Refusal | None:
    """Returns the member with the identity's name, or None. Refuses a shared name if nothing else selects a member.

    A name that any member may have neither selects one nor contradicts the ID or the peer URLs. `has_other_match` says
    whether those match a member.
    """
    if not identity.name:
        return None
    with_name = [member for member in cluster.members if has_name(cluster, member, identity.name)]
    has_other_selector = bool(identity.member_ids or (identity.peer_urls and not updates_urls))
    if has_other_match:
        if len(with_name) > 1 or identity.name == _DEFAULT_NAME:
            return None
    elif has_other_selector and _is_common_name(cluster, identity.name):
        return None
    match = _single_match(identity, "name", with_name)
    if isinstance(match, Refusal) and identity.peer_urls:
        return match._replace(next_step=_UNIQUE_NAME_ADVICE)
    return match


def _is_common_name(cluster: Cluster, name: str) -> bool:
    """Returns whether a removed member may have had this name too: the default, a shared one, or the only one."""
    names = [member.name for member in cluster.members if member.is_started]
    return name == _DEFAULT_NAME or names.count(name) > 1 or names == [name]


def _with_urls(cluster: Cluster, peer_urls: tuple[str, ...]) -> list[Member]:
    wanted = comparable_urls(peer_urls)
    return [member for member in cluster.members if wanted and comparable_urls(member.peer_urls) == wanted]


def _single_match(identity: Identity, attribute: str, matches: list[Member]) -> Member | Refusal | None:
    """Returns the only match, or None if there is none. Refuses several matches."""
    if not matches:
        return None
    if len(matches) == 1:
        return matches[0]
    listing = "; ".join("{} ({})".format(hex_id(member.member_id), ", ".join(member.peer_urls)) for member in matches)
    return _ambiguous(f"{identity}: {len(matches)} members match the {attribute}: {listing}")


def _reconcile(
    identity: Identity, by_id: Member | None, by_name: Member | None, by_urls: Member | None, updates_urls: bool
) -> Member | Refusal | None:
    """Returns the member on which the matches by ID, name and peer URLs agree. Refuses if they disagree."""
    if identity.member_ids and by_id is None:
        match = by_name or by_urls
        if match is None:
            return None
        return _ambiguous(f"{identity}: no member has this ID, but {match.label} has the ID {hex_id(match.member_id)}")
    selected = by_id or by_name
    if selected is None:
        if by_urls and identity.name and by_urls.is_started and by_urls.name != identity.name:
            return _ambiguous(
                f"the peer URLs {_urls_text(identity)} belong to {by_urls.label} ({hex_id(by_urls.member_id)}), not to "
                f"{identity.name}"
            )
        return by_urls
    if identity.name and selected.is_started and selected.name != identity.name:
        return _ambiguous(f"member {hex_id(selected.member_id)} is named {selected.name}, not {identity.name}")
    if by_id and by_name and by_id is not by_name:
        return _ambiguous(
            f"the ID {hex_id(by_id.member_id)} and the name {identity.name} match different members: {by_id.label} and "
            f"{by_name.label}"
        )
    if identity.peer_urls and by_urls is not selected and not updates_urls:
        owner = by_urls.label if by_urls else "no member"
        return _ambiguous(
            "{} has the peer URLs {}; {} belong to {}".format(
                selected.label, ", ".join(selected.peer_urls), _urls_text(identity), owner
            )
        )
    return selected


def registered_name_matches(cluster: Cluster, identity: Identity, match: Member) -> Refusal | None:
    """Refuses a match by peer URLs alone with an unstarted member that was registered under another name."""
    if match.is_started or identity.member_ids or not was_registered_under_other_name(cluster, match, identity.name):
        return None
    return _ambiguous(f"the {match.label} was registered under another name than {identity.name}")


def _urls_text(identity: Identity) -> str:
    return ", ".join(identity.peer_urls)


def _ambiguous(message: str) -> Refusal:
    return Refusal(
        codes.AMBIGUOUS_IDENTITY,
        message,
        Advice(
            "Check the member list (quorum.etcd.etcd_cluster_info), set member_id to the intended member, and omit "
            "any conflicting name or peer_urls.",
            in_order(
                "Check the member list (quorum.etcd.status).",
                advise("To remove one of these members, give its ID ({}).", terms.playbook("remove", member=terms.ID)),
            ),
        ),
    )


def address_owner(cluster: Cluster, peer_urls: tuple[str, ...], ignored_id: int = 0) -> Member | None:
    """Returns a member that already uses one of these addresses, other than the member with `ignored_id`."""
    wanted = addresses(peer_urls)
    for member in cluster.members:
        if member.member_id != ignored_id and wanted & addresses(member.peer_urls):
            return member
    return None
