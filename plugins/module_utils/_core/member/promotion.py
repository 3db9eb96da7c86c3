# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Safety checks for a promotion. Each returns a Refusal, or None if it passes."""

from __future__ import annotations

import typing as t

from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import Advice, Text, advise
from ..refusals.peer_urls import first_start_remedy, replaced_remedy, with_source_address_check
from ..refusals.quorum import alarm_remedy, endpoints_remedy, join_labels, snapshot_remedy, would_lose_quorum
from ..refusals.refusal import Refusal
from ..state import versions
from ..state.model import Cluster, Member, hex_id
from ..state.projection import without_nospace
from ..state.quorum import (
    ALARMED,
    LAGGING,
    READY_LAG,
    Quorum,
    delaying_disks,
    diagnosis,
    is_healthy,
    lag_of,
    leader_raft_index,
    quorum_of,
)
from ..state.sizes import size_text
from ..state.steps import Step
from .identity import Identity
from .rolling.gate import unhealthy_remedy
from .suggestions import listing, suggestion, unnamed_candidates


def promote_target_not_found(cluster: Cluster, identity: Identity) -> Refusal:
    """Returns the refusal for the promotion of a member that does not exist, or has no name yet."""
    unnamed = unnamed_candidates(cluster, identity)
    if unnamed:
        problem = f"no member has that name, but the {join_labels(unnamed)} has none until its first start"
        next_step = Advice(
            f"To wait for that member, set peer_urls: [{', '.join(unnamed[0].peer_urls)}] in this task",
            terms.FIRST_START,
        )
    else:
        problem = "it is not a member"
        next_step = advise(
            "Add it first ({}) and start it",
            Advice("state: present", terms.unless_managed_elsewhere("quorum.etcd.deploy")),
        )
    return Refusal(
        codes.MEMBER_NOT_FOUND,
        f"cannot promote {identity}: {problem}",
        advise("{}{}. Members: {}.", suggestion(cluster, identity), next_step, listing(cluster)),
        before=quorum_of(cluster),
    )


def voter_started(cluster: Cluster, target: Member) -> Refusal | None:
    """Refuses to report a voting member as promoted before its first start."""
    if target.is_started:
        return None
    return Refusal(
        codes.MEMBER_UNSTARTED,
        f"the {target.label} is a voting member but has not started yet",
        first_start_remedy(cluster, target),
        before=quorum_of(cluster),
    )


def voter_healthy(cluster: Cluster, target: Member, accept: t.Container[str]) -> Refusal | None:
    """Refuses to report a started voting member as promoted while it is unhealthy. Only an alarm is not waited out."""
    problem = diagnosis(cluster, target)
    if problem is None or not target.is_started:
        return None
    message = f"{target.label} is a voting member, but {problem.description}"
    if problem.kind == ALARMED:
        next_step = advise("Fix the cause of the alarm, then disarm it ({}).", terms.DISARM)
        return Refusal(codes.MEMBER_UNHEALTHY, message, next_step, before=quorum_of(cluster), final=True)
    # A fault that was accepted for the promotion remains after it.
    waiver = codes.LEARNER_NOT_READY if problem.kind == LAGGING else codes.LEARNER_NOT_LIVE
    code = waiver if waiver in accept else codes.MEMBER_UNHEALTHY
    return Refusal(code, message, unhealthy_remedy(cluster, target), before=quorum_of(cluster), passing=True)


def snapshot_received(cluster: Cluster, target: Member) -> Refusal | None:
    """Refuses to promote a learner that is still receiving a snapshot."""
    if not cluster.is_receiving_snapshot(target.member_id):
        return None
    size = size_text(max(status.db_size for status in cluster.statuses))
    return Refusal(
        codes.LEARNER_NOT_READY,
        f"cannot promote {target.label}: it is receiving a snapshot of about {size} from the leader",
        snapshot_remedy(cluster, [target]),
        before=quorum_of(cluster),
        binding=True,
    )


def learner_started(cluster: Cluster, target: Member) -> Refusal | None:
    """Refuses to promote a learner that has never started."""
    if target.is_started:
        return None
    return Refusal(
        codes.LEARNER_NOT_STARTED,
        f"cannot promote the {target.label}: it has never started",
        first_start_remedy(cluster, target),
        before=quorum_of(cluster),
    )


def learner_live(cluster: Cluster, target: Member, accept: t.Container[str]) -> Refusal | None:
    """Refuses to promote a learner that is unhealthy, or that no longer receives raft entries.

    etcd would promote a learner that caught up and then died, which loses quorum if another member is down.
    """
    problem = diagnosis(cluster, target)
    # Unless the lag is accepted, learner_ready waits for a learner that is behind, and notices a stall.
    is_awaited = _is_behind(cluster, target) and codes.LEARNER_NOT_READY not in accept
    if problem and problem.kind != LAGGING:
        description = problem.description
    elif is_awaited or target.member_id in cluster.live_learner_ids:
        return None
    elif delaying_disks(cluster, target):
        description = "responds, but a slow disk delays its raft entries"
    else:
        description = "responds, but its raft index is not advancing: it is disconnected from the leader"
    return Refusal(
        codes.LEARNER_NOT_LIVE,
        f"cannot promote {target.label}: it {description}",
        replaced_remedy(cluster, target)
        or endpoints_remedy(cluster, [target])
        or alarm_remedy(cluster, [target])
        or _silent_learner_remedy(cluster, target),
        before=quorum_of(cluster),
    )


