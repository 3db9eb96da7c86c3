# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps that belong to one of `adopt`, `migrate_tls` and `rotate_certificates`."""

from __future__ import annotations

import re

from ...module_utils._core.role.clients.client_checks import check_clients_ready_for_rotation
from ...module_utils._core.role.existing import adoption
from ...module_utils._core.role.existing.startable import check_disks_of
from ...module_utils._core.role.protection.encryption import backs_up_before_rotation
from ...module_utils._core.role.tls import rotation
from ...module_utils._core.role.tls.migration import check_members_started
from ...module_utils._functions import etcd_cluster_info
from .. import _inventory_variables
from .._call import Call
from .._scope import CONTROLLER, EACH_HOST, QUERY_HOST, reads, writes
from .._step import Result, Step
from .members import gate_call


@writes(CONTROLLER)
def save_variables(step: Step, only_show: bool = False) -> Result:
    """Saves the variables that reproduce the adopted cluster in the inventory, or with `only_show` shows them."""
    run = step.run
    directory = run.inventory_paths["variables"] if len(run.inventory_dirs) == 1 else ""
    variables = adoption.saved_variables(run)
    check_mode = only_show or not step.may_write
    return step.collect(
        _inventory_variables.save_variables(directory, variables["groups"], variables["hosts"], check_mode)
    )


@reads(CONTROLLER)
def require_adoptable(step: Step) -> Result:
    """Refuses the run unless the whole group can be adopted. Returns whether CAs must be imported."""
    step.require(adoption.adoptable_group(step.run))
    return {"imports_cas": bool(adoption.ca_imports(step.run)) and not step.run.check_mode}


@reads(QUERY_HOST)
def query_urls(step: Step) -> Result:
    """Returns the cluster's status before a TLS migration, whether the members serve http or https."""
    run = step.run
    endpoints = step.connection["endpoints"]
    plain = [re.sub("^https:", "http:", url) for url in endpoints]
    status = step.call(
        Call(etcd_cluster_info.describe_cluster, connection={**step.connection, "endpoints": [*endpoints, *plain]})
    )
    step.require(check_members_started(run, status["members"]))
    # The result also keeps the URLs of the inventory, because each stage of the migration overrides them.
    final = {
        host: {name: value for name, value in options.items() if name == "address" or name.endswith("_urls")}
        for host, options in run.options_of.items()
    }
    return {**status, "final_options": final}


@reads(QUERY_HOST)
def plan_replacement(step: Step) -> Result:
    """Shows which unusable certificates the run must replace before it can query the cluster for a plan."""
    step.require(check_disks_of(step.run, step.run.certificate_plan["restart_together"]))
    return step.show(rotation.replacement_text(step.run))


@writes(QUERY_HOST)
def plan_rotation(step: Step) -> Result:
    """Waits until all members are healthy. Returns the due stages of the rotation, and whether a backup comes first."""
    run = step.run
    planned = run.certificate_plan
    if not (run.check_mode and planned["unusable"]) and not run.plan["healthy"]:
        step.call(gate_call(step, "running"))
    step.changed = False
    shown = {}
    if run.check_mode:
        text = rotation.rotation_text(run)
        step.changed = bool(text)
        shown = step.show(text or "Nothing would be changed.")
    backs_up = backs_up_before_rotation(run) and not planned["cut_off"]
    return {**shown, **rotation.rotation_stages(run)._asdict(), "back_up": backs_up}


@writes(EACH_HOST)
def confirm_stage(step: Step, guards_clients: bool = True) -> Result:
    """Refuses the next stage of a CA rotation if it would lock out a client.

    Precedes each change of the CA directory. As a writing step, it also renews the run's lock on each host.
    """
    # The first host checks for all.
    if guards_clients and step.host == next(iter(step.run.reachable)):
        step.require(check_clients_ready_for_rotation(step.run))
    return {}
