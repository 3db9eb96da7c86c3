# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the units of the role's scheduled jobs, and derives the role variables that would reproduce them."""

from __future__ import annotations

import json
import re
import typing as t

from ..._core.backup.snapshots import DEFAULT_HOST_KEEP
from ..._core.discovery.units import ROLE_HEADER, directives_of
from ..._core.service.jobs import ARCHIVE, BACKUP, KINDS, MAINTAIN, METRICS
from ..backup.recorded_retention import read_retentions, set_by_timer
from ..cluster.exceptions import Refused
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
    """Returns whether a file begins with the header that marks it as written by the role."""
    return read_text(path).startswith(ROLE_HEADER)


def foreign_job_units(services: t.Iterable[str]) -> list[str]:
    """Returns the unit files that are named like the role's jobs for these services, but that it did not write."""
    paths = []
    for service in sorted(services):
        for job in KINDS:
            for directory in _DIRECTORIES:
                paths += [f"{directory}/{service}-{job}.{kind}" for kind in ("service", "timer")]
    return [path for path in paths if read_text(path) and not is_role_file(path)]


def job_variables(service: str) -> dict[str, t.Any]:
    """Returns the role variables that reproduce the timers that the role installed for a service; empty without any."""
    variables = {}
    for job in KINDS:
        variables.update(_variables_of_job(service, job))
    return variables


def backup_settings(timer_file: str) -> BackupSettings | None:
    """Returns a backup timer's settings for encryption, offsite copies, test restores and retention.

    Its login and its command are omitted. Returns None if the settings are unreadable.
    """
    config = config_of_timer(timer_file)
    if config is None:
        return None
    try:
        return {
            "recipients": [str(key) for key in config.get("recipients", ())],
            "copies_offsite": bool(config.get("offsite_command")),
            "rehearses": bool(config.get("rehearse_with")),
            "keep": _kept_number(config),
            "keep_days": int(config.get("keep_days") or 0),
            "owner": [str(address) for address in config.get("owner", ())],
        }
    except (KeyError, TypeError, ValueError):
        return None


def _kept_number(config: t.Mapping[str, t.Any]) -> int | None:
    """Returns how many backups a job keeps, or None without such a limit. Raises KeyError, TypeError, ValueError."""
    if config["keep"]:
        return int(config["keep"])
    if config.get("keep_days"):
        return None
    try:
        earlier = read_retentions(config["directory"]).get(set_by_timer(config.get("data_dir", "")))
    except Refused:
        return None
    if earlier is None:
        return DEFAULT_HOST_KEEP
    return None if earlier.keep is None else max(earlier.keep, DEFAULT_HOST_KEEP)


def config_of_timer(timer_file: str) -> dict[str, t.Any] | None:
    """Returns the settings of the job that a timer starts; None if they are missing or invalid."""
    return _read_job_config(timer_file.rpartition(".")[0])


def _read_directive(path: str, key: str) -> str:
    """Returns the last value of a directive in a unit file; empty if it has none."""
    values = {directive.key: directive.value for directive in directives_of(read_text(path))}
    return values.get(key, "")


def _read_job_config(unit: str) -> dict[str, t.Any] | None:
    """Returns the JSON settings file that a job's ExecStart names; None if it is missing or invalid.

    `unit` is the path of the job's units without the suffix.
    """
    path = _read_directive(f"{unit}.service", "ExecStart").rpartition(" ")[2]
    try:
        config = json.loads(re.sub("(?m)^#.*", "", read_text(path)))
    except ValueError:
        return None
    return config if isinstance(config, dict) else None


def _variables_of_job(service: str, job: str) -> dict[str, t.Any]:
    """Returns the role variables that reproduce one scheduled job; empty unless the role installed its timer."""
    unit = f"{_DIRECTORIES[0]}/{service}-{job}"
    if not is_role_file(f"{unit}.timer"):
        return {}
    variables: dict[str, t.Any] = {}
    if job not in (ARCHIVE, METRICS):
        variables[KINDS[job].variable] = _read_directive(f"{unit}.timer", "OnCalendar")
    config = _read_job_config(unit)
    if config is None:
        # The job fails without its settings file, so there are no options to keep.
        return variables
    variables.update({name: config[key] for key, name in _VARIABLES[job].items() if config.get(key) is not None})
    if job == BACKUP:
        variables["backup_rehearse"] = bool(config.get("rehearse_with"))
        # A saved [] would be the choice of plain uploads, which only the user can make.
        if not config.get("recipients"):
            variables.pop("backup_recipients", None)
    return variables
