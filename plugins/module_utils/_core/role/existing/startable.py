# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refuses to act on a member that its host could not start again."""

from __future__ import annotations

import typing as t

from ...diagnosis.disks import disk_faults, disk_findings
from ...records.cluster import MemberData
from ...records.discovery import Discovery
from ...records.options import Options
from ...refusals import refusal as codes
from ...refusals.refusal import Refusal
from ...refusals.start import UNABLE_TO_START, gap_findings, refuse_failures
from ...state.finding import Finding
from ...state.hosts import UNREADABLE
from ...state.quorum import Quorum
from ..run.operations import operation_of
from ..run.state import Run
from .takeover import replaces_unit


def check_units(run: Run) -> t.Iterator[Refusal]:
    """Refuses to act on members whose systemd unit is masked.

    This check precedes the plan, because a mask hides the unit's settings, and looks like a former member's unit file.
    """
    selected = run.options["members"] if run.operation.selects_members else ()
    findings: list[Finding] = []
    for host in run.everywhere:
        if not selected or host.member_name in selected:
            findings += _mask_findings(host)
    return _refusals(run, findings)


def check_masked_takeover(options: Options, discovery: Discovery) -> Refusal | None:
    """Refuses to take over another tool's systemd unit while it is masked.

    A takeover reads that unit together with the options, before `check_units` could refuse.
    """
    is_masked = options.get("service") in discovery.get("masked", ())
    if is_masked and (operation_of(options).takes_over or replaces_unit(options)):
        return refuse_failures([_mask_finding(options["service"], "this host")], accept=())
    return None


def check_unreadable_disks(run: Run) -> t.Iterator[Refusal]:
    """Refuses to plan for data that cannot be read because its disk has failed. A plan would offer to wipe it."""
    findings = []
    for host in run.everywhere:
        if host.observed["host"]["data_dir"]["state"] == UNREADABLE:
            findings += _faults(host)
    return _refusals(run, findings)


def check_disks(run: Run) -> t.Iterator[Refusal]:
    """Refuses a plan that stops a member whose disk or data may prevent its next start, or whose vote is needed."""
    plan = run.plan
    stopped = {*plan["restart"], *plan.get("upgrade", ()), *plan.get("downgrade", ())}
    findings = _findings_of_running(run, stopped)
    # Such a move stops a running member too. It frees the member's space, or has its own check of it.
    replaced = {move["member"]["name"] for move in plan["plan"] if move["action"] in ("wipe", "restore")}
    for host in run.everywhere:
        may_restart = host.member_name in plan["start"] and host.observed["host"]["running"]
        if host.member_name in replaced or may_restart:
            findings += _faults(host)
        if may_restart:
            findings += _gaps(host)
    removed = {move["member"]["name"] for move in plan["plan"] if move["action"] == "remove"}
    refusals = list(_refusals(run, dict.fromkeys(findings)))
    yield from refusals or check_remaining_disks(run, plan["members"], stopped | removed)


def check_disks_of(run: Run, stopped: t.Container[str]) -> t.Iterator[Refusal]:
    """Refuses to stop the running members named in `stopped` if a disk or their data may prevent their next start."""
    return _refusals(run, _findings_of_running(run, stopped))


def check_remaining_disks(run: Run, members: t.Sequence[MemberData], stopped: t.Container[str]) -> t.Iterator[Refusal]:
    """Refuses to stop a member if the quorum would then depend on one whose disk accepts no writes.

    Such a member looks healthy while the cluster is idle, and exits or hangs with the next write.
    """
    voters = [member for member in members if not member["is_learner"]]
    healthy = [voter["name"] for voter in voters if voter["healthy"]]
    faults = []
    for host in map(run.of, run.reachable):
        if host.member_name in healthy:
            faults += [fault for fault in _faults(host) if fault.code not in run.options["accept"]]
    working = [name for name in healthy if all(fault.member != name for fault in faults)]
    # The members stop one at a time.
    if any(name in stopped for name in working) and not Quorum(len(voters), len(working) - 1).holds:
        yield from _refusals(run, faults, "the members that keep running may be too few for a quorum")


def _findings_of_running(run: Run, names: t.Container[str]) -> list[Finding]:
    """Returns the findings about the disks and data of the named members, except those that are stopped already."""
    findings: list[Finding] = []
    for host in run.everywhere:
        # An attempt to start a member that is already stopped does no harm.
        if host.member_name in names and host.observed["host"]["running"]:
            findings += disk_findings(host.member_name, host.observed)
            findings += _gaps(host)
    return findings


def _gaps(run: Run) -> t.Iterator[Finding]:
    return gap_findings(run.member_name, run.observed["host"]["data_dir"].get("snapshot_gap"))


def _faults(run: Run) -> list[Finding]:
    return list(disk_faults(run.member_name, run.observed["disks"]))


def _mask_findings(run: Run) -> t.Iterator[Finding]:
    """Yields a finding if something other than the role has masked the member's systemd unit."""
    unit = run.options["service"]
    observed = run.observed
    # The role masks the unit of a new member while it installs the package, and may have been interrupted.
    is_masked_by_role = observed["host"]["past"]["unfinished"] and run.options["install_from"] == "package"
    if observed["service"]["masked"] and not is_masked_by_role:
        yield _mask_finding(unit, run.host)


def _mask_finding(unit: str, host: str) -> Finding:
    step = f"Unless the mask is still needed, run systemctl unmask {unit} on {host}."
    return Finding(codes.UNIT_MASKED, f"The unit {unit} is masked on {host}.", step)


def _refusals(run: Run, findings: t.Iterable[Finding], effect: str = UNABLE_TO_START) -> t.Iterator[Refusal]:
    """Yields a single refusal for all failures that the user has not accepted, if there are any."""
    refusal = refuse_failures(findings, run.options["accept"], effect)
    if refusal:
        yield refusal
