# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Safety checks for an addition. Each returns a Refusal, or None if it passes."""

from __future__ import annotations

from ..refusals import alarms, terms
from ..refusals import refusal as codes
from ..refusals.advice import Advice, advise, either, join_advice
from ..refusals.quorum import endpoints_remedy, join_labels, unhealthy_voters, would_lose_quorum
from ..refusals.refusal import Refusal
from ..state import versions
from ..state.model import CORRUPT, Cluster
from ..state.quorum import (
    DISCONNECTED,
    Quorum,
    alarms_of,
    has_alarm,
    quorum_of,
)
from ..state.steps import ADD_LEARNER, Step
from .identity import Identity
from .suggestions import listing, suggestion


def add_target_not_found(cluster: Cluster, identity: Identity) -> Refusal:
    """Returns the refusal for an identity that matches no member and cannot describe a new one."""
    if identity.member_ids:
        reason = "only etcd can assign the ID of a new member"
    else:
        reason = "it cannot be added without peer URLs"
    return Refusal(
        codes.MEMBER_NOT_FOUND,
        f"{identity} is not a member, and {reason}",
        Advice(
            advise(
                "{}To add a member, {}. Otherwise, use the name or ID of an existing member: {}.",
                suggestion(cluster, identity),
                _lacking_options(identity),
                listing(cluster),
            ),
            "The member list has changed. Run the playbook again.",
        ),
    )


def _lacking_options(identity: Identity) -> Advice:
    """Returns the changes with which a module's task describes a new member."""
    changes = []
    if not identity.peer_urls:
        changes.append(Advice("set peer_urls", ""))
    if identity.member_ids:
        changes.append(Advice("omit member_id", ""))
    return join_advice(" and ", changes)


def learners_supported(cluster: Cluster, step: Step) -> Refusal | None:
    """Refuses to add a learner if a member runs an etcd version without learners."""
    if step.action != ADD_LEARNER:
        return None
    affected_versions = versions.affected(versions.LEARNERS_UNSUPPORTED, cluster.versions)
    if not affected_versions:
        return None
    return Refusal(
        codes.VERSION_UNSUPPORTED,
        "cannot {}: on etcd {} {}".format(step, ", ".join(affected_versions), versions.LEARNERS_UNSUPPORTED.summary),
        "Upgrade every member to etcd 3.4 or newer" + Advice(", or add it as a voting member (learner: false).", "."),
    )


def add_keeps_quorum(cluster: Cluster, step: Step) -> Refusal | None:
    """Refuses an addition after which the healthy members would not be a quorum.

    The new member counts as a voting member that is down, even if it is added as a learner.
    """
    before = quorum_of(cluster)
    after = Quorum(before.voters + 1, before.healthy)
    if after.holds:
        return None
    if step.action == ADD_LEARNER and before.voters == 1 and before.holds:
        # A single member could otherwise never get a second one.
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
    """Refuses an addition while a voting member is down, on the etcd versions that would reject it."""
    down = [voter for voter, diagnosis in unhealthy_voters(cluster) if diagnosis.kind in DISCONNECTED]
    affected_versions = versions.affected(versions.ADD_NEEDS_EVERY_VOTER, cluster.versions)
    if not down or not affected_versions:
        return None
    before = quorum_of(cluster)
    return Refusal(
        codes.REMOVE_UNHEALTHY_FIRST,
        "cannot {} while {} is down: on etcd {} {}".format(
            step, join_labels(down), ", ".join(affected_versions), versions.ADD_NEEDS_EVERY_VOTER.summary
        ),
        endpoints_remedy(cluster, down)
        or either(
            advise("Start {} again ({}).", join_labels(down), terms.START),
            advise("Remove it first ({}).", terms.removal(down[0])),
            f"Upgrade to etcd {versions.ADD_NEEDS_EVERY_VOTER.fixed_versions}.",
        ),
        before=before,
        after=Quorum(before.voters + 1, before.healthy),
    )


def no_corrupt_alarm(cluster: Cluster, step: Step) -> Refusal | None:
    """Refuses an addition during a CORRUPT alarm. etcd allows it, but the new member could copy the corrupt data."""
    if not has_alarm(cluster, CORRUPT):
        return None
    before = quorum_of(cluster)
    alarmed_ids = {alarm.member_id for alarm in alarms_of(cluster) if alarm.kind == CORRUPT}
    members = " and ".join(cluster.label_of(member_id) for member_id in sorted(alarmed_ids))
    if alarms.are_corrupt_members_removed(cluster):
        next_step = alarms.disarm_step(CORRUPT)
    else:
        next_step = advise(
            "Clear the alarm first ({}). That compares the members' data, and names the member to remove.", terms.DISARM
        )
    return Refusal(
        codes.REMOVE_UNHEALTHY_FIRST,
        f"cannot {step} while the CORRUPT alarm on {members} is active: the new member might copy corrupt data",
        next_step,
        before=before,
        after=Quorum(before.voters + 1, before.healthy),
    )
