# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The job that writes a host's metrics for node_exporter."""

from __future__ import annotations

import os
import time
import typing as t

from .._client.errors import EtcdError
from .._core.output.textfile import HostState, textfile_text
from .._core.service.jobs import ARCHIVE, BACKUP, MAINTAIN
from .._core.state.quorum import alarms_of
from .._core.state.times import unix_time
from .._formats.bounded import read_bytes
from .._formats.pki.x509 import InvalidCertificate, read_certificates
from .._operations.cluster.endpoint_pool import EndpointPool
from .._operations.cluster.exceptions import Refused
from .._operations.cluster.observe import observe
from .._operations.discovery.schedule import is_role_file
from .._operations.host.atomic import replace_file
from .._operations.host.job_status import find_schedule
from .._operations.host.programs import run_program
from .job import Job, Settings, error_text, job_connection, owner_of, read_settings

_TIME_LIMIT_SECONDS = 300


class Metrics(Job):
    def work(self) -> str:
        """Writes the metrics of the host's certificates, scheduled jobs and alarms to node_exporter's text file."""
        settings = self.settings
        self.limit_time(_TIME_LIMIT_SECONDS)
        jobs = {name: _job_status(**files) for name, files in settings["jobs"].items() if is_role_file(files["timer"])}
        certificates = []
        for path in settings["certificates"]:
            certificates += _certificate_expiries(path)
        state = HostState(
            time.time(),
            settings["renew_before_days"],
            certificates,
            jobs,
            _last_success_times(jobs),
            self._query_alarms(),
        )
        labels = {"cluster": settings["cluster"], "member": settings["member"], "unit": settings["service"]}
        # node_exporter runs as another user.
        os.umask(0o022)
        replace_file(settings["file"], textfile_text(state, labels), 0o644)
        self.result.update(succeeded_at=int(state.now), file=settings["file"])
        return ""

    def _query_alarms(self) -> set[str] | None:
        """Returns the kinds of the active alarms, or None if the cluster cannot be queried."""
        try:
            with job_connection(self.settings["connection"]) as connection, EndpointPool(connection) as pool:
                return {alarm.kind for alarm in alarms_of(observe(pool))}
        except (EtcdError, Refused, OSError) as error:
            # Not a failure: the other metrics matter most while the cluster is down.
            self.warnings.append(f"The alarms are unknown: {error_text(error)}")
            return None


def _job_status(timer: str, config: str) -> Settings:
    """Returns the state of a job's timer and its last result, or an `error` if its files cannot be read."""
    try:
        settings = read_settings(config)
        return find_schedule(run_program, timer, settings["directory"], owner=owner_of(settings))
    except (OSError, ValueError, KeyError) as error:
        return {"error": error_text(error), "active": False, "late": False}


def _last_success_times(jobs: t.Mapping[str, Settings]) -> dict[str, float]:
    """Returns the Unix time of the last success of each job and of the restore rehearsal, if they have had one."""
    backup = jobs.get(BACKUP, {})
    newest_backup = backup.get("newest") or {}
    times = {
        BACKUP: _parse_timestamp(newest_backup.get("taken_at")),
        "rehearsal": _parse_timestamp(backup.get("rehearsed", {}).get("at")),
        ARCHIVE: jobs.get(ARCHIVE, {}).get("succeeded_at"),
        MAINTAIN: jobs.get(MAINTAIN, {}).get("succeeded_at"),
    }
    return {name: seconds for name, seconds in times.items() if seconds}


def _parse_timestamp(text: str | None) -> int | None:
    return int(unix_time(text)) if text else None


def _certificate_expiries(path: str) -> list[tuple[str, bool, float]]:
    """Returns (path, is a CA, expiry time) for each certificate in a file. An unusable file has the expiry time 0."""
    try:
        expiries = [
            (path, certificate.is_ca, float(certificate.not_after))
            for certificate in read_certificates(read_bytes(path))
        ]
    except (OSError, Refused, InvalidCertificate):
        expiries = []
    return expiries or [(path, False, 0)]
