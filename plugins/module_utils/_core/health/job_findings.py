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
    """A run has not ended in time, or runs on two days were skipped with no success in between."""
    skipped_for = status.get("skipped_at", 0) - status.get("first_skipped_at", 0)
    return bool(status["late"] or skipped_for > _LONGEST_SKIP_SECONDS)


def job_concerns(found: Status) -> t.Iterator[Finding]:
    """From a result of etcd_host_info."""
    for name, status in (item for item in found.get("jobs", {}).items() if item[1]):
        member = found["host"]["name"]
        subject = f"{KINDS[name].title} on {member}"
        again = f"To repeat it, run systemctl start {status['unit']} on its host."
        if name == ARCHIVE and not found["host"]["running"]:
            # It has nothing to save, and a stopped member is reported separately.
            continue
        of_archive = archive_finding(member, status) if name == ARCHIVE else None
        if of_archive:
            yield of_archive
        elif status["error"]:
            yield Finding("job_failed", f"The last {subject} failed: {status['error']}", again, member)
        # The maintenance timer stops with its member, and a stopped member is reported separately.
        elif not status["active"] and (found["host"]["running"] or name == METRICS):
            yield Finding(
                "job_inactive", f"The timer of the {subject} is not active.", "Run its playbook again.", member
            )
        elif is_overdue(status):
            cause = f"see journalctl --unit {status['unit']}." if status["late"] else status["skipped"]
            yield Finding("job_overdue", f"The {subject} is overdue: {cause}", again, member)
        elif status.get("skipped"):
            yield Finding("job_skipped", f"The last {subject} was skipped: {status['skipped']}", again, member)
