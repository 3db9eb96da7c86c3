# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the members that a name, ID or URL may mean without matching exactly. They are never selected by it.

Edit distance is unsuitable: after etcd3 is removed, etcd1 and etcd2 are each one character away.
"""

from __future__ import annotations

import re
import typing as t

from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import advise
from ..refusals.refusal import Refusal
from ..state.model import Cluster, Member, hex_id
from ..state.peer_urls import addresses, hosts_in
from .identity import Identity, InvalidMemberIDError, parse_member_id

# Shorter prefixes of an ID could be ordinary names, such as db01.
_MIN_ID_PREFIX = 6
# Programs print a 64-bit float with at least so many significant digits.
_MIN_FLOAT_DIGITS = 15
# k3s and RKE2 append this to the host's name.
RANDOM_SUFFIX = re.compile(r"-[0-9a-f]{8}$")

# The names and addresses of each member's host.
Hosts = t.Mapping[Member, t.AbstractSet[str]]


def advertised_hosts(members: t.Iterable[Member]) -> dict[Member, set[str]]:
    """Returns the hosts in the peer and client URLs of each member."""
    return {member: hosts_in((*member.peer_urls, *member.client_urls)) for member in members}


def likely_members(hosts: Hosts, identity: Identity) -> list[Member]:
    """Returns the members that the identity was probably meant to select."""
    return [member for member in hosts if _is_likely(member, hosts[member], identity)]


def members_at_other_port(hosts: Hosts, identity: Identity) -> list[Member]:
    """Returns the member that is alone on the host of the identity's peer URLs, if any.

    A port may be all that tells two members apart, so this applies only without a name, and if other hosts are in use.
    """
    wanted = hosts_in(identity.peer_urls)
    on_host = [member for member in hosts if any(_is_among(host, {member.name, *hosts[member]}) for host in wanted)]
    if identity.name or len(on_host) != 1 or len(hosts) == 1:
        return []
    return on_host


def name_has_one_meaning(hosts: Hosts, named: Member) -> Refusal | None:
    """Refuses a member's name that is also the ID of another member, or the name of a host that only others use."""
    for member in hosts:
        is_host = _is_among(named.name, hosts[member] - hosts[named])
        if is_host or (member != named and member.member_id in possible_ids(named.name)):
            meaning = "host" if is_host else "ID"
            return Refusal(
                codes.AMBIGUOUS_NAME,
                f"{named.name} is the name of the member {hex_id(named.member_id)} ({', '.join(named.peer_urls)}), "
                f"but also the {meaning} of {_describe(member)}",
                advise(
                    "If you mean {}, select it by its own name or ID. If you mean the member named {}, use {}.",
                    member.label,
                    named.name,
                    terms.accept(codes.AMBIGUOUS_NAME),
                ),
            )
    return None


def suggestion(cluster: Cluster, identity: Identity) -> str:
    """Returns a "Did you mean" question with a trailing space, or an empty string if no member is likely."""
    candidates = likely_members(advertised_hosts(cluster.members), identity)
    if not candidates:
        return ""
    return f"Did you mean {' or '.join(map(_describe, candidates))}? "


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


def _is_likely(member: Member, hosts: t.AbstractSet[str], identity: Identity) -> bool:
    """Returns whether the identity was probably meant to select this member."""
    # The name may be a list, or a name=URL entry of an initial cluster.
    words = [*re.findall(r"[^\s,='\"]+", identity.name.lower()), *identity.peer_urls]
    return (
        _same_name(identity.name, member.name)
        or any(_refers_to(member, hosts, word) for word in words)
        or _has_id(member, identity.member_ids)
        # A name such as db1 is also a valid hexadecimal ID.
        or any(number in identity.member_ids for number in possible_ids(member.name))
    )


def _refers_to(member: Member, hosts: t.AbstractSet[str], word: str) -> bool:
    """Returns whether the word is a form of the member's name, address, host or ID."""
    member_addresses = addresses((*member.peer_urls, *member.client_urls))
    url = word if "://" in word else f"http://{word}"
    (address,) = addresses((url,))
    return (
        address in member_addresses
        or _is_among(address, {member.name, RANDOM_SUFFIX.sub("", member.name), *hosts})
        or _has_id(member, possible_ids(word))
    )


def _is_among(name: str, candidates: t.Iterable[str]) -> bool:
    """Returns whether the name is a spelling of one of the candidates."""
    return any(_same_name(name, candidate) for candidate in candidates)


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


def possible_ids(text: str) -> tuple[int, ...]:
    """Returns the member IDs that the text can mean, which are none if it is no number."""
    try:
        return parse_member_id(text)
    except InvalidMemberIDError:
        return ()
