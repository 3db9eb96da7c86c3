# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Authentication, and the clients in etcd_cluster_clients, whose hosts need not be in the play."""

from __future__ import annotations

from ...module_utils._core.options.clients import passwords
from ...module_utils._core.role.clients import client_checks, clients
from ...module_utils._core.role.run.conditions import ensures_authentication
from ...module_utils._functions import client_files, etcd_authentication, etcd_role, etcd_user
from .._call import Call
from .._scope import CLIENT, CONTROLLER, MOVE_QUERY_HOST, QUERY_HOST, reads, writes
from .._step import Result, Step
from .cluster import waiting


def authentication_call(step: Step) -> Call[Result]:
    """Returns the call that enables authentication with the inventory's root password."""
    return Call(etcd_authentication.enable, **waiting(step), root_password=step.run.root_password)


@writes(QUERY_HOST)
def enable_authentication(step: Step) -> Result:
    """Enables authentication or changes the root password, if the inventory sets one.

    This step follows all membership changes, so that no member joins while users and roles are incomplete.
    """
    step.when(ensures_authentication(step.run) and not step.run.check_mode, "etcd_cluster_root_password is set")
    return step.call(authentication_call(step))


def account_calls(step: Step) -> list[Call[Result]]:
    """Returns the calls that create or update the etcd roles of the clients, and then their users."""
    accounts = clients.client_accounts(step.run)
    calls: list[Call[Result]] = [
        Call(
            etcd_role.manage_role, connection=step.connection, name=account["name"], permissions=account["permissions"]
        )
        for account in accounts
    ]
    for account in accounts:
        name = account["name"]
        password = passwords(step.run.raw_clients)[name]
        call = Call(
            etcd_user.manage_user,
            connection=step.connection,
            name=name,
            user_password=password or None,
            no_password=not password,
            roles=[name],
            # Roles that an administrator has granted stay.
            append=True,
        )
        calls.append(call)
    return calls


@writes(QUERY_HOST)
def create_accounts(step: Step) -> Result:
    """Creates or updates an etcd user and role for each client application that is granted key prefixes."""
    step.when(clients.client_accounts(step.run) and not step.run.check_mode, "a client has prefixes")
    step.calls(*account_calls(step))
    return {}


@writes(MOVE_QUERY_HOST)
def before_update(step: Step) -> Result:
    """Creates the clients' users and roles early if the clients are about to move to other endpoints.

    Such clients are reloaded, and must then be able to log in.
    """
    run = step.run
    step.when(clients.is_draining(run) and not run.operation.removes_member, "endpoints are about to close")
    return create_accounts(step)


@reads(CLIENT)
def inspect(step: Step, show: bool = False) -> Result:
    """Compares one client's files with the inventory. Only with `show` does a difference count as a change."""
    call = Call(
        client_files.deliver,
        **clients.client_request(step.run),
        access=clients.access_request(step.run),
        request_timeout=step.run.options["request_timeout"],
    )
    result = step.call(call)
    step.changed &= show
    return result


@writes(CLIENT)
def update(step: Step) -> Result:
    """Writes the files of one client, reloads it if needed, and waits until it is healthy."""
    client = step.run.client
    request = clients.client_request(step.run)
    # The inspection has examined the certificate, and watched the connections.
    request["certificate"] = None
    request["processes"]["seconds"] = 0
    call = Call(
        client_files.deliver,
        **request,
        force_reload=client["force"],
        health_command=client["health_command"],
        wait_timeout=step.run.options["wait_timeout"],
    )
    return step.call(call)


@reads(CONTROLLER)
def require_inspected(step: Step) -> Result:
    """Fails if the inspection of a client has failed."""
    step.verify(client_checks.inspection_failure(step.run))
    return {}


@reads(CONTROLLER)
def require_updated(step: Step) -> Result:
    """Fails if the update of a client has failed."""
    step.verify(client_checks.update_failure(step.run))
    return {}


@reads(CONTROLLER)
def require_connected(step: Step) -> Result:
    """Fails unless the client applications use their configured etcd endpoints, and shows any notes about them."""
    step.verify(client_checks.inspection_failure(step.run))
    step.require(client_checks.check_clients_keep_endpoint(step.run))
    return step.show(client_checks.client_notes(step.run))


@reads(QUERY_HOST)
def plan(step: Step) -> Result:
    """Refuses the run before any change if the client applications would lose access to the cluster.

    In the result, `handover` says whether they must first move to endpoints that stay open.
    """
    run = step.run
    step.verify(client_checks.inspection_failure(run))
    step.require(client_checks.client_preflight(run))
    if run.desired["read_only"] and run.desired["manages_authentication"] and run.plan["has_quorum"]:
        step.calls(*account_calls(step))
    return {"handover": clients.needs_handover(run)}


@reads(QUERY_HOST)
def find_work(step: Step) -> Result:
    """Returns as `has_work` whether the clients or their users must change, when the members need no change."""
    run = step.run
    step.when(clients.has_clients(run), "the role manages clients", keep={"has_work": False})
    step.verify(client_checks.inspection_failure(run))
    if not clients.clients_need_work(run):
        step.calls(*account_calls(step))
    has_work = step.changed or clients.clients_need_work(run)
    step.changed = False
    return {"has_work": has_work}
