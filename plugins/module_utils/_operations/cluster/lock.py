# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Serializes membership changes across forks and controllers.

etcd drops a concurrent membership change and lets the call hang (raft.go: "ignoring conf change"). The lock is a lease
with a well-known ID. The grant is linearizable, a second grant fails while the lease exists, the lease expires if its
holder dies, and no key or revision changes (etcd server/lease/lessor.go Grant).
"""

from __future__ import annotations

import typing as t

from ..._client import errors
from ..._client.errors import EtcdError
from ..._core.refusals.advice import Advice
from ..._core.refusals.server import lock_taken_refusal

if t.TYPE_CHECKING:
    from ..._client.endpoint import Endpoint
    from ..._core.state.model import Cluster
    from .waiting import Waiter

LEASE_ID = int.from_bytes(b"qrm.etcd", "big")

# The TTL in request timeouts: two observations or changes, plus one spare. A killed run delays the next one by this
# long.
LEASE_REQUESTS = 3
_MIN_TTL_SECONDS = 5
# Fail after this many consecutive grants with a lost response.
MAX_UNCERTAIN_GRANTS = 3
# If the lock expires during this many consecutive observations, the cluster is too slow to change safely.
_MAX_EXPIRIES = 8
_SLOW_CLUSTER_NEXT_STEP = "Investigate the unresponsive members, then retry" + Advice(
    " with only the endpoints that respond.", "."
)


class MembershipLock:
    """A cluster-wide lock for membership changes, held as an etcd lease with a fixed ID.

    `clock` is monotonic, in seconds. `extra_seconds` extends the TTL for changes that outlast a request timeout.
    `is_unavailable` means that an alarm blocks lease grants, so changes proceed without the lock.
    """

    def __init__(self, clock: t.Callable[[], float], request_timeout: float, extra_seconds: float = 0.0) -> None:
        self._clock = clock
        self._ttl = max(int(LEASE_REQUESTS * request_timeout + extra_seconds), _MIN_TTL_SECONDS)
        self._request_timeout = request_timeout
        self._granted_at: float | None = None
        self._uncertain_grants = 0
        self._unused_grants = 0
        self._was_locked_out = False
        self.is_unavailable = False

    @property
    def is_held(self) -> bool:
        """Whether the lock's lease has enough time left for one more change. Also true if an alarm prevents locking."""
        return self.is_unavailable or self._seconds_left() > self._request_timeout

    @property
    def may_be_our_own(self) -> bool:
        """Whether this run may own the lock's lease through a grant with a lost response. It stays until it expires."""
        return self._uncertain_grants > 0

    def ensure(self, endpoint: Endpoint | None, cluster: Cluster, waiter: Waiter) -> bool:
        """Returns whether the lock was already held, and otherwise tries to acquire it. Raises Refused, EtcdError.

        After False, the caller must observe again, because another run may have changed the cluster.
        """
        if self.is_held:
            self._unused_grants = 0
            return True
        if self._unused_grants >= _MAX_EXPIRIES:
            message = f"the membership lock expired {_MAX_EXPIRIES} times while the cluster was queried"
            raise EtcdError(errors.TIMEOUT, message, next_step=_SLOW_CLUSTER_NEXT_STEP)
        if endpoint is not None and not self.acquire(endpoint):
            self._was_locked_out = True
            waiter.wait_out(lock_taken_refusal(cluster, self.may_be_our_own), cluster)
        elif self._was_locked_out:
            # Time spent waiting for the lock does not count towards the limit for later rejections.
            self._was_locked_out = False
            waiter.record_progress()
        return False

    def acquire(self, endpoint: Endpoint) -> bool:
        """Tries to take the lock. Returns False if another run holds it or the outcome is unknown. Raises EtcdError."""
        self.release(endpoint)
        if not self._grant(endpoint):
            return False
        self._unused_grants += 1
        return True

    def renew(self, endpoint: Endpoint) -> None:
        """Reacquires the lock if the remaining TTL is too short for one observation and one change.

        Once `is_held` is false, the lease is indistinguishable from another run's, and this run would have to wait for
        it.
        """
        if self.is_held and not self.is_unavailable and self._seconds_left() <= 2 * self._request_timeout:
            self.release(endpoint)
            self._grant(endpoint)

    def _seconds_left(self) -> float:
        """Returns the seconds until this run's lease on the lock expires, or 0 if it has none."""
        return 0.0 if self._granted_at is None else self._granted_at + self._ttl - self._clock()

    def _grant(self, endpoint: Endpoint) -> bool:
        """Requests the lock's lease, and returns whether the membership may now be changed."""
        requested_at = self._clock()
        try:
            endpoint.lease_grant(LEASE_ID, self._ttl)
        except EtcdError as error:
            return self._handle_grant_error(error)
        self._granted_at = requested_at
        self._uncertain_grants = 0
        return True

    def _handle_grant_error(self, error: EtcdError) -> bool:
        """Returns whether the membership may change although the lock's lease was not granted.

        Raises the error if a retry cannot help.
        """
        if error.code in (errors.NO_SPACE, errors.CORRUPT_CLUSTER):
            # These alarms block lease grants, but the membership may still have to change. Raft itself accepts only one
            # change at a time.
            self.is_unavailable = True
            return True
        if error.code in errors.UNCERTAIN:
            self._uncertain_grants += 1
            if self._uncertain_grants < MAX_UNCERTAIN_GRANTS:
                return False
        elif error.code == errors.LEASE_EXISTS:
            return False
        raise error

    def release(self, endpoint: Endpoint | None) -> None:
        """Releases the lock if this run still holds it. Errors are ignored, because the lease expires anyway."""
        is_ours = self.is_held and not self.is_unavailable
        self._granted_at = None
        if not is_ours or endpoint is None:
            return
        try:
            endpoint.lease_revoke(LEASE_ID)
        except EtcdError:
            return
