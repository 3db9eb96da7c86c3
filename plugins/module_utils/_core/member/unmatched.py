# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks for a removal that matches no member. Such a removal is either repeated, or has missed its member."""

from __future__ import annotations

import re
import typing as t

from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import Advice, advise, in_order
from ..refusals.refusal import Refusal
from ..state.model import Cluster, Member
from ..state.peer_urls import comparable_urls, hosts_in
from ..state.quorum import DISCONNECTED, diagnosis
from ..state.registrations import was_registered_under_other_name
from .identity import Identity
from .suggestions import (
    RANDOM_SUFFIX,
    advertised_hosts,
    is_rounded_id,
    likely_members,
    members_at_other_port,
    suggestion,
)

# The parts by which the members of one cluster usually differ: numbers, and a single letter at the end of a label.
_COUNTER = re.compile(r"\d+|(?<=[\d_-])[A-Za-z](?=\.|$)")


def id_not_rounded(cluster: Cluster, identity: Identity) -> Refusal | None:
    """Refuses an ID that is a member's ID rounded to a floating-point number.

    Unlike a similar name, a rounded ID cannot be that of a member that has left, so `ok` would be false.
    """
    for member in cluster.members:
        if is_rounded_id(member, identity.member_ids):
            return Refusal(
                codes.AMBIGUOUS_IDENTITY,
                f"no member has the given ID, but it is the ID of {member.label} ({member.member_id}) rounded to a "
                "floating-point number",
                advise(
                    "{}Remove it by its exact ID ({}). Pass IDs as quoted text: JSON tools round large numbers.",
                    suggestion(cluster, identity),
                    terms.removal(member),
                ),
            )
    return None


def no_member_meant(cluster: Cluster, identity: Identity) -> Refusal | None:
    """Refuses a removal that matches nothing, if it resembles a member, or may mean one that is down."""
    hosts = advertised_hosts(cluster.members)
    # A name that others have too, such as `default`, says nothing about the member that the ID or the URLs select.
    is_shared = any(member.name == identity.name for member in cluster.members)
    selector = identity._replace(name="") if is_shared else identity
    likely = likely_members(hosts, selector) or members_at_other_port(hosts, selector)
    down = {}
    for member in cluster.members:
        problem = diagnosis(cluster, member)
        if was_registered_under_other_name(cluster, member, selector.name):
            continue
        if problem and (problem.kind in DISCONNECTED or not member.is_started):
            down[member] = problem.description
    return may_remain(identity, likely, down, terms.removal)


def may_remain(
    identity: Identity, likely: t.Sequence[Member], down: t.Mapping[Member, str], command: t.Callable[[Member], Advice]
) -> Refusal | None:
    """Refuses an identity that matches no member, but may mean one that is `likely`, or else one that is `down`.

    `down` describes the state of each such member. `command` returns the request that selects a member exactly.
    """
    candidates = dict.fromkeys(likely, "has a similar name, host, URL or ID")
    if not candidates:
        candidates = {member: state for member, state in down.items() if not _rules_out(identity, member)}
    if not candidates:
        return None
    evidence = "; ".join(f"{member.label} {reason}" for member, reason in candidates.items())
    return Refusal(
        codes.MEMBER_MAY_REMAIN,
        f"no member matches {identity}, but {evidence}",
        in_order(
            *(
                advise("If you mean {}, select it exactly ({}).", member.label, command(member))
                for member in candidates
            ),
            advise("If the member that you mean has already left, use {}.", terms.accept(codes.MEMBER_MAY_REMAIN)),
        ),
    )


def _rules_out(identity: Identity, member: Member) -> bool:
    """Returns whether an identity that does not match the member would have matched it, had it been meant.

    That holds for an ID, and for a name or peer URL of the same form as the member's own.
    """
    if identity.member_ids:
        return True
    if identity.name and member.name and identity.name != member.name and _form(identity.name) == _form(member.name):
        return True
    is_on_other_host = not hosts_in(identity.peer_urls) & hosts_in(member.peer_urls)
    return is_on_other_host and bool(_url_forms(identity.peer_urls) & _url_forms(member.peer_urls))


def _form(name: str) -> str:
    """Returns a name without the parts that tell similar members apart: `etcd-3.lan` gives `etcd-#.lan`."""
    return _COUNTER.sub("#", RANDOM_SUFFIX.sub("-#", name))


def _url_forms(urls: tuple[str, ...]) -> set[tuple[str, str]]:
    """Returns the scheme of each URL with the form of its host. All IPv6 addresses have one form."""
    forms: set[tuple[str, str]] = set()
    for url in comparable_urls(urls):
        scheme = url.partition("://")[0]
        forms.update((scheme, ":" if ":" in host else _form(host)) for host in hosts_in((url,)))
    return forms
