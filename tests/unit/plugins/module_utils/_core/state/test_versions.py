# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Version parsing, and each version rule at the boundaries of its fixes."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.state import versions
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.versions import affected, parse


@pytest.mark.parametrize(
    ("text", "numbers"),
    {
        "3.5.30": (3, 5, 30),
        "3.5.30+git": (3, 5, 30),
        "v3.6.0-rc.1": (3, 6, 0),
        "3.4": (3, 4, 0),
        "3.10.2": (3, 10, 2),
        "": None,
        "not_decided": None,
        "three": None,
    }.items(),
)
def test_parse(text, numbers):
    assert parse(text) == numbers


# rule: (affected versions, unaffected versions)
TABLE = {
    "LEARNERS_UNSUPPORTED": ("2.3.8 3.0.17 3.2.32 3.3.0 3.3.27", "3.4.0 3.4.45 3.5.0 3.6.0 3.7.0 4.0.0"),
    "ADD_NEEDS_EVERY_VOTER": (
        "3.3.27 3.4.0 3.4.23 3.4.45 3.5.0 3.5.16 3.5.29 3.6.0 3.6.10",
        "3.5.30 3.5.33 3.6.11 3.6.14 3.7.0 3.10.0 4.0.0",
    ),
    "UPDATE_TURNS_LEARNER_INTO_VOTER": (
        "3.4.23 3.4.45 3.5.0 3.5.16 3.5.30 3.6.0 3.6.11",
        "3.5.31 3.5.33 3.6.12 3.7.0 3.10.0",
    ),
    "UPDATE_REPLAY_UNDOES_PROMOTION": ("3.6.0 3.6.12 3.6.18", "3.4.45 3.5.37 3.7.0"),
    "PROMOTION_NOT_STORED": ("3.5.1 3.5.16 3.5.19", "3.4.23 3.4.45 3.5.0 3.5.20 3.5.33 3.6.0 3.7.0"),
    "PROMOTE_NEEDS_LEADER_WITH_AUTH": ("3.4.0 3.4.45 3.5.0 3.5.16 3.5.27 3.6.0 3.6.5", "3.5.28 3.6.6 3.7.0"),
    "PROMOTION_LOST_IN_SNAPSHOT": ("3.5.0 3.5.20 3.5.23", "3.4.45 3.5.24 3.5.33 3.6.0 3.7.0"),
    "ZOMBIE_MEMBERS": ("3.5.0 3.5.16 3.5.25", "3.4.45 3.5.26 3.5.33 3.6.0 3.7.0"),
    "INCOMPATIBLE_WITH_3_7": ("3.6.0 3.6.10", "3.5.33 3.6.11 3.6.14 3.7.0"),
    "INCONSISTENT_AFTER_CRASH": ("3.5.0 3.5.2", "3.4.0 3.4.45 3.5.3 3.5.33 3.6.0"),
    "REVISION_DIFFERS_AFTER_DEFRAG": ("3.5.0 3.5.2 3.5.5", "3.4.0 3.4.45 3.5.6 3.5.33 3.6.0"),
    "PROMOTION_REPLAY_PANICS": ("3.6.0 3.6.3", "3.5.34 3.6.4 3.6.16 3.7.0"),
    "SECURITY_ADVISORIES": ("3.7.0", "3.6.16 3.7.1 3.7.3 3.8.0"),
    "DOWNGRADE_SCANS_OLD_WAL": ("3.7.0 3.7.1", "3.5.34 3.6.16 3.7.2 3.7.3 3.8.0"),
    "SNAPSHOT_DEFRAG_RACE": ("3.4.0 3.4.37 3.5.0 3.5.22 3.6.0 3.6.4", "3.3.27 3.4.38 3.5.23 3.6.5 3.7.0"),
    "MAY_REJECT_PLAINTEXT": ("3.4.23 3.4.45 3.5.0 3.5.7", "3.5.8 3.5.34 3.6.0 3.7.3"),
    "AUTH_NOT_IN_SNAPSHOT": ("3.4.0 3.4.21 3.5.0 3.5.5", "3.3.27 3.4.22 3.4.45 3.5.6 3.5.33 3.6.0"),
    "ALARMS_OUTRUN_DATABASE": ("3.5.3 3.5.4", "3.4.45 3.5.2 3.5.5 3.6.0"),
    "RECEIVED_SNAPSHOT_NOT_SYNCED": ("3.4.45 3.5.34 3.6.14 3.7.1", "3.5.35 3.6.15 3.7.2 3.8.0"),
    "DEFRAG_NOT_SYNCED": ("3.4.45 3.5.36 3.6.17 3.7.4", "3.5.37 3.6.18 3.7.5 3.8.0"),
    "COMPACTION_LOSES_KEYS": ("3.4.34 3.4.45 3.5.16 3.5.37 3.6.0 3.6.18 3.7.5", "3.3.27 3.4.33 3.5.0 3.5.15"),
}


