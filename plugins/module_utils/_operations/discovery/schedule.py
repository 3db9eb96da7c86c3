# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the units that have the names of the role's jobs, and reads their variables back."""

from __future__ import annotations

import json
import re
import typing as t

from ..._core.discovery.units import ROLE_HEADER, directives_of
from ..._core.service.jobs import ARCHIVE, BACKUP, KINDS, MAINTAIN, METRICS
from .host_files import read_text

if t.TYPE_CHECKING:
    from ..._core.records.hosts import BackupSettings

_DIRECTORIES = ("/etc/systemd/system", "/usr/lib/systemd/system", "/lib/systemd/system")
# The role's variables, by the keys of each job's settings.
_VARIABLES = {
    BACKUP: {
        "directory": "backup_host_dir",
        "keep": "backup_keep",
        "keep_days": "backup_keep_days",
        "stall_timeout": "stall_timeout",
        "offsite_command": "backup_host_offsite_command",
        "offsite_timeout": "backup_offsite_timeout",
        "recipients": "backup_recipients",
    },
    ARCHIVE: {"interval": "backup_wal_interval"},
    MAINTAIN: {name: name for name in ("compact", "defrag_threshold", "defrag_min_size")},
    METRICS: {"textfile_dir": "textfile_dir"},
}


def is_role_file(path: str) -> bool:
    return read_text(path).startswith(ROLE_HEADER)


def foreign_job_units(services: t.Iterable[str]) -> list[str]:
    paths = (
        f"{directory}/{service}-{job}.{kind}"
        for service in sorted(services)
        for job in KINDS
        for directory in _DIRECTORIES
        for kind in ("service", "timer")
    )
    return [path for path in paths if read_text(path) and not is_role_file(path)]


def job_variables(service: str) -> dict[str, t.Any]:
    """The variables that reproduce the role's timers of a unit; empty if it has none."""
    return {name: value for job in KINDS for name, value in _variables(service, job).items()}


def backup_settings(timer_file: str) -> BackupSettings | None:
    """Reads what a backup timer protects, without its login and its command. Returns None if that is unreadable."""
    config = _config(timer_file.rpartition(".")[0])
    if config is None:
        return None
    try:
        return {
            "recipients": [str(key) for key in config.get("recipients", ())],
            "copies_offsite": bool(config.get("offsite_command")),
            "rehearses": bool(config.get("rehearse_with")),
            "keep": int(config["keep"]),
            "keep_days": int(config.get("keep_days") or 0),
        }
    except (KeyError, TypeError, ValueError):
        return None


def _directive(path: str, key: str) -> str:
    values = {directive.key: directive.value for directive in directives_of(read_text(path))}
    return values.get(key, "")


def _config(unit: str) -> dict[str, t.Any] | None:
    """Reads the settings file that a job's service names. `unit` is the path of its units without the suffix."""
    path = _directive(f"{unit}.service", "ExecStart").rpartition(" ")[2]
    try:
        config = json.loads(re.sub("(?m)^#.*", "", read_text(path)))
    except ValueError:
        return None
    return config if isinstance(config, dict) else None


def _variables(service: str, job: str) -> dict[str, t.Any]:
    unit = f"{_DIRECTORIES[0]}/{service}-{job}"
    if not is_role_file(f"{unit}.timer"):
        return {}
    found = {} if job in (ARCHIVE, METRICS) else {KINDS[job].variable: _directive(f"{unit}.timer", "OnCalendar")}
    config = _config(unit)
    if config is None:
        # The job fails without it, so there are no options to keep.
        return found
    options = {name: config[key] for key, name in _VARIABLES[job].items() if key in config}
    return {**found, **options, **({"backup_rehearse": bool(config.get("rehearse_with"))} if job == BACKUP else {})}
