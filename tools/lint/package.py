# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that the collection artifact builds, has the expected contents, installs and verifies."""

from __future__ import annotations

import re
import tarfile
from pathlib import Path

from tools import home

from .gate import GateFailed, run

# The allowed top-level entries of the artifact.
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
"""Files that only ansible-rulebook reads, so no other check would notice their absence."""
TESTS = {"tests/config.yml", "tests/sanity"}
LINKED_PATH = re.compile(r"\]\(([\w./-]+)[)# ]")
"""The path of a relative Markdown link, without its anchor or title."""


def build(destination: Path) -> Path:
    """Builds the artifact of the checkout into an empty directory and returns its path."""
    run(["ansible-galaxy", "collection", "build", "--output-path", destination, "."])
    return next(destination.glob("quorum-etcd-*.tar.gz"))


def require_only_content(artifact: Path) -> None:
    """Raises GateFailed if the artifact contains development files or lacks required content."""
    with tarfile.open(artifact) as archive:
        names = {name.removeprefix("./") for name in archive.getnames()}
    tops = {name.split("/")[0] for name in names}
    unexpected = tops - CONTENT - PROJECT_FILES - BUILT - {"tests"}
    unexpected |= {
        name
        for name in names
        if name.startswith("tests/") and not any(name == kept or name.startswith(f"{kept}/") for kept in TESTS)
    }
    unexpected |= {name for name in names if "__pycache__" in name or name.startswith("changelogs/fragments/")}
    if unexpected:
        raise GateFailed(
            "The artifact contains development files; add them to build_ignore in galaxy.yml:\n  "
            + "\n  ".join(sorted(unexpected))
        )
    missing = (CONTENT | {"LICENSE", "README.md", "examples"}) - tops | FOUND_BY_PATH - names
    if missing:
        raise GateFailed(f"The artifact lacks {', '.join(sorted(missing))}.")


def require_working_links(installed: Path) -> None:
    """Raises GateFailed if a Markdown page of the installed collection links to a path that does not exist."""
    broken = [
        f"{page.relative_to(installed)}: {target}"
        for page in sorted(installed.rglob("*.md"))
        for target in LINKED_PATH.findall(page.read_text(encoding="utf-8"))
        if not (page.parent / target).exists()
    ]
    if broken:
        raise GateFailed(
            "These links lead to paths that the artifact lacks; name a path of the checkout without a link:\n  "
            + "\n  ".join(broken)
        )


def check(scratch: Path) -> None:
    """Builds, inspects, installs and verifies the artifact, checks its links, and lists its modules."""
    artifact = build(scratch)
    require_only_content(artifact)
    tree = scratch / "installed"
    path = {"ANSIBLE_COLLECTIONS_PATH": str(tree)}
    run(["ansible-galaxy", "collection", "install", "--offline", "--no-deps", "-p", tree, artifact], environment=path)
    run(["ansible-galaxy", "collection", "verify", "--offline", "quorum.etcd", "-p", tree], environment=path)
    require_working_links(tree / "ansible_collections" / "quorum" / "etcd")
    listed = run(["ansible-doc", "--list", "quorum.etcd"], environment=path)
    if "quorum.etcd.etcd_member" not in listed:
        raise GateFailed(f"ansible-doc does not list the modules of the installed collection:\n{listed}")


IMPORTER = ("galaxy-importer", "nh3", "markdown<4")
"""Installed with --no-deps, because galaxy-importer pins older versions of tools in the environment."""


def check_import(scratch: Path) -> None:
    """Runs galaxy-importer. An artifact that it rejects cannot be published."""
    try:
        home.check_links(home.METADATA.read_text(encoding="utf-8"))
    except home.InvalidLinks as problem:
        raise GateFailed(f"{problem}; run `make home REPOSITORY=...`") from problem
    tools = scratch / "tools"
    run(["pip", "install", "--quiet", "--no-deps", "--target", tools, *IMPORTER])
    # ansible-lint has its own gate.
    settings = {"PYTHONPATH": str(tools), "GALAXY_IMPORTER_RUN_ANSIBLE_LINT": "false"}
    report = run(["python", "-W", "ignore", "-m", "galaxy_importer.main", build(scratch)], scratch, settings)
    # Galaxy accepts the sanity exceptions. Each has its reason in tests/sanity.
    lines = (line for line in report.splitlines() if "Ignore files skip ansible-test" not in line)
    problems = [line for line in lines if line.startswith(("WARNING", "ERROR"))]
    if problems:
        raise GateFailed("\n".join(problems))
