# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Opens the members' ports in firewalld and ufw."""

from __future__ import annotations

from ...module_utils._core.role.run.pending import opens_firewall
from .._scope import EACH_HOST, writes
from .._step import End, Result, Step


@writes(EACH_HOST)
def open_ports(step: Step, after_rehearsal: bool = False) -> Result:
    """Opens the member's ports in the active firewall, if requested. `recover` waits until after its test restore."""
    run = step.run
    ports = run.desired["firewall_ports"]
    step.when(opens_firewall(run), "etcd_cluster_manage_firewall is set, and the playbook deploys")
    step.when(after_rehearsal or not run.operation.uses_survivor, "the playbook may change the hosts already")
    closed = ensure_ports(step)
    if closed is not None:
        step.changed |= bool(closed)
        return {"ports": closed}
    return step.show(
        f"etcd_cluster_manage_firewall is set, but neither firewalld nor ufw is active on {run.host}. If you use "
        f"another firewall, open ports {' and '.join(ports)} in it."
    )


def ensure_ports(step: Step) -> list[str] | None:
    """Opens the member's ports if the step may write. Returns those that were not open, or None without a firewall."""
    has_firewalld = step.query("firewall-cmd", "--state", required=False)["rc"] == 0
    has_ufw = "Status: active" in step.query("ufw", "status", required=False)["stdout"]
    if not (has_firewalld or has_ufw):
        return None
    closed = []
    for port in step.run.desired["firewall_ports"]:
        was_closed = False
        if has_firewalld:
            was_closed |= _open_in_firewalld(step, port, scope=["--permanent"])
            was_closed |= _open_in_firewalld(step, port, scope=[])
        if has_ufw:
            was_closed |= _open_in_ufw(step, port)
        if was_closed:
            closed.append(port)
    return closed


def _open_in_ufw(step: Step, port: str) -> bool:
    """Returns whether ufw lacked a rule for the port. Adds the rule if the step may write."""
    rule = ("allow", f"{port}/tcp")
    result = step.command("ufw", *rule, changes=False) if step.may_write else step.query("ufw", "--dry-run", *rule)
    return "Skipping adding existing rule" not in result["stdout"]


def _open_in_firewalld(step: Step, port: str, scope: list[str]) -> bool:
    """Returns whether the port was closed in firewalld. Opens it if the step may write.

    `scope` has the flag for the permanent configuration, or is empty for the runtime configuration.
    """
    if step.may_write:
        result = step.command("firewall-cmd", *scope, f"--add-port={port}/tcp", changes=False)
        return "ALREADY_ENABLED" not in result["stderr"]
    result = step.query("firewall-cmd", *scope, f"--query-port={port}/tcp", required=False)
    if result["rc"] > 1:
        raise End(result)
    return bool(result["rc"])
