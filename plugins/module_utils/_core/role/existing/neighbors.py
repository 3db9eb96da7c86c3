# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks and plan notes for neighbors: other etcd instances on the hosts, such as Kubespray's events cluster."""

from __future__ import annotations

import typing as t

from ...config.environment import is_on
from ...discovery.launch import normal_path
from ...discovery.supervisors import SYSTEMD
from ...records.discovery import InstanceData
from ...refusals import refusal as codes
from ...refusals import terms
from ...refusals.advice import advise
from ...refusals.refusal import Refusal
from ...state.quorum import Quorum
from ..run.pending import changes_version, has_target_version
from ..run.state import Run
from .selection import describe_instance, is_unit

PACKAGED_BINARY = "/usr/bin/etcd"
_CODE = codes.WOULD_AFFECT_OTHER_ETCD
# A smaller cluster loses its quorum in any reboot.
_FAULT_TOLERANT_SIZE = 3


def _neighbors(run: Run) -> list[InstanceData]:
    """Returns the etcd instances on the host other than this cluster's member."""
    data_dir = normal_path(run.options["data_dir"])
    # An adoption may have left the member's previous unit, which has the same data directory.
    return [neighbor for neighbor in run.options["neighbors"] if neighbor["settings"].get("data-dir") != data_dir]


def package_unit(run: Run) -> InstanceData | None:
    """Returns the other etcd instance on the host that runs as etcd.service, or None.

    The scripts of the etcd packages enable, restart and stop that unit, whatever binary it runs.
    """
    for neighbor in _neighbors(run):
        if is_unit(neighbor, "etcd"):
            return neighbor
    return None


def users_of(run: Run, binary: str) -> list[str]:
    """Returns a description of each other etcd instance or proxy on the host that may start this binary."""
    path = normal_path(binary)
    users = []
    for neighbor in _neighbors(run):
        # An instance whose binary is unknown may start any that is installed.
        is_unknown = not (neighbor["binary_paths"] or neighbor["image"] or neighbor["distribution"])
        if path in neighbor["binary_paths"] or (is_unknown and run.observed["version"]):
            users.append(describe_instance(neighbor))
    users += [f"the unit {name}" for name, paths in run.options["proxies"].items() if path in paths]
    return users


def must_keep(run: Run, binary: str) -> bool:
    """Returns whether removing an etcd binary, or its package, would affect another etcd instance on the host."""
    is_packaged = normal_path(binary) == PACKAGED_BINARY or run.options["install_from"] == "package"
    if users_of(run, binary):
        return True
    return is_packaged and bool(package_unit(run) or users_of(run, PACKAGED_BINARY))


def _binary_to_install(run: Run) -> str:
    """Returns the path of the etcd binary that the run writes before it starts this host's member. Empty for none."""
    desired = run.desired
    is_installed = has_target_version(run) if desired["version"] else run.observed["version"]
    if is_installed or desired["is_foreign"] or not run.operation.installs:
        return ""
    return {"archive": desired["binary"], "package": PACKAGED_BINARY}.get(run.options["install_from"], "")


def neighbor_notes(run: Run) -> t.Iterator[str]:
    """Yields the plan's lines on how starting this host's member, or a reboot, affects other etcd instances."""
    binary = _binary_to_install(run)
    if binary:
        for user in users_of(run, binary):
            yield f"~ {user} gets the new {binary} at its next start"
    for neighbor in _neighbors(run):
        if neighbor["running"] and run.operation.reboots:
            starts_again = neighbor["enabled"] or neighbor["supervisor"]["kind"] == SYSTEMD
            verb = "is" if starts_again else "is not"
            yield f"~ {describe_instance(neighbor)} stops with the host, and {verb} started again"
        elif not neighbor["running"] and _started_with(run, neighbor):
            triggers = ", ".join(_started_with(run, neighbor))
            yield f"~ {describe_instance(neighbor)} is stopped, and starts with {triggers}"


