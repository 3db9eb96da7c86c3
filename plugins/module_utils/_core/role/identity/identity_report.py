# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How `status` and `check` show what the identification has found."""

from __future__ import annotations

import textwrap

from ...health.concerns import split_concern
from ...refusals import refusal as codes
from ...refusals.advice import FOREIGN, PLAYBOOK
from ...refusals.refusal import Refusal
from ...state.finding import Finding
from ..run.operations import Guard
from ..run.state import Run, is_foreign
from .host_history import identification
from .identity import Response, host_problems, response_problems

_COLUMNS = 80


def context_of(run: Run) -> str:
    return FOREIGN if any(is_foreign(one.options) for one in run.everywhere) else PLAYBOOK


def _finding(refusal: Refusal) -> Finding:
    if refusal.code == codes.SPLIT_BRAIN:
        return split_concern(refusal)
    return Finding(refusal.code, f"{refusal.code}: {refusal.message}.", refusal.next_step)


def clusters_text(run: Run) -> str:
    """Replaces the report if no single cluster can be queried for it. Otherwise it is empty."""
    found = identification(run)
    if not found.others or found.runs_only_current:
        return ""
    lines = [f"etcd: {len(found.clusters)} DIFFERENT CLUSTERS in the group {run.options['group']}", ""]
    lines += [*map(found.describe, found.clusters), ""]
    for one in host_problems(run):
        is_listed = one.refusal.code == codes.CLUSTER_ID_MISMATCH
        finding = _finding(one.refusal._replace(message="they share no writes") if is_listed else one.refusal)
        lines += textwrap.wrap(
            f"! {finding.text(context_of(run))}", _COLUMNS, subsequent_indent="  ", break_on_hyphens=False
        )
    return "\n".join([*lines, ""])


def identity_findings(run: Run, response: Response) -> list[Finding]:
    """A rejected query is reported as such."""
    problems = (*host_problems(run), *response_problems(run, response))
    refusals = (one.refusal for one in problems if one.guard not in (Guard.DEFAULT_NAME, Guard.LOGIN))
    return [_finding(one) for one in refusals if not one.is_accepted(run.options.get("accept", ()))]
