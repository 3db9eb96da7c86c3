# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Authentication, and the clients in etcd_cluster_clients, whose hosts need not be in the play."""

from __future__ import annotations

from ...module_utils._core.options.clients import passwords
from ...module_utils._core.role.clients import client_checks, clients
from ...module_utils._core.role.run.conditions import authenticates
from .._action import Result
from .._scope import CLIENT, CONTROLLER, MOVE_QUERY_HOST, QUERY_HOST, reads, writes
from .._step import Call, Step


def authentication(step: Step) -> Call:
    options = step.run.options
    args = {
        "root_password": step.run.root_password,
        "accept": options["accept"],
        "wait_timeout": options["wait_timeout"],
    }
    return step.etcd("etcd_authentication", **args)


@writes(QUERY_HOST)
def enable_authentication(step: Step) -> Result:
    """After the moves, so that no member joins while users and roles are incomplete."""
    step.when(authenticates(step.run) and not step.run.check_mode, "etcd_cluster_root_password is set")
    return step.call(authentication(step))


def account_calls(step: Step) -> list[Call]:
    accounts, calls = clients.client_accounts(step.run), []
    for one in accounts:
        calls.append(step.etcd("etcd_role", name=one["name"], permissions=one["permissions"]))
    for name, password in ((one["name"], passwords(step.run.raw_clients)[one["name"]]) for one in accounts):
        # Roles that an administrator has granted stay.
        args = {"user_password": password or None, "no_password": not password, "roles": [name], "append": True}
        calls.append(step.etcd("etcd_user", name=name, **args))
    return calls


@writes(QUERY_HOST)
def create_accounts(step: Step) -> Result:
    step.when(clients.client_accounts(step.run) and not step.run.check_mode, "a client has prefixes")
    step.calls(*account_calls(step))
    return {}


@writes(MOVE_QUERY_HOST)
def before_update(step: Step) -> Result:
    """Clients that are moved to other endpoints are reloaded, and must then be able to log in."""
    run = step.run
    step.when(clients.is_draining(run) and not run.operation.removes_member, "endpoints are about to close")
    return create_accounts(step)


def _files(step: Step) -> Result:
    client = step.run.client
    shared = {name: client[name] for name in ("dest", "owner", "reload_command")}
    return {**shared, "manifest": client["manifest"] or None, **clients.client_request(step.run)}


@reads(CLIENT)
def inspect(step: Step, show: bool = False) -> Result:
    args = {**_files(step), "request_timeout": step.run.options["request_timeout"]}
    result = step.call(Call("client_files", {**args, "access": clients.access_request(step.run)}))
    step.changed &= show
    return result


@writes(CLIENT)
def update(step: Step) -> Result:
    client, request = step.run.client, _files(step)
    args = {
        **request,
        "certificate": None,
        "processes": {**request["processes"], "seconds": 0},
        "force_reload": client["force"],
        "health_command": client["health_command"],
        "wait_timeout": step.run.options["wait_timeout"],
    }
    return step.call(Call("client_files", args))


@reads(CONTROLLER)
def require_inspected(step: Step) -> Result:
    step.verify(client_checks.inspected_clients(step.run))
    return {}


@reads(CONTROLLER)
def require_updated(step: Step) -> Result:
    step.verify(client_checks.updated_clients(step.run))
    return {}


@reads(CONTROLLER)
def require_connected(step: Step) -> Result:
    step.verify(client_checks.inspected_clients(step.run))
    step.require(client_checks.connected_clients(step.run))
    return step.show(client_checks.client_notes(step.run))


@reads(QUERY_HOST)
def plan(step: Step) -> Result:
    """Stops before the cluster changes if the clients could not follow."""
    run = step.run
    step.verify(client_checks.inspected_clients(run))
    step.require(client_checks.client_preflight(run))
    if run.desired["read_only"] and run.desired["manages_authentication"] and run.plan["has_quorum"]:
        step.calls(*account_calls(step))
    return {"handover": clients.needs_handover(run)}


@reads(QUERY_HOST)
def find_work(step: Step) -> Result:
    """For a deployment that has no work on the members."""
    run = step.run
    step.when(clients.has_clients(run), "the role manages clients", keep={"has_work": False})
    step.verify(client_checks.inspected_clients(run))
    if not clients.clients_need_work(run):
        step.calls(*account_calls(step))
    has_work, step.changed = step.changed or clients.clients_need_work(run), False
    return {"has_work": has_work}
