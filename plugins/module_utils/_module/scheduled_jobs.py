# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The entry point of the jobs that systemd timers run on a host.

`plugin_utils/_bundle.py` packs it as a standalone program, so it must import nothing from Ansible.
"""

from __future__ import annotations

import typing as t

from .._core.service.jobs import ARCHIVE, BACKUP, MAINTAIN, METRICS
from .job import Job, read_settings


def _job_class(name: str) -> type[Job]:
    """Returns the class that implements the named job."""
    # Only this job is imported, because the metrics and the archive compile their imports every minute.
    # pylint: disable=import-outside-toplevel
    if name == METRICS:
        from .scheduled_metrics import Metrics

        return Metrics
    if name == ARCHIVE:
        from .scheduled_archive import Archive

        return Archive
    from .scheduled_backup import Backup
    from .scheduled_maintenance import Maintenance

    return {BACKUP: Backup, MAINTAIN: Maintenance}[name]


def main(arguments: t.Sequence[str]) -> int:
    """Runs the job whose settings file is the first argument, and returns the exit code."""
    settings = read_settings(arguments[0])
    # A backup.conf of an earlier release names no job.
    job_class = _job_class(settings.get("job", BACKUP))
    return job_class(settings).run()
