# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Safety checks for an update of peer URLs. Each returns a Refusal, or None if it passes."""

from __future__ import annotations

from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import Advice, Text, advise, in_order
from ..refusals.peer_urls import move_remedy
from ..refusals.quorum import would_lose_quorum
from ..refusals.refusal import Refusal
from ..state import versions
from ..state.model import Cluster, Member
from ..state.quorum import (
    Quorum,
    is_healthy,
    quorum_of,
)
from ..state.steps import Step


def update_keeps_learner(cluster: Cluster, target: Member) -> Refusal | None:
    """Refuses to update a learner on the etcd versions where that makes it a voter, or undoes its later promotion."""
    for rule in (versions.UPDATE_TURNS_LEARNER_INTO_VOTER, versions.UPDATE_REPLAY_UNDOES_PROMOTION):
        affected = versions.affected(rule, cluster.versions)
        if affected and target.is_learner:
            return Refusal(
                codes.VERSION_BUG,
                f"cannot update the peer URLs of the learner {target.label}: "
                f"on etcd {', '.join(affected)} {rule.summary}",
                advise(
                    "Remove the learner ({}), empty its data directory, and add it again with the correct peer URLs.",
                    terms.removal(target),
                ),
            )
    return None


def new_peer_urls_reachable(cluster: Cluster, step: Step, target: Member) -> Refusal | None:
    """Refuses to move a started member to addresses on which it does not listen yet.

    etcd would accept a mistyped address and appear healthy until the next failure.
    """
    if not target.is_started:
        return None
    unverified = _unverified_urls(cluster, step)
    if not unverified:
        return None
    reasons = "; ".join(f"{url} {reason}" for url, reason in unverified.items())
    return Refusal(
        codes.PEER_URL_UNREACHABLE,
        f"cannot {step} to {', '.join(step.peer_urls)}: {reasons}",
        _unverified_remedy(cluster, target, unverified),
        before=quorum_of(cluster),
    )


def _unverified_remedy(cluster: Cluster, target: Member, unverified: dict[str, str]) -> Text:
    """Returns the next step for what a probe found at an unverified URL, or else general advice."""
    for probe in cluster.probes:
        if probe.url in unverified:
            remedy = move_remedy(target, probe)
            if remedy:
                return remedy
    return in_order(
        Advice(
            "To add another member, give it a unique name. "
            f"To move {target.label}, configure it to listen on the new address as well (listen-peer-urls).",
            f"Check etcd_cluster_address and etcd_cluster_peer_urls of {target.label}, and that the other hosts "
            "can reach its peer port.",
        ),
        advise(
            "If its host was replaced, remove the old member first ({}), and add the new one.", terms.removal(target)
        ),
    )


def update_keeps_quorum(cluster: Cluster, step: Step, target: Member) -> Refusal | None:
    """Refuses an update after which the healthy members would not be a quorum.

    A voting member with an unverified new address counts as down, unless it is the only one.
    """
    before = quorum_of(cluster)
    is_healthy_voter = target.is_voter and is_healthy(cluster, target)
    if is_healthy_voter and before.voters > 1 and _unverified_urls(cluster, step):
        after = Quorum(before.voters, before.healthy - 1)
        reason = "a voting member with an unverified address counts as down"
    else:
        after = Quorum(before.voters, before.healthy)
        reason = ""
    if after.holds:
        return None
    return would_lose_quorum(
        cluster,
        step,
        after,
        why=reason,
        otherwise=f"Configure {target.label} to listen on the new address first.",
    )


def _unverified_urls(cluster: Cluster, step: Step) -> dict[str, str]:
    """Maps each unverified new peer URL to the reason.

    A partly verified URL counts as unverified if another member's URL could be fully verified.
    """
    fully_verified = {probe.url for probe in cluster.probes if probe.reachable and not probe.reason}
    is_baseline_verified = any(url not in step.peer_urls for url in fully_verified)
    verified = {probe.url for probe in cluster.probes if probe.reachable}
    if is_baseline_verified:
        verified = fully_verified
    reasons = {probe.url: probe.reason for probe in cluster.probes}
    return {url: reasons.get(url, "was not probed") for url in step.peer_urls if url not in verified}
