# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make home REPOSITORY=https://... [SITE=https://...]`: where this collection and its documentation live, in all the
places that say so: galaxy.yml, the README, and the test bed's README, which is also read elsewhere.
"""

from __future__ import annotations

import re
import sys
from pathlib import Path

import yaml

METADATA = Path(__file__).resolve().parents[1] / "galaxy.yml"
README = METADATA.with_name("README.md")
README_OF_THE_TESTBED = METADATA.with_name("tests") / "testbed" / "README.md"
PATHS = {"repository": "", "homepage": "", "issues": "/issues"}
SITE = "documentation"


class NotOneHome(Exception):
    """galaxy.yml and the README name pages of several repositories, or cannot be given this one."""


def site_of(repository: str) -> str:
    """Where the workflow `docs` publishes the site of a repository on GitHub. Elsewhere the folder has to do."""
    on_github = re.fullmatch(r"https://github\.com/([^/]+)/([^/]+)", repository)
    return f"https://{on_github[1]}.github.io/{on_github[2]}/" if on_github else f"{repository}/tree/main/docs"


def moved(metadata: str, repository: str, site: str = "") -> str:
    """The text of galaxy.yml with that repository. Raises NotOneHome for what is no address of one."""
    if not re.fullmatch(r"https://[^/\s]+/\S*[^/\s]", repository):
        raise NotOneHome(f"{repository!r} is no address of a repository; one reads like https://host/owner/name")
    addresses = {**{key: repository + path for key, path in PATHS.items()}, SITE: site or site_of(repository)}
    for key, address in addresses.items():
        metadata = re.sub(rf"(?m)^{key}: .*$", f"{key}: {address}", metadata)
    return metadata


def require_one(metadata: str, readme: str) -> None:
    """Raises NotOneHome where the addresses are not all of the repository, or the README links to another site."""
    found = yaml.safe_load(metadata)
    strays = [f"{key}: {found.get(key)}" for key, path in PATHS.items() if found.get(key) != found["repository"] + path]
    if strays:
        raise NotOneHome(f"galaxy.yml has pages that are not of {found['repository']}: {', '.join(strays)}")
    if f"({found[SITE]})" not in readme:
        raise NotOneHome(f"README.md has no link to the {SITE} of galaxy.yml, {found[SITE]}")


def _replace(file: Path, old: str, new: str) -> None:
    file.write_text(file.read_text(encoding="utf-8").replace(old, new), encoding="utf-8")


def main(arguments: list[str]) -> int:
    repository, site, *_none = (*arguments, "", "")
    before = METADATA.read_text(encoding="utf-8")
    try:
        after = moved(before, repository, site)
    except NotOneHome as problem:
        print(f"error: {problem}", file=sys.stderr)
        return 2
    METADATA.write_text(after, encoding="utf-8")
    old, new = yaml.safe_load(before), yaml.safe_load(after)
    _replace(README, f"({old[SITE]})", f"({new[SITE]})")
    _replace(README_OF_THE_TESTBED, old["repository"], new["repository"])
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
