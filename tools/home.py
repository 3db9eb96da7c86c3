# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make home REPOSITORY=https://... [SITE=https://...]`: sets the project URLs in galaxy.yml.

Links to the previous URLs in the README and the test bed's README are updated too.
"""

from __future__ import annotations

import re
import sys
from pathlib import Path

import yaml

METADATA = Path(__file__).resolve().parents[1] / "galaxy.yml"
README = METADATA.with_name("README.md")
TESTBED_README = METADATA.with_name("tests") / "testbed" / "README.md"
PATHS = {"repository": "", "homepage": "", "issues": "/issues"}
SITE = "documentation"


class InvalidLinks(Exception):
    """A repository URL is malformed, or galaxy.yml links to more than one repository."""


def default_site(repository: str) -> str:
    """The GitHub Pages URL that the `docs` workflow publishes to; on other hosts, the docs directory."""
    on_github = re.fullmatch(r"https://github\.com/([^/]+)/([^/]+)", repository)
    return f"https://{on_github[1]}.github.io/{on_github[2]}/" if on_github else f"{repository}/tree/main/docs"


def with_links(metadata: str, repository: str, site: str = "") -> str:
    """The text of galaxy.yml with all four URLs set and the placeholder comment removed. Raises InvalidLinks."""
    if not re.fullmatch(r"https://[^/\s]+/\S*[^/\s]", repository):
        raise InvalidLinks(f"{repository!r} is not a repository URL; use the form https://host/owner/name")
    urls = {**{key: repository + path for key, path in PATHS.items()}, SITE: site or default_site(repository)}
    block = "".join(f"{key}: {url}\n" for key, url in urls.items())
    old_line = rf"(?m)^(?:# A placeholder.*\n)?({'|'.join(urls)}): .*\n"
    return re.sub(old_line, lambda line: block if line[1] == "repository" else "", metadata)


def check_links(metadata: str) -> None:
    """Raises InvalidLinks if the homepage or the issue tracker is set and belongs to another repository."""
    found = yaml.safe_load(metadata)
    repository = found["repository"]
    stale = [f"{key}: {found[key]}" for key, path in PATHS.items() if key in found and found[key] != repository + path]
    if stale:
        raise InvalidLinks(f"galaxy.yml has links outside {repository}: {', '.join(stale)}")


def _replace(file: Path, old: str, new: str) -> None:
    file.write_text(file.read_text(encoding="utf-8").replace(old, new), encoding="utf-8")


def main(arguments: list[str]) -> int:
    repository, site, *_rest = (*arguments, "", "")
    before = METADATA.read_text(encoding="utf-8")
    try:
        after = with_links(before, repository, site)
    except InvalidLinks as problem:
        print(f"error: {problem}", file=sys.stderr)
        return 2
    METADATA.write_text(after, encoding="utf-8")
    old, new = yaml.safe_load(before), yaml.safe_load(after)
    if SITE in old:
        _replace(README, f"({old[SITE]})", f"({new[SITE]})")
    _replace(TESTBED_README, old["repository"], new["repository"])
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