@pytest.mark.parametrize("name", TABLE)
def test_affected_versions(name):
    rule = getattr(versions, name)
    old, new = (text.split() for text in TABLE[name])
    assert [text for text in old + new if affected(rule, [text])] == old


def test_every_rule_is_in_the_table():
    assert set(TABLE) == {name for name, value in vars(versions).items() if isinstance(value, versions.VersionRule)}


def test_affected_versions_are_distinct_and_sorted():
    assert affected(versions.ADD_NEEDS_EVERY_VOTER, ["3.5.9", "3.5.30", "3.4.23", "3.5.9", "", "3.5.16"]) == (
        "3.4.23",
        "3.5.9",
        "3.5.16",
    )


def test_unparsable_version_is_not_affected():
    assert affected(versions.ADD_NEEDS_EVERY_VOTER, ["", "not_decided"]) == ()


@pytest.mark.parametrize(
    ("name", "words"),
    {
        "LEARNERS_UNSUPPORTED": "3.4.0",
        "ADD_NEEDS_EVERY_VOTER": "3.5.30 and 3.6.11",
        "UPDATE_TURNS_LEARNER_INTO_VOTER": "3.5.31 and 3.6.12",
        "PROMOTION_NOT_STORED": "3.5.20",
        "PROMOTE_NEEDS_LEADER_WITH_AUTH": "3.5.28 and 3.6.6",
    }.items(),
)
def test_fixed_versions_text(name, words):
    assert getattr(versions, name).fixed_versions == words


@pytest.mark.parametrize(
    ("text", "is_before"),
    {"3.6.0-rc.1": True, "v3.7.0-alpha.0": True, "3.6.0": False, "3.5.21+vendor": False, "3.5.9-eks": False}.items(),
)
def test_vendor_build_is_not_a_pre_release(text, is_before):
    assert versions.is_pre_release(text) is is_before


@pytest.mark.parametrize(
    ("text", "release", "is_same"),
    [
        ("3.5.21", "3.5.21", True),
        ("3.5.21+vendor", "3.5.21", True),
        ("v3.5.21-eks.1", "3.5.21", True),
        ("3.5.2", "3.5.21", False),
        ("3.5.21", "3.5.2", False),
        ("3.6.0-rc.1", "3.6.0", False),
        ("3.6.0-rc.1", "3.6.0-rc.1", True),
        ("3.6.0-rc.1", "3.6.0-rc.2", False),
        ("", "3.5.21", False),
        ("", "", False),
    ],
)
def test_comparison_ignores_vendor_suffixes(text, release, is_same):
    assert versions.is_same_release(text, release) is is_same


def test_prefix_and_suffix_are_stripped():
    assert [versions.base_version(text) for text in ("3.5.21+vendor", "v3.6.16", "three")] == [
        "3.5.21",
        "3.6.16",
        "three",
    ]


def test_affected_versions_keep_their_suffixes():
    assert affected(versions.ZOMBIE_MEMBERS, ["3.5.21+vendor", "3.5.9-eks"]) == ("3.5.9-eks", "3.5.21+vendor")


def test_newer_minor_version_is_untested():
    assert versions.untested(["3.8.1", "3.7.3", "", "3.8.0", "4.0.0"]) == ("3.8.0", "3.8.1", "4.0.0")


def test_older_minor_version_has_no_upgrade_requirements():
    assert versions.upgrade_requirements((3, 3)) == versions.UpgradeRequirements()


@pytest.mark.parametrize("release", ["3.4.23", "3.5.34", "3.6.16", "3.7.3"])
def test_widely_deployed_versions_have_no_critical_bugs(release):
    """A critical bug is refused as a target, and makes `check` fail."""
    assert [rule.summary for rule in versions.CRITICAL_BUGS if affected(rule, [release])] == []


def test_recommended_versions_have_no_critical_bugs():
    assert not [
        one
        for one in versions.RECOMMENDED_VERSIONS.values()
        for rule in versions.CRITICAL_BUGS
        if affected(rule, [one.release])
    ]
