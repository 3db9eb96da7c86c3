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
from .._operations.member.restart import Timeouts, require_writable, restart, roll_back, running_directories
from .._operations.service.activation import Activation
from .._operations.service.dependents import start_dependents
from .._operations.service.staged_files import STAGED, Change
from .._operations.service.supervisor import supervisor_of
from .arguments import ACCEPT, CONNECTION, CONNECTION_TOGETHER, WAIT, connection_of
from .change_access import locked_change, require_lease
from .etcd_module import EtcdModule
from .outcome import outcome_data
from .results import Result, run_module

if t.TYPE_CHECKING:
    from ansible.module_utils.basic import AnsibleModule

    from .._core.state.model import Member


def main() -> None:
    module = EtcdModule(
        argument_spec={
            "name": {"type": "str", "required": True},
            "service": {"type": "str", "default": "etcd"},
            "manifest": {"type": "path"},
            "data_dir": {"type": "path"},
            "wait_for_return": {"type": "bool", "default": True},
            "run_id": {"type": "str"},
            "change_record": {"type": "path"},
            **ACCEPT,
            **CONNECTION,
            **WAIT,
        },
        required_together=CONNECTION_TOGETHER,
        required_by={"manifest": "data_dir"},
        supports_check_mode=True,
    )
    run_module(module, lambda: restart_member(module))


def restart_member(module: AnsibleModule) -> Result:
    """Restarts this host's member once it can stop safely, and waits for its return if requested.

    The staged files of `change_record` are activated for the restart, and rolled back if it fails.
    Raises ApplyFailed, EtcdError, InvalidEndpoint, Refused.
    """
    params = module.params
    unit = params["service"]
    timeouts = Timeouts(params["wait_timeout"], params["stall_timeout"])
    data_dir = params["data_dir"]
    awaits_return = params["wait_for_return"]
    check_mode = module.check_mode
    directories = _member_directories(params)
    goal = _stoppable_goal(params, directories)
    require_writable(params["name"], *directories, params["accept"])
    with EndpointPool(connection_of(params)) as pool, contextlib.ExitStack() as stack:
        # An empty change, until the member may stop and the recorded change is opened.
        change = Change("", unit)

        def activation() -> Activation:
            return Activation(run_in_task, change, timeouts.wait_timeout)

        def restart_own_unit(member: Member) -> None:
            """Activates any staged files, restarts the unit or static pod, and verifies that etcd has started."""
            nonlocal change
            if params["run_id"]:
                require_lease(module, unit)
            if params["change_record"]:
                change = stack.enter_context(locked_change(module, params["change_record"]))
            activation().activate(member.peer_urls)
            supervisor_of(run_in_task, unit, params["manifest"], data_dir).restart(timeouts.wait_timeout)
            activation().verify_start()

        try:
            outcome, seconds = restart(pool, goal, restart_own_unit, awaits_return, timeouts, check_mode)
        except ApplyFailed as stop:
            if change.phase != STAGED:
                stop.cause = roll_back(pool, goal, stop, activation(), timeouts)
                with contextlib.suppress(EtcdError):
                    start_dependents(run_in_task, unit, timeouts.wait_timeout)
            raise
        if awaits_return:
            change.commit()
    # Before the next member stops, so that its dependents are not down on two hosts at once.
    if awaits_return and not check_mode and not params["manifest"]:
        start_dependents(run_in_task, unit, timeouts.wait_timeout)
    member = outcome.target
    status = None
    if member and awaits_return and not check_mode:
        status = outcome.after.status_of(member.member_id)
    version = status.version if status else None
    return {**outcome_data(outcome, check_mode), "version": version, "seconds": seconds}


def _member_directories(params: t.Mapping[str, t.Any]) -> tuple[str, str]:
    """Returns the data directory and any separate WAL directory of this host's member. Each is empty if unknown."""
    data_dir, wal_dir = ("", "") if params["manifest"] else running_directories(run_in_task, params["service"])
    if params["data_dir"] and (not data_dir or inspect_data_dir(params["data_dir"]).member_id):
        return params["data_dir"], ""
    return data_dir, wal_dir


def _stoppable_goal(params: t.Mapping[str, t.Any], directories: tuple[str, str]) -> Goal:
    """Returns the goal that the named member can stop safely, with the ID of this host's member, or 0 if unknown."""
    member_id = inspect_data_dir(*directories).member_id if directories[0] else 0
    return Goal(STOPPABLE, Identity(params["name"]), accept=frozenset(params["accept"]), local_member_id=member_id)