def _silent_learner_remedy(cluster: Cluster, learner: Member) -> Text:
    """Returns the next step for a learner that is not known to be receiving a snapshot."""
    transfer = cluster.transfer_to(learner.member_id)
    urls = ", ".join(learner.peer_urls)
    if transfer is not None and not transfer.is_connected:
        disconnected = f"The leader has no connection to it. Check its log and the network to {urls}."
        return with_source_address_check(f"{disconnected} If it has exited, its log says why.", learner)
    if transfer is not None and transfer.is_unconfirmed:
        return advise(
            "The leader has begun to send a snapshot to {}, but has no response from there yet. Run this again with a "
            "higher {}.",
            urls,
            terms.option("wait_timeout"),
        )
    if transfer is not None and transfer.failures:
        situation = (
            f"The leader has failed to send it a snapshot {transfer.failures} times. Check its log, its free disk "
            f"space and the network to {urls}. If it is loading the database"
        )
    elif transfer is not None:
        situation = (
            "It is connected to the leader, but no snapshot is reaching it. Check its log and the network to its "
            "client URL. If it is loading the database"
        )
    else:
        situation = (
            f"Check its log and the network to {urls}. Without the leader's /metrics, a snapshot transfer cannot be "
            "observed. If member/snap in its data directory is growing"
        )
    return advise(
        "{}, do not restart it, and run this again with a higher {} and {}.",
        situation,
        terms.option("stall_timeout"),
        terms.option("wait_timeout"),
    )


def learner_ready(cluster: Cluster, target: Member) -> Refusal | None:
    """Refuses to promote a learner that lags by more than READY_LAG raft entries."""
    status = cluster.status_of(target.member_id)
    if status is None or not _is_behind(cluster, target):
        return None
    leader_index = leader_raft_index(cluster)
    return Refusal(
        codes.LEARNER_NOT_READY,
        f"cannot promote {target.label}: it is catching up, {status.raft_index} of {leader_index} raft entries "
        f"({100 * status.raft_index // leader_index}%)",
        advise("Wait until it has caught up; raise {} if its database is large.", terms.option("wait_timeout")),
        before=quorum_of(cluster),
    )


def _is_behind(cluster: Cluster, learner: Member) -> bool:
    status = cluster.status_of(learner.member_id)
    return status is not None and lag_of(cluster, status) > READY_LAG


def leader_reachable_for_promotion(cluster: Cluster, target: Member) -> Refusal | None:
    """Refuses if the leader does not respond, on the versions where only it accepts an authenticated promotion."""
    if not cluster.authenticated:
        return None
    affected_versions = versions.affected(versions.PROMOTE_NEEDS_LEADER_WITH_AUTH, cluster.versions)
    if not affected_versions or cluster.status_of(cluster.leader_id):
        return None
    leader = cluster.leader.label if cluster.leader else hex_id(cluster.leader_id)
    return Refusal(
        codes.VERSION_BUG,
        "cannot promote {}: the leader {} does not respond at any endpoint, and on etcd {} {}".format(
            target.label, leader, ", ".join(affected_versions), versions.PROMOTE_NEEDS_LEADER_WITH_AUTH.summary
        ),
        advise(
            "Add the leader's client URL to {}, or upgrade to etcd {}.",
            terms.option("endpoints"),
            versions.PROMOTE_NEEDS_LEADER_WITH_AUTH.fixed_versions,
        ),
    )


def promotion_keeps_quorum(cluster: Cluster, step: Step, target: Member) -> Refusal | None:
    """Refuses a promotion after which the healthy members would not be a quorum.

    NOSPACE is ignored: a member with that alarm still votes, and a full learner cannot be defragmented until it votes.
    """
    cluster = without_nospace(cluster)
    before = quorum_of(cluster)
    verified = is_healthy(cluster, target) and target.member_id in cluster.live_learner_ids
    if _is_behind(cluster, target):
        after = Quorum(before.voters + 1, before.healthy)
        reason = "a learner that has not caught up counts as down"
    elif verified:
        after = Quorum(before.voters + 1, before.healthy + 1)
        reason = ""
    else:
        after = Quorum(before.voters + 1, before.healthy)
        reason = "a learner whose liveness is unverified counts as down"
    if after.holds:
        return None
    return would_lose_quorum(
        cluster,
        step,
        after,
        why=reason,
        otherwise=f"Start {target.label} again, or check the network to its peer URLs.",
    )
