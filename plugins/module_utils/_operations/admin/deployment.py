# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Observes the cluster and plans a deployment, waiting for transient refusals to clear."""

from __future__ import annotations

import time
import typing as t
from dataclasses import dataclass

from ..._client import errors
from ..._client.errors import EtcdError
from ..._client.net.addresses import parse_endpoint
from ..._client.net.tcp import describe_connect_error, open_tcp
from ..._core.deploy.deployment import BOOTSTRAP, Deployment, Verdict
from ..._core.deploy.move import START
from ..._core.refusals.refusal import NO_QUORUM, WOULD_REPLACE_DATA, Refusal
from ..._core.state.model import REJECTIONS, Cluster
from ..cluster.endpoint_pool import EndpointPool
from ..cluster.exceptions import Refused
from ..cluster.observe import observe
from ..cluster.waiting import UNKNOWN_CLUSTER, Waiter

# Receives None if no cluster responds.
Planner = t.Callable[[t.Optional[Cluster]], Verdict]


@dataclass(frozen=True)
class Decision:
    """A deployment plan and the cluster that it is based on, which is None if no member responds.

    `rejection` is the error of members that run, but reject the login or the TLS handshake.
    """

    cluster: Cluster | None
    deployment: Deployment
    rejection: EtcdError | None = None


def decide_deployment(pool: EndpointPool, planner: Planner, wait_timeout: float) -> Decision:
    """Observes the cluster, and returns the deployment that `planner` derives from it.

    Waits up to `wait_timeout` seconds for a transient refusal to clear. Raises Refused, EtcdError, InvalidEndpoint.
    """
    waiter = Waiter(time, wait_timeout, wait_timeout)
    while True:
        try:
            cluster, error = _try_observe(pool)
        except Refused as refused:
            # A login needs quorum, which only the stopped members can restore.
            offline_plan = planner(None) if refused.refusal.code == NO_QUORUM else None
            if isinstance(offline_plan, Deployment) and {move.action for move in offline_plan.moves} == {START}:
                return Decision(None, offline_plan)
            waiter.wait_out(refused.refusal, UNKNOWN_CLUSTER)
            continue
        verdict = planner(cluster)
        if isinstance(verdict, Refusal):
            # An error other than a timeout is more specific than the refusal, and will persist. A restore
            # can do without the cluster.
            if error is not None and error.code != errors.TIMEOUT and verdict.code != WOULD_REPLACE_DATA:
                raise error
            waiter.wait_out(verdict, cluster or UNKNOWN_CLUSTER)
            continue
        if error is not None and any(move.action == BOOTSTRAP for move in verdict.moves):
            raise _bootstrap_ruled_out(error)
        if error is not None and error.code in REJECTIONS:
            return Decision(cluster, verdict, rejection=error)
        return Decision(cluster, verdict)


def _try_observe(pool: EndpointPool) -> tuple[Cluster | None, EtcdError | None]:
    """Returns the cluster's state and None, or None and the error. Both are None if certainly nothing listens."""
    try:
        return observe(pool), None
    except EtcdError as error:
        if error.code != errors.CONNECTION_REFUSED:
            return None, error
        reason = _why_member_may_exist(pool)
        if reason:
            return None, EtcdError(errors.CONNECTION_REFUSED, reason)
        return None, None


def _why_member_may_exist(pool: EndpointPool) -> str:
    """Returns why a member may exist although none responds. Empty if every endpoint refuses the connection."""
    for url in pool.given:
        address = parse_endpoint(url)
        try:
            open_tcp(address.host, address.port, time.monotonic() + pool.connection.request_timeout).close()
        except ConnectionRefusedError:
            continue
        except OSError as error:
            return f"{url} cannot be reached: {describe_connect_error(error, address.port)}"
        return f"{url} accepts connections but does not respond"
    return ""


def _bootstrap_ruled_out(error: EtcdError) -> EtcdError:
    """Returns a copy of a connection error that explains why it prevents the creation of a new cluster."""
    return EtcdError(
        error.code,
        f"{error.message}; a new cluster is only created if every endpoint refuses the connection",
        error.endpoint,
        error.server_message,
        next_step="Check what runs at these addresses, and whether this host can reach them. Firewalls must allow "
        "each host's client and peer ports (2379 and 2380 by default).",
    )
