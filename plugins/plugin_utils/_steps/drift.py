# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the hosts and etcd's users with the inventory, for `check`. Reports read errors without failing."""

from __future__ import annotations

import base64
import typing as t

from ansible.errors import AnsibleConnectionFailure, AnsibleError

from ...module_utils._client.errors import AUTH_FAILED
from ...module_utils._core.records.hosts import Observed
from ...module_utils._core.records.steps import DifferenceData
from ...module_utils._core.refusals import refusal as codes
from ...module_utils._core.refusals.refusal import Refusal
from ...module_utils._core.role.clients.clients import client_accounts
from ...module_utils._core.role.existing.ownership import check_job_units
from ...module_utils._core.role.identity.identity import host_problems, verify
from ...module_utils._core.role.report import check_comparison, differences
from ...module_utils._core.role.run.host_prerequisites import host_preflight
from ...module_utils._core.role.run.pending import opens_firewall
from ...module_utils._core.role.run.state import Run
from ...module_utils._functions import etcd_authentication, host_info, probes
from .._call import Call
from .._scope import EACH_HOST, QUERY_HOST, reads
from .._step import End, Result, Step
from . import change, clients, firewall, hosts, identity

_CONSENTS = (codes.WOULD_LOCK_OUT_CLIENTS, codes.ROOT_PASSWORD_UNKNOWN)


def _comparison(drift: t.Iterable[DifferenceData], **fields: t.Any) -> Result:
    """Returns the result of a comparison. In `fields`, `unknown` says why the comparison is incomplete."""
    return {"differences": list(drift), "unknown": "", "obstacle": "", "consents": [], **fields}


@reads(EACH_HOST)
def compare_host(step: Step) -> Result:
    """Returns how this host differs from the inventory, or failing that, only missing safeguards such as TLS."""
    step.when(check_comparison.has_member(step.run), "this host is reachable and has a member's data")
    run = check_comparison.as_plan(step.run)
    try:
        reason = check_comparison.reason_not_to_compare(run)
        if reason:
            return _compare_only_protections(step, run, reason)
        return _compare_everything(step, run)
    except AnsibleConnectionFailure as error:
        return _comparison(check_comparison.missing_protections(run), unknown=str(error))
    except AnsibleError as error:
        # For example, a given certificate is not on this controller.
        obstacle = "Correct what has prevented the comparison, and run quorum.etcd.check again."
        return {**_compare_only_protections(step, run, str(error)), "obstacle": obstacle}
    except End as end:
        return _compare_only_protections(step, run, end.result["msg"])


def _compare_only_protections(step: Step, run: Run, reason: str) -> Result:
    """Returns the protections, such as TLS, that the host lacks. `reason` says why nothing else is compared."""
    settings = {flag: value for flag, value in run.desired["settings"].items() if flag in check_comparison.TLS_FLAGS}
    if settings and run.options["tls"]:
        call = Call(
            host_info.describe_host,
            **change.member_data_options(run),
            service=run.options["service"],
            program=run.desired["binary"],
            settings=settings,
        )
        inspection = step.probe(call.optional())
        run = run.updated(observed={**run.observed, "host": inspection.get("host", run.observed["host"])})
    return _comparison(check_comparison.missing_protections(run), unknown=reason)


def _compare_everything(step: Step, run: Run) -> Result:
    """Returns all that a deployment would change on the host, and as `obstacle` the first reason to refuse one."""
    verdicts: list[object] = [check_job_units(run.options)]
    if not run.desired["is_foreign"]:
        bundles = _given_ca_bundles(step, run)
        run = check_comparison.with_inspection(
            run, t.cast(Observed, step.probe(hosts.inspection_call(hosts.full_inspection(run)))), bundles
        )
        verdicts += [verify(run, host_problems(run)), *host_preflight(run)]
    refusals = [verdict for verdict in verdicts if isinstance(verdict, Refusal)]
    obstacles = [f"First solve {refusal.code}: {refusal.message}. " + refusal.next_step for refusal in refusals]
    with step.rendering(run):
        drift = check_comparison.all_differences(run, identity.parse_chain)
    for job in differences.outdated_jobs(run, drift):
        stored = step.probe(Call(probes.read_file, path=job["config_file"]))["content"]
        drift += differences.login_differences(run, job, base64.b64decode(stored).decode(errors="replace"))
    closed_ports = firewall.ensure_ports(step) if opens_firewall(run) else None
    drift += differences.firewall_differences(closed_ports or ())
    first_obstacle = obstacles[0] if obstacles else ""
    return _comparison(drift, obstacle=first_obstacle)


def _given_ca_bundles(step: Step, run: Run) -> list[str]:
    """Returns the texts of the client and peer CA bundles, or [] unless the user provides the certificates."""
    if not run.desired["given_certificates"]:
        return []
    paths = (run.options["ca_cert"], run.options["peer_ca_cert"])
    return [step.ca_bundle(path) for path in paths]


@reads(QUERY_HOST)
def compare_access(step: Step) -> Result:
    """Returns how authentication, users and roles differ from the inventory, if it sets any and there is a quorum."""
    step.when(step.run.root_password or client_accounts(step.run), "the inventory has a root password or client users")
    if not step.run.status.get("has_quorum"):
        return _comparison((), unknown="That needs a quorum that accepts the login.")
    return access_differences(step)


def access_differences(step: Step) -> Result:
    """Returns how authentication, users and roles differ from the inventory, by running their functions in check mode.

    In the result, `consents` has the refusal codes that a deployment would need accepted.
    """
    drift: list[DifferenceData] = []
    consents: list[str] = []
    try:
        if step.run.root_password:
            actions, consents = _plan_authentication(step, [])
            drift += differences.authentication_differences(actions)
        for call in clients.account_calls(step):
            drift += differences.account_differences(call.args["name"], _planned_actions(step, call))
    except End as end:
        if end.result.get("error", {}).get("code") == AUTH_FAILED:
            drift.append(differences.difference("~ set the root password", differences.LOGIN))
        return _comparison(drift, consents=consents, unknown=end.result["msg"])
    return _comparison(drift, consents=consents)


def _planned_actions(step: Step, call: Call[Result]) -> list[str]:
    """Returns the actions that a call would take."""
    # Do not wait for a cluster that has just lost its quorum.
    plan = step.probe(call.with_args(wait_timeout=step.run.options["request_timeout"]))["plan"]
    return [planned["action"] for planned in plan]


def _plan_authentication(step: Step, accept: list[str]) -> tuple[list[str], list[str]]:
    """Returns the actions that etcd_authentication would take, and the refusal codes that it needs accepted."""
    call = Call(
        etcd_authentication.enable, connection=step.connection, root_password=step.run.root_password, accept=accept
    )
    try:
        return _planned_actions(step, call), accept
    except End as end:
        code = (end.result.get("refusal") or {}).get("code")
        if code not in _CONSENTS or code in accept:
            raise
    return _plan_authentication(step, [*accept, code])
