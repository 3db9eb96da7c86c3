# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parsers for the options that identify a member. Invalid values are refused before any request is sent."""

from __future__ import annotations

import typing as t

from .._core.member.identity import Identity, InvalidMemberIDError, parse_member_id
from .._core.member.join import is_valid_member_name
from .._core.refusals import refusal as codes
from .._core.refusals.refusal import Refusal
from .._core.state.peer_urls import InvalidPeerURLError, normalise
from .._operations.cluster.exceptions import Refused


def identity_of(name: str, peer_urls: t.Sequence[str] | None, member_id: str | None) -> Identity:
    """Returns a member's identity. Raises Refused if all of its parts are empty or one is invalid."""
    name = name.strip()
    urls = peer_urls_of(peer_urls)
    if not name and not urls and not member_id:
        raise Refused(
            Refusal(
                codes.AMBIGUOUS_IDENTITY,
                "the name is empty, and there is no peer URL or member ID",
                "Give name, peer_urls or member_id a value. Select a new member by peer_urls: it has no name until it "
                "starts, and no ID in check mode.",
            )
        )
    return Identity(name, urls, member_ids_of(member_id))


def require_valid_name(name: str) -> None:
    """Raises Refused if a new member could not start with this name."""
    if not is_valid_member_name(name):
        raise Refused(
            Refusal(
                codes.AMBIGUOUS_IDENTITY,
                f"{name!r} is not a valid member name: etcd could not parse it in ETCD_INITIAL_CLUSTER",
                "Choose a name without commas, equals signs and spaces.",
            )
        )


def peer_urls_of(urls: t.Sequence[str] | None) -> tuple[str, ...]:
    """Returns the normalized peer URLs; empty for None. Raises Refused if a URL is invalid."""
    if urls is None:
        return ()
    try:
        return normalise(list(urls))
    except InvalidPeerURLError as problem:
        raise Refused(
            Refusal(codes.INVALID_PEER_URL, str(problem), "Correct peer_urls; nothing was sent to etcd.")
        ) from problem


def member_ids_of(text: str | None) -> tuple[int, ...]:
    """Returns the numbers that the text of a member ID can mean; empty for None. Raises Refused if it is invalid."""
    if text is None:
        return ()
    try:
        return parse_member_id(text)
    except InvalidMemberIDError as problem:
        raise Refused(
            Refusal(
                codes.AMBIGUOUS_IDENTITY,
                str(problem),
                "Correct member_id, or use the name option for a member name; nothing was sent to etcd.",
            )
        ) from problem
