# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The artifact that users install: it builds, holds what belongs in it and nothing else, installs and verifies."""

from __future__ import annotations

import tarfile
from pathlib import Path

from tools import home

from .gate import GateFailed, run

# What may stand at the top of the artifact. Everything that users reach by a name of the collection is in the first
# line.
CONTENT = {"extensions", "meta", "playbooks", "plugins", "roles"}
PROJECT_FILES = {
    "CHANGELOG.md",
    "CHANGELOG.rst",
    "CODE_OF_CONDUCT.md",
    "CONTRIBUTING.md",
    "LICENSE",
    "README.md",
    "SECURITY.md",
    "changelogs",
    "docs",
    "examples",
}
BUILT = {"FILES.json", "MANIFEST.json"}
FOUND_BY_PATH = {"extensions/eda/plugins/event_source/etcd_cluster.py"}
"""What no other tool misses: ansible-rulebook alone looks there."""
TESTS = {"tests/config.yml", "tests/sanity"}


def build(destination: Path) -> Path:
    """Builds the artifact of the checkout into an empty folder and returns its path."""
    run(["ansible-galaxy", "collection", "build", "--output-path", destination, "."])
    return next(destination.glob("quorum-etcd-*.tar.gz"))


def require_only_content(artifact: Path) -> None:
    """Raises GateFailed where the artifact holds files of development, or lacks content."""
    with tarfile.open(artifact) as archive:
        names = {name.removeprefix("./") for name in archive.getnames()}
    tops = {name.split("/")[0] for name in names}
    strangers = tops - CONTENT - PROJECT_FILES - BUILT - {"tests"}
    strangers |= {
        name
        for name in names
        if name.startswith("tests/") and not any(name == kept or name.startswith(f"{kept}/") for kept in TESTS)
    }
    strangers |= {name for name in names if "__pycache__" in name}
    if strangers:
        raise GateFailed(
            "The artifact holds files that users have no use for; add them to build_ignore in galaxy.yml:\n  "
            + "\n  ".join(sorted(strangers))
        )
    missing = (CONTENT | {"LICENSE", "README.md", "examples"}) - tops | FOUND_BY_PATH - names
    if missing:
        raise GateFailed(f"The artifact lacks {', '.join(sorted(missing))}.")


def check(scratch: Path) -> None:
    """Build, contents, install into a path of its own, verify, and one look through ansible-doc at what was
    installed.
    """
    artifact = build(scratch)
    require_only_content(artifact)
    tree = scratch / "installed"
    path = {"ANSIBLE_COLLECTIONS_PATH": str(tree)}
    run(["ansible-galaxy", "collection", "install", "--offline", "--no-deps", "-p", tree, artifact], environment=path)
    run(["ansible-galaxy", "collection", "verify", "--offline", "quorum.etcd", "-p", tree], environment=path)
    listed = run(["ansible-doc", "--list", "quorum.etcd"], environment=path)
    if "quorum.etcd.etcd_member" not in listed:
        raise GateFailed(f"The installed collection does not show its modules to ansible-doc, which lists:\n{listed}")


IMPORTER = ("galaxy-importer", "nh3", "markdown<4")
"""Installed without what else it asks for: it wants old releases of tools that the environment has in new ones."""


def check_import(scratch: Path) -> None:
    """Galaxy's own importer takes the artifact: what it turns down cannot be published."""
    try:
        home.check_links(home.METADATA.read_text(encoding="utf-8"))
    except home.InvalidLinks as problem:
        raise GateFailed(f"{problem}; run `make home REPOSITORY=...`") from problem
    tools = scratch / "tools"
    run(["pip", "install", "--quiet", "--no-deps", "--target", tools, *IMPORTER])
    # ansible-lint is a gate of its own.
    settings = {"PYTHONPATH": str(tools), "GALAXY_IMPORTER_RUN_ANSIBLE_LINT": "false"}
    report = run(["python", "-W", "ignore", "-m", "galaxy_importer.main", build(scratch)], scratch, settings)
    problems = [line for line in report.splitlines() if line.startswith(("WARNING", "ERROR"))]
    if problems:
        raise GateFailed("\n".join(problems))
