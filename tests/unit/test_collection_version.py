# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""galaxy.yml, `version_added`, the upgrade notes and the changelog agree."""

from __future__ import annotations

import re

from tests.support.documentation import ROOT
from tests.support.fast_yaml import load_yaml
from tools.docs import porting_fragments
from tools.interface.extract import PRIVATE_PLUGINS

RELEASES = load_yaml((ROOT / "changelogs/changelog.yaml").read_text())["releases"]


def test_the_changelog_ends_with_the_version_of_the_collection():
    newest = max(RELEASES, key=lambda version: tuple(map(int, version.split("."))))
    assert load_yaml((ROOT / "galaxy.yml").read_text())["version"] == newest


def test_every_version_added_is_in_the_changelog():
    files = [*ROOT.glob("plugins/*/*.py"), *ROOT.glob("roles/*/meta/argument_specs.yml")]
    added = {version for file in files for version in re.findall(r"version_added: (\S+)", file.read_text())}
    assert added
    assert added <= RELEASES.keys()


def test_the_changelog_lists_every_module_except_the_private_ones():
    listed = {module["name"] for release in RELEASES.values() for module in release.get("modules", ())}
    assert {file.stem for file in ROOT.glob("plugins/modules/[!_]*.py")} - PRIVATE_PLUGINS <= listed
    assert not listed & PRIVATE_PLUGINS


def test_the_breaking_changes_are_those_of_the_upgrade_notes():
    """After editing the notes, run `python -m tools.docs` and `make changelog`."""
    listed = {version: sorted(one["changes"].get("breaking_changes", ())) for version, one in RELEASES.items()}
    noted = porting_fragments.entries()
    assert all(noted.values())
    assert listed == {version: sorted(noted.get(version, ())) for version in {*RELEASES, *noted}}


def test_dangerous_changes_are_first_in_the_notes_and_in_the_sorted_changelog():
    for entries in porting_fragments.entries().values():
        dangerous = [one for one in entries if one.startswith("**")]
        assert entries[: len(dangerous)] == dangerous
        assert sorted(entries)[: len(dangerous)] == sorted(dangerous)
        # reStructuredText cannot nest a literal in bold text.
        assert not any("`" in one.split("**")[1] for one in dangerous)
