# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs ansible-lint. Outside CI, the shipped files are not checked again while no input has changed."""

from __future__ import annotations

import hashlib
import os
import sys
from fnmatch import fnmatch
from pathlib import Path

from .gate import ROOT, GateSkipped, run

COMMAND = ("ansible-lint", "--offline", "--strict", "--nocolor", "-q")
PASSED = Path(".cache") / "ansible-lint-passed"
"""The digest of the inputs of the last run that passed."""

# All of plugins/ is an input, because ansible-lint loads the modules and filters that a task uses.
NOT_INPUTS = ("*.md", "changelogs/fragments/*", "docs/images/*", "molecule/*", "tests/*", "tools/*")
INPUTS_ANYWAY = ("tests/*.txt", "tests/sanity/*", "tools/lint/*")
"""The pinned tools and collections, the sanity exceptions, and this gate."""


def check_all(_scratch: Path) -> None:
    run(COMMAND)


def check_shipped(_scratch: Path, root: Path = ROOT) -> None:
    """Omits the test playbooks, whose syntax check takes most of the time. Raises GateSkipped and GateFailed."""
    record = root / PASSED
    digest = digest_of_inputs(root)
    if not os.environ.get("CI") and record.is_file() and record.read_text() == digest:
        raise GateSkipped(f"no input has changed since it passed; delete {PASSED} to run it")
    record.unlink(missing_ok=True)
    run([*COMMAND, "--exclude", "molecule", "tests", "tools"], root)
    # A file that was edited during the run may not have been checked.
    if digest_of_inputs(root) == digest:
        record.parent.mkdir(exist_ok=True)
        record.write_text(digest)


def digest_of_inputs(root: Path) -> str:
    """Returns a hash of the Python version, which selects ansible-core, and of the inputs' names, modes and content."""
    git = ("git", "-c", f"safe.directory={root}", "ls-files", "-z", "--cached", "--others", "--exclude-standard")
    digest = hashlib.sha256(sys.version.encode())
    for name in sorted(set(run(git, root).split("\0"))):
        path = root / name
        if is_input(name) and path.is_file():
            digest.update(f"{name}\0{path.stat().st_mode}\0".encode() + hashlib.sha256(path.read_bytes()).digest())
    return digest.hexdigest()


def is_input(name: str) -> bool:
    if any(fnmatch(name, pattern) for pattern in INPUTS_ANYWAY):
        return True
    return not any(fnmatch(name, pattern) for pattern in NOT_INPUTS)
