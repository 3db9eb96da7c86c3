# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Provides the commit to test: HEAD, plus any uncommitted changes."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Mapping
from pathlib import Path

from tools.environment import ROOT

GIT_IDENTITY = {
    f"GIT_{who}_{what}": value
    for who in ("AUTHOR", "COMMITTER")
    for what, value in (("NAME", "work tree"), ("EMAIL", "work-tree@localhost"))
}


def store(repository: Path) -> None:
    """Copies the checkout into a new bare repository, without writing to the original."""
    # Git refuses to read a checkout that another user owns, which is common under sudo.
    original = ["git", "-c", f"safe.directory={ROOT}", "-C", str(ROOT)]
    head = _git_output(original, "rev-parse", "HEAD")
    objects = (ROOT / _git_output(original, "rev-parse", "--git-path", "objects")).resolve()
    subprocess.run(["git", "init", "--quiet", "--bare", "--initial-branch=main", str(repository)], check=True)
    (repository / "objects" / "info" / "alternates").write_text(f"{objects}\n")
    copy = ["git", f"--git-dir={repository}", f"--work-tree={ROOT}"]
    _git_output(copy, "read-tree", head)
    _git_output(copy, "add", "--all", str(ROOT))
    tree = _git_output(copy, "write-tree")
    if tree != _git_output(copy, "rev-parse", f"{head}^{{tree}}"):
        head = _git_output(copy, "commit-tree", tree, "-p", head, "-m", "Work tree", environment=GIT_IDENTITY)
    _git_output(copy, "update-ref", "refs/heads/main", head)
    # Copy the objects, because the bare machine cannot see the original repository.
    _git_output(copy, "repack", "-a", "-d", "--quiet")
    (repository / "objects" / "info" / "alternates").unlink()


def _git_output(git: list[str], *arguments: str, environment: Mapping[str, str] | None = None) -> str:
    clean = {name: value for name, value in os.environ.items() if not name.startswith("GIT_")}
    done = subprocess.run(
        [*git, *arguments],
        cwd=ROOT,
        env={**clean, **(environment or {})},
        stdout=subprocess.PIPE,
        text=True,
        check=True,
    )
    return done.stdout.strip()
