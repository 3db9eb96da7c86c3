# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps that belong to one of `adopt`, `migrate_tls` and `rotate_certificates`."""

from __future__ import annotations

import re

from ...module_utils._core.role.clients.client_checks import reachable_clients
from ...module_utils._core.role.existing import adoption
from ...module_utils._core.role.protection.encryption import backs_up_before_rotation
from ...module_utils._core.role.run.cluster_checks import started_members
from ...module_utils._core.role.run.group import connection
from ...module_utils._core.role.tls import rotation
from .._action import Result
from .._scope import CONTROLLER, EACH_HOST, QUERY_HOST, reads, writes
from .._step import Call, Step
from .members import gate


@writes(CONTROLLER)
def save_variables(step: Step, only_show: bool = False) -> Result:
    run = step.run
    directory = run.inventory_paths["variables"] if len(run.inventory_dirs) == 1 else ""
    args = {"directory": directory, **adoption.saved_variables(run)}
    return step.call(Call("inventory_variables", args, check_mode=only_show))


@reads(CONTROLLER)
def require_adoptable(step: Step) -> Result:
    step.require(adoption.adoptable_group(step.run))
    return {"imports_cas": bool(adoption.ca_imports(step.run)) and not step.run.check_mode}


@reads(QUERY_HOST)
def query_urls(step: Step) -> Result:
    """Also keeps the URLs of the inventory, because each stage of the migration overrides them."""
    run, endpoints = step.run, connection(step.run, step.host)["endpoints"]
    plain = [re.sub("^https:", "http:", url) for url in endpoints]
    status = step.call(step.etcd("etcd_cluster_info", endpoints=[*endpoints, *plain]))
    step.require(started_members(run, status["members"]))
    final = {
        host: {name: value for name, value in options.items() if name == "address" or name.endswith("_urls")}
        for host, options in run.options_of.items()
    }
    return {**status, "final_options": final}


@reads(QUERY_HOST)
def plan_replacement(step: Step) -> Result:
    return step.show(rotation.replacement_text(step.run))


@writes(QUERY_HOST)
def plan_rotation(step: Step) -> Result:
    run, planned = step.run, step.run.certificate_plan
    if not (run.check_mode and planned["unusable"]) and not run.plan["healthy"]:
        step.call(gate(step, "running"))
    text = rotation.rotation_text(run) if run.check_mode else ""
    step.changed = bool(text)
    shown = step.show(text or "Nothing would be changed.") if run.check_mode else {}
    backs_up = backs_up_before_rotation(run) and not planned["cut_off"]
    return {**shown, **rotation.rotation_stages(run)._asdict(), "back_up": backs_up}


@writes(EACH_HOST)
def confirm_stage(step: Step, guards_clients: bool = True) -> Result:
    """Precedes each change of the CA directory."""
    step.require(reachable_clients(step.run) if guards_clients and step.host == next(iter(step.run.reachable)) else ())
    return {}
