# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The job that writes a host's metrics for node_exporter."""

from __future__ import annotations

import calendar
import os
import subprocess
import time
import typing as t

from .._client.errors import EtcdError
from .._core.output.textfile import HostState, textfile_text
from .._core.service.jobs import ARCHIVE, BACKUP, MAINTAIN
from .._core.state.quorum import alarms_of
from .._formats.pki.x509 import InvalidCertificate, read_certificates
from .._operations.cluster.endpoint_pool import EndpointPool
from .._operations.cluster.exceptions import Refused
from .._operations.cluster.observe import observe
from .._operations.discovery.schedule import is_role_file
from .._operations.host.atomic import replace_file
from .._operations.host.file_facts import read_bytes
from .._operations.host.job_status import find_schedule
from .job import Job, Settings, error_text, job_connection, read_settings

_SECONDS = 300


class Metrics(Job):
    def work(self) -> str:
        settings = self.settings
        self.limit_time(_SECONDS)
        jobs = {name: _status(**files) for name, files in settings["jobs"].items() if is_role_file(files["timer"])}
        certificates = [one for path in settings["certificates"] for one in _expiries(path)]
        state = HostState(
            time.time(), settings["renew_before_days"], certificates, jobs, _successes(jobs), self._alarms()
        )
        labels = {"cluster": settings["cluster"], "member": settings["member"], "unit": settings["service"]}
        # node_exporter runs as another user.
        os.umask(0o022)
        replace_file(settings["file"], textfile_text(state, labels), 0o644)
        self.result.update(succeeded_at=int(state.now), file=settings["file"])
        return ""

    def _alarms(self) -> set[str] | None:
        """The other metrics matter most while the cluster is down."""
        try:
            with job_connection(self.settings["connection"]) as connection, EndpointPool(connection) as pool:
                return {alarm.kind for alarm in alarms_of(observe(pool))}
        except (EtcdError, Refused, OSError) as error:
            self.warnings.append(f"The alarms are unknown: {error_text(error)}")
            return None


def _run(command: t.Sequence[str]) -> tuple[int, str, str]:
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    return done.returncode, done.stdout, done.stderr


def _status(timer: str, config: str) -> Settings:
    try:
        return find_schedule(_run, timer, read_settings(config)["directory"])
    except (OSError, ValueError, KeyError) as error:
        return {"error": error_text(error), "active": False, "late": False}


def _successes(jobs: t.Mapping[str, Settings]) -> dict[str, float]:
    backup = jobs.get(BACKUP, {})
    texts = {BACKUP: (backup.get("newest") or {}).get("taken_at"), "rehearsal": backup.get("rehearsed", {}).get("at")}
    times = {name: text and calendar.timegm(time.strptime(text, "%Y-%m-%dT%H:%M:%SZ")) for name, text in texts.items()}
    for name in (ARCHIVE, MAINTAIN):
        times[name] = jobs.get(name, {}).get("succeeded_at")
    return {name: seconds for name, seconds in times.items() if seconds}


def _expiries(path: str) -> list[tuple[str, bool, float]]:
    try:
        found = [(path, one.is_ca, float(one.not_after)) for one in read_certificates(read_bytes(path))]
    except (OSError, InvalidCertificate):
        found = []
    return found or [(path, False, 0)]
