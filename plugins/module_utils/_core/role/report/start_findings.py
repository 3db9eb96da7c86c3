# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The findings for members that the playbooks refuse to restart, derived from those refusals."""

from __future__ import annotations

import typing as t

from ...refusals import refusal as codes
from ...refusals.refusal import Refusal
from ...state.finding import Finding
from ..existing.neighbors import check_forced_neighbors
from ..existing.next_start import check_unit_file, own_start_refusals, start_problems
from ..existing.selection import describe_instance
from ..existing.unrecognized import possible_targets
from ..run.host_prerequisites import check_overridden_settings
from ..run.state import Run


def start_findings(run: Run) -> list[Finding]:
    """Returns a failure for each reason why the next start of an inspected member would fail or do harm."""
    findings: list[Finding] = []
    for host in map(run.of, run.reachable):
        findings += _configuration_findings(host)
        findings += _trial_findings(host)
        if codes.WOULD_AFFECT_OTHER_ETCD not in run.options["accept"]:
            findings += (_finding(host, refusal.code, refusal) for refusal in check_forced_neighbors(host))
    return findings


def override_findings(run: Run) -> t.Iterator[Finding]:
    """Yields a failure for each member of the role that would start with other settings than the inventory's."""
    for host in map(run.of, run.reachable):
        if host.options["is_deployed"] and not host.options.get("problems"):
            yield from (_finding(host, refusal.code, refusal) for refusal in check_overridden_settings(host))


def needs_trial(run: Run) -> bool:
    """Returns whether `check` must test the next start of this host's member, as a restart would."""
    options = run.options
    observed = run.maybe_observed
    if not (observed and options["is_deployed"] and observed["host"]["running"]) or options.get("problems"):
        return False
    evidence = observed["evidence"]
    if observed["service"]["unchanged_since_start"] or not evidence:
        return False
    # The trial has the inventory's paths and account, which a deployment may not have applied yet.
    installed = options["unit_binary"], options["own"].get("config_dir"), evidence["user"]
    if installed != (run.desired["binary"], options["config_dir"], options["system_user"]):
        return False
    # These have better findings.
    has_expired = any(certificate["days"] < 0 for certificate in observed["expiring"])
    has_unusable = any(file["problem"] for file in evidence["certificates"])
    return not (has_expired or has_unusable or any(_configuration_findings(run)))


def _finding(run: Run, code: str, refusal: Refusal) -> Finding:
    """Returns the finding for a refusal to restart this host's member."""
    return Finding(code, f"A restart is refused: {refusal.message}.", refusal.next_step, run.member_name)


def _configuration_findings(run: Run) -> t.Iterator[Finding]:
    """Yields the findings about the unit, manifest or settings from which this host's member would start."""
    options = run.options
    selected = options["instance"]
    # A Kubernetes distribution writes etcd's configuration anew at each start.
    if selected.get("distribution"):
        return
    unknown = possible_targets(options, (neighbor for neighbor in options["neighbors"] if neighbor["problem"]))
    for instance in (selected, *unknown):
        for problem in start_problems(instance):
            message = f"cannot safely start {describe_instance(instance)} on {run.host} again: {problem.cause}"
            yield _finding(run, codes.WOULD_NOT_START, Refusal(codes.MANAGED_ELSEWHERE, message, problem.next_step))
    # A lost unit file also hides the unit's settings.
    refusals = list(check_unit_file(run)) if selected or options["is_deployed"] else []
    for refusal in refusals or own_start_refusals(run):
        yield _finding(run, codes.WOULD_NOT_START, refusal)


def _trial_findings(run: Run) -> t.Iterator[Finding]:
    """Yields a finding if a temporary etcd has failed with the files of this host's member."""
    error = (run.trial or {}).get("error")
    if error:
        message = f"{run.member_name} runs, but would not start with the files that are now on {run.host}."
        step = "Undo their change, or run quorum.etcd.deploy, which writes them from the inventory."
        yield Finding(codes.WOULD_NOT_START, message, step, run.member_name, (error["message"],))
