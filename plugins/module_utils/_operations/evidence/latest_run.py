# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads what the log says about a member's present state, as opposed to earlier runs of its process."""

from __future__ import annotations

import time
import typing as t

from ..._core.service.etcd_log import Failure, current_complaints, last_failure
from ..host.programs import Runner
from ..host.restart_loop import SETTLED_SECONDS, survives
from ..host.service import Service
from . import logs, process

# etcd repeats its warning about the clocks every 30 s.
_RECENT_SECONDS = 45.0
# For an exit to reach the journal.
_JOURNAL_SECONDS = 0.2


class LatestRun(t.NamedTuple):
    """What a member's log says about the latest run of its process.

    `is_settled` means that the process has run too long to be part of a restart loop. Only then does it have
    `complaints`, which are its recent warnings. `earlier_reason` is the cause of a failure that no longer counts.
    """

    is_settled: bool = False
    complaints: t.Sequence[str] = ()
    failure: Failure = Failure()
    earlier_reason: str = ""


def of_stopped(run: Runner, request: t.Mapping[str, t.Any], service: Service, data_written: float) -> LatestRun:
    """Returns the last failure in a stopped member's log. `data_written` is when its data was last modified.

    If the unit is inactive, and a reboot or a write has followed the failure, it is reported only as `earlier_reason`.
    """
    failure = last_failure(logs.member_log(run, request))
    # In any other state, systemd itself shows that the unit has failed or is being started, whatever the clock says.
    if service.state == "inactive" and failure.is_superseded(process.boot_time(), data_written):
        return LatestRun(earlier_reason=failure.reason)
    return LatestRun(failure=failure)


def of_running(run: Runner, request: t.Mapping[str, t.Any], service: Service, age: float) -> LatestRun:
    """Returns a running member's recent warnings or, if it is in a restart loop, its failure.

    `age` is that of the process in seconds, or 0 if the process is unknown.
    """
    if not age or age >= SETTLED_SECONDS:
        return _of_settled(run, request, service, age)
    if not last_failure(logs.member_log(run, request)).reason:
        return LatestRun()
    # Only its outcome shows whether a retry fails too, so wait for it.
    if survives(service.pid, SETTLED_SECONDS - age):
        return _of_settled(run, request, service, SETTLED_SECONDS)
    time.sleep(_JOURNAL_SECONDS)
    return LatestRun(failure=last_failure(logs.member_log(run, request)))


def _of_settled(run: Runner, request: t.Mapping[str, t.Any], service: Service, age: float) -> LatestRun:
    """Returns the recent warnings of a member that is not in a restart loop, and has run for `age` seconds."""
    seconds = min(age or _RECENT_SECONDS, _RECENT_SECONDS)
    if service.state == "activating":
        # A member that is still starting may have logged the reason only once.
        seconds = age
    return LatestRun(is_settled=True, complaints=current_complaints(logs.member_log(run, request, seconds)))
