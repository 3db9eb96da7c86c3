# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the hosts and etcd's users with the inventory, for `check`. What cannot be read is no failure here."""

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
from .._action import Result
from .._scope import EACH_HOST, QUERY_HOST, reads
from .._step import Call, End, Step
from . import change, clients, firewall, hosts, identity

_CONSENTS = (codes.WOULD_LOCK_OUT_CLIENTS, codes.ROOT_PASSWORD_UNKNOWN)


def _result(found: t.Iterable[DifferenceData], **fields: t.Any) -> Result:
    return {"differences": list(found), "unknown": "", "obstacle": "", "consents": [], **fields}


@reads(EACH_HOST)
def compare_host(step: Step) -> Result:
    step.when(check_comparison.has_member(step.run), "this host is reachable and has a member's data")
    run = check_comparison.as_plan(step.run)
    try:
        reason = check_comparison.reason_not_to_compare(run)
        return _protections(step, run, reason) if reason else _everything(step, run)
    except AnsibleConnectionFailure as error:
        return _result(check_comparison.missing_protections(run), unknown=str(error))
    except AnsibleError as error:
        # For example, a given certificate is not on this controller.
        obstacle = "Correct what has prevented the comparison, and run quorum.etcd.check again."
        return {**_protections(step, run, str(error)), "obstacle": obstacle}
    except End as end:
        return _protections(step, run, end.result["msg"])


def _protections(step: Step, run: Run, reason: str) -> Result:
    settings = {flag: value for flag, value in run.desired["settings"].items() if flag in check_comparison.TLS_FLAGS}
    if settings and run.options["tls"]:
        args = {"service": run.options["service"], "program": run.desired["binary"], "settings": settings}
        found = step.probe(Call("etcd_host_info", {**change.member_data(run), **args}, required=False))
        run = run.updated(observed={**run.observed, "host": found.get("host", run.observed["host"])})
    return _result(check_comparison.missing_protections(run), unknown=reason)


def _everything(step: Step, run: Run) -> Result:
    problems: list[object] = [check_job_units(run.options)]
    if not run.desired["is_foreign"]:
        paths = (run.options["ca_cert"], run.options["peer_ca_cert"]) if run.desired["given_certificates"] else ()
        bundles = [step.lookup("quorum.etcd.pem", path, kind="bundle") for path in paths]
        run = check_comparison.with_inspection(run, t.cast(Observed, step.probe(hosts.inspection(run))), bundles)
        problems += [verify(run, host_problems(run)), *host_preflight(run, lambda: hosts.settings_problems(run))]
    obstacles = [
        f"First solve {one.code}: {one.message}. " + one.next_step if isinstance(one, Refusal) else one
        for one in problems
        if isinstance(one, (str, Refusal))
    ]
    with step.rendering(run):
        found = check_comparison.all_differences(run, identity.read)
    for job in differences.outdated_jobs(run, found):
        with step.secret():
            stored = step.probe(Call("ansible.legacy.slurp", {"src": job["config_file"]}))["content"]
        found += differences.login_differences(run, job, base64.b64decode(stored).decode(errors="replace"))
    ports = firewall.ensure_ports(step) if opens_firewall(run) else None
    return _result([*found, *differences.firewall_differences(ports or ())], obstacle=next(iter(obstacles), ""))


@reads(QUERY_HOST)
def compare_access(step: Step) -> Result:
    step.when(step.run.root_password or client_accounts(step.run), "the inventory has a root password or client users")
    if not step.run.status.get("has_quorum"):
        return _result((), unknown="That needs a quorum that accepts the login.")
    return access(step)


def access(step: Step) -> Result:
    """Runs the modules of a deployment in check mode. `consents` are the codes that it would need accepted."""
    found: list[DifferenceData] = []
    consents: list[str] = []
    try:
        if step.run.root_password:
            actions, consents = _authentication(step, [])
            found += differences.authentication_differences(actions)
        for call in clients.account_calls(step):
            found += differences.account_differences(call.args["name"], _actions(step, call))
    except End as end:
        if end.result.get("error", {}).get("code") == AUTH_FAILED:
            found.append(differences.difference("~ set the root password", differences.LOGIN))
        return _result(found, consents=consents, unknown=end.result["msg"])
    return _result(found, consents=consents)


def _actions(step: Step, call: Call, **args: t.Any) -> list[str]:
    """It does not wait for a cluster that has just lost its quorum."""
    args = {**call.args, **args, "wait_timeout": step.run.options["request_timeout"]}
    return [one["action"] for one in step.probe(call._replace(args=args))["plan"]]


def _authentication(step: Step, accept: list[str]) -> tuple[list[str], list[str]]:
    call = step.etcd("etcd_authentication", root_password=step.run.root_password)
    try:
        return _actions(step, call, accept=accept), accept
    except End as end:
        code = (end.result.get("refusal") or {}).get("code")
        if code not in _CONSENTS or code in accept:
            raise
    return _authentication(step, [*accept, code])
