# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The auth token that all connections to a cluster share during one module run."""

from __future__ import annotations

import threading
import time
import typing as t

from ..errors import EtcdError

# The fraction of the remaining time that a learner waits for a voter's token. The rest is left for the call itself, or
# for reporting the error.
_WAIT_FRACTION = 0.8
# The maximum time for raft to replicate a token to every live member: milliseconds, but longer on a busy host.
_REPLICATION_SECONDS = 1.0

LogIn = t.Callable[[float], str]
"""A function that fetches an auth token before a time.monotonic() deadline. Raises EtcdError."""


class Login:
    """The authentication state and the current token. Thread-safe.

    etcd issues tokens through raft, so a token is valid on every member. That includes learners, which cannot issue one
    (etcd server/etcdserver/api/v3rpc/interceptor.go: they serve only reads and the status). Snapshots contain no tokens
    (server/auth/simple_token.go keeps them in memory), so a member that caught up from a snapshot knows only the tokens
    issued after it.
    """

    def __init__(self) -> None:
        self._changed = threading.Condition()
        self._renewing = threading.Lock()
        self._voters: dict[str, LogIn] = {}
        self._token: str | None = None
        self._published_at = 0.0
        self.auth_disabled = False

    @property
    def token(self) -> str | None:
        return self._token

    def publish(self, token: str) -> None:
        """Stores a new token, and wakes the threads that are waiting for it."""
        with self._changed:
            self._token = token
            self._published_at = time.monotonic()
            self._changed.notify_all()

    def is_fresh(self, token: str | None) -> bool:
        """Returns whether the token is so new that a member may not have applied the Raft entry that issued it."""
        with self._changed:
            is_new = time.monotonic() - self._published_at < _REPLICATION_SECONDS
            return token is not None and token == self._token and is_new

    def add_voter(self, url: str, log_in: LogIn) -> None:
        """Registers a voter that can issue tokens. `log_in` fetches one over a separate connection."""
        with self._changed:
            self._voters.setdefault(url, log_in)

    def for_learner(self, refused: str | None, deadline: float) -> str | None:
        """Returns a voting member's token for a learner, which cannot issue tokens; None if there is none in time.

        If the learner has rejected the token `refused`, the result is a newer token, which all learners share.
        """
        if refused is not None and self._renewing.acquire(timeout=max(0.0, deadline - time.monotonic())):
            try:
                if self.token_other_than(refused) is None:
                    self._renew(deadline)
            finally:
                self._renewing.release()
        return self.token_other_than(refused, deadline)

    def _renew(self, deadline: float) -> None:
        """Tries each voter until one issues a token. Each attempt gets half of the remaining time."""
        with self._changed:
            voters = list(self._voters.items())
        for url, log_in in voters:
            now = time.monotonic()
            try:
                self.publish(log_in(now + (deadline - now) / 2))
                return
            except EtcdError:
                with self._changed:
                    self._voters.pop(url, None)

    def token_other_than(self, refused: str | None, deadline: float = 0.0) -> str | None:
        """Returns the shared token once it differs from `refused`, or None if it does not in time.

        Waits until shortly before the time.monotonic() deadline, and by default not at all.
        """
        seconds = max(0.0, deadline - time.monotonic()) * _WAIT_FRACTION
        with self._changed:
            self._changed.wait_for(lambda: self._token not in (None, refused), seconds)
            return self._token if self._token != refused else None
