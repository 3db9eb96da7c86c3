# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The recommended versions, the examples and the tests agree with the test bed's `releases.toml`."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.state import versions

from etcd_testbed import catalogue
from tests.robustness import track_record
from tests.support import differences
from tools.docs import example_versions
from tools.scenarios import catalogue as scenarios

ROOT = Path(__file__).resolve().parents[2]
CURRENT = {minor: catalogue.exact(minor) for minor in catalogue.tested_minors() if minor != "3.4"}
"""etcd 3.4 has reached its end of life, and is not recommended."""
MAY_BE_NAMED = {*catalogue.load(), *catalogue.tested_minors()} - {*CURRENT.values()}
NEEDS_A_BINARY = re.compile(r"mark\.etcd\(|Cluster\(|on_releases\(|releases\.find\(|\.install\(")


def test_the_tested_releases_are_recommended():
    assert {
        versions.format_minor(minor): one.release for minor, one in versions.RECOMMENDED_VERSIONS.items()
    } == CURRENT


def test_examples_name_the_recommended_releases():
    expected = example_versions.files()
    assert ROOT / "docs/tutorial.md" in expected
    outdated = [path for path, text in expected.items() if path.read_text(encoding="utf-8") != text]
    assert outdated == [], "run `make generate`"


@pytest.mark.parametrize("text", ["etcd_cluster_version: {}", "such as V({}).", "`v{0}/etcd-v{0}-linux-amd64.tar.gz`"])
def test_an_example_is_updated(text):
    assert example_versions.updated(text.format("3.6.1")) == text.format(CURRENT["3.6"])


@pytest.mark.parametrize(
    "text",
    [
        "three runs on etcd 3.7.3",
        "| 3.6.16 | passed |",
        "storage version: 3.6.0",
        "such as `3.5.34+vendor`",
        "etcd_cluster_version: 3.4.23",
        "\nRETURN = r'''\n  sample:\n    version: 3.7.3",
    ],
)
def test_other_versions_are_kept(text):
    assert example_versions.updated(text) == text


def test_integration_tests_take_current_releases_from_the_catalogue():
    named = [
        (path.name, version)
        for path in (ROOT / "tests/integration").rglob("*.py")
        for line in path.read_text(encoding="utf-8").splitlines()
        if NEEDS_A_BINARY.search(line)
        for version in re.findall(r'"(3\.\d+\.\d+)"', line)
    ]
    assert named
    assert [one for one in named if one[1] not in MAY_BE_NAMED] == [], "use tests.support.tested_releases"


def test_scenarios_name_current_releases_by_their_minor_version():
    assert {release for scenario in scenarios.load() for release in scenario.releases} - MAY_BE_NAMED == set()


def test_known_bugs_are_replayed_with_releases_that_are_fetched():
    for bug in track_record.bugs().values():
        assert set(bug.setting.get("upgrades_to", ())) <= {*catalogue.load(), *bug.fetch}, bug.name


def test_a_newer_patch_release_is_asked_in_place_of_the_listed_one():
    row = differences.Difference("", {"3.6.0": "no", "3.6.11": "yes"}, "")
    assert row.asked == ("3.6.0", CURRENT["3.6"])
    assert [row.answer(release) for release in ("3.6.10", "3.6.11", CURRENT["3.6"])] == ["no", "yes", "yes"]
