# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the HTML site from docs/ and the plugin documentation. A broken link fails the build."""

from __future__ import annotations

import re
import shutil
import sys
from pathlib import Path

import yaml

from .gate import ROOT, GateFailed, run

PAGES = (
    "README.md",
    "CHANGELOG.md",
    "CODE_OF_CONDUCT.md",
    "SECURITY.md",
    "CONTRIBUTING.md",
    "LICENSE",
    "roles/etcd_cluster/README.md",
    "molecule/README.md",
)

BUILT = ROOT / "build" / "docs"
PUBLISHED = "html"
"""The subdirectory of BUILT to publish."""
RELATIVE_LINK = re.compile(r"\]\(([\w./-]+)\)")


def link_source_code(page: Path, source: Path, repository: str) -> None:
    """Redirects the page's links to files that are not on the site to the repository."""

    def redirected(link: re.Match[str]) -> str:
        on_site = (page.parent / link[1]).resolve()
        path = on_site.relative_to(source.resolve())
        if on_site.is_file() or not (ROOT / path).exists():
            return link[0]
        return f"]({repository}/tree/main/{path})"

    page.write_text(RELATIVE_LINK.sub(redirected, page.read_text(encoding="utf-8")), encoding="utf-8")


def lay_out(source: Path) -> None:
    """Copies the pages in the repository's layout, so that relative links work, and adds the plugin reference."""
    missing = [page for page in PAGES if not (ROOT / page).is_file()]
    if missing:
        raise GateFailed(f"The site lacks {', '.join(missing)}.")
    shutil.copytree(ROOT / "docs", source / "docs", ignore=shutil.ignore_patterns("docsite"))
    for page in PAGES:
        (source / page).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(ROOT / page, source / page)
    repository = yaml.safe_load((ROOT / "galaxy.yml").read_text(encoding="utf-8"))["repository"]
    for copy in source.rglob("*.md"):
        link_source_code(copy, source, repository)
    shutil.copy(ROOT / "docs" / "docsite" / "index.rst", source)
    reference = source / "reference"
    reference.mkdir(mode=0o755)
    run(
        [
            "antsibull-docs",
            "collection",
            "--use-current",
            "--squash-hierarchy",
            "--fail-on-error",
            "--dest-dir",
            reference,
            "quorum.etcd",
        ]
    )


def build(destination: Path) -> Path:
    """Builds the site and returns its index page. Raises GateFailed with Sphinx's output."""
    shutil.rmtree(destination, ignore_errors=True)
    source, html = destination / "source", destination / PUBLISHED
    lay_out(source)
    run(
        [
            "sphinx-build",
            "-q",
            "-W",
            "--keep-going",
            "-b",
            "html",
            "-c",
            ROOT / "docs" / "docsite",
            "-d",
            destination / "doctrees",
            source,
            html,
        ]
    )
    return html / "index.html"


def check(scratch: Path) -> None:
    build(scratch / "site")


if __name__ == "__main__":
    try:
        print(f"The site is in {build(BUILT).relative_to(ROOT)}")
    except GateFailed as failure:
        sys.exit(f"error: {failure}")
