# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Suggests members for a name, ID or URL that matches none. Used only in messages, never to select a member.

Edit distance is unsuitable: after etcd3 is removed, etcd1 and etcd2 are each one character away.
"""

from __future__ import annotations

import re

from ..state.model import Cluster, Member, hex_id
from ..state.peer_urls import addresses
from .identity import Identity, InvalidMemberIDError, parse_member_id

# Shorter prefixes of an ID could be ordinary names, such as db01.
_MIN_ID_PREFIX = 6
# Programs print a 64-bit float with at least so many significant digits.
_MIN_FLOAT_DIGITS = 15


def suggestion(cluster: Cluster, identity: Identity) -> str:
    """Returns a "Did you mean" question with a trailing space, or an empty string if no member is likely."""
    candidates = [_describe(member) for member in cluster.members if _is_likely(member, identity)]
    if not candidates:
        return ""
    return f"Did you mean {' or '.join(candidates)}? "


def unnamed_candidates(cluster: Cluster, identity: Identity) -> list[Member]:
    """Returns the members that an identity cannot rule out, because it is only a name and they have none yet."""
    if identity.peer_urls or identity.member_ids:
        return []
    return [member for member in cluster.members if not member.is_started]


def _describe(member: Member) -> str:
    if member.name:
        return f"{member.name} (ID {hex_id(member.member_id)})"
    return f"the {member.label}"


def listing(cluster: Cluster) -> str:
    """Lists all members with their IDs."""
    return ", ".join(f"{member.label} ({hex_id(member.member_id)})" for member in cluster.members)


def is_rounded_id(member: Member, numbers: tuple[int, ...]) -> bool:
    """Returns whether a number is the member's ID after conversion to a 64-bit float, as by jq 1.6 or JavaScript."""
    nearest = int(float(member.member_id))
    length = len(str(nearest))
    printed = {round(nearest, digits - length) for digits in range(_MIN_FLOAT_DIGITS, length + 1)}
    parsed = {int(float(number)) for number in printed}
    return any(number in printed or number in parsed for number in numbers)


def _is_likely(member: Member, identity: Identity) -> bool:
    """Returns whether the identity was probably meant to select this member."""
    # The name may be a list, or a name=URL entry of an initial cluster.
    words = [*re.findall(r"[^\s,='\"]+", identity.name.lower()), *identity.peer_urls]
    return (
        _same_name(identity.name, member.name)
        or any(_refers_to(member, word) for word in words)
        or _has_id(member, identity.member_ids)
        # A name such as db1 is also a valid hexadecimal ID.
        or any(number in identity.member_ids for number in _possible_ids(member.name))
    )


def _refers_to(member: Member, word: str) -> bool:
    """Returns whether the word is a form of the member's name, address, host or ID."""
    member_addresses = addresses((*member.peer_urls, *member.client_urls))
    url = word if "://" in word else f"http://{word}"
    (address,) = addresses((url,))
    hosts = [member_address.rpartition(":")[0] for member_address in member_addresses]
    return (
        address in member_addresses
        or any(_same_name(address, name) for name in (member.name, *hosts))
        or _has_id(member, _possible_ids(word))
    )


def _same_name(first: str, second: str) -> bool:
    """Returns whether two names are spellings of the same name.

    Ignores letter case, punctuation, zero padding, and a domain that only one of the names has.
    """
    short, full = sorted((_split_name(first), _split_name(second)), key=len)
    is_address = any(re.fullmatch(r"[0-9.]+|.*:.*", name) for name in (first, second))
    if not any(short):
        return False
    if is_address:
        return short == full
    return short == full[: len(short)]


def _split_name(name: str) -> list[list[str]]:
    """Splits a name into DNS labels, and each into words and numbers: "DB-01.lan" gives [["db", "1"], ["lan"]]."""
    labels = []
    for label in name.lower().rstrip(".").split("."):
        parts = re.findall(r"\d+|[^\W\d_]+|:", label)
        labels.append([part.lstrip("0") for part in parts])
    return labels


def _has_id(member: Member, numbers: tuple[int, ...]) -> bool:
    """Returns whether one of the numbers is the member's ID: exact, abbreviated or rounded."""
    prefixes = tuple(text for text in map(hex_id, numbers) if len(text) >= _MIN_ID_PREFIX)
    is_abbreviated = hex_id(member.member_id).startswith(prefixes)
    return member.member_id in numbers or is_abbreviated or is_rounded_id(member, numbers)


def _possible_ids(text: str) -> tuple[int, ...]:
    try:
        return parse_member_id(text)
    except InvalidMemberIDError:
        return ()
