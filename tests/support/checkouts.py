# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Real git checkouts."""

import os
import subprocess
from pathlib import Path


def git(root: Path, *arguments: str) -> str:
    environment = {"PATH": os.environ["PATH"], "GIT_CONFIG_NOSYSTEM": "1"}
    return subprocess.check_output(["git", "-C", str(root), *arguments], env=environment, text=True)


def make_checkout(root: Path) -> Path:
    root.mkdir(parents=True, exist_ok=True)
    git(root, "init", "--quiet")
    return root


def staged_files(root: Path) -> list[str]:
    """Returns the files that `git add -A` stages, which it then unstages again."""
    git(make_checkout(root), "add", "-A")
    names = git(root, "ls-files", "-z").split("\0")[:-1]
    git(root, "read-tree", "--empty")
    return names


def track(root: Path, *paths: str) -> None:
    """Commits files, even ignored ones."""
    git(make_checkout(root), "add", "--force", "--", *paths)
    git(root, "-c", "user.name=Test", "-c", "user.email=test@example.org", "commit", "--quiet", "--message", "Add")


def published(root: Path) -> dict[str, bytes]:
    """Returns the files that a commit after `git add -A` would have, without changing the index."""
    names = git(root, "ls-files", "-z", "--cached", "--others", "--exclude-standard").split("\0")[:-1]
    return {name: (root / name).read_bytes() for name in names if (root / name).is_file()}
