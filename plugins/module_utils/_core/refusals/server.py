# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refusals for requests that etcd rejected or that another run is blocking."""

from __future__ import annotations

import typing as t

from ..state.model import Cluster, EndpointHealth
from ..state.projection import project
from ..state.quorum import Quorum, quorum_of
from ..state.steps import Step
from . import refusal as codes
from . import terms
from .advice import Advice, Text, advise
from .refusal import Refusal


def unsettled(step: Step, cluster: Cluster, server_error: str) -> Refusal:
    """etcd server/etcdserver/server.go, mayAddMember and mayRemoveMember: ErrUnhealthy."""
    return Refusal(
        codes.CLUSTER_UNSETTLED,
        f"cannot {step}: etcd returned {server_error!r} because its voting members have not all been connected to "
        "each other for 5 s",
        "If this persists, check the network between the peer URLs. Start or remove any voting member that is down.",
        before=quorum_of(cluster),
    )


def not_enough_started(step: Step, cluster: Cluster, server_error: str) -> Refusal:
    """etcd server/etcdserver/server.go, mayAddMember: ErrNotEnoughStartedMembers."""
    return Refusal(
        codes.WOULD_LOSE_QUORUM,
        f"cannot {step}: etcd returned {server_error!r}",
        "Start or remove the unstarted members first.",
        before=quorum_of(cluster),
        after=quorum_of(project(cluster, step)),
    )


def not_a_learner(step: Step, cluster: Cluster, server_error: str) -> Refusal:
    """etcd server/etcdserver/api/membership/cluster.go, ErrMemberNotLearner: raft and the record disagree."""
    return Refusal(
        codes.NOT_A_LEARNER,
        f"cannot {step}: etcd returned {server_error!r}, although the member list shows a learner",
        "The member list and raft disagree (etcd issue 21694). Remove the member and add it again with an empty data "
        "directory.",
        before=quorum_of(cluster),
    )


def locked(cluster: Cluster, may_be_our_own: bool) -> Refusal:
    holder = "a request from this run whose response was lost, or another run," if may_be_our_own else "another run"
    return Refusal(
        codes.CLUSTER_UNSETTLED,
        f"{holder} is changing the membership of this cluster",
        "Wait for it to finish. If it was killed, its lock expires within seconds.",
        before=quorum_of(cluster),
    )


def login_unavailable(healths: t.Sequence[EndpointHealth]) -> Refusal:
    """Authentication is enabled, and no member issues a token.

    Issuing a token requires quorum, and listing the members requires a token. The cluster size is therefore the member
    count that the endpoints report, or else the number of endpoints.
    """
    known = max((health.known_members for health in healths), default=0) or len(healths)
    responding = [health for health in healths if not health.query_error]
    quorum = Quorum(known, sum(1 for health in responding if not health.unhealthy_reason))
    details = "; ".join(_describe_health(health) for health in healths)
    if quorum.holds:
        return Refusal(
            codes.CLUSTER_UNSETTLED,
            f"no member issued an authentication token in time, although {quorum.healthy} of {known} members are "
            f"healthy and {quorum.size} are needed ({details})",
            advise("Retry. If this persists, the members are overloaded: raise {}.", terms.option("request_timeout")),
            before=quorum,
        )
    # The endpoints may be only some of the members.
    is_counted = any(health.known_members for health in healths)
    count = f"{known} members respond, {quorum.size} are needed" if is_counted else f"{known} endpoints respond"
    return Refusal(
        codes.NO_QUORUM,
        f"cannot authenticate without quorum: {len(responding)} of {count} ({details})",
        Advice("If a voting member was just added, start it with the settings that etcdctl member add printed. ", "")
        + terms.RESTORE_QUORUM,
        before=quorum,
    )


def _describe_health(health: EndpointHealth) -> str:
    if health.query_error:
        return health.query_error
    checks = f"failed check {', '.join(health.failed_checks)}" if health.failed_checks else ""
    release = f"etcd {health.version}" if health.version else "unknown version"
    return f"{health.url} responds ({', '.join(part for part in (release, health.unhealthy_reason, checks) if part)})"


def stopped_responding(cluster: Cluster, message: str, next_step: Text) -> Refusal:
    """The cluster responded earlier in this run but no longer does."""
    return Refusal(codes.NO_QUORUM, message, next_step, before=quorum_of(cluster))
