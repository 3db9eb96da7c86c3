# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Renews the lease file that reserves this host for a playbook run, while one long task is in progress."""

from __future__ import annotations

import contextlib
import threading

from ..._core.deploy import run_lease
from ..._core.deploy.run_lease import Instant, Lease
from ..._core.refusals.refusal import LEASE_LOST, Refusal
from ..cluster.exceptions import Refused
from .lease_file import Decision, LeaseProblem, update_lease

_RENEWALS_PER_TTL = 6


class LeaseRenewal:
    """A context manager whose thread renews the lease that keeps other playbook runs off this host.

    Raises Refused on entry if the run does not hold the lease.
    """

    def __init__(self, directory: str, name: str, run_id: str) -> None:
        self._directory = directory
        self._name = name
        self._run_id = run_id
        self._done = threading.Event()

    def __enter__(self) -> LeaseRenewal:
        self._thread = threading.Thread(target=self._renew_until_done, args=(self.require().ttl,), daemon=True)
        self._thread.start()
        return self

    def __exit__(self, *_reason: object) -> None:
        self._done.set()
        self._thread.join()

    def require(self) -> Lease:
        """Renews the lease now, and returns it. Raises Refused if the run does not hold it or cannot renew it."""
        try:
            decision = update_lease(self._directory, self._name, self._renew_if_held)
        except LeaseProblem as problem:
            raise Refused(problem.refusal._replace(code=LEASE_LOST)) from None
        if isinstance(decision, Lease):
            return decision
        message = f"this run does not hold the lease {self._name} on this host"
        raise Refused(decision or Refusal(LEASE_LOST, message, "Run the playbook again."))

    def _renew_if_held(self, lease: Lease | None, now: Instant) -> Decision:
        """Returns the renewed lease if this run still holds it; otherwise a refusal or None."""
        refusal = run_lease.check_still_held(lease, self._run_id)
        if refusal or lease is None or lease.is_released:
            return refusal
        return run_lease.renew(lease, lease.holder, lease.ttl, now)

    def _renew_until_done(self, ttl: float) -> None:
        while not self._done.wait(ttl / _RENEWALS_PER_TTL):
            # The task calls require() before its next step, which reports a lasting problem.
            with contextlib.suppress(Refused):
                self.require()
