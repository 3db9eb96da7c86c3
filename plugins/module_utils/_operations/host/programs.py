# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds and runs programs on a host."""

from __future__ import annotations

import os
import typing as t

# Runs a command and returns its exit code, stdout and stderr.
Runner = t.Callable[[t.List[str]], t.Tuple[int, str, str]]

# sudo's secure_path omits /usr/local on RHEL, and a user's PATH omits sbin on Debian.
_DIRECTORIES = ("/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin", "/opt/bin", "/snap/bin")


def search_path() -> str:
    """Returns PATH, followed by the usual program directories that it lacks."""
    return os.pathsep.join(dict.fromkeys(filter(None, (*os.get_exec_path(), *_DIRECTORIES))))


def binary_version(run: Runner, binary: str) -> str:
    """Returns the etcd version of a binary, such as 3.5.16; empty if it is missing, fails or prints no version."""
    code, output, _errors = run([binary, "--version"])
    words_after_label = output.partition("etcd Version:")[2].split()
    if code != 0 or not words_after_label:
        return ""
    return words_after_label[0]
