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
from ...refusals.advice import joined
from ...refusals.refusal import Refusal
from ...state.finding import FAILURE, Finding
from ..run.operations import operation_of
from ..run.state import Run
from .takeover import replaces_unit


def check_units(run: Run) -> t.Iterator[Refusal]:
    """It precedes the plan, because a mask hides the unit's settings, and looks like a former member's unit file."""
    selected = run.options["members"] if run.operation.selects_members else ()
    hosts = (one for one in run.everywhere if not selected or one.member_name in selected)
    return _refusals(run, (finding for one in hosts for finding in _masks(one)))


def check_hidden_unit(options: Options, found: Discovery) -> Refusal | None:
    """A takeover reads another tool's unit together with the options, before `check_units` could refuse."""
    if options.get("service") in found.get("masked", ()) and (
        operation_of(options).takes_over or replaces_unit(options)
    ):
        return _refusal([_mask(options["service"], "this host")])
    return None


def check_disks(run: Run) -> t.Iterator[Refusal]:
    """Only for the members that the plan stops. An attempt to start a stopped one does no harm."""
    stopped = {*run.plan["restart"], *run.plan.get("upgrade", ()), *run.plan.get("downgrade", ())}
    return check_disks_of(run, stopped)


def check_disks_of(run: Run, stopped: t.Container[str]) -> t.Iterator[Refusal]:
    hosts = (one for one in run.everywhere if one.member_name in stopped and one.observed["host"]["running"])
    return _refusals(run, (finding for one in hosts for finding in disk_findings(one.member_name, one.observed)))


def _masks(run: Run) -> t.Iterator[Finding]:
    unit, observed = run.options["service"], run.observed
    # The role masks the unit of a new member while it installs the package, and may have been interrupted.
    is_own = observed["host"]["past"]["unfinished"] and run.options["install_from"] == "package"
    if observed["service"]["masked"] and not is_own:
        yield _mask(unit, run.host)


def _mask(unit: str, host: str) -> Finding:
    step = f"Unless the mask is still needed, run systemctl unmask {unit} on {host}."
    return Finding(codes.UNIT_MASKED, f"The unit {unit} is masked on {host}.", step)


def _refusals(run: Run, findings: t.Iterable[Finding]) -> t.Iterator[Refusal]:
    """One for all hosts."""
    found = [one for one in findings if one.severity == FAILURE and one.code not in run.options["accept"]]
    if found:
        yield _refusal(found)


def _refusal(found: t.Sequence[Finding]) -> Refusal:
    causes = " ".join(one.message for one in found).rstrip(".")
    steps = joined(" ", [*(one.next_step for one in found), "Then run this again."])
    return Refusal(found[0].code, f"etcd may be unable to start. {causes}", steps)
