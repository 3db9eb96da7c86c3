# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a command that the user has configured, without a shell and with a time limit."""

from __future__ import annotations

import os
import subprocess
import tempfile
import typing as t

from .programs import execute

_OUTPUT_BYTES = 500
# Secrets are masked in more than is shown, so that the cut leaves no part of one.
_MASKED_BYTES = 1 << 16
_MASK = b"********"


def run_user_command(
    arguments: t.Sequence[str], seconds: float, if_slow: str, secrets: t.Iterable[str] = ()
) -> str | None:
    """Runs a command for at most `seconds`. Returns why it failed, or None if it succeeded.

    The text omits the arguments, which may contain secrets. `if_slow` is the advice to add after a timeout.
    `secrets` are masked in the command's output.
    """
    try:
        # A pipe could be held open by a process that the command leaves behind.
        with tempfile.TemporaryFile() as output:
            problem = _run_with_timeout(arguments, output, seconds, if_slow)
            tail = _masked_tail(output, secrets)
    except OSError as error:
        return f"{arguments[0]} cannot be started: {error.strerror}. Install it, or correct the command."
    if not problem:
        return None
    message = f"{arguments[0]} {problem}."
    if tail:
        message += f" Its output ends with: {tail}"
    return message


def _masked_tail(output: t.IO[bytes], secrets: t.Iterable[str]) -> str:
    """Returns the end of a command's output on one line, without the secrets and without repeated errors."""
    size = output.seek(0, os.SEEK_END)
    output.seek(max(0, size - _MASKED_BYTES))
    data = output.read()
    # One secret may contain another.
    for secret in sorted(secrets, key=len, reverse=True):
        data = data.replace(secret.encode(), _MASK)
    # A tool that retries, such as rclone, logs its error for each attempt, after another prefix.
    last_by_error: dict[bytes, bytes] = {}
    for line in reversed(data.splitlines()):
        last_by_error.setdefault(line.rpartition(b": ")[2], line)
    distinct = b" ".join(reversed(last_by_error.values()))
    return " ".join(distinct[-_OUTPUT_BYTES:].decode("utf-8", "replace").split())


def _run_with_timeout(arguments: t.Sequence[str], output: t.IO[bytes], seconds: float, if_slow: str) -> str:
    """Runs a command for at most `seconds`. Returns how it failed; empty if it succeeded."""
    try:
        code = execute(arguments, seconds, output, os.environ).returncode
    except subprocess.TimeoutExpired:
        return f"was killed after {seconds:.0f} s. {if_slow}"
    if code < 0:
        return f"was killed by signal {-code}"
    if code > 0:
        return f"exited with code {code}"
    return ""
