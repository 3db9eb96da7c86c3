# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make changelog`: generates the changelog from the fragments, without the role's private modules.

antsibull-changelog announces every module that has `version_added`, and has no option to leave one out.
"""

from __future__ import annotations

import subprocess
from pathlib import Path

from antsibull_changelog.changes import load_changes
from antsibull_changelog.config import ChangelogConfig, CollectionDetails, PathsConfig

from .interface.extract import PRIVATE_PLUGINS

ROOT = Path(__file__).resolve().parents[1]


def remove_private_modules() -> None:
    """Removes the private modules from every release in changelogs/changelog.yaml."""
    paths = PathsConfig.force_collection(str(ROOT))
    changes = load_changes(ChangelogConfig.load(paths, CollectionDetails(paths)))
    for release in changes.releases.values():
        modules = release.pop("modules", [])
        public_modules = [module for module in modules if module["name"] not in PRIVATE_PLUGINS]
        if public_modules:
            release["modules"] = public_modules
    changes.save()


def antsibull_changelog(*arguments: str) -> None:
    subprocess.run(["antsibull-changelog", *arguments], cwd=ROOT, check=True)


def main() -> None:
    antsibull_changelog("release", "--update-existing", "--refresh", "--reload-plugins")
    remove_private_modules()
    antsibull_changelog("generate")


if __name__ == "__main__":
    main()
