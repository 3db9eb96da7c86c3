# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates a new unit file or timer schedule with systemd before it is installed."""

from __future__ import annotations

import os
import re
import typing as t

from ..._core.service.preflight import PreflightFailed
from ..._core.service.unit_check import new_conditions, new_requirements, verify_errors
from ..host.programs import NOT_RUN, Runner
from ..host.scratch import NoSpace, scratch_directory
from ..host.service import find_service

_UNIT_STEP = "Correct etcd_cluster_unit_settings."
_UNIT_BYTES = 1024 * 1024
_UNSUPPORTED = re.compile(r"^(Unknown (operation|command verb)|Failed to initialize manager).*", re.MULTILINE)


class _Unavailable(Exception):
    """systemd-analyze is missing on this host, or does not support the requested check."""


def live_unit(run: Runner, service: str) -> str:
    """Returns the text of the installed unit with its drop-ins; empty if there is none."""
    return run(["systemctl", "cat", "--", service])[1]


def check_calendar(run: Runner, calendar: str) -> list[str]:
    """Raises PreflightFailed for an invalid OnCalendar value, or one that never elapses.

    Returns a warning if systemd cannot check the value on this host.
    """
    try:
        code, output = _analyze(run, "calendar", "--", calendar.strip())
    except _Unavailable as error:
        return [f"The schedule {calendar!r} was not checked: {error}."]
    if code or re.search(r"Next elapse: never", output):
        reason = _one_line(output) if code else "it never elapses"
        raise PreflightFailed(
            f"systemd cannot use the schedule {calendar!r}: {reason}",
            "Correct etcd_cluster_backup_schedule or etcd_cluster_maintain_schedule. See systemd.time(7).",
        )
    return []


def check_unit(run: Runner, service: str, unit: str, live: str, staged: t.Mapping[str, str]) -> list[str]:
    """Raises PreflightFailed if systemd would not start a new unit. Returns a warning if checks were skipped.

    `unit` and `live` are the texts of the new and the installed unit. `staged` maps paths to the files that will
    replace them.
    """
    name = f"{service}.service"
    warnings = []
    try:
        _verify_unit_file(run, name, unit, live, staged)
        _check_conditions(run, name, unit, live, staged)
    except (_Unavailable, NoSpace) as error:
        warnings.append(f"The unit {name} was not fully checked: {error}.")
    _check_requirements(run, name, unit, live)
    return warnings


def _verify_unit_file(run: Runner, name: str, unit: str, live: str, staged: t.Mapping[str, str]) -> None:
    """Runs `systemd-analyze verify` on a temporary copy of the new unit, and raises PreflightFailed for its errors."""
    with scratch_directory(_UNIT_BYTES) as directory:
        path = os.path.join(directory, name)
        with open(path, "w", encoding="utf-8") as file:
            file.write(unit)
        _code, output = _analyze(run, "verify", "--man=no", path)
        errors = verify_errors(output, path, unit, live, staged)
    if errors:
        raise PreflightFailed(f"systemd rejects the unit {name}: {'; '.join(errors)}", _UNIT_STEP)


def _check_conditions(run: Runner, name: str, unit: str, live: str, staged: t.Mapping[str, str]) -> None:
    """Raises PreflightFailed if the new `unit` adds a start condition to the `live` one that the host does not meet."""
    for line in new_conditions(name, unit, live):
        # Test the staged file in place of the path that it will replace.
        value = re.sub("/.*", lambda path: staged.get(path[0], path[0]), line.value)
        code, output = _analyze(run, "condition", f"{line.key}={value}")
        if code:
            reason = _one_line(output.replace("test.service: ", ""))
            raise PreflightFailed(f"systemd would not start {name}: {reason}", _UNIT_STEP)


def _check_requirements(run: Runner, name: str, unit: str, live: str) -> None:
    """Raises PreflightFailed if a newly required unit cannot be loaded, or is not active while etcd runs."""
    for line in new_requirements(name, unit, live):
        # "--" because the root file system is the unit -.mount.
        state = set(run(["systemctl", "show", "--property=LoadState,ActiveState", "--", line.value])[1].split())
        if state & {"LoadState=not-found", "LoadState=masked", "LoadState=bad-setting", "LoadState=error"}:
            raise PreflightFailed(f"{name} has {line}, but systemd cannot load that unit", _UNIT_STEP)
        if not state & {"ActiveState=active", "ActiveState=reloading"} and find_service(run, name).pid:
            raise PreflightFailed(
                f"{name} has {line}, but that unit is not active, so etcd might stop or fail to start again",
                f"Start {line.value} first, or correct etcd_cluster_unit_settings.",
            )


def _analyze(run: Runner, *arguments: str) -> tuple[int, str]:
    """Runs systemd-analyze, and returns its exit code and its stderr followed by its stdout. Raises _Unavailable."""
    code, output, errors = run(["systemd-analyze", *arguments])
    if code == NOT_RUN:
        raise _Unavailable("systemd-analyze is not installed")
    if code and _UNSUPPORTED.search(errors):
        raise _Unavailable(f"systemd-analyze: {_one_line(errors)}")
    return code, f"{errors}\n{output}"


def _one_line(output: str) -> str:
    return " ".join(output.split()).rstrip(".")
