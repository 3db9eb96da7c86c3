# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Safety checks for an update of peer URLs. Each returns a Refusal, or None if it passes."""

from __future__ import annotations

from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import Advice, advise, in_order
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


def new_peer_urls_reachable(cluster: Cluster, step: Step, target: Member) -> Refusal | None:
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


def update_keeps_quorum(cluster: Cluster, step: Step, target: Member) -> Refusal | None:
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
