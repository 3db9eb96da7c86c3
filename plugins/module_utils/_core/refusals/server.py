# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refusals for requests that etcd rejected or that another run is blocking."""

from __future__ import annotations

import typing as t

from ..state.model import BROKEN, Cluster, EndpointHealth
from ..state.projection import project
from ..state.quorum import Quorum, quorum_of
from ..state.steps import Step
from . import refusal as codes
from . import terms
from .advice import Advice, Text, advise
from .quorum import join_labels
from .refusal import Refusal


def unsettled_refusal(step: Step, cluster: Cluster, server_error: str) -> Refusal:
    """Returns the refusal for a membership change that etcd has rejected with "unhealthy cluster".

    See ErrUnhealthy in etcd's server/etcdserver/server.go, mayAddMember and mayRemoveMember.
    """
    return Refusal(
        codes.CLUSTER_UNSETTLED,
        f"cannot {step}: etcd returned {server_error!r} because its voting members have not all been connected to "
        "each other for 5 s",
        "If this persists, check the network between the peer URLs. Start or remove any voting member that is down.",
        before=quorum_of(cluster),
    )


def with_inactive_peers_as_cause(cluster: Cluster, unsettled: Refusal) -> Refusal:
    """Returns an `unsettled_refusal` with a restart as its next step, if etcd is wrong about its connections.

    A late failure of an old connection marks a peer as inactive until one of the two members reconnects.
    """
    voter_ids = {voter.member_id for voter in cluster.voters}
    links = [link for link in cluster.links if {link.source_id, link.target_id} <= voter_ids]
    mistaken_ids = [link.source_id for link in links if link.has_wrong_gauge]
    if not mistaken_ids or any(link.state == BROKEN for link in links):
        return unsettled
    mistaken = [voter for voter in cluster.voters if voter.member_id in mistaken_ids]
    member = min(mistaken, key=lambda voter: (voter.member_id == cluster.leader_id, voter.name))
    variables = {"members": member.name}
    outage = ""
    if not quorum_of(cluster).fault_tolerance:
        variables["accept"] = codes.WOULD_LOSE_QUORUM
        outage = " Writes pause until it is back."
    restart = Advice("systemctl restart", terms.playbook("restart", **variables))
    return unsettled._replace(
        message=f"{unsettled.message}; the connections work, but are marked as inactive on {join_labels(mistaken)}",
        next_step=advise(
            "Restart {} ({}), which resets its connections, then run this again.{}", member.name, restart, outage
        ),
    )


def not_enough_started(step: Step, cluster: Cluster, server_error: str) -> Refusal:
    """Returns the refusal for a membership change that etcd has rejected because too few members have started.

    See ErrNotEnoughStartedMembers in etcd's server/etcdserver/server.go, mayAddMember.
    """
    return Refusal(
        codes.WOULD_LOSE_QUORUM,
        f"cannot {step}: etcd returned {server_error!r}",
        "Start or remove the unstarted members first.",
        before=quorum_of(cluster),
        after=quorum_of(project(cluster, step)),
    )


def not_a_learner(step: Step, cluster: Cluster, server_error: str) -> Refusal:
    """Returns the refusal for a promotion that etcd has rejected because Raft and the member list disagree.

    See ErrMemberNotLearner in etcd's server/etcdserver/api/membership/cluster.go.
    """
    return Refusal(
        codes.NOT_A_LEARNER,
        f"cannot {step}: etcd returned {server_error!r}, although the member list shows a learner",
        "The member list and raft disagree (etcd issue 21694). Remove the member and add it again with an empty data "
        "directory.",
        before=quorum_of(cluster),
    )


def lock_taken_refusal(cluster: Cluster, may_be_our_own: bool) -> Refusal:
    """Returns the refusal for a membership change while the lock that serializes such changes is taken."""
    holder = "a request from this run whose response was lost, or another run," if may_be_our_own else "another run"
    return Refusal(
        codes.CLUSTER_UNSETTLED,
        f"{holder} is changing the membership of this cluster",
        "Wait for it to finish. If it was killed, its lock expires within seconds.",
        before=quorum_of(cluster),
    )


def login_unavailable(healths: t.Sequence[EndpointHealth]) -> Refusal:
    """Returns the refusal for a cluster that requires a login, but in which no member issues a token."""
    # Issuing a token requires quorum, and listing the members requires a token. The cluster size is therefore the
    # member count that the endpoints report, or else the number of endpoints.
    cluster_size = max((health.known_members for health in healths), default=0) or len(healths)
    responding = [health for health in healths if not health.query_error]
    quorum = Quorum(cluster_size, sum(1 for health in responding if not health.unhealthy_reason))
    details = "; ".join(_describe_health(health) for health in healths)
    if quorum.holds:
        return Refusal(
            codes.CLUSTER_UNSETTLED,
            f"no member issued an authentication token in time, although {quorum.healthy} of {cluster_size} members "
            f"are healthy and {quorum.size} are needed ({details})",
            advise("Retry. If this persists, the members are overloaded: raise {}.", terms.option("request_timeout")),
            before=quorum,
        )
    if any(health.known_members for health in healths):
        total_text = f"{cluster_size} members respond, {quorum.size} are needed"
    else:
        # The endpoints may be only some of the members.
        total_text = f"{cluster_size} endpoints respond"
    return Refusal(
        codes.NO_QUORUM,
        f"cannot authenticate without quorum: {len(responding)} of {total_text} ({details})",
        Advice("If a voting member was just added, start it with the settings that etcdctl member add printed. ", "")
        + terms.RESTORE_QUORUM,
        before=quorum,
    )


def _describe_health(health: EndpointHealth) -> str:
    if health.query_error:
        return health.query_error
    release = f"etcd {health.version}" if health.version else "unknown version"
    details = [release]
    if health.unhealthy_reason:
        details.append(health.unhealthy_reason)
    if health.failed_checks:
        details.append(f"failed check {', '.join(health.failed_checks)}")
    return f"{health.url} responds ({', '.join(details)})"


def stopped_responding(cluster: Cluster, message: str, next_step: Text) -> Refusal:
    """Returns the refusal for a cluster that responded earlier in this run, but no longer does."""
    return Refusal(codes.NO_QUORUM, message, next_step, before=quorum_of(cluster))
