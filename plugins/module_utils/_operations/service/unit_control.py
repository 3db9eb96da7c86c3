# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts etcd through systemd, and finds the cause of a failed start in the journal."""

from __future__ import annotations

import time

from ..._client.errors import RESTART_FAILED, EtcdError
from ..._core.diagnosis.exits import classify_exit
from ..._core.refusals.advice import join_advice
from ..._core.service.etcd_log import failure_cause
from ..host.atomic import flush_tree
from ..host.programs import Runner
from ..host.service import UNIT_DIRECTORY, find_service

# The exit code of timeout(1).
_TIMED_OUT = 124
_LOG_LINES = 5000


class NotReady(EtcdError):
    """etcd has neither become ready nor exited in time. systemd is still starting it."""


def systemctl(run: Runner, *arguments: str) -> None:
    """Runs systemctl with the arguments. Raises EtcdError if it fails."""
    code, _output, errors = run(["systemctl", *arguments])
    if code:
        message = f"systemctl {' '.join(arguments)}: {errors.strip() or f'exit code {code}'}"
        step = "Check the unit with systemctl status and journalctl --unit on that host, then run this again."
        raise EtcdError(RESTART_FAILED, message, next_step=step)


def change_links(run: Runner, *arguments: str) -> None:
    """Runs `systemctl enable` or `disable`, and flushes the result. Raises EtcdError."""
    systemctl(run, *arguments)
    try:
        flush_tree(UNIT_DIRECTORY)
    except OSError as error:
        message = f"cannot write {error.filename} to disk: {error.strerror}"
        raise EtcdError(RESTART_FAILED, message, next_step="Check the disk, then run this again.") from error


def restart_unit(run: Runner, unit: str, seconds: float) -> None:
    """Restarts a unit from its current file, and returns when it is ready. Raises EtcdError."""
    systemctl(run, "daemon-reload")
    run_job(run, "restart", unit, seconds, time.time())


def run_job(run: Runner, verb: str, unit: str, seconds: float, since: float) -> None:
    """Runs `systemctl start` or `restart` until etcd is ready. Raises EtcdError with the cause logged after `since`.

    `start` joins a job that is in progress, so it also serves to wait for one.
    """
    code, _output, errors = run(["timeout", f"{max(seconds, 0.1):g}", "systemctl", verb, unit])
    journal = f"The full log is on this host: journalctl --unit {unit}."
    if code == _TIMED_OUT:
        raise NotReady(RESTART_FAILED, f"{verb} {unit}: it is not ready after {seconds:.0f} s", next_step=journal)
    # A job that a condition skips counts as successful.
    if code == 0 and find_service(run, unit).state == "active":
        return
    log = log_since(run, unit, since)
    cause = failure_cause(log) or errors.strip() or f"the unit is not active, and systemctl exited with {code}"
    next_step = join_advice(" ", (classify_exit(cause).remedy, journal))
    raise EtcdError(RESTART_FAILED, f"{verb} {unit}: {cause.rstrip('.')}", next_step=next_step)


def log_since(run: Runner, unit: str, since: float) -> list[str]:
    """Returns a unit's journal lines from the Unix time `since` on, without the old process's shutdown."""
    run(["timeout", "10", "journalctl", "--sync"])
    options = [f"--since=@{since:.3f}", f"--lines={_LOG_LINES}", "--output=cat", "--all", "--no-pager"]
    lines = run(["journalctl", f"--unit={unit}", *options])[1].splitlines()
    for index, line in enumerate(lines):
        if line.startswith("Stopped "):
            return lines[index + 1 :]
    return lines
