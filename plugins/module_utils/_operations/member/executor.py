# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Executes membership steps one at a time under the membership lock.

Separate from `apply`, because most tasks change nothing and each import slows down every task.
"""

from __future__ import annotations

import typing as t
from contextlib import suppress

from ..._client import errors
from ..._client.errors import EtcdError
from ..._core.refusals.server import with_inactive_peers_as_cause
from ..cluster.exceptions import Refused
from ..cluster.lock import MembershipLock
from ..cluster.observe import observe as observe_cluster
from .request import endpoint_for, request, wait_for_propagation
from .retries import Refuse, Replan, Retries, WaitFor

if t.TYPE_CHECKING:
    from ..._core.refusals.refusal import Refusal
    from ..._core.state.model import Cluster
    from ..._core.state.steps import Step
    from ..cluster.endpoint_pool import EndpointPool
    from ..cluster.waiting import Clock, Waiter


class Executor:
    """Holds the lock, sends requests and handles their failures.

    `observe` rereads the cluster. `wait_out` waits for a refusal to clear, with a timeout in seconds.
    """

    def __init__(
        self,
        pool: EndpointPool,
        waiter: Waiter,
        clock: Clock,
        observe: t.Callable[[], Cluster],
        wait_out: t.Callable[[Refusal, Cluster, float], None],
    ) -> None:
        self._pool = pool
        self._waiter = waiter
        self._clock = clock
        self._observe = observe
        self._wait_out = wait_out
        self._lock = MembershipLock(clock.monotonic, pool.connection.request_timeout)
        self._retries = Retries()

    def ensure_lock(self, cluster: Cluster) -> bool:
        """Returns whether the lock was already held. If it was not, the caller must observe the cluster again."""
        return self._lock.ensure(self._pool.voter_endpoint(cluster), cluster, self._waiter)

    def renew_lock(self, cluster: Cluster) -> None:
        """Extends the lock if a voting member responds."""
        endpoint = self._pool.voter_endpoint(cluster)
        if endpoint is not None:
            self._lock.renew(endpoint)

    def release_lock(self, cluster: Cluster) -> None:
        """Releases the lock if this run has it."""
        self._lock.release(self._pool.voter_endpoint(cluster))

    def find_applied(self, cluster: Cluster) -> Step | None:
        """Returns the unacknowledged step, if the cluster now shows its effect."""
        return self._retries.find_applied(cluster)

    def final_error(self, cause: Refused | EtcdError) -> Refused | EtcdError:
        """Returns the error to report, taking into account a request that got no response."""
        return self._retries.final_error(cause)

    def request(self, step: Step, cluster: Cluster) -> bool:
        """Sends the step, and returns whether etcd acknowledged it.

        After a failure, returns False if replanning may help, and raises Refused or EtcdError if it cannot.
        """
        endpoint = endpoint_for(self._pool, cluster, step, self._retries.rejections)
        if endpoint is None:
            raise EtcdError(errors.SERVER_ERROR, f"cannot {step}: no eligible voting member responds")
        self._retries.begin(step)
        try:
            request(endpoint, step)
        except EtcdError as error:
            self._handle_error(error, step, cluster)
            return False
        self._retries.acknowledged()
        return True

    def _handle_error(self, error: EtcdError, step: Step, cluster: Cluster) -> None:
        """Waits or raises, as the retry policy decides."""
        decision = self._retries.failed(error, step, cluster, self._observe)
        if isinstance(decision, WaitFor):
            self._wait_until_settled(decision, cluster)
        elif isinstance(decision, Replan):
            self._pool.record_result(error.endpoint, error)
            self._clock.sleep(decision.pause)
        elif isinstance(decision, Refuse):
            raise Refused(decision.refusal)
        else:
            raise decision.error

    def _wait_until_settled(self, decision: WaitFor, cluster: Cluster) -> None:
        """Waits after etcd has reported an unhealthy cluster. If that lasts, looks for the cause in the links."""
        try:
            self._wait_out(decision.refusal, cluster, decision.limit)
        except Refused as refused:
            with suppress(EtcdError, Refused):
                cluster = observe_cluster(self._pool, all_links=True)
            raise Refused(with_inactive_peers_as_cause(cluster, refused.refusal)) from refused

    def wait_for_propagation(self, step: Step, cluster: Cluster) -> str:
        """Waits until all members have applied the step. Returns a warning on timeout."""
        return wait_for_propagation(self._pool, cluster, step, self._clock)
