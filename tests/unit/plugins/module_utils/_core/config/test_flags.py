# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Flag support by etcd version. tests/integration verifies the table against real binaries."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.config import flags
from ansible_collections.quorum.etcd.plugins.module_utils._core.config.flags import (
    CHANGED_DEFAULTS,
    FLAGS,
    flag_name,
    name_for,
    names_known_to,
    naming_version,
    supported_version,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.config.spelling import closest_match


@pytest.mark.parametrize(
    ("name", "releases", "others"),
    [
        ("name", "3.4.0 3.5.0 3.6.0 3.7.3", ""),
        ("debug", "3.4.0 3.4.45", "3.5.0 3.7.0"),
        ("enable-v2", "3.4.0 3.5.34", "3.6.0 3.7.0"),
        ("discovery", "3.4.0 3.5.34 3.6.16", "3.7.0"),
        ("auth-token-ttl", "3.4.10 3.5.0 3.7.0", "3.4.9"),
        ("max-concurrent-streams", "3.4.20 3.4.45 3.5.5 3.6.0 3.7.0", "3.4.19 3.5.0 3.5.4"),
        ("tls-min-version", "3.5.8 3.6.0", "3.4.23 3.5.7"),
        ("feature-gates", "3.6.0 3.7.0", "3.4.45 3.5.34"),
        ("experimental-warning-unary-request-duration", "3.6.0 3.6.16", "3.5.34 3.7.0"),
    ],
)
def test_flag_support_by_version(name, releases, others):
    assert [
        text for text in (releases + " " + others).split() if name in names_known_to(supported_version(text))
    ] == releases.split()


@pytest.mark.parametrize(
    ("release", "version"),
    [("", None), ("3.3.25", None), ("3.4.23", (3, 4, 23)), ("3.7.3", (3, 7, 3)), ("3.8.0-rc.1", (3, 7, 0))],
)
def test_newer_version_uses_the_latest_known_names(release, version):
    assert naming_version(release) == version


@pytest.mark.parametrize("release", ["", "three", "3.3.25", "3.8.0", "4.0.0"])
def test_version_outside_the_table_allows_all_flags(release):
    assert supported_version(release) is None
    assert set(names_known_to(supported_version(release))) == set(FLAGS)


def test_types_and_features_refer_to_known_flags():
    assert set(FLAGS) > flags.BOOLEAN | flags.NUMBER | flags.SIGNED_NUMBER | flags.DURATION
    assert set(flags.BECAME_FEATURE) < flags.BOOLEAN
    assert set(flags.BECAME_FEATURE.values()) < set(flags.FEATURES)


def test_removed_experimental_flags_have_successors():
    gone = [name for name in FLAGS if name.startswith("experimental-")]
    assert [name for name in gone if not flags.successor(name)] == ["experimental-enable-v2v3"]


def test_successor_is_supported_once_a_flag_is_removed():
    for name in filter(flags.successor, FLAGS):
        last = FLAGS[name].last
        assert last
        assert FLAGS[flags.successor(name)].is_known_to((last[0], last[1] + 1, 0))


@pytest.mark.parametrize(
    ("name", "names"),
    [
        ("memory-mlock", {"3.5.34": "experimental-memory-mlock", "3.6.0": "memory-mlock", "3.7.3": "memory-mlock"}),
        ("experimental-memory-mlock", {"3.5.0": "experimental-memory-mlock", "3.6.0": "memory-mlock"}),
        ("snapshot-catchup-entries", {"3.5.13": "", "3.5.14": "experimental-snapshot-catchup-entries"}),
        ("experimental-backend-bbolt-freelist-type", {"3.5.0": "backend-bbolt-freelist-type"}),
        ("experimental-initial-corrupt-check", {"3.6.0": "experimental-initial-corrupt-check", "3.7.0": ""}),
        ("name", {"3.4.0": "name", "3.7.3": "name"}),
        ("enable-v2", {"3.5.34": "enable-v2", "3.6.0": ""}),
        ("nonsense", {"3.7.3": ""}),
    ],
)
def test_flag_name_by_version(name, names):
    assert {release: name_for(name, supported_version(release)) for release in names} == names


def test_flag_names_are_normalised():
    assert {flag_name(key) for key in ("snapshot-count", "--snapshot_count", " Snapshot-Count")} == {"snapshot-count"}


def test_a_changed_default_belongs_to_a_flag():
    assert set(CHANGED_DEFAULTS) < set(FLAGS)


def test_spelling_suggestion_ignores_case():
    assert closest_match("compacthashcheck", flags.FEATURES) == "CompactHashCheck"
    assert closest_match("xyz", flags.FEATURES) == ""
