# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make changelog`: generates the entry for the version in galaxy.yml, from the fragments and the upgrade notes.

An entry in changelogs/changelog.yaml is a draft while it lists its fragments, and each run replaces it. `--final`, or a
newer version in galaxy.yml, deletes those fragments, and the entry never changes again.
"""

from __future__ import annotations

import argparse
import subprocess
import sys
from pathlib import Path

import yaml
from antsibull_changelog.changes import ChangesData, load_changes
from antsibull_changelog.config import ChangelogConfig, CollectionDetails, PathsConfig

from .docs import upgrade_notes

ROOT = Path(__file__).resolve().parents[1]
FRAGMENTS = Path("changelogs") / "fragments"


class WrongVersion(Exception):
    """The fragments do not fit the version in galaxy.yml."""


def load(root: Path) -> ChangesData:
    paths = PathsConfig.force_collection(str(root))
    return load_changes(ChangelogConfig.load(paths, CollectionDetails(paths)))


def finalize(root: Path, *, keep: str = "") -> None:
    """Deletes the fragments of every draft, except that of the version `keep`."""
    changes = load(root)
    for version, release in changes.releases.items():
        if version != keep:
            for name in release.pop("fragments", ()):
                (root / FRAGMENTS / name).unlink(missing_ok=True)
    changes.save()


def write_draft(root: Path, version: str) -> None:
    """Adds or replaces the entry of a version."""
    changes = load(root)
    changes.releases.pop(version, None)
    changes.save()
    antsibull_changelog(root, "release", "--reload-plugins")

    changes = load(root)
    release = changes.releases[version]
    # antsibull-changelog announces every module that has `version_added`, and has no option to leave one out.
    if modules := [module for module in release.pop("modules", ()) if not module["description"].startswith("Internal")]:
        release["modules"] = modules
    if noted := upgrade_notes.breaking_changes(root).get(version):
        release["changes"]["breaking_changes"] = noted
    changes.save()


def antsibull_changelog(root: Path, *arguments: str) -> None:
    subprocess.run([sys.executable, "-m", "antsibull_changelog", *arguments], cwd=root, check=True)


def generate(root: Path, *, final: bool) -> None:
    """Updates changelog.yaml, CHANGELOG.md and CHANGELOG.rst. Raises WrongVersion and CalledProcessError."""
    version = yaml.safe_load((root / "galaxy.yml").read_text(encoding="utf-8"))["version"]
    # An invalid fragment must fail before the draft is removed.
    antsibull_changelog(root, "lint")
    finalize(root, keep=version)
    entry = load(root).releases.get(version)
    is_released = entry is not None and "fragments" not in entry
    has_fragments = any((root / FRAGMENTS).glob("*.y*ml"))
    if is_released and has_fragments:
        raise WrongVersion(f"{version} is released, so it takes no more fragments; raise the version in galaxy.yml")
    if not is_released and not has_fragments:
        raise WrongVersion(f"{version} has no changes; add a fragment to {FRAGMENTS}")
    if not is_released:
        write_draft(root, version)
    if final:
        finalize(root)
    antsibull_changelog(root, "generate")


def main() -> int:
    parser = argparse.ArgumentParser(prog="python -m tools.changelog", description=__doc__)
    parser.add_argument("--final", action="store_true", help="delete the fragments, as `make release` does")
    try:
        generate(ROOT, final=parser.parse_args().final)
    except (WrongVersion, subprocess.CalledProcessError) as problem:
        print(f"error: {problem}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
