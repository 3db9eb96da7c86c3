# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures time in a WAL by the renewals of kube-controller-manager's lease, which do not depend on the load."""

from __future__ import annotations

from ..bursts import NEAR

# Deletions that are at most four seconds apart are near each other.
SECOND = NEAR / 4
_RENEWAL = 2 * SECOND
# After this many entries without a renewal, the entries are counted instead.
_MAX_SILENCE = 5000
_ENTRY = SECOND / 20


class Clock:
    """An estimate of the time in a WAL, from kube-controller-manager's lease renewals. One second is SECOND units."""

    def __init__(self) -> None:
        self._lease = b""
        self._renewal_time = 0.0
        self._counts_from = 0

    def renew(self, lease: bytes, entry: int) -> None:
        """Advances the clock by one renewal interval, for a put to the key `lease` in this Raft entry."""
        # Several Kubernetes clusters may share one etcd.
        if lease != self._lease and entry < self._counts_from:
            return
        self._lease = lease
        self._renewal_time = self.time_of(entry) + _RENEWAL
        self._counts_from = entry + _MAX_SILENCE

    def time_of(self, entry: int) -> float:
        """Returns the estimated time of a Raft entry, which must not precede the last lease renewal."""
        return self._renewal_time + _ENTRY * max(0, entry - self._counts_from)
