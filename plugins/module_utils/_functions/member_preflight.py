# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""member_preflight: tests a new configuration before a member uses it."""

from __future__ import annotations

import os
import typing as t

from ansible.module_utils.basic import AnsibleModule

from .._client.errors import PREFLIGHT_FAILED, EtcdError
from .._core.config.environment import text_of
from .._core.service.preflight import PreflightFailed
from .._core.service.unit_check import service_values
from .._operations.host.programs import Runner, run_in_task
from .._operations.host.service import find_service
from .._operations.host.service_environment import read_environment_file
from .._operations.service.preflight_ports import check_ports
from .._operations.service.preflight_quota import check_changed_quota
from .._operations.service.preflight_systemd import check_calendar, check_unit, live_unit
from .._operations.service.trial import Candidate, run_trial
from .results import Result, run_module

OPTIONS: dict[str, t.Any] = {
    "program": {"type": "path"},
    "user": {"type": "str"},
    "group": {"type": "str"},
    "environment": {"type": "dict"},
    "settings_file": {"type": "path"},
    "client_cert": {"type": "path"},
    "client_key": {"type": "path", "no_log": False},
    "copy_tls_files": {"type": "bool", "default": True},
    "staged": {"type": "dict", "default": {}},
    "service": {"type": "str"},
    "unit": {"type": "str"},
    "calendar": {"type": "str"},
    "wait_timeout": {"type": "float", "default": 60},
}


def main() -> None:
    module = AnsibleModule(
        argument_spec=OPTIONS,
        required_together=[("client_cert", "client_key")],
        required_by={"unit": "service"},
        supports_check_mode=True,
    )
    run_module(module, lambda: preflight(module.params, run_in_task))


def preflight(params: t.Mapping[str, t.Any], run: Runner) -> Result:
    """Tests a new member configuration with each check whose options are set. Raises EtcdError if a check fails."""
    try:
        return {"changed": False, "warnings": _run_checks(params, run)}
    except PreflightFailed as error:
        raise EtcdError(PREFLIGHT_FAILED, str(error), next_step=error.next_step) from error
    except (OSError, UnicodeError) as error:
        raise EtcdError(
            PREFLIGHT_FAILED,
            f"cannot check the new configuration: {error}",
            next_step="Check the files passed to the task, and run it with become.",
        ) from error


def _run_checks(params: t.Mapping[str, t.Any], run: Runner) -> list[str]:
    """Checks the timer schedule, unit, quota and ports, and starts a trial etcd. Returns the warnings."""
    service = params["service"]
    new_unit_text = params["unit"] or ""
    staged = {path: str(file) for path, file in params["staged"].items() if file}
    settings = _new_environment(params, staged)
    live_unit_text = live_unit(run, service) if service else ""

    def service_pid() -> int:
        if service:
            return find_service(run, service).pid
        return 0

    warnings = []
    if params["calendar"]:
        warnings += check_calendar(run, params["calendar"])
    if new_unit_text:
        warnings += check_unit(run, service, new_unit_text, live_unit_text, staged)
    if settings:
        if params["settings_file"]:
            environment_files = [params["settings_file"]]
        else:
            environment_files = service_values(live_unit_text, "EnvironmentFile")
        check_changed_quota(settings, service_pid(), [path.lstrip("-") for path in environment_files])
        check_ports(settings, service_pid)
    if params["program"]:
        options = {
            name: params[name] for name in ("program", "user", "group", "client_cert", "client_key", "copy_tls_files")
        }
        # The live text contributes the drop-ins.
        candidate = Candidate(settings=settings, staged=staged, unit=f"{live_unit_text}\n{new_unit_text}", **options)
        warnings += run_trial(candidate, params["wait_timeout"])
    return warnings


def _new_environment(params: t.Mapping[str, t.Any], staged: t.Mapping[str, str]) -> dict[str, str]:
    """Returns the variables to test: the option `environment`, or else `settings_file` or its staged replacement."""
    if params["environment"] is not None or not params["settings_file"]:
        return {name: text_of(value) for name, value in (params["environment"] or {}).items() if value is not None}
    path = staged.get(params["settings_file"], params["settings_file"])
    if not os.path.exists(path):
        raise PreflightFailed(f"the settings file {path} does not exist", "Correct etcd_cluster_config_dir.")
    return read_environment_file(path)
