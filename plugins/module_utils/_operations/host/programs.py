# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds and runs programs on a host."""

from __future__ import annotations

import os
import subprocess
import typing as t

# Runs a command and returns its exit code, stdout and stderr.
Runner = t.Callable[[t.List[str]], t.Tuple[int, str, str]]

# sudo's secure_path omits /usr/local on RHEL, and a user's PATH omits sbin on Debian.
_DIRECTORIES = ("/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin", "/opt/bin", "/snap/bin")
_TIMEOUT_SECONDS = 60


def search_path() -> str:
    """Returns PATH, followed by the usual program directories that it lacks."""
    return os.pathsep.join(dict.fromkeys(filter(None, (*os.get_exec_path(), *_DIRECTORIES))))


def run_program(command: list[str]) -> tuple[int, str, str]:
    """Runs a short command outside a module, as a Runner."""
    try:
        done = subprocess.run(command, capture_output=True, errors="replace", timeout=_TIMEOUT_SECONDS, check=False)
    except (OSError, subprocess.TimeoutExpired) as error:
        return 1, "", str(error)
    return done.returncode, done.stdout, done.stderr


def binary_version(run: Runner, binary: str) -> str:
    """Returns the etcd version of a binary, such as 3.5.16; empty if it is missing, fails or prints no version."""
    code, output, _errors = run([binary, "--version"])
    words_after_label = output.partition("etcd Version:")[2].split()
    if code != 0 or not words_after_label:
        return ""
    return words_after_label[0]
