# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Safety checks for an addition. Each returns a Refusal, or None if it passes."""

from __future__ import annotations

from ..refusals import alarms, terms
from ..refusals import refusal as codes
from ..refusals.advice import Advice, advise, either
from ..refusals.quorum import endpoints_remedy, labels, unhealthy_voters, would_lose_quorum
from ..refusals.refusal import Refusal
from ..state import versions
from ..state.model import CORRUPT, Cluster, hex_id
from ..state.quorum import (
    FOREIGN,
    NOT_FOLLOWING,
    UNRESPONSIVE,
    UNSTARTED,
    Quorum,
    alarms_of,
    has_alarm,
    quorum_of,
)
from ..state.steps import ADD_LEARNER, Step
from .identity import Identity
from .suggestions import listing, suggestion

# Diagnoses that suggest a member has no connection to its peers.
DISCONNECTED = frozenset((UNSTARTED, UNRESPONSIVE, FOREIGN, NOT_FOLLOWING))


def add_target_not_found(cluster: Cluster, identity: Identity) -> Refusal:
    why = (
        "only etcd can assign the ID of a new member" if identity.member_ids else "it cannot be added without peer URLs"
    )
    return Refusal(
        codes.MEMBER_NOT_FOUND,
        f"{identity} is not a member, and {why}",
        Advice(
            f"{suggestion(cluster, identity)}To add a member, set peer_urls and omit member_id. Otherwise, use the "
            f"name or ID of an existing member: {listing(cluster)}.",
            "The member list has changed. Run the playbook again.",
        ),
    )


def learners_supported(cluster: Cluster, step: Step) -> Refusal | None:
    if step.action != ADD_LEARNER:
        return None
    old = versions.affected(versions.LEARNERS_UNSUPPORTED, cluster.versions)
    if not old:
        return None
    return Refusal(
        codes.VERSION_UNSUPPORTED,
        "cannot {}: on etcd {} {}".format(step, ", ".join(old), versions.LEARNERS_UNSUPPORTED.summary),
        "Upgrade every member to etcd 3.4 or newer" + Advice(", or add it as a voting member (learner: false).", "."),
    )


def add_keeps_quorum(cluster: Cluster, step: Step) -> Refusal | None:
    """Counts the new member as a voting member that is down, even if it is added as a learner."""
    before = quorum_of(cluster)
    after = Quorum(before.voters + 1, before.healthy)
    if after.holds or (step.action == ADD_LEARNER and before.voters == 1 and before.holds):
        return None
    return would_lose_quorum(
        cluster,
        step,
        after,
        why="the new member counts as down until it has started",
        otherwise=Advice(
            "Add it as a learner (learner: true), so that it votes only after it has started.",
            "Bring the other members back first.",
        ),
    )


def version_allows_add(cluster: Cluster, step: Step) -> Refusal | None:
    down = [voter for voter, found in unhealthy_voters(cluster) if found.kind in DISCONNECTED]
    old = versions.affected(versions.ADD_NEEDS_EVERY_VOTER, cluster.versions)
    if not down or not old:
        return None
    before = quorum_of(cluster)
    return Refusal(
        codes.REMOVE_UNHEALTHY_FIRST,
        "cannot {} while {} is down: on etcd {} {}".format(
            step, labels(down), ", ".join(old), versions.ADD_NEEDS_EVERY_VOTER.summary
        ),
        endpoints_remedy(cluster, down)
        or either(
            advise("Start {} again ({}).", labels(down), terms.START),
            advise("Remove it first ({}).", terms.removal(down[0])),
            f"Upgrade to etcd {versions.ADD_NEEDS_EVERY_VOTER.fixed_versions}.",
        ),
        before=before,
        after=Quorum(before.voters + 1, before.healthy),
    )


def no_corrupt_alarm(cluster: Cluster, step: Step) -> Refusal | None:
    """etcd allows adding a member during a CORRUPT alarm, but the new member could copy the corrupt data."""
    if not has_alarm(cluster, CORRUPT):
        return None
    before = quorum_of(cluster)
    raised = sorted({alarm.member_id for alarm in alarms_of(cluster) if alarm.kind == CORRUPT})
    members = " and ".join(
        member.label if member else hex_id(number)
        for number, member in ((number, cluster.member(number)) for number in raised)
    )
    return Refusal(
        codes.REMOVE_UNHEALTHY_FIRST,
        f"cannot {step} while the CORRUPT alarm on {members} is active: the new member might copy corrupt data",
        alarms.disarm_step(CORRUPT)
        if alarms.has_outlived_members(cluster)
        else advise(
            "Clear the alarm first ({}). That compares the members' data, and names the member to remove.", terms.DISARM
        ),
        before=before,
        after=Quorum(before.voters + 1, before.healthy),
    )
