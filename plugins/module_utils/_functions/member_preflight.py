# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests whether etcd, systemd and the kernel accept a new configuration, before a member uses it."""

from __future__ import annotations

import contextlib
import os
import typing as t

from .._client.errors import PREFLIGHT_FAILED, EtcdError
from .._core.config.environment import text_of
from .._core.service.preflight import PreflightFailed
from .._core.service.unit_check import service_values
from .._operations.host.programs import run_in_task
from .._operations.host.service import find_service
from .._operations.host.service_environment import read_environment_file
from .._operations.service.preflight_ports import check_ports
from .._operations.service.preflight_quota import check_changed_quota
from .._operations.service.preflight_systemd import check_calendar, check_unit, live_unit
from .._operations.service.trial import Candidate, run_trial
from .results import Outcome


def check_schedule(*, calendar: str) -> Outcome:
    """Raises EtcdError unless `calendar` is a value for OnCalendar that elapses in the future."""
    with _as_preflight_error():
        return {"changed": False, "warnings": list(check_calendar(run_in_task, calendar))}


def preflight(
    *,
    program: str = "",
    user: str = "",
    group: str = "",
    environment: t.Mapping[str, object] | None = None,
    settings_file: str = "",
    client_cert: str = "",
    client_key: str = "",
    copy_tls_files: bool = True,
    staged: t.Mapping[str, str] | None = None,
    service: str = "",
    unit: str = "",
    wait_timeout: float = 60.0,
) -> Outcome:
    """Runs each check whose arguments are set. Raises EtcdError if one fails, and warns if one cannot run.

    `unit` is the new text of the unit of `service`. The new settings are `environment`, or else `settings_file`; their
    quota and ports are checked. All paths are live ones, which `staged` maps to the files that will replace them.

    `program` is started as a temporary cluster on the loopback interface. It runs outside the unit, so resource limits
    and sandboxing are not tested. Neither are the member's data, log file permissions, host names in certificates and
    host-whitelist. Without `copy_tls_files`, `user` must be able to read the certificates and keys themselves.
    """
    replacements = {path: file for path, file in (staged or {}).items() if file}
    warnings = []
    with _as_preflight_error():
        settings = _new_environment(environment, replacements.get(settings_file, settings_file))
        live_text = live_unit(run_in_task, service) if service else ""
        if unit:
            warnings += check_unit(run_in_task, service, unit, live_text, replacements)
        if settings:
            live_files = [settings_file] if settings_file else service_values(live_text, "EnvironmentFile")
            check_changed_quota(settings, _pid_of(service), [path.lstrip("-") for path in live_files])
            check_ports(settings, lambda: _pid_of(service))
        if program:
            candidate = Candidate(
                program=program,
                settings=settings,
                staged=replacements,
                # The live text contributes the drop-ins.
                unit=f"{live_text}\n{unit}",
                user=user or None,
                group=group or None,
                client_cert=client_cert or None,
                client_key=client_key or None,
                copy_tls_files=copy_tls_files,
            )
            warnings += run_trial(candidate, wait_timeout)
    return {"changed": False, "warnings": warnings}


@contextlib.contextmanager
def _as_preflight_error() -> t.Iterator[None]:
    """Converts a failed check or an unreadable file to an EtcdError."""
    try:
        yield
    except PreflightFailed as error:
        raise EtcdError(PREFLIGHT_FAILED, str(error), next_step=error.next_step) from error
    except (OSError, UnicodeError) as error:
        raise EtcdError(
            PREFLIGHT_FAILED,
            f"cannot check the new configuration: {error}",
            next_step="Check the files passed to the task, and run it with become.",
        ) from error


def _pid_of(service: str) -> int:
    return find_service(run_in_task, service).pid if service else 0


def _new_environment(environment: t.Mapping[str, object] | None, path: str) -> dict[str, str]:
    """Returns the variables to test: `environment`, or else those in the settings file `path`."""
    if environment is not None or not path:
        return {name: text_of(value) for name, value in (environment or {}).items() if value is not None}
    if not os.path.exists(path):
        raise PreflightFailed(f"the settings file {path} does not exist", "Correct etcd_cluster_config_dir.")
    return read_environment_file(path)
