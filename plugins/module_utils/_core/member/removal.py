# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Safety checks for a removal. Each returns a Refusal, or None if it passes."""

from __future__ import annotations

import typing as t

from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import Advice, advise, in_order
from ..refusals.quorum import would_lose_quorum
from ..refusals.refusal import Refusal
from ..state.model import Cluster, Member
from ..state.projection import project, without_nospace
from ..state.quorum import (
    DISCONNECTED,
    Quorum,
    diagnosis,
    is_healthy,
    members_without_vote,
    quorum_of,
)
from ..state.steps import Step
from .identity import Identity
from .suggestions import advertised_hosts, is_rounded_id, likely_members, members_at_other_port, suggestion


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
    """Refuses a removal that matches nothing, if it resembles a member, or if a member is down."""
    hosts = advertised_hosts(cluster.members)
    # A name that others have too, such as `default`, says nothing about the member that the ID or the URLs select.
    is_shared = any(member.name == identity.name for member in cluster.members)
    selector = identity._replace(name="") if is_shared else identity
    likely = likely_members(hosts, selector) or members_at_other_port(hosts, selector)
    down = {}
    for member in cluster.members:
        problem = diagnosis(cluster, member)
        if problem and (problem.kind in DISCONNECTED or not member.is_started):
            down[member] = problem.description
    return may_remain(identity, likely, down, terms.removal)


def may_remain(
    identity: Identity, likely: t.Sequence[Member], down: t.Mapping[Member, str], command: t.Callable[[Member], Advice]
) -> Refusal | None:
    """Refuses an identity that matches no member, but may mean one that is `likely`, or else one that is `down`.

    `down` describes the state of each such member. `command` returns the request that selects a member exactly.
    """
    candidates = dict.fromkeys(likely, "has a similar name, host, URL or ID") or down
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


def not_last_voter(cluster: Cluster, target: Member) -> Refusal | None:
    """Refuses to remove the only member that can vote."""
    remaining = set(cluster.voters) - {target, *members_without_vote(cluster)}
    if target.is_learner or remaining:
        return None
    return Refusal(
        codes.LAST_MEMBER,
        f"cannot remove {target.label}: it is the only voting member, so removing it would destroy the cluster",
        in_order(
            advise("Add another member first ({}).", terms.ADD_MEMBER),
            "To decommission the cluster, stop etcd and delete its data directory.",
        ),
        before=quorum_of(cluster),
        after=Quorum(0, 0),
    )


def removal_keeps_quorum(cluster: Cluster, step: Step, target: Member) -> Refusal | None:
    """Refuses a removal after which the healthy members would not be a quorum.

    NOSPACE is ignored when the target is down: a member with that alarm still applies membership changes, and space
    cannot be freed until dead members are removed.
    """
    if target.is_learner:
        return None
    remaining = project(cluster, step)
    if cluster.status_of(target.member_id) is None:
        remaining = project(without_nospace(cluster), step)
    after = quorum_of(remaining)
    if after.holds:
        return None
    return would_lose_quorum(cluster, step, after)


def removal_keeps_tolerance(cluster: Cluster, step: Step, target: Member, minimum: int) -> Refusal | None:
    """Refuses a removal after which the cluster would tolerate fewer than `minimum` failures.

    Applies only to healthy voting members: removing a dead one never reduces fault tolerance.
    """
    before = quorum_of(cluster)
    after = quorum_of(project(cluster, step))
    if target.is_learner or not is_healthy(cluster, target) or after.fault_tolerance >= minimum:
        return None
    return Refusal(
        codes.BELOW_MIN_FAULT_TOLERANCE,
        f"cannot {step}: {after.healthy} healthy of {after.voters} voters would tolerate {after.fault_tolerance} "
        f"failures, and min_fault_tolerance is {minimum}",
        "Add a member first, or lower min_fault_tolerance.",
        before=before,
        after=after,
    )
