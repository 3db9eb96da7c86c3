# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Safety checks for additions, updates and removals. Each returns a Refusal, or None if it passes."""

from __future__ import annotations

import typing as t

from ..refusals import alarms, terms
from ..refusals import refusal as codes
from ..refusals.advice import Advice, advise, either, in_order
from ..refusals.peer_urls import move_remedy
from ..refusals.quorum import endpoints_remedy, labels, unhealthy_voters, would_lose_quorum
from ..refusals.refusal import Refusal
from ..state import versions
from ..state.model import CORRUPT, Cluster, Member, hex_id
from ..state.peer_urls import addresses, are_loopback
from ..state.projection import project
from ..state.quorum import (
    FOREIGN,
    NOT_FOLLOWING,
    UNRESPONSIVE,
    UNSTARTED,
    Quorum,
    alarms_of,
    has_alarm,
    is_healthy,
    quorum_of,
    without_vote,
)
from ..state.steps import ADD_LEARNER, Step
from .identity import Identity, address_owner
from .leadership import without_nospace
from .patience import join_stall
from .suggestions import is_rounded_id, listing, suggestion

# Diagnoses that suggest a member has no connection to its peers.
DISCONNECTED = frozenset((UNSTARTED, UNRESPONSIVE, FOREIGN, NOT_FOLLOWING))

MaybeRefusal = t.Optional[Refusal]


# Any change


def no_pending_join(cluster: Cluster, step: Step, target: Member | None) -> MaybeRefusal:
    """One change at a time: a pending join blocks every change except those to the joining member."""
    if target is not None and (target.is_learner or not target.is_started) and step.action != ADD_LEARNER:
        return None
    for learner in cluster.learners:
        return Refusal(
            codes.ANOTHER_LEARNER,
            f"cannot {step}: {learner.label} is a learner that has not been promoted yet",
            terms.or_removal(advise("Start and promote it ({}).", terms.promotion(learner)), learner),
            before=quorum_of(cluster),
            stall=join_stall(cluster, step, learner),
        )
    return no_unstarted_voter(cluster, step)


def no_unstarted_voter(cluster: Cluster, step: Step) -> MaybeRefusal:
    for voter in cluster.voters:
        if not voter.is_started:
            return Refusal(
                codes.MEMBER_UNSTARTED,
                f"cannot {step}: the {voter.label} has not started yet",
                terms.or_removal(terms.FIRST_START + ".", voter),
                before=quorum_of(cluster),
                stall=join_stall(cluster, step, voter),
            )
    return None


def no_downgrade(cluster: Cluster, step: Step) -> MaybeRefusal:
    """No member can join during a downgrade.

    etcd rejects even a member of the target version (3.6.16 server/etcdserver/cluster_util.go allowedVersionRange), and
    a newer member has no storage to start on.
    """
    target = cluster.downgrade_target
    if not target:
        return None
    return Refusal(
        codes.DOWNGRADE_IN_PROGRESS,
        f"cannot {step}: a downgrade to {target} is in progress",
        advise(
            "Complete it first ({}), or cancel it ({}). Remove any member that is permanently down, because it "
            "prevents the downgrade from completing.",
            terms.COMPLETE_DOWNGRADE,
            terms.CANCEL_DOWNGRADE,
        ),
        before=quorum_of(cluster),
    )


# Adding and updating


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


def peer_url_free(cluster: Cluster, step: Step) -> MaybeRefusal:
    owner = address_owner(cluster, step.peer_urls, but=step.member_id)
    if owner is None:
        return None
    shared = ", ".join(sorted(addresses(step.peer_urls) & addresses(owner.peer_urls)))
    return Refusal(
        codes.PEER_URL_IN_USE,
        f"cannot {step}: {shared} is a peer address of {owner.label} ({hex_id(owner.member_id)}: "
        f"{', '.join(owner.peer_urls)})",
        either(
            advise("Use different {}.", terms.option("peer_urls")),
            advise("Remove that member first ({}).", terms.removal(owner)),
        ),
    )


def peer_urls_routable(cluster: Cluster, step: Step) -> MaybeRefusal:
    """Refuses to mix loopback and routable peer URLs: only members on the same host can reach a loopback address."""
    is_local = are_loopback(step.peer_urls)
    others = [member for member in cluster.members if member.member_id != step.member_id]
    elsewhere = [member for member in others if are_loopback(member.peer_urls) != is_local]
    # Allow replacing a loopback address with a routable one, and single-host clusters that already use both kinds.
    if not elsewhere or len(elsewhere) < len(others) or (step.member_id and not is_local):
        return None
    wrong = ", ".join(step.peer_urls if is_local else elsewhere[0].peer_urls)
    return Refusal(
        codes.PEER_URL_UNREACHABLE,
        f"cannot {step}: {wrong} is a loopback address, which members on other hosts cannot reach",
        advise("Use {} that {} can reach.", terms.option("peer_urls"), elsewhere[0].label)
        if is_local
        else advise(
            "Give {} routable peer URLs first ({}).",
            elsewhere[0].label,
            Advice(
                "etcd_member with state: present",
                terms.managed(
                    "etcd_cluster_address, or etcd_cluster_peer_urls and etcd_cluster_listen_peer_urls if they are "
                    "set, and quorum.etcd.deploy without the new host"
                ),
            ),
        ),
        before=quorum_of(cluster),
    )


