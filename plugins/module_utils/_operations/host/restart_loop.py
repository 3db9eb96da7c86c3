# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells a running etcd from an attempt to start it that is about to fail.

In a restart loop, a unit has a main process for a part of each cycle, even if its binary cannot be executed.
"""

from __future__ import annotations

import dataclasses
import time
import typing as t

from .proc import state_and_age
from .programs import Runner
from .service import Service, find_service

# A younger process may be the next attempt of a restart loop.
SETTLED_SECONDS = 10.0
# Most first attempts succeed, so they get only the time in which etcd reads its settings and opens its ports.
_FIRST_ATTEMPT_SECONDS = 1.0
_OBSERVED_ATTEMPTS = 2
_POLL_SECONDS = 0.05
_ZOMBIE = "Z"


def find_running_service(run: Runner, name: str) -> Service:
    """Returns the state of a systemd unit, without a PID unless its process outlives its start."""
    return settled(lambda: find_service(run, name))


def settled(find: t.Callable[[], Service]) -> Service:
    """Returns the state that `find` reports, without the PID of a young process that exits while this waits for it."""
    service = find()
    # The attempt after a failed one may succeed.
    for _attempt in range(_OBSERVED_ATTEMPTS):
        if not service.pid or outlives_start(service.pid, service):
            return service
        ended_pid = service.pid
        service = find()
        if service.pid == ended_pid and not state_and_age(ended_pid)[0]:
            # The process is hidden from this user.
            return service
    if not service.pid:
        return service
    return dataclasses.replace(service, pid=0, state="activating")


def outlives_start(pid: int, service: Service) -> bool:
    """Returns whether a process of the service exists. Waits for that of a recent start, which may still fail."""
    is_retry = service.property_value("NRestarts") not in ("", "0")
    is_ready = service.state == "active" and service.property_value("Type") == "notify"
    seconds = _FIRST_ATTEMPT_SECONDS
    if is_retry:
        seconds = SETTLED_SECONDS
    elif is_ready:
        seconds = 0.0
    return survives(pid, seconds - state_and_age(pid)[1])


def survives(pid: int, seconds: float) -> bool:
    """Waits up to `seconds` for a process to end, and returns whether it still exists."""
    deadline = time.monotonic() + seconds
    while state_and_age(pid)[0] not in ("", _ZOMBIE):
        if time.monotonic() >= deadline:
            return True
        time.sleep(_POLL_SECONDS)
    return False
