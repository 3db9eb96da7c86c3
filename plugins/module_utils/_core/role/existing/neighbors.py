# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a run would do to the other etcd instances on its hosts, such as Kubespray's events cluster."""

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
from .selection import describe, is_unit

PACKAGED_BINARY = "/usr/bin/etcd"
_CODE = codes.WOULD_AFFECT_OTHER_ETCD
# A smaller cluster loses its quorum in any reboot.
_FAULT_TOLERANT_SIZE = 3


def _neighbors(run: Run) -> list[InstanceData]:
    """An adoption may have left the member's previous unit."""
    data_dir = normal_path(run.options["data_dir"])
    return [one for one in run.options["neighbors"] if one["settings"].get("data-dir") != data_dir]


def package_unit(run: Run) -> InstanceData | None:
    """The other instance whose unit the scripts of the packages enable, restart and stop, whatever binary it runs."""
    return next((one for one in _neighbors(run) if is_unit(one, "etcd")), None)


def users_of(run: Run, binary: str) -> list[str]:
    """What else starts this binary. An instance whose binary is unknown may start any that is installed."""
    path = normal_path(binary)

    def may_use(one: InstanceData) -> bool:
        is_unknown = not (one["binary_paths"] or one["image"] or one["distribution"])
        return path in one["binary_paths"] or (is_unknown and bool(run.observed["version"]))

    proxies = (f"the unit {name}" for name, paths in run.options["proxies"].items() if path in paths)
    return [*map(describe, filter(may_use, _neighbors(run))), *proxies]


def must_keep(run: Run, binary: str) -> bool:
    """Whether removing the binary, or the package that has it, would affect another instance."""
    is_packaged = normal_path(binary) == PACKAGED_BINARY or run.options["install_from"] == "package"
    return bool(users_of(run, binary) or (is_packaged and (package_unit(run) or users_of(run, PACKAGED_BINARY))))


def _written_binary(run: Run) -> str:
    """The one that the run installs or replaces if its plan starts this host's member."""
    desired = run.desired
    is_there = has_target_version(run) if desired["version"] else run.observed["version"]
    if is_there or desired["is_foreign"] or not run.operation.installs:
        return ""
    return {"archive": desired["binary"], "package": PACKAGED_BINARY}.get(run.options["install_from"], "")


def neighbor_notes(run: Run) -> t.Iterator[str]:
    """The lines of the plan for a host whose member is started."""
    binary = _written_binary(run)
    if binary:
        for user in users_of(run, binary):
            yield f"~ {user} gets the new {binary} at its next start"
    for one in _neighbors(run):
        if one["running"] and run.operation.reboots:
            returns = one["enabled"] or one["supervisor"]["kind"] == SYSTEMD
            yield f"~ {describe(one)} stops with the host, and {'is' if returns else 'is not'} started again"
        elif not one["running"] and _starters(run, one):
            yield f"~ {describe(one)} is stopped, and starts with {', '.join(_starters(run, one))}"


def _starters(run: Run, one: InstanceData) -> list[str]:
    if run.operation.reboots and (one["enabled"] or one["running"] or "multi-user.target" in one["started_by"]):
        return ["the host"]
    units = (f"{run.desired['unit']}.service", *run.observed["service"]["dependents"])
    return [unit for unit in units if unit in one["started_by"]]


def running_units(run: Run) -> list[str]:
    """They must return from a reboot before the next host goes down."""
    supervisors = (one["supervisor"] for one in _neighbors(run) if one["running"])
    return [f"{one['name']}.service" for one in supervisors if one["kind"] == SYSTEMD]


def check_neighbors(run: Run) -> t.Iterator[Refusal]:
    if _CODE in run.options["accept"]:
        return
    moved = {move["member"]["name"] for move in run.plan["plan"]}
    for host in run.everywhere:
        if host.member_name not in moved:
            continue
        if changes_version(host):
            yield from _check_binary(host)
        yield from _check_starts(host)
        if run.operation.reboots and host.member_name in run.plan["restart"]:
            yield from _check_quorum(host)


def _check_binary(run: Run) -> t.Iterator[Refusal]:
    binary, home = _written_binary(run), f"/opt/quorum-etcd/{run.options['service']}"
    users = users_of(run, binary) if binary else []
    if not users:
        return
    directory = f"{home}/{run.desired['version']}/bin" if binary.startswith(f"{home}/") else f"{home}/bin"
    source = {"install_from": "archive", "version": run.desired["version"]} if run.desired["packages"] else {}
    yield Refusal(
        _CODE,
        f"{binary} on {run.host} would be replaced, but may also be started by {'; '.join(users)}",
        advise(
            "Give this cluster its own binary ({}), and keep these variables in its inventory. The other etcd can then "
            "change its version separately. To keep sharing the binary, see docs/guides/upgrade.md.",
            terms.playbook(run.operation.playbook, program_dir=directory, **source),
        ),
    )


def _check_starts(run: Run) -> t.Iterator[Refusal]:
    for one in _neighbors(run):
        is_dependent = f"{one['supervisor']['name']}.service" in run.observed["service"]["dependents"]
        settings = one.get("next_settings") or one["settings"]
        if (is_dependent or _starters(run, one)) and is_on(settings.get("force-new-cluster", "")):
            message = f"this would start {describe(one)} on {run.host}, which would drop its other members"
            yield Refusal(_CODE, message, "Remove force-new-cluster from its configuration.")


def _check_quorum(run: Run) -> t.Iterator[Refusal]:
    """The run cannot log in to another cluster, so instances of the same name count as its members."""
    found = [(host, one) for host in run.reachable for one in _neighbors(run.of(host))]
    for own in (one for one in _neighbors(run) if one["running"] and one["supervisor"]["name"]):
        running = {host: one["running"] for host, one in found if one["supervisor"] == own["supervisor"]}
        quorum = Quorum(len(running), sum(running.values()))
        if quorum.voters >= _FAULT_TOLERANT_SIZE and quorum.healthy == quorum.size:
            stopped = ", ".join(host for host, is_running in running.items() if not is_running)
            yield Refusal(
                _CODE,
                f"{describe(own)} is stopped on {stopped}, so its cluster would lose quorum while {run.host} reboots",
                advise("Start it there first, or use {}.", terms.accept(_CODE)),
            )
