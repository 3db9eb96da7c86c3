# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Inspects the hosts, and checks what a run needs from them."""

from __future__ import annotations

import time
import typing as t

from ...module_utils._core.records.hosts import Observed
from ...module_utils._core.records.requests import Inspection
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
from ...module_utils._core.role.run.host_prerequisites import settings_warnings
from ...module_utils._core.role.run.state import Run
from ...module_utils._core.role.tls import certificates, signing
from ...module_utils._functions import host_info, member_change
from .. import _leases
from .._call import Call
from .._compat import Data
from .._scope import EACH_HOST, reads, writes
from .._step import End, Result, Step
from . import change, former_hosts, identity, lease, protections
from .jobs import check_calls as job_checks


def brief_inspection(run: Run) -> Inspection:
    """Returns the arguments of an inspection that reads the state of the member, its timers and its history."""
    options = run.options
    desired = run.desired
    timers = jobs.inspection_options(run)
    return {
        "name": run.member_name,
        "peer_urls": options["peer_urls"],
        "data_dir": options["data_dir"],
        "wal_dir": desired["custom_wal_dir"],
        "client_urls": options["client_urls"],
        "service": options["service"],
        "supervisor": desired["supervisor"] if desired["is_foreign"] else None,
        "program": desired["binary"],
        "expiry_files": desired["certificate_files"],
        "expires_within_days": options["renew_before_days"],
        "backup_timer": timers["backup_timer"],
        "backup_dir": timers["backup_dir"],
        "jobs": timers["jobs"],
        "files": files.auxiliary_files(run),
        "directories": files.auxiliary_directories(run),
        "read": desired["bundle_files"][:1],
        "trust_files": desired["trust_files"],
        "history_file": history_file(run),
        "unfinished_file": desired["unfinished_file"],
    }


