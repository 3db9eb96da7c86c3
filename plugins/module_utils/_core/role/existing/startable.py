# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refuses to act on a member that its host could not start again."""

from __future__ import annotations

import typing as t

from ...diagnosis.disks import disk_findings
from ...records.discovery import Discovery
from ...records.options import Options
from ...refusals import refusal as codes
from ...refusals.advice import join_advice
from ...refusals.refusal import Refusal
from ...state.finding import FAILURE, Finding
from ..run.operations import operation_of
from ..run.state import Run
from .takeover import replaces_unit


def check_units(run: Run) -> t.Iterator[Refusal]:
    """Refuses to act on members whose systemd unit is masked.

    This check precedes the plan, because a mask hides the unit's settings, and looks like a former member's unit file.
    """
    selected = run.options["members"] if run.operation.selects_members else ()
    hosts = (host for host in run.everywhere if not selected or host.member_name in selected)
    return _refuse_failures(run, hosts, _mask_findings)


def check_masked_takeover(options: Options, discovery: Discovery) -> Refusal | None:
    """Refuses to take over another tool's systemd unit while it is masked.

    A takeover reads that unit together with the options, before `check_units` could refuse.
    """
    is_masked = options.get("service") in discovery.get("masked", ())
    if is_masked and (operation_of(options).takes_over or replaces_unit(options)):
        return _start_refusal([_mask_finding(options["service"], "this host")])
    return None


def check_disks(run: Run) -> t.Iterator[Refusal]:
    """Refuses a plan that stops a member whose disk may keep it from starting again."""
    # An attempt to start a member that is already stopped does no harm.
    stopped = {*run.plan["restart"], *run.plan.get("upgrade", ()), *run.plan.get("downgrade", ())}
    return check_disks_of(run, stopped)


def check_disks_of(run: Run, stopped: t.Container[str]) -> t.Iterator[Refusal]:
    """Refuses to stop the running members named in `stopped` if a disk may keep them from starting again."""
    hosts = (host for host in run.everywhere if host.member_name in stopped and host.observed["host"]["running"])
    return _refuse_failures(run, hosts, lambda host: disk_findings(host.member_name, host.observed))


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


def _refuse_failures(
    run: Run, hosts: t.Iterable[Run], findings_of: t.Callable[[Run], t.Iterable[Finding]]
) -> t.Iterator[Refusal]:
    """Yields a single refusal for all failures on these hosts that the user has not accepted, if there are any."""
    failures = []
    for host in hosts:
        for finding in findings_of(host):
            if finding.severity == FAILURE and finding.code not in run.options["accept"]:
                failures.append(finding)
    if failures:
        yield _start_refusal(failures)


def _start_refusal(findings: t.Sequence[Finding]) -> Refusal:
    """Returns one refusal that combines these findings on why etcd may be unable to start."""
    causes = " ".join(finding.message for finding in findings).rstrip(".")
    steps = join_advice(" ", [*(finding.next_step for finding in findings), "Then run this again."])
    return Refusal(findings[0].code, f"etcd may be unable to start. {causes}", steps)
