# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refuses a run that needs an unreachable host."""

from __future__ import annotations

import typing as t

from ansible.errors import AnsibleConnectionFailure, AnsibleError

from ...module_utils._core.records.cluster import MemberData
from ...module_utils._core.role.run import play, reachability
from ...module_utils._core.role.run.group import connection
from ...module_utils._core.role.run.state import Run, unique
from .._scope import CONTROLLER, reads
from .._step import Result, Step
from .cluster import status_call


def require_reachable(step: Step, errors: t.Mapping[str, str]) -> None:
    """Refuses the run, and lists the user's choices, if `errors` has the connection error of any host."""
    if errors:
        step.refuse(reachability.host_unreachable(step.run, errors, _query_members(step)))


def dropped_errors(step: Step, run: Run) -> dict[str, str]:
    """Returns the connection errors of the required hosts that the play has lost before the role began.

    Ansible does not say why it has dropped a host, and only an unreachable one may be treated as lost.
    """
    errors = {host: _connection_error(step, host) for host in play.required_dropped_hosts(run)}
    reachable = [host for host, error in errors.items() if error is None]
    if reachable:
        step.refuse(play.dropped_but_reachable(run, reachable))
    if run.operation.uses_survivor:
        return {}
    return {host: error for host, error in errors.items() if error is not None}


def _connection_error(step: Step, host: str) -> str | None:
    """Pings the host. Returns why Ansible cannot connect to it, or None if it can."""
    become = step.task.become
    # A failure of `become` can look like that of the connection.
    step.task.become = False
    try:
        step.module("ansible.builtin.ping", {}, required=False, host=host)
    except AnsibleConnectionFailure as error:
        return str(error)
    except AnsibleError:
        return None
    finally:
        step.task.become = become
    return None


@reads(CONTROLLER)
def require_any(step: Step, responding: list[str]) -> Result:
    """Refuses the run if no host has responded to a ping."""
    step.require(reachability.check_any_reachable(step.run, responding))
    return {}


def _query_members(step: Step) -> list[MemberData]:
    """Returns the member list from the first host that can query the cluster, or an empty list if none can."""
    hosts = reachability.member_hosts(step.run)
    urls: list[str] = []
    for host_run in hosts:
        urls += [*host_run.options["endpoints"], *host_run.options["client_urls"]]
    urls = unique(urls)
    for host_run in hosts:
        call = status_call({**connection(host_run, host_run.host), "endpoints": urls})
        status = step.call(call.optional().on(host_run.host))
        if status.get("members"):
            return list(status["members"])
    return []
