# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""How `status` and `check` show what the identification has found."""

from __future__ import annotations

import textwrap

from ..health.concerns import split_concern
from ..records.cluster import Status
from ..refusals import refusal as codes
from ..refusals.advice import FOREIGN, PLAYBOOK, wording
from ..refusals.refusal import Refusal
from .host_history import identification
from .identity import host_problems, response_problems
from .operations import Guard
from .state import Run

_COLUMNS = 80


def _context(run: Run) -> str:
    return FOREIGN if any(one.desired["is_foreign"] for one in run.everywhere) else PLAYBOOK


def _text(run: Run, refusal: Refusal) -> str:
    if refusal.code == codes.SPLIT_BRAIN:
        return split_concern(refusal).text(_context(run))
    return f"{refusal.code}: {refusal.message}. {wording(refusal.next_step, _context(run))}"


def clusters_text(run: Run) -> str:
    """Replaces the report if no single cluster can be queried for it. Otherwise it is empty."""
    found = identification(run)
    if not found.others or found.runs_only_current:
        return ""
    lines = [f"etcd: {len(found.clusters)} DIFFERENT CLUSTERS in the group {run.options['group']}", ""]
    lines += [*map(found.describe, found.clusters), ""]
    for one in host_problems(run):
        is_listed = one.refusal.code == codes.CLUSTER_ID_MISMATCH
        text = _text(run, one.refusal._replace(message="they share no writes") if is_listed else one.refusal)
        lines += textwrap.wrap(f"! {text}", _COLUMNS, subsequent_indent="  ", break_on_hyphens=False)
    return "\n".join([*lines, ""])


def cluster_status(run: Run) -> Status:
    """The result of etcd_cluster_info, corrected by what the hosts show."""
    status = run.status
    problems = [
        one for one in (*host_problems(run), *response_problems(run, status)) if one.guard != Guard.DEFAULT_NAME
    ]
    if not problems or "concerns" not in status:
        return status
    found = {one.refusal.code for one in problems}
    concerns = [one for one in status["concerns"] if one["code"] not in found]
    concerns[:0] = [{"code": one.refusal.code, "message": _text(run, one.refusal)} for one in problems]
    return {**status, "healthy": False, "concerns": concerns}