def _started_with(run: Run, neighbor: InstanceData) -> list[str]:
    """Returns what would start another etcd instance during this run: "the host" in a reboot, or else unit names."""
    if run.operation.reboots and (
        neighbor["enabled"] or neighbor["running"] or "multi-user.target" in neighbor["started_by"]
    ):
        return ["the host"]
    units = (f"{run.desired['unit']}.service", *run.observed["service"]["dependents"])
    return [unit for unit in units if unit in neighbor["started_by"]]


def running_units(run: Run) -> list[str]:
    """Returns the units of the other running etcd instances, which must be back before the next host reboots."""
    supervisors = (neighbor["supervisor"] for neighbor in _neighbors(run) if neighbor["running"])
    return [f"{supervisor['name']}.service" for supervisor in supervisors if supervisor["kind"] == SYSTEMD]


def check_neighbors(run: Run) -> t.Iterator[Refusal]:
    """Refuses a plan that would harm another etcd instance on a member's host, unless the user has accepted that."""
    if _CODE in run.options["accept"]:
        return
    planned_members = {move["member"]["name"] for move in run.plan["plan"]}
    for host in run.everywhere:
        if host.member_name not in planned_members:
            continue
        if changes_version(host):
            yield from _check_shared_binary(host)
        yield from check_forced_neighbors(host)
        if run.operation.reboots and host.member_name in run.plan["restart"]:
            yield from _check_reboot_keeps_quorum(host)


def _check_shared_binary(run: Run) -> t.Iterator[Refusal]:
    """Refuses to replace an etcd binary that another instance on the host may also start."""
    binary = _binary_to_install(run)
    private_root = f"/opt/quorum-etcd/{run.options['service']}"
    if not binary:
        return
    users = users_of(run, binary)
    if not users:
        return
    if binary.startswith(f"{private_root}/"):
        suggested_dir = f"{private_root}/{run.desired['version']}/bin"
    else:
        suggested_dir = f"{private_root}/bin"
    source_variables = {}
    if run.desired["packages"]:
        source_variables = {"install_from": "archive", "version": run.desired["version"]}
    yield Refusal(
        _CODE,
        f"{binary} on {run.host} would be replaced, but may also be started by {'; '.join(users)}",
        advise(
            "Give this cluster its own binary ({}), and keep these variables in its inventory. The other etcd can then "
            "change its version separately. To keep sharing the binary, see docs/guides/upgrade.md.",
            terms.playbook(run.operation.playbook, program_dir=suggested_dir, **source_variables),
        ),
    )


def check_forced_neighbors(run: Run) -> t.Iterator[Refusal]:
    """Refuses a run that would also start another etcd instance that has force-new-cluster set."""
    for neighbor in _neighbors(run):
        is_dependent = f"{neighbor['supervisor']['name']}.service" in run.observed["service"]["dependents"]
        settings = neighbor.get("next_settings") or neighbor["settings"]
        if (is_dependent or _started_with(run, neighbor)) and is_on(settings.get("force-new-cluster", "")):
            message = (
                f"this would start {describe_instance(neighbor)} on {run.host}, which would drop its other members"
            )
            yield Refusal(_CODE, message, "Remove force-new-cluster from its configuration.")


def _check_reboot_keeps_quorum(run: Run) -> t.Iterator[Refusal]:
    """Refuses to reboot this host if another etcd cluster with a member on it would lose quorum."""
    all_neighbors = []
    for host in run.reachable:
        all_neighbors += [(host, neighbor) for neighbor in _neighbors(run.of(host))]
    for local in _neighbors(run):
        if not (local["running"] and local["supervisor"]["name"]):
            continue
        # The run cannot log in to the other cluster, so instances of the same name count as its members.
        running = {host: peer["running"] for host, peer in all_neighbors if peer["supervisor"] == local["supervisor"]}
        quorum = Quorum(len(running), sum(running.values()))
        if quorum.voters >= _FAULT_TOLERANT_SIZE and quorum.healthy == quorum.size:
            stopped = ", ".join(host for host, is_running in running.items() if not is_running)
            yield Refusal(
                _CODE,
                f"{describe_instance(local)} is stopped on {stopped}, so its cluster would lose quorum while "
                f"{run.host} reboots",
                advise("Start it there first, or use {}.", terms.accept(_CODE)),
            )