def learners_supported(cluster: Cluster, step: Step) -> MaybeRefusal:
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


def add_keeps_quorum(cluster: Cluster, step: Step) -> MaybeRefusal:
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


def version_allows_add(cluster: Cluster, step: Step) -> MaybeRefusal:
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


def no_corrupt_alarm(cluster: Cluster, step: Step) -> MaybeRefusal:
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


def update_keeps_learner(cluster: Cluster, target: Member) -> MaybeRefusal:
    for rule in (versions.UPDATE_TURNS_LEARNER_INTO_VOTER, versions.UPDATE_REPLAY_UNDOES_PROMOTION):
        old = versions.affected(rule, cluster.versions)
        if old and target.is_learner:
            return Refusal(
                codes.VERSION_BUG,
                f"cannot update the peer URLs of the learner {target.label}: on etcd {', '.join(old)} {rule.summary}",
                advise(
                    "Remove the learner ({}), empty its data directory, and add it again with the correct peer URLs.",
                    terms.removal(target),
                ),
            )
    return None


def new_peer_urls_reachable(cluster: Cluster, step: Step, target: Member) -> MaybeRefusal:
    """A started member must already listen on its new addresses.

    etcd would accept a mistyped address and appear healthy until the next failure.
    """
    unverified = _unverified_urls(cluster, step) if target.is_started else {}
    if not unverified:
        return None
    remedies = (move_remedy(target, probe) for probe in cluster.probes if probe.url in unverified)
    return Refusal(
        codes.PEER_URL_UNREACHABLE,
        "cannot {} to {}: {}".format(
            step, ", ".join(step.peer_urls), "; ".join(f"{url} {reason}" for url, reason in unverified.items())
        ),
        next(filter(None, remedies), "")
        or in_order(
            Advice(
                "To add another member, give it a unique name. "
                f"To move {target.label}, configure it to listen on the new address as well (listen-peer-urls).",
                f"Check etcd_cluster_address and etcd_cluster_peer_urls of {target.label}, and that the other hosts "
                "can reach its peer port.",
            ),
            advise(
                "If its host was replaced, remove the old member first ({}), and add the new one.",
                terms.removal(target),
            ),
        ),
        before=quorum_of(cluster),
    )


def update_keeps_quorum(cluster: Cluster, step: Step, target: Member) -> MaybeRefusal:
    """A voting member with an unverified new address counts as down, unless it is the only one."""
    before = quorum_of(cluster)
    lost = _unverified_urls(cluster, step) and target.is_voter and is_healthy(cluster, target) and before.voters > 1
    after = Quorum(before.voters, before.healthy - (1 if lost else 0))
    if after.holds:
        return None
    return would_lose_quorum(
        cluster,
        step,
        after,
        why="a voting member with an unverified address counts as down" if lost else "",
        otherwise=f"Configure {target.label} to listen on the new address first.",
    )


def _unverified_urls(cluster: Cluster, step: Step) -> dict[str, str]:
    """Maps each unverified new peer URL to the reason.

    A partly verified URL counts as unverified if another member's URL could be fully verified.
    """
    baseline_verified = any(
        probe.reachable and not probe.reason for probe in cluster.probes if probe.url not in step.peer_urls
    )
    reasons = {probe.url: probe.reason for probe in cluster.probes}
    verified = {probe.url for probe in cluster.probes if probe.reachable and not (probe.reason and baseline_verified)}
    return {url: reasons.get(url, "was not probed") for url in step.peer_urls if url not in verified}


# Removing


def id_not_rounded(cluster: Cluster, identity: Identity) -> MaybeRefusal:
    """Unlike a similar name, a rounded ID cannot be that of a member that has left, so `ok` would be false."""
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


def not_last_voter(cluster: Cluster, target: Member) -> MaybeRefusal:
    remaining = set(cluster.voters) - {target, *without_vote(cluster)}
    if target.is_learner or remaining:
        return None
    return Refusal(
        codes.LAST_MEMBER,
        f"cannot remove {target.label}: it is the only voting member, so removing it would destroy the cluster",
        advise(
            "Add another member first ({}). To decommission the cluster, stop etcd and delete its data directory.",
            terms.ADD_MEMBER,
        ),
        before=quorum_of(cluster),
        after=Quorum(0, 0),
    )


def removal_keeps_quorum(cluster: Cluster, step: Step, target: Member) -> MaybeRefusal:
    """Ignores NOSPACE when the target is down.

    A member with that alarm still applies membership changes, and space cannot be freed until dead members are removed.
    """
    if target.is_learner:
        return None
    counted = cluster if cluster.status_of(target.member_id) else without_nospace(cluster)
    after = quorum_of(project(counted, step))
    return None if after.holds else would_lose_quorum(cluster, step, after)


def removal_keeps_tolerance(cluster: Cluster, step: Step, target: Member, minimum: int) -> MaybeRefusal:
    """Applies only to healthy voting members: removing a dead one never reduces fault tolerance."""
    before, after = quorum_of(cluster), quorum_of(project(cluster, step))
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
