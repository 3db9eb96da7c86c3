# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this plugin util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Opens the members' ports in firewalld and ufw."""

from __future__ import annotations

from ...module_utils._core.role.operations import RECOVER
from ...module_utils._core.role.pending import opens_firewall
from .._action import Result
from .._scope import EACH_HOST, writes
from .._step import End, Step


@writes(EACH_HOST)
def open_ports(step: Step, after_rehearsal: bool = False) -> Result:
    run, ports = step.run, step.run.desired["firewall_ports"]
    step.when(opens_firewall(run), "etcd_cluster_manage_firewall is set, and the playbook deploys")
    step.when(after_rehearsal or run.operation is not RECOVER, "the playbook may change the hosts already")
    has_firewalld = step.query("firewall-cmd", "--state", required=False)["rc"] == 0
    has_ufw = "Status: active" in step.query("ufw", "status", required=False).get("stdout", "")
    for port in ports:
        for scope in (["--permanent"], []) if has_firewalld else ():
            step.changed |= _open_in_firewalld(step, port, scope)
        if has_ufw:
            rule = ("allow", f"{port}/tcp")
            result = (
                step.command("ufw", *rule, changes=False) if step.may_write else step.query("ufw", "--dry-run", *rule)
            )
            step.changed |= "Skipping adding existing rule" not in result["stdout"]
    if has_firewalld or has_ufw:
        return {}
    return step.show(
        f"etcd_cluster_manage_firewall is set, but neither firewalld nor ufw is active on {run.host}. If you use "
        f"another firewall, open ports {' and '.join(ports)} in it."
    )


def _open_in_firewalld(step: Step, port: str, scope: list[str]) -> bool:
    if step.may_write:
        result = step.command("firewall-cmd", *scope, f"--add-port={port}/tcp", changes=False)
        return "ALREADY_ENABLED" not in result["stderr"]
    result = step.query("firewall-cmd", *scope, f"--query-port={port}/tcp", required=False)
    if result["rc"] > 1:
        raise End(result)
    return bool(result["rc"])
