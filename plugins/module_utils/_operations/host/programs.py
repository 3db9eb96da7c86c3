# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds and runs programs on a host."""

from __future__ import annotations

import contextlib
import os
import signal
import subprocess
import typing as t

from ..._core.config.architecture import architecture_environment

# Runs a command and returns its exit code, stdout and stderr.
Runner = t.Callable[[t.List[str]], t.Tuple[int, str, str]]

# sudo's secure_path omits /usr/local on RHEL, and a user's PATH omits sbin on Debian.
_DIRECTORIES = ("/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin", "/opt/bin", "/snap/bin")
_TIMEOUT_SECONDS = 60
# The exit code of a shell for a missing program.
NOT_RUN = 127


def search_path() -> str:
    """Returns PATH, followed by the usual program directories that it lacks."""
    return os.pathsep.join(dict.fromkeys(filter(None, (*os.get_exec_path(), *_DIRECTORIES))))


def execute(
    command: t.Sequence[str], seconds: float | None, output: t.IO[bytes] | int, environment: t.Mapping[str, str]
) -> subprocess.CompletedProcess[str]:
    """Runs a command without a shell, a terminal or input. Raises OSError, or TimeoutExpired after `seconds`.

    `output` receives stdout and stderr. On a timeout or an interruption, the command and its children are killed.
    """
    with subprocess.Popen(
        command,
        env={**environment, "PATH": search_path()},
        stdin=subprocess.DEVNULL,
        stdout=output,
        stderr=output,
        encoding="utf-8",
        errors="replace",
        start_new_session=True,
    ) as process:
        try:
            stdout, stderr = process.communicate(timeout=seconds)
        finally:
            if process.returncode is None:
                with contextlib.suppress(ProcessLookupError):
                    os.killpg(process.pid, signal.SIGKILL)
    return subprocess.CompletedProcess(command, process.returncode, stdout, stderr)


def run_program(command: list[str], seconds: float | None = _TIMEOUT_SECONDS) -> tuple[int, str, str]:
    """Runs a short command, as a Runner. It fails if it cannot be started, or is killed after `seconds`."""
    environment = {**os.environ, **architecture_environment(os.uname().machine)}
    try:
        done = execute(command, seconds, subprocess.PIPE, environment)
    except (OSError, subprocess.TimeoutExpired) as error:
        return NOT_RUN, "", str(error)
    return done.returncode, done.stdout, done.stderr


def run_in_task(command: list[str]) -> tuple[int, str, str]:
    """Runs a module's command, as a Runner. It may wait for a service for as long as the task's options allow."""
    return run_program(command, seconds=None)


def binary_version(run: Runner, binary: str) -> str:
    """Returns the etcd version of a binary, such as 3.5.16; empty if it is missing, fails or prints no version."""
    code, output, _errors = run([binary, "--version"])
    words_after_label = output.partition("etcd Version:")[2].split()
    if code != 0 or not words_after_label:
        return ""
    return words_after_label[0]
