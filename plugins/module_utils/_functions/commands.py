# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the programs that a step names, without a shell."""

from __future__ import annotations

import os
import subprocess

from .._operations.host.programs import NOT_RUN, execute
from .results import Outcome


class Completed(Outcome):
    """The exit code and the output of a command, without the last line ending. Any code but 0 is a failure."""

    rc: int
    stdout: str
    stderr: str


def query(argv: list[str]) -> Completed:
    """Runs a command that changes nothing. Its output is untranslated."""
    try:
        done = execute(argv, None, subprocess.PIPE, {**os.environ, "LC_ALL": "C"})
    except OSError as error:
        return {"rc": NOT_RUN, "stdout": "", "stderr": "", "failed": True, "msg": f"Cannot run {argv[0]}: {error}."}
    result: Completed = {"rc": done.returncode, "stdout": done.stdout.rstrip("\n"), "stderr": done.stderr.rstrip("\n")}
    if done.returncode:
        result["failed"] = True
        result["msg"] = f"{' '.join(argv)} has exited with {done.returncode}."
    return result


def run(argv: list[str], changes: bool = True, check_mode: bool = False) -> Completed:
    """Runs a command that may change the host, except in check mode. `changes` is what the result reports."""
    result: Completed = {"rc": 0, "stdout": "", "stderr": ""} if check_mode else query(argv)
    result["changed"] = changes
    return result
