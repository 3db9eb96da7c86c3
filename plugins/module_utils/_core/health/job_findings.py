# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `check` and the metrics report about the WAL archive, the scheduled maintenance and the metrics export."""

from __future__ import annotations

import typing as t

from ..archive.health import archive_finding
from ..service.jobs import ARCHIVE, KINDS, METRICS
from ..state.finding import Finding

Status = t.Mapping[str, t.Any]

# Less than a day, so that two daily runs count despite their random delays.
_LONGEST_SKIP_SECONDS = 20 * 3600


def is_overdue(status: Status) -> bool:
    """Returns whether a job's run has not ended in time, or runs on two days were skipped with no success between."""
    skipped_for = status.get("skipped_at", 0) - status.get("first_skipped_at", 0)
    return bool(status["late"] or skipped_for > _LONGEST_SKIP_SECONDS)


def job_concerns(host_info: Status) -> t.Iterator[Finding]:
    """Yields at most one finding for each scheduled job in a result of host_info."""
    for job, status in host_info.get("jobs", {}).items():
        if not status:
            continue
        if job == ARCHIVE and not host_info["host"]["running"]:
            # It has nothing to save, and a stopped member is reported separately.
            continue
        finding = _job_problem(job, status, host_info["host"])
        if finding:
            yield finding


def _job_problem(job: str, status: Status, host: t.Mapping[str, t.Any]) -> Finding | None:
    """Returns the most important problem of a scheduled job on a host, or None if it has none."""
    member = host["name"]
    subject = f"{KINDS[job].title} on {member}"
    repeat = f"To repeat it, run systemctl start {status['unit']} on its host."
    if job == ARCHIVE:
        finding = archive_finding(member, status)
        if finding:
            return finding
    if status["error"]:
        return Finding("job_failed", f"The last {subject} failed: {status['error']}", repeat, member)
    # The maintenance timer stops with its member, and a stopped member is reported separately.
    if not status["active"] and (host["running"] or job == METRICS):
        return Finding("job_inactive", f"The timer of the {subject} is not active.", "Run its playbook again.", member)
    if is_overdue(status):
        cause = f"see journalctl --unit {status['unit']}." if status["late"] else status["skipped"]
        return Finding("job_overdue", f"The {subject} is overdue: {cause}", repeat, member)
    if status.get("skipped"):
        return Finding("job_skipped", f"The last {subject} was skipped: {status['skipped']}", repeat, member)
    return None
