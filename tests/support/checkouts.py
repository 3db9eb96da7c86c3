# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Real git checkouts."""

import os
import subprocess
from pathlib import Path


def _git(root: Path, *arguments: str) -> str:
    environment = {"PATH": os.environ["PATH"], "GIT_CONFIG_NOSYSTEM": "1"}
    return subprocess.check_output(["git", "-C", str(root), *arguments], env=environment, text=True)


def make_checkout(root: Path) -> Path:
    root.mkdir(parents=True, exist_ok=True)
    _git(root, "init", "--quiet")
    return root


def staged_files(root: Path) -> list[str]:
    """Returns the files that `git add -A` stages, which it then unstages again."""
    _git(make_checkout(root), "add", "-A")
    names = _git(root, "ls-files", "-z").split("\0")[:-1]
    _git(root, "read-tree", "--empty")
    return names
