# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Resets a lost root password, and stores a new password for the scheduled jobs."""

from __future__ import annotations

from ...module_utils._client.errors import AUTH_FAILED
from ...module_utils._core.deploy.authentication import ROOT
from ...module_utils._core.role.clients import root_password
from ...module_utils._core.role.install import jobs
from ...module_utils._core.role.report.changes import has_changed_password
from ...module_utils._core.role.run.conditions import has_unverified_login
from ...module_utils._core.role.tls import certificates
from ...module_utils._functions import etcd_authentication, root_password_reset
from .._call import Call
from .._scope import CA_HOST, EACH_HOST, QUERY_HOST, writes
from .._step import Result, Step
from . import ca
from .jobs import verify_login


def plan_reset(step: Step) -> bool:
    """Plans a reset of the root password if requested and etcd rejects the given passwords. Returns whether it did."""
    run = step.run
    if not root_password.is_reset_requested(run):
        return False
    call = Call(
        etcd_authentication.enable,
        connection=step.connection,
        root_password=run.root_password,
        wait_timeout=run.options["request_timeout"],
    )
    result: Result = step.probe(call.optional())
    if result.get("error", {}).get("code") != AUTH_FAILED:
        return False
    step.require(root_password.check_reset(run))
    step.add_plan(root_password.RESET_PLAN)
    return True


@writes(CA_HOST)
def issue(step: Step) -> Result:
    """Issues a short-lived client certificate for the user root, which logs in without the password."""
    run = step.run
    requests = certificates.certificate_requests(run, for_clients=False)
    client = next(request for request in requests if request["unit"] == "client")
    return ca.sign(step, [{**client, "common_name": ROOT}], days=0, minutes=root_password.CERTIFICATE_MINUTES)


@writes(QUERY_HOST)
def reset(step: Step) -> Result:
    """Sets the inventory's root password in etcd, after logging in with the short-lived certificate for root."""
    ca_cert = step.run.of(step.host).desired["credentials"]["ca_cert"]
    return step.call(Call(root_password_reset.reset, **root_password.reset_request(step.run), ca_cert=ca_cert))


@writes(EACH_HOST)
def store(step: Step, is_reset: bool = False) -> Result:
    """Writes a new root password to the configuration of this host's timers.

    The timers are installed last, but must also work if the run fails before that.
    """
    run = step.run
    is_new = is_reset or has_changed_password(run) or run.operation.restores
    edits = jobs.password_edits(run) if is_new and run.maybe_observed else []
    step.when(edits, "the run has set the root password, and this host has timers")
    if has_unverified_login(run):
        verify_login(step)
    with step.secret():
        for edit in edits:
            step.module("ansible.builtin.replace", edit)
    return {}
