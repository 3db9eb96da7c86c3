# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Inspects the hosts, and checks what a run needs from them."""

from __future__ import annotations

import time
import typing as t

from ...filter.option_problems import option_problems
from ...module_utils._core.records.discovery import Data
from ...module_utils._core.records.hosts import Observed
from ...module_utils._core.refusals.refusal import Refusal
from ...module_utils._core.role.identity.host_history import history_file
from ...module_utils._core.role.identity.identity import ca_problems, host_problems, verify
from ...module_utils._core.role.install import addresses, files, jobs
from ...module_utils._core.role.protection.encryption import backs_up_before_rotation
from ...module_utils._core.role.protection.removals import dropped_hardening
from ...module_utils._core.role.report.differences import host_differences
from ...module_utils._core.role.report.evidence import configuration_files, evidence_request
from ...module_utils._core.role.run import cluster_checks, pending
from ...module_utils._core.role.run.group import first_host, needs_raft_files
from ...module_utils._core.role.run.state import Run
from ...module_utils._core.role.tls import certificates, signing
from .. import _leases
from .._action import Result
from .._scope import EACH_HOST, reads, writes
from .._step import Call, Step
from . import change, former_hosts, identity, lease, protections
from .jobs import checks as job_checks


def brief_inspection(run: Run) -> Data:
    options, desired = run.options, run.desired
    return {
        **change.member_data(run),
        "client_urls": options["client_urls"],
        "service": options["service"],
        "supervisor": desired["supervisor"] if desired["is_foreign"] else None,
        "program": desired["binary"],
        "expiry_files": desired["certificate_files"],
        "expires_within_days": options["renew_before_days"],
        **jobs.inspection(run),
        "files": files.auxiliary_files(run),
        "directories": files.auxiliary_directories(run),
        "read": desired["bundle_files"][:1],
        "trust_files": desired["trust_files"],
        "history_file": history_file(run),
        "unfinished_file": desired["unfinished_file"],
    }


def inspection(run: Run) -> Call:
    options, desired = run.options, run.desired
    args = {
        **brief_inspection(run),
        "system_user": options["system_user"],
        "system_group": options["system_group"],
        "packages": desired["packages"],
        "first_start_file": desired["first_start_file"],
        "settings_file": desired["settings_file"],
        "member_files": desired["member_files"],
        "replaced_settings": options["instance"].get("settings", {}),
        "settings": desired["settings"],
        "environment": files.process_marks(run),
        "files": files.inspected_files(run),
        "directories": files.inspected_directories(run),
        "read": desired["certificate_files"] if desired["manages_tls"] else [],
        "certificates": certificates.required_certificates(run),
        "raft_files": needs_raft_files(run),
    }
    return Call("etcd_host_info", args)


def with_own_trust(run: Run, result: Result) -> Result:
    """Completes the result of `inspection` for a run without the CA keys."""
    observed = t.cast(Observed, result)
    return dict(signing.with_trust(observed, signing.own_bundles(run, observed))) if signing.lacks_keys(run) else result


def _observe(step: Step, call: Call) -> Result:
    """A run that holds the lease on the first host takes it here too."""
    if _leases.hosts():
        lease.take(step)
    return with_evidence(step, call) if step.run.operation.diagnoses else step.call(call)


@writes(EACH_HOST)
def inspect(step: Step) -> Result:
    return with_own_trust(step.run, _observe(step, inspection(step.run)))


@writes(EACH_HOST)
def inspect_briefly(step: Step) -> Result:
    """For the playbooks that must work during an outage."""
    return _observe(step, Call("etcd_host_info", brief_inspection(step.run)))


@writes(EACH_HOST)
def inspect_installation(step: Step) -> Result:
    """Without the certificates, which would need the CAs."""
    run, desired = step.run, step.run.desired
    paths = {"settings_file": desired["settings_file"]}
    return _observe(
        step, Call("etcd_host_info", {**brief_inspection(run), **paths, "files": files.inspected_files(run)})
    )


@writes(EACH_HOST)
def inspect_again(step: Step) -> Result:
    run = step.run
    is_outdated = pending.needs_resuming(run) or run.options["addressing"]["selected"] or pending.lacks_raft_files(run)
    step.when(is_outdated, "the host was prepared, or its WAL must be read", keep=run.observed)
    return inspect(step)


