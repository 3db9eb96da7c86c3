# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Waits for a cluster that responds, or that can accept a change."""

from __future__ import annotations

import typing as t

from ..._client.errors import UNCERTAIN, EtcdError
from ..._core.refusals.preconditions import check_changeable
from .exceptions import Refused
from .observe import observe
from .waiting import ELECTION_WAIT_SECONDS, UNKNOWN_CLUSTER, Waiter

if t.TYPE_CHECKING:
    from ..._core.state.model import Cluster
    from .endpoint_pool import EndpointPool


def observe_changeable(
    pool: EndpointPool, waiter: Waiter, on_seen: t.Callable[[Cluster], None] | None = None
) -> Cluster:
    """Waits until the endpoints show a single cluster with quorum, and returns its state.

    `on_seen` is called with each observation. Raises Refused and EtcdError.
    """
    cluster = UNKNOWN_CLUSTER
    while True:
        try:
            cluster = observe(pool)
        except Refused as refused:
            waiter.wait_out(refused.refusal, cluster)
            continue
        if on_seen:
            on_seen(cluster)
        refusal = check_changeable(cluster)
        if refusal is None:
            return cluster
        waiter.wait_out(refusal, cluster)


def observe_with_retry(observer: t.Callable[[], Cluster], waiter: Waiter, latest: Cluster | None) -> Cluster:
    """Returns the cluster's state. Raises Refused and EtcdError.

    If the cluster has stopped responding since the `latest` observation, retries for as long as an election takes.
    """
    while True:
        try:
            return observer()
        except Refused as refused:
            waiter.wait_out(refused.refusal, latest or UNKNOWN_CLUSTER)
        except EtcdError as error:
            if latest is None or error.code not in UNCERTAIN:
                raise
            # Imported lazily: the modules for users and roles also import this file, and never need it.
            from ..._core.refusals.server import stopped_responding  # pylint: disable=import-outside-toplevel

            unreachable = stopped_responding(latest, error.message, error.next_step)
            waiter.wait_out(unreachable, latest, limit=ELECTION_WAIT_SECONDS)
