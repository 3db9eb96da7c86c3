# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Waits for newly started members to respond."""

from __future__ import annotations

import time

from ..._client import errors
from ..._client.errors import EtcdError
from .endpoint_pool import EndpointPool
from .exceptions import Refused
from .observe import observe
from .waiting import Clock

_POLL_SECONDS = 0.25
# A starting member either does not listen yet, or accepts connections before it is ready.
_STARTING = frozenset((errors.CONNECTION_REFUSED, errors.TIMEOUT))


def wait_for_response(pool: EndpointPool, seconds: float, clock: Clock = time) -> None:
    """Waits until the cluster can be observed through one of the endpoints.

    After `seconds`, raises EtcdError, or Refused if login is impossible. Permanent errors are raised immediately.
    """
    deadline = clock.monotonic() + seconds
    while True:
        try:
            observe(pool)
            return
        except Refused:
            if clock.monotonic() >= deadline:
                raise
        except EtcdError as error:
            if error.code not in _STARTING:
                raise
            if clock.monotonic() >= deadline:
                raise EtcdError(
                    error.code,
                    f"{error.message}; waited {seconds:.0f} s for a member to respond",
                    error.endpoint,
                    next_step="Check the etcd log on the member's host (journalctl --unit etcd).",
                ) from error
        clock.sleep(_POLL_SECONDS)