@reads(EACH_HOST)
def require_tls(step: Step) -> Result:
    step.require(cluster_checks.tls_options(step.run))
    return {}


def settings_problems(run: Run) -> list[str]:
    return option_problems({"etcd_cluster_settings": run.options["settings"]}, run.observed["version"])


@reads(EACH_HOST)
def check(step: Step, is_prepared: bool = False) -> Result:
    """Identifies the cluster. Then plans the certificates and checks the prerequisites, once the hosts are prepared."""
    _identify(step)
    protections.check_timer(step)
    preparations = [] if is_prepared else pending.preparations(step.run)
    checked: Result = {"preparations": preparations, "certificates": certificates.NO_CERTIFICATES, "differences": []}
    step.when(not preparations, "the hosts need no preparation", keep=checked)
    # The first host has read the CAs. The preflight refuses a group that another tool manages in part.
    if step.run.desired["manages_tls"] and step.run.of(first_host(step.run)).desired["manages_tls"]:
        checked["certificates"] = _plan_certificates(step)
    if step.run.operation.deploys:
        checked["encryption"] = protections.due_state(step.run)
    run = step.run.updated(checked=checked)
    # A rotation may repair certificates before it can plan.
    if backs_up_before_rotation(run) and run.host == first_host(run):
        protections.require_recipients(step, run)
    if run.desired["manages_certificates"]:
        step.calls(*job_checks(run))
    step.require(cluster_checks.preflight(run, lambda: settings_problems(run)))
    if run.operation.deploys and signing.keyless(run) and run.host == first_host(run):
        step.warn(signing.signing_note(run))
    checked["dropped_hardening"] = dropped_hardening(run)
    return {**checked, "differences": host_differences(run, identity.read) if run.operation.reconciles else []}


def _identify(step: Step) -> None:
    """The first host reports the problem. On the others, the later checks would show only its consequences."""
    first = step.run.of(first_host(step.run))
    problems = [*host_problems(first), *(ca_problems(first, identity.read) if first.desired["manages_tls"] else ())]
    if first is step.run:
        identity.require(step, problems)
    elif isinstance(verify(first, problems), Refusal):
        step.when(False, "the group is the cluster that the run means")


def _plan_certificates(step: Step) -> Result:
    """Every host gets the same plan, by the clock of the first one."""
    run, hosts = step.run, list(step.run.reachable.values())
    request = {
        "ca_certificates": run.ca["certificates"],
        "elsewhere": run.ca["elsewhere"],
        "usable": run.ca["usable"],
        "hosts": hosts,
        "private": run.desired["private_ca"],
        "renew": run.desired["renew"],
        "keep_old_ca": run.options["keep_old_ca"],
        "pause": run.options["pause_rotation"],
    }
    plan = former_hosts.plan_certificates(run, request)
    for warning in plan.pop("warnings"):
        step.warn(warning)
    return plan


@writes(EACH_HOST)
def resume(step: Step) -> Result:
    step.when(pending.needs_resuming(step.run), "a change was interrupted on this host")
    return step.call(change.call(step, "absent"))


@reads(EACH_HOST)
def select_address(step: Step) -> Result:
    """A new member without an address in the inventory gets the one on the members' network. Returns the options."""
    run = step.run
    step.when(addresses.needs_address(run), "the inventory has no address for this new member", keep=run.options)
    # A name that the host cannot resolve is reported when the members are queried.
    found = {name: step.query("getent", "ahosts", name, required=False) for name in addresses.member_host_names(run)}
    resolved = {name: [line.split()[0] for line in one.get("stdout_lines", ())] for name, one in found.items()}
    address = addresses.selected_address(run, resolved)
    step.require([address] if isinstance(address, Refusal) else [])
    args = {"entry_point": run.operation.name, "unreachable": run.unreachable, "selected_address": address}
    return step.call(Call("role_options", {**args, "check_mode": run.check_mode}))


def with_evidence(step: Step, call: Call) -> Result:
    """Adds the evidence for a diagnosis to an inspection."""
    run = step.run.of(call.host or step.run.host)
    args, before = {**configuration_files(run), **call.args, "evidence": evidence_request(run)}, time.time()
    result = step.call(call._replace(args=args))
    return {**result, "requested": [before, time.time()]}
