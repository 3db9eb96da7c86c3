# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The configuration of each job that a systemd timer runs: backup, WAL archive, maintenance and metrics."""

from __future__ import annotations

import typing as t

from ...records.discovery import Data
from ...refusals import refusal as codes
from ...service.jobs import ARCHIVE, BACKUP, MAINTAIN, METRICS
from ...state.peer_urls import addresses
from ..run.group import installed_credentials, serves_v2, stored_connection
from ..run.state import Run

# These describe the cluster. Other codes are accepted for one incident, and must not last.
_LASTING_CODES = (codes.WOULD_STOP_WRITES, codes.QUOTA_UNKNOWN, codes.VERSION_BUG)
_MIN_BACKUP_TIMEOUT_SECONDS = 30


def backup_config(run: Run) -> Data:
    """Returns the configuration of the scheduled backup."""
    options = run.options
    pki = run.desired["pki"]
    connection = stored_connection(run, run.host)
    connection["request_timeout"] = max(connection["request_timeout"], _MIN_BACKUP_TIMEOUT_SECONDS)
    # An adoption connects with the files of the previous tool.
    if run.desired["manages_tls"] and "host_ca_cert" not in options["explicit"]:
        connection["ca_cert"] = f"{pki}/ca.crt"
    if run.desired["manages_tls"] and "password" in connection:
        # With authentication, the gateway rejects a common name, which a server certificate may have. The client
        # certificate has none, and the unit passes its key on standard input.
        connection.update(client_cert=f"{pki}/client.crt", client_key="-")
    elif run.desired["manages_tls"]:
        connection.update(client_cert=f"{pki}/server.crt", client_key=f"{pki}/server.key")
    archive = run.desired["jobs"][ARCHIVE]
    archive_status = {"timer": f"{archive['unit']}.timer", "directory": archive["directory"]}
    return {
        "keep": options["backup_keep"],
        "keep_days": options["backup_keep_days"],
        "owner": sorted(addresses(options["peer_urls"])),
        "connection": connection,
        "stall_timeout": options["stall_timeout"],
        "rehearse_with": run.desired["binary"] if options["backup_rehearse"] else "",
        "member_paths": run.desired["disks"],
        "offsite_command": options["backup_host_offsite_command"],
        "offsite_timeout": options["backup_offsite_timeout"],
        "recipients": options["backup_recipients"],
        "data_dir": options["data_dir"],
        "wal_dir": run.desired["custom_wal_dir"],
        "archive": archive_status if archive["calendar"] else None,
        "accepts_v2_keys": codes.V2_KEYS in options["accept"],
        "serves_v2": serves_v2(run),
    }


def _archive_config(run: Run) -> Data:
    backup = run.desired["jobs"][BACKUP]
    return {
        "interval": run.options["backup_wal_interval"],
        "backup_config": backup["config_file"],
        "backup_unit": backup["unit"],
        "data_dir": run.options["data_dir"],
        "wal_dir": run.desired["custom_wal_dir"],
        "client_urls": run.options["client_urls"],
        "request_timeout": run.options["request_timeout"],
    }


def _root_job_config(run: Run) -> Data:
    """Returns the settings common to all timer jobs that run as root: the etcd connection, the member and its unit."""
    connection = {**stored_connection(run, run.host), **installed_credentials(run)}
    return {"connection": connection, "member": run.member_name, "service": run.options["service"]}


def _maintain_config(run: Run) -> Data:
    options = run.options
    return {
        **_root_job_config(run),
        "data_dir": options["data_dir"],
        "compact": options["compact"],
        "defrag_threshold": options["defrag_threshold"],
        "defrag_min_size": options["defrag_min_size"],
        "wait_timeout": options["wait_timeout"],
        "accept": [code for code in _LASTING_CODES if code in options["accept"]],
    }


def textfile_path(run: Run) -> str:
    """Returns the path of the Prometheus text file that the metrics job writes."""
    return f"{run.options['textfile_dir'].rstrip('/')}/quorum-etcd-{run.options['service']}.prom"


def _metrics_config(run: Run) -> Data:
    monitored_jobs = (run.desired["jobs"][name] for name in (BACKUP, ARCHIVE, MAINTAIN))
    return {
        **_root_job_config(run),
        "cluster": run.options["name"],
        "textfile_dir": run.options["textfile_dir"],
        "file": textfile_path(run),
        "certificates": run.desired["certificate_files"],
        "renew_before_days": run.options["renew_before_days"],
        "jobs": {job["name"]: {"timer": job["timer_file"], "config": job["config_file"]} for job in monitored_jobs},
    }


CONFIGS: t.Mapping[str, t.Callable[[Run], Data]] = {
    BACKUP: backup_config,
    ARCHIVE: _archive_config,
    MAINTAIN: _maintain_config,
    METRICS: _metrics_config,
}
