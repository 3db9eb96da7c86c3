# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs test bed modules as subprocesses with this process's import path, in any working directory."""

from __future__ import annotations

import os
import sys

PACKAGE = __name__.rpartition(".")[0]
"""The name under which the test bed was imported."""
COMMAND = "etcd-testbed" if PACKAGE == "etcd_testbed" else f"python -m {PACKAGE}"
"""The command to show in messages. A copy under another package name has no console script."""
ERROR_PREFIX = f"{COMMAND.split()[-1]}: "
"""The prefix of CLI error messages."""
EXTRA_FOR_DOCKER = "pip install etcd-testbed[docker]"


def command(module: str, *arguments: str) -> list[str]:
    """Returns the command that runs `module`, which is relative to the package, or empty for the package itself."""
    # Without -P, a directory of the same name in the working directory would shadow the package.
    return [sys.executable, "-P", "-m", ".".join(filter(None, (PACKAGE, module))), *arguments]


def environment() -> dict[str, str]:
    """Returns this process's environment, with its import path as PYTHONPATH."""
    return {**os.environ, "PYTHONPATH": os.pathsep.join(import_path())}


def import_path() -> list[str]:
    return [os.path.abspath(folder) for folder in sys.path]