def full_inspection(run: Run) -> Inspection:
    """Returns the arguments of an inspection that also compares settings, files and certificates with the inventory."""
    options = run.options
    desired = run.desired
    return {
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


def inspection_call(inspection: Inspection) -> Call[Result]:
    return Call(host_info.describe_host, **inspection)


def with_own_trust(run: Run, result: Result) -> Result:
    """Returns the result of an inspection. If the run has no CA keys, the host's CA bundles count as up to date."""
    if not signing.lacks_keys(run):
        return result
    observed = t.cast(Observed, result)
    return dict(signing.with_trust(observed, signing.installed_bundles(run, observed)))


def _run_inspection(step: Step, inspection: Inspection) -> Result:
    """Inspects the host. If the run has locked any host against other runs, locks this host first."""
    if step.run.options["discovery_failure"]:
        raise End({"failed": True, **step.run.options["discovery_failure"]})
    if step.run.operation.diagnoses:
        return inspect_with_evidence(step, inspection)
    if _leases.hosts():
        return lease.take_before(step, inspection_call(inspection))[0]
    return step.call(inspection_call(inspection))


@writes(EACH_HOST)
def inspect(step: Step) -> Result:
    """Returns the complete state of the host, including how its settings and certificates differ from the inventory."""
    return with_own_trust(step.run, _run_inspection(step, full_inspection(step.run)))


@writes(EACH_HOST)
def inspect_briefly(step: Step) -> Result:
    """Returns the basic state of the host's member, for the playbooks that must work during an outage."""
    return _run_inspection(step, brief_inspection(step.run))


@writes(EACH_HOST)
def inspect_installation(step: Step) -> Result:
    """Returns the state of the host's member and files. Does not check the certificates, which would need the CAs."""
    run = step.run
    inspection: Inspection = {
        **brief_inspection(run),
        "settings_file": run.desired["settings_file"],
        "files": files.inspected_files(run),
    }
    return _run_inspection(step, inspection)


@writes(EACH_HOST)
def inspect_again(step: Step) -> Result:
    """Returns the host's inspection, after repeating it if it is outdated or lacks the WAL."""
    run = step.run
    is_outdated = pending.needs_resuming(run) or run.options["addressing"]["selected"] or pending.lacks_raft_files(run)
    step.when(is_outdated, "the host was prepared, or its WAL must be read", keep=run.observed)
    return inspect(step)


@reads(EACH_HOST)
def require_tls(step: Step) -> Result:
    """Refuses a certificate rotation or a TLS migration that the TLS variables do not allow."""
    step.require(cluster_checks.check_tls_options(step.run))
    return {}


@reads(EACH_HOST)
def check(step: Step, is_prepared: bool = False) -> Result:
    """Verifies the cluster's identity, plans the certificates, and checks this host's prerequisites.

    Unless `is_prepared`, ends early with `preparations` if the hosts first need work, such as opening the firewall.
    """
    _identify_cluster(step)
    protections.check_timer(step)
    preparations = [] if is_prepared else pending.preparations(step.run)
    checked: Data = {"preparations": preparations, "certificates": certificates.NO_CERTIFICATES, "differences": []}
    step.when(not preparations, "the hosts need no preparation", keep=checked)
    # The first host has read the CAs. The preflight refuses a group that another tool manages in part.
    if step.run.desired["manages_tls"] and step.run.of(first_host(step.run)).desired["manages_tls"]:
        checked["certificates"] = _plan_certificates(step)
    if step.run.operation.deploys:
        checked["encryption"] = protections.due_marker_state(step.run)
    run = step.run.updated(checked=checked)
    # A rotation may repair certificates before it can plan.
    if backs_up_before_rotation(run) and run.host == first_host(run):
        protections.check_backup(step, run)
    if run.desired["manages_certificates"]:
        step.calls(*job_checks(run))
    step.require(cluster_checks.preflight(run))
    step.warn(*settings_warnings(run))
    if run.operation.deploys and signing.keyless_state(run) and run.host == first_host(run):
        step.warn(signing.signing_note(run))
    checked["dropped_hardening"] = dropped_hardening(run)
    if run.operation.reconciles:
        return {**checked, "differences": host_differences(run, identity.parse_chain)}
    return checked


def _identify_cluster(step: Step) -> None:
    """Ends the step unless the hosts' data and CAs belong to the cluster that the inventory describes."""
    first = step.run.of(first_host(step.run))
    problems = list(host_problems(first))
    if first.desired["manages_tls"]:
        problems += ca_problems(first, identity.parse_chain)
    if first is step.run:
        identity.require(step, problems)
    elif isinstance(verify(first, problems), Refusal):
        # The first host reports the problem. On the others, the later checks would show only its consequences.
        step.when(is_true=False, condition="the hosts belong to the expected cluster")


def _plan_certificates(step: Step) -> Result:
    """Returns the plan for the certificates of all hosts. Every host gets the same, by the clock of the first host."""
    run = step.run
    hosts = list(run.reachable.values())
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
    step.warn(*plan.pop("warnings"))
    return plan


@writes(EACH_HOST)
def resume(step: Step) -> Result:
    """Finishes or rolls back a change of this host's files that an earlier run has left unfinished."""
    step.when(pending.needs_resuming(step.run), "a change was interrupted on this host")
    return step.call(Call(member_change.resolve, change=change.change_of(step)))


@reads(EACH_HOST)
def select_address(step: Step) -> Result:
    """Selects an address on the members' network for a new member that has none. Returns the host's new options."""
    run = step.run
    step.when(addresses.needs_address(run), "the inventory has no address for this new member", keep=run.options)
    resolved = {}
    for name in addresses.member_host_names(run):
        # A name that the host cannot resolve is reported when the members are queried.
        lookup = step.query("getent", "ahosts", name, required=False)
        resolved[name] = [line.split()[0] for line in lookup["stdout"].splitlines()]
    address = addresses.selected_address(run, resolved)
    if isinstance(address, Refusal):
        step.require([address])
    args = {"entry_point": run.operation.name, "unreachable": run.unreachable, "selected_address": address}
    return step.module("quorum.etcd.role_options", {**args, "check_mode": run.check_mode})


def inspect_with_evidence(step: Step, inspection: Inspection, host: str = "") -> Result:
    """Inspects the step's host or another one, and also collects the evidence for a diagnosis.

    In the result, `requested` has the controller's time before and after the call.
    """
    run = step.run.of(host or step.run.host)
    call = inspection_call({**configuration_files(run), **inspection, "evidence": evidence_request(run)})
    before = time.time()
    result = step.call(call.on(host))
    return {**result, "requested": [before, time.time()]}
