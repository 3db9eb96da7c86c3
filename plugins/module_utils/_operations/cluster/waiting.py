# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Waits for transient refusals to clear, with backoff, progress tracking and timeouts."""

from __future__ import annotations

import typing as t

from ..._core.refusals import refusal as codes
from ..._core.refusals.refusal import Refusal, Stall
from ..._core.state.model import Cluster
from ..._core.state.quorum import is_settled
from .exceptions import Refused, Wait

if t.TYPE_CHECKING:
    from ..._core.member.learner_progress import Watch

# Three default election timeouts plus a margin, which is enough for any election that can succeed.
ELECTION_WAIT_SECONDS = 5.0
# etcd rejects changes until its peer streams are 5 s old (etcdserver.HealthInterval). After three times that, the
# condition is not transient.
SETTLE_TIMEOUT_SECONDS = 15.0
# A placeholder until the cluster has been observed.
UNKNOWN_CLUSTER = Cluster(0, ())
_SHORTEST_PAUSE = 0.1
_LONGEST_PAUSE = 0.5
# A pause is this fraction of the time waited so far, which limits how much longer than necessary a wait takes.
_PAUSE_FRACTION = 0.04

_LEARNER_CODES = (codes.LEARNER_NOT_STARTED, codes.LEARNER_NOT_LIVE, codes.LEARNER_NOT_READY)


class Clock(t.Protocol):
    """The subset of the `time` module that waiting needs."""

    def monotonic(self) -> float: ...

    def sleep(self, seconds: float) -> None: ...


class Waiter:
    """The retry timer of one operation, which pauses after each temporary refusal and decides when to give up.

    `wait_timeout` limits the run, excluding long steps. `stall_timeout` limits how long a learner may make no progress.
    Both are in seconds.
    """

    def __init__(self, clock: Clock, wait_timeout: float, stall_timeout: float) -> None:
        self._clock = clock
        self._wait_timeout = wait_timeout
        self._stall_timeout = stall_timeout
        self._started = clock.monotonic()
        self._counted_until = self._started
        self._code = ""
        self._code_since = self._started
        self._policy = ""
        self._policy_since = self._started
        self._watch: Watch | None = None
        self._stall: Stall | None = None
        self._stall_since = self._started
        self.waits: list[Wait] = []

    def wait_out(self, refusal: Refusal, cluster: Cluster, learner_id: int = 0, limit: float | None = None) -> None:
        """Pauses briefly if the refusal may still clear; otherwise raises Refused.

        `limit` is a timeout in seconds for this refusal. `wait_timeout` still applies.
        """
        now = self._clock.monotonic()
        self._record_wait(refusal, now)
        if learner_id and refusal.code in _LEARNER_CODES:
            self._watch_progress(refusal, cluster, learner_id, now)
        elapsed = now - self._code_since
        is_over_limit = now - self._policy_since >= self._limit_of(refusal, cluster, limit)
        is_over = is_over_limit or now - self._started >= self._wait_timeout
        if (self._has_stalled(refusal.stall, now) or is_over) and elapsed >= refusal.min_wait:
            raise Refused(self._with_duration(refusal, elapsed))
        self._clock.sleep(min(max(elapsed * _PAUSE_FRACTION, _SHORTEST_PAUSE), _LONGEST_PAUSE))

    def record_progress(self, since: float | None = None) -> None:
        """Records that the operation has advanced, so that the next refusal begins a new wait.

        `since` is the start time of a long step, which is excluded from `wait_timeout`. Overlapping periods count once.
        """
        if since is not None:
            now = self._clock.monotonic()
            self._started += now - max(since, self._counted_until)
            self._counted_until = now
        self._code = ""

    def _limit_of(self, refusal: Refusal, cluster: Cluster, limit: float | None) -> float:
        """Returns how many seconds to wait for this refusal to clear. `limit` overrides its retry policy."""
        if limit is not None:
            return limit
        if refusal.retry_policy == codes.FINAL:
            if refusal.final or is_settled(cluster):
                return 0.0
            # During an election, members briefly appear unhealthy.
            return ELECTION_WAIT_SECONDS
        if refusal.code == codes.PEER_URL_UNREACHABLE:
            return self._stall_timeout
        if refusal.retry_policy == codes.ELECTION:
            return ELECTION_WAIT_SECONDS
        return self._wait_timeout

    def _has_stalled(self, stall: Stall | None, now: float) -> bool:
        """Returns whether the awaited state has been unchanged for `stall.seconds`. A change restarts the timer."""
        if stall != self._stall:
            self._stall = stall
            self._stall_since = now
        return stall is not None and now - self._stall_since >= stall.seconds

    def _record_wait(self, refusal: Refusal, now: float) -> None:
        """Updates the last entry of `waits`. A new refusal code begins a new entry, and resets the backoff."""
        if refusal.code != self._code or refusal.retry_policy != self._policy:
            # Each policy has its own limit: the election after a member's slow first start still gets its time.
            self._policy = refusal.retry_policy
            self._policy_since = now
        if refusal.code != self._code:
            if self._code not in _LEARNER_CODES:
                self._watch = None
            self._code = refusal.code
            self._code_since = now
            self.waits.append(Wait(refusal.code, refusal.message, 0.0))
        self.waits[-1] = Wait(refusal.code, refusal.message, round(now - self._code_since, 2))

    def _watch_progress(self, refusal: Refusal, cluster: Cluster, learner_id: int, now: float) -> None:
        """Records how far the learner has caught up, and raises Refused if it has stalled."""
        # Imported lazily: only a promotion needs it.
        from ..._core.member import learner_progress  # pylint: disable=import-outside-toplevel

        watch = learner_progress.updated(self._watch or learner_progress.Watch(now), cluster, learner_id, now)
        self._watch = watch
        if not learner_progress.is_stalled(watch, cluster, learner_id, now, self._stall_timeout):
            return
        # A learner that has never started may still be started.
        if refusal.code != codes.LEARNER_NOT_STARTED:
            stalled = learner_progress.stalled_refusal(refusal, watch, cluster, learner_id, now)
            raise Refused(self._with_duration(stalled, now - self._code_since))

    @staticmethod
    def _with_duration(refusal: Refusal, seconds: float) -> Refusal:
        """Returns the refusal with the time waited appended to its message, if that was at least a second."""
        if seconds < 1:
            return refusal
        return refusal._replace(message=f"{refusal.message}; waited {seconds:.0f} s for that to change")
