# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The output of `status` and `check` for a group whose hosts do not all belong to the expected cluster."""

from __future__ import annotations

import textwrap

from ...health.concerns import split_concern
from ...refusals import refusal as codes
from ...refusals.advice import FOREIGN, PLAYBOOK
from ...refusals.refusal import Refusal
from ...state.finding import Finding
from ..run.operations import Guard
from ..run.state import Run, is_foreign
from .host_history import identify_group
from .identity import Response, host_problems, response_problems

_COLUMNS = 80


def context_of(run: Run) -> str:
    """Returns the context for the wording of advice: FOREIGN if another tool manages a member, or else PLAYBOOK."""
    if any(is_foreign(host.options) for host in run.everywhere):
        return FOREIGN
    return PLAYBOOK


def _refusal_as_finding(refusal: Refusal) -> Finding:
    if refusal.code == codes.SPLIT_BRAIN:
        return split_concern(refusal)
    return Finding(refusal.code, f"{refusal.code}: {refusal.message}.", refusal.next_step)


def clusters_text(run: Run) -> str:
    """Returns a list of the group's clusters if no single one can be queried for a report, or else an empty string."""
    identified = identify_group(run)
    if not identified.others or identified.runs_only_current:
        return ""
    lines = [f"etcd: {len(identified.clusters)} DIFFERENT CLUSTERS in the group {run.options['group']}", ""]
    lines += [*map(identified.describe, identified.clusters), ""]
    for problem in host_problems(run):
        refusal = problem.refusal
        if refusal.code == codes.CLUSTER_ID_MISMATCH:
            # The lines above already list the clusters.
            refusal = refusal._replace(message="they share no writes")
        finding = _refusal_as_finding(refusal)
        lines += textwrap.wrap(
            f"! {finding.text(context_of(run))}", _COLUMNS, subsequent_indent="  ", break_on_hyphens=False
        )
    return "\n".join([*lines, ""])


def identity_findings(run: Run, response: Response) -> list[Finding]:
    """Returns a finding for each sign that the group is not the expected cluster, unless the user has accepted it."""
    problems = (*host_problems(run), *response_problems(run, response))
    # A rejected query is reported separately.
    refusals = (problem.refusal for problem in problems if problem.guard not in (Guard.DEFAULT_NAME, Guard.LOGIN))
    return [
        _refusal_as_finding(refusal) for refusal in refusals if not refusal.is_accepted(run.options.get("accept", ()))
    ]
