# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `check` and the metrics report about the scheduled jobs."""

from __future__ import annotations

import typing as t

from ..archive.health import complete_until
from ..backup.backups import HostBackups, backup_problems
from ..service.jobs import ARCHIVE, KINDS, METRICS
from ..state.finding import Finding
from ..state.job_problems import OFFSITE_FAILED, JobProblem, merged_findings
from ..state.times import utc_text

Status = t.Mapping[str, t.Any]

# Less than a day, so that two daily runs count despite their random delays.
_LONGEST_SKIP_SECONDS = 20 * 3600


def is_overdue(status: Status) -> bool:
    """Returns whether a job's run has not ended in time, or runs on two days were skipped with no success between."""
    skipped_for = status.get("skipped_at", 0) - status.get("first_skipped_at", 0)
    return bool(status["late"] or skipped_for > _LONGEST_SKIP_SECONDS)


def job_findings(results: t.Iterable[Status], backups: t.Iterable[HostBackups]) -> t.Iterator[Finding]:
    """Yields one finding for each problem of the backups and of the other jobs in the results of host_info."""
    problems: list[JobProblem] = []
    for host_backups in backups:
        problems += backup_problems(host_backups)
    for result in results:
        for job, status in result.get("jobs", {}).items():
            # The archive of a stopped member has nothing to save, and the member is reported separately.
            if status and (job != ARCHIVE or result["host"]["running"]):
                problems += _job_problems(job, status, result["host"])
    return merged_findings(problems)


def _job_problems(job: str, status: Status, host: t.Mapping[str, t.Any]) -> t.Iterator[JobProblem]:
    """Yields the failed off-site copy of a job on a host, and the most important of its other problems."""

    def problem(code: str, summary: str, evidence: str = "", next_step: str = "") -> JobProblem:
        return JobProblem(code, summary, host["name"], host["name"], status["unit"], evidence, next_step)

    title = KINDS[job].title
    cause = status["error"] or status.get("skipped") or ""
    see_log = f"See journalctl --unit {status['unit']}."
    is_behind = status.get("behind") and status["active"]
    if status.get("offsite_error"):
        yield problem(*OFFSITE_FAILED, status["offsite_error"])
        if is_behind:
            yield problem(*OFFSITE_FAILED, _missing_writes(status))
    if status.get("gap"):
        yield problem(
            "archive_gap", "The WAL archive has a gap, and needs a new backup", f"{status['gap']}. {cause}".strip()
        )
    elif is_behind and (cause or not status.get("offsite_error")):
        yield problem("archive_behind", "The WAL archive is behind", f"{_missing_writes(status)} {cause or see_log}")
    elif status["error"]:
        yield problem("job_failed", f"The last {title} failed", cause)
    # The maintenance timer stops with its member, and a stopped member is reported separately.
    elif not status["active"] and (host["running"] or job == METRICS):
        yield problem("job_inactive", f"The timer of the {title} is not active", next_step="Run its playbook again.")
    elif is_overdue(status):
        yield problem("job_overdue", f"The {title} is overdue", see_log if status["late"] else cause)
    elif cause:
        yield problem("job_skipped", f"The last {title} was skipped", cause)


def _missing_writes(archive: Status) -> str:
    end = utc_text(complete_until(archive)) if complete_until(archive) else "its start"
    return f"The WAL archive may lack the writes since {end}."
