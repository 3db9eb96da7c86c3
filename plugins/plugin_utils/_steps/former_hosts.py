# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Cleans up the host of a removed member, and lets such a host rejoin although it has outdated certificates."""

from __future__ import annotations

from ansible.errors import AnsibleError

from ...module_utils._core.records.discovery import Data
from ...module_utils._core.refusals.advice import PLAYBOOK, wording
from ...module_utils._core.refusals.refusal import CA_LOST, UNTRUSTED_CERTIFICATE
from ...module_utils._core.role.data import former_hosts
from ...module_utils._core.role.install import jobs
from ...module_utils._core.role.protection.marker import marker_path
from ...module_utils._core.role.run.group import query_host
from ...module_utils._core.role.run.state import Run
from ...module_utils._functions import host_cleanup, member_data
from ...module_utils._functions.certificate_plan import plan_for_hosts
from ...module_utils._operations.cluster.exceptions import Refused
from ...module_utils._operations.service.staged_files import previous_path, staged_path
from .._call import Call
from .._host_discovery import discover
from .._scope import LEAVING_HOST, writes
from .._step import End, Result, Step
from .change import data_paths

_NOT_CLEANED: Result = {"host": "", "deleted": [], "remaining": []}


@writes(LEAVING_HOST)
def clean(step: Step) -> Result:
    """Deletes the role's secrets and timers on the host that leaves the cluster, if it is reachable."""
    step.when(not step.on_controller, "a host of the inventory leaves the cluster", keep=_NOT_CLEANED)
    if step.host in step.run.reachable:
        return _delete_secrets_and_timers(step, step.run.of(step.host))
    # A replaced host is often dead, and may have lost its connection variables together with its group.
    try:
        return _delete_secrets_and_timers(step, step.run.of(query_host(step.run)))
    except (AnsibleError, End) as error:
        cause = error.result.get("msg") if isinstance(error, End) else error
        step.warn(f"Cannot delete the secrets and timers on {step.host}: {cause}")
        return _NOT_CLEANED


def _delete_secrets_and_timers(step: Step, run: Run) -> Result:
    """Deletes the keys and timers on the step's host and disables its unit, provided that its member has left.

    The paths are taken from `run`, which may belong to another host.
    """
    discovery = discover(step.call, {"service": run.options["service"]})
    instance = former_hosts.own_instance(run, discovery)
    data = step.call(Call(member_data.describe, **data_paths(run)))["data"]
    if not former_hosts.belongs_to_removed_member(run, step.host, instance, data):
        return _NOT_CLEANED
    tls_files, kept = former_hosts.tls_files(run, step.host, discovery)
    units: list[str] = []
    paths: list[str] = []
    for job in former_hosts.own_jobs(run, step.host, discovery):
        timer = jobs.removal_options(run, job)
        units += timer["units"]
        paths += timer["paths"]
    if instance:
        # Without its keys, an enabled member would fail at every boot.
        units.append(f"{run.options['service']}.service")
    paths.append(marker_path(run))
    for path in tls_files:
        # An interrupted change has left copies of the keys.
        paths += [staged_path(path), previous_path(path)]
    paths += tls_files
    result = step.call(Call(host_cleanup.clean_up, units=units, paths=paths, kept=kept))
    if run.check_mode and result["deleted"]:
        step.show(f"Would delete the role's secrets and timers on {step.host}.")
    return {"host": step.host, "deleted": result["deleted"], "remaining": result["remaining"]}


def plan_certificates(run: Run, request: Data) -> Data:
    """Returns the plan for the hosts' certificates, with new ones for hosts that may be returning former members.

    Those are the hosts whose old certificates alone prevent a plan. `former` in the result has the refusal for each,
    and `former_hosts.check_former` decides later whether it stands. Raises Refused.
    """
    hosts = request["hosts"]
    now = request["hosts"][0]["time"]
    try:
        return plan_for_hosts(request, now)
    except Refused:
        refusals = {host["host"]["name"]: _trust_refusal({**request, "hosts": [host]}, now) for host in hosts}
        former = {name: refusal for name, refusal in refusals.items() if refusal}
        if not former_hosts.may_be_former(run, former):
            raise
        hosts = [former_hosts.without_certificates(host) if host["host"]["name"] in former else host for host in hosts]
        plan = plan_for_hosts({**request, "hosts": hosts}, now)
        # These certificates would be replaced before the cluster is queried.
        if plan["unusable"]:
            raise
        return {**plan, "former": former}


def _trust_refusal(request: Data, now: float) -> list[str]:
    """Returns the code, message and next step if a lost CA or an untrusted certificate prevents a plan, or else []."""
    try:
        plan_for_hosts(request, now)
    except Refused as refused:
        refusal = refused.refusal
        if refusal.code in (CA_LOST, UNTRUSTED_CERTIFICATE):
            return [refusal.code, refusal.message, wording(refusal.next_step, PLAYBOOK)]
    return []
