# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""galaxy.yml, `version_added`, the upgrade notes and the changelog agree.

Only a release generates the changelog, so the entry of the version in development may be missing or outdated.
"""

from __future__ import annotations

import re

from packaging.version import Version

from tests.support.documentation import ROOT
from tests.support.fast_yaml import load_yaml
from tools.docs import upgrade_notes

CURRENT = load_yaml((ROOT / "galaxy.yml").read_text())["version"]
RELEASES = load_yaml((ROOT / "changelogs/changelog.yaml").read_text())["releases"]
FRAGMENTS = sorted(ROOT.glob("changelogs/fragments/*.y*ml"))


def test_the_changelog_has_no_version_after_that_of_the_collection():
    assert max(map(Version, RELEASES)) <= Version(CURRENT)


def test_a_released_version_gets_no_fragment():
    is_released = CURRENT in RELEASES and "fragments" not in RELEASES[CURRENT]
    assert not (is_released and FRAGMENTS), f"{CURRENT} is released; raise the version in galaxy.yml"


def test_every_version_added_is_released_or_in_development():
    files = [*ROOT.glob("plugins/*/*.py"), *ROOT.glob("roles/*/meta/argument_specs.yml")]
    added = {version for file in files for version in re.findall(r"version_added: (\S+)", file.read_text())}
    assert added
    assert added <= {*RELEASES, CURRENT}


def test_the_changelog_lists_every_released_module_for_users():
    listed = {module["name"] for release in RELEASES.values() for module in release.get("modules", ())}
    sources = {file.stem: file.read_text() for file in ROOT.glob("plugins/modules/[!_]*.py")}
    internal = {name for name, source in sources.items() if 'short_description: "Internal: ' in source}
    released = {name for name, source in sources.items() if f"\nversion_added: {CURRENT}\n" not in source}
    assert released - internal <= listed


def test_breaking_changes_are_in_the_upgrade_notes_of_a_known_version():
    noted = upgrade_notes.breaking_changes(ROOT)
    assert noted
    assert noted.keys() <= {*RELEASES, CURRENT}
    misplaced = [path.name for path in FRAGMENTS if "breaking_changes" in load_yaml(path.read_text())]
    assert misplaced == [], f"move their breaking_changes to {upgrade_notes.PAGE}"


def test_dangerous_changes_are_first_in_the_notes_and_in_the_sorted_changelog():
    for entries in upgrade_notes.breaking_changes(ROOT).values():
        dangerous = [one for one in entries if one.startswith("**")]
        assert entries[: len(dangerous)] == dangerous
        assert sorted(entries)[: len(dangerous)] == sorted(dangerous)
        # reStructuredText cannot nest a literal in bold text.
        assert not any("`" in one.split("**")[1] for one in dangerous)
