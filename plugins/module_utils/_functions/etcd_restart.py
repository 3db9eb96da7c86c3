# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_restart: restarts a member without losing quorum."""

from __future__ import annotations

import contextlib
import typing as t

from .._client.errors import EtcdError
from .._core.member.identity import Identity
from .._core.member.plan import STOPPABLE, Goal
from .._operations.cluster.endpoint_pool import EndpointPool
from .._operations.cluster.exceptions import ApplyFailed
from .._operations.data.data_dir import inspect_data_dir
from .._operations.host.programs import run_in_task
from .._operations.member.restart import Timeouts, require_startable, restart, roll_back, running_directories
from .._operations.service.activation import Activation
from .._operations.service.dependents import start_dependents
from .._operations.service.staged_files import STAGED, Change
from .._operations.service.supervisor import supervisor_of
from .change_access import locked_change, require_lease
from .connection import connection_of
from .outcome import MemberOutcome, outcome_data

if t.TYPE_CHECKING:
    from .._core.records.connection import ConnectionOptions
    from .._core.state.model import Member


class RestartResult(MemberOutcome):
    """The result of etcd_restart."""

    # The member's etcd version after the restart; None if its return was not awaited.
    version: str | None
    # The duration of the restart of the service; None in check mode.
    seconds: float | None


def restart_member(
    *,
    connection: ConnectionOptions,
    name: str,
    service: str = "etcd",
    manifest: str = "",
    data_dir: str = "",
    wait_for_return: bool = True,
    run_id: str = "",
    change_record: str = "",
    accept: t.Sequence[str] = (),
    wait_timeout: float = 120.0,
    stall_timeout: float = 60.0,
    check_mode: bool = False,
) -> RestartResult:
    """Restarts this host's member once it can stop safely, and waits for its return if requested.

    The staged files of `change_record` are activated for the restart, and rolled back if it fails.
    Raises ApplyFailed, EtcdError, Failed, InvalidEndpoint, Refused.
    """
    timeouts = Timeouts(wait_timeout, stall_timeout)
    directories = _member_directories(service, manifest, data_dir)
    goal = _stoppable_goal(name, accept, directories)
    require_startable(name, *directories, accept)
    with EndpointPool(connection_of(connection)) as pool, contextlib.ExitStack() as stack:
        # An empty change, until the member may stop and the recorded change is opened.
        change = Change("", service)

        def activation() -> Activation:
            return Activation(run_in_task, change, wait_timeout)

        def restart_own_unit(member: Member) -> None:
            """Activates any staged files, restarts the unit or static pod, and verifies that etcd has started."""
            nonlocal change
            # etcd may have taken a snapshot during the wait, even because of its requests.
            require_startable(name, *directories, accept)
            if run_id:
                require_lease(service, run_id)
            if change_record:
                change = stack.enter_context(locked_change(change_record, service, wait_timeout))
            activation().activate(member.peer_urls)
            supervisor_of(run_in_task, service, manifest, data_dir).restart(wait_timeout)
            activation().verify_start()

        try:
            outcome, seconds = restart(pool, goal, restart_own_unit, wait_for_return, timeouts, check_mode)
        except ApplyFailed as stop:
            if change.phase != STAGED:
                stop.cause = roll_back(pool, goal, stop, activation(), timeouts)
                with contextlib.suppress(EtcdError):
                    start_dependents(run_in_task, service, wait_timeout)
            raise
        if wait_for_return:
            change.commit()
    # Before the next member stops, so that its dependents are not down on two hosts at once.
    if wait_for_return and not check_mode and not manifest:
        start_dependents(run_in_task, service, wait_timeout)
    member = outcome.target
    status = None
    if member and wait_for_return and not check_mode:
        status = outcome.after.status_of(member.member_id)
    version = status.version if status else None
    return {**outcome_data(outcome, check_mode), "version": version, "seconds": seconds}


def _member_directories(service: str, manifest: str, data_dir: str) -> tuple[str, str]:
    """Returns the data directory and any separate WAL directory of this host's member. Each is empty if unknown."""
    running_dir, wal_dir = ("", "") if manifest else running_directories(run_in_task, service)
    if data_dir and (not running_dir or inspect_data_dir(data_dir).member_id):
        return data_dir, ""
    return running_dir, wal_dir


def _stoppable_goal(name: str, accept: t.Sequence[str], directories: tuple[str, str]) -> Goal:
    """Returns the goal that the named member can stop safely, with the ID of this host's member, or 0 if unknown."""
    member_id = inspect_data_dir(*directories).member_id if directories[0] else 0
    return Goal(STOPPABLE, Identity(name), accept=frozenset(accept), local_member_id=member_id)
