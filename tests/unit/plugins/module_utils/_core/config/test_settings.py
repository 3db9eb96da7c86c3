# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validation and translation of etcd settings by version."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.config import flags
from ansible_collections.quorum.etcd.plugins.module_utils._core.config.environment import environment_of, settings_for
from ansible_collections.quorum.etcd.plugins.module_utils._core.config.flags import FLAGS, names_known_to
from ansible_collections.quorum.etcd.plugins.module_utils._core.config.settings import (
    RESERVED_FLAGS,
    compaction_problem,
    deprecations,
    problems,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.desired import PRESETS
from hypothesis import given
from hypothesis import strategies as st

from tests.support.fast_yaml import load_yaml
from tests.unit.plugins.module_utils._core.role.runs import Run

ROLE = Path(__file__).resolve().parents[6] / "roles" / "etcd_cluster"
VERSIONS = ("3.4.23", "3.5.34", "3.6.16", "3.7.3")

# Settings, etcd version ("" if unknown) and expected message fragment ("" if valid).
TABLE = [
    ({}, "", ""),
    ({"quota-backend-bytes": 8589934592}, "", ""),
    ({"quota_backend_bytes": "8589934592"}, "3.5.30", ""),
    ({"--log-level": "debug"}, "3.5.30", ""),
    ({"quota-backend-bytes": -1}, "", ""),
    ({"log-level": None}, "3.5.30", ""),
    ({"log-outputs": ["stderr", "/var/log/etcd.log"]}, "", ""),
    ({"listen-metrics-urls": "http://10.0.0.1:2381"}, "", "Use etcd_cluster_metrics_urls instead."),
    ({"unsafe-no-fsync": True}, "3.4.23", ""),
    # names
    ({"quota-backend-byte": 1}, "", "not a flag of etcd 3.4 to 3.7. Did you mean quota-backend-bytes?"),
    ({"quota-backend-byte": 1}, "3.5.30", "not a flag of etcd 3.5.30. Did you mean quota-backend-bytes?"),
    ({"nonsense": 1}, "", "not a flag of etcd 3.4 to 3.7. See etcd --help."),
    ({"data-dirr": "/x"}, "", "Did you mean data-dir? Use etcd_cluster_data_dir instead."),
    ({"ETCD_QUOTA_BACKEND_BYTES": 1}, "", ""),
    ({"ETCD_DATA_DIR": "/x"}, "", "Use etcd_cluster_data_dir instead."),
    ({"snapshot-count": 1, "snapshot_count": 2}, "", "twice, once as snapshot-count and once as snapshot_count"),
    # reserved flags
    ({"data-dir": "/x"}, "", "sets data-dir, which would override the role. Use etcd_cluster_data_dir instead."),
    ({"DATA_DIR": "/x"}, "", "Use etcd_cluster_data_dir instead."),
    ({"data-dir": None}, "", "Use etcd_cluster_data_dir instead."),
    ({"initial-cluster-state": "new"}, "", "The role bootstraps the cluster"),
    ({"discovery-srv": "example.org"}, "", "The role bootstraps the cluster"),
    ({"force-new-cluster": True}, "3.5.30", "form its own cluster"),
    # versions: renamed flags are translated, see below
    ({"experimental-corrupt-check-time": "1h"}, "", ""),
    ({"experimental-corrupt-check-time": "1h"}, "3.6.16", ""),
    ({"experimental-corrupt-check-time": "1h"}, "3.7.3", ""),
    ({"corrupt-check-time": "1h"}, "3.5.34", ""),
    ({"experimental-initial-corrupt-check": True}, "3.7.0", ""),
    ({"experimental-initial-corrupt-check": True}, "3.8.0", ""),
    ({"enable-v2": True}, "3.5.34", ""),
    ({"enable-v2": True}, "3.6.0", "which etcd 3.6.0 no longer supports. etcd 3.6 has no v2 API"),
    ({"enable-v2": True}, "3.8.0", "which etcd 3.8.0 no longer supports."),
    ({"enable-v2": False}, "3.6.0", "which etcd 3.6.0 no longer supports."),
    ({"experimental-enable-v2v3": "/x"}, "3.6.0", "no longer supports. Remove it."),
    ({"debug": True}, "3.5.0", "Use log-level instead."),
    ({"socket-reuse-port": True}, "3.4.23", "added in etcd 3.5.0. Remove it while the members run 3.4.23."),
    ({"snapshot-catchup-entries": 9}, "3.5.13", "added in etcd 3.6.0."),
    ({"snapshot-catchup-entries": 9}, "3.5.14", ""),
    ({"max-concurrent-streams": 9}, "3.5.4", "added in etcd 3.5.5."),
    ({"max-concurrent-streams": 9}, "3.4.19", "added in etcd 3.4.20."),
    ({"nonsense": 1}, "3.8.0", ""),
    ({"nonsense": 1}, "3.3.25", ""),
    ({"data-dir": "/x"}, "3.8.0", "Use etcd_cluster_data_dir instead."),
    (
        {"corrupt-check-time": "1h", "experimental-corrupt-check-time": "1h"},
        "3.6.16",
        "the same flag. Remove experimental-corrupt-check-time.",
    ),
    ({"corrupt-check-time": "1h", "experimental-corrupt-check-time": None}, "3.6.16", ""),
    (
        {"feature-gates": "InitialCorruptCheck=true", "experimental_initial_corrupt_check": True},
        "3.7.3",
        "sets experimental-initial-corrupt-check, and InitialCorruptCheck in feature-gates",
    ),
    ({"feature-gates": "InitialCorruptCheck=true", "experimental-initial-corrupt-check": None}, "3.7.3", ""),
    ({"feature-gates": ["LeaseCheckpoint=true"], "experimental-enable-lease-checkpoint-persist": True}, "3.6.16", ""),
    # values
    ({"snapshot-count": ""}, "", "or null"),
    ({"pre-vote": False}, "", ""),
    ({"backend-batch-interval": "1h30m"}, "", ""),
    ({"grpc-keepalive-interval": 0}, "", ""),
    ({"auto-compaction-retention": 1000}, "", ""),
    ({"log-level": {"a": 1}}, "", "It must be a plain value on one line."),
    ({"log-level": "info\nETCD_FORCE_NEW_CLUSTER=true"}, "", "It must be a plain value on one line."),
    ({"cors": "a\rb"}, "", "on one line"),
    ({"cors": [["a"]]}, "", "It must be a plain value on one line."),
    ({"auto-compaction-retention": "1h30m", "auto-compaction-mode": "revision", "log-level": "WARN"}, "", ""),
    ({"feature-gates": "CompactHashCheck=true,LeaseCheckpoint=false"}, "3.6.0", ""),
    ({"feature-gates": ["CompactHashCheck=true"]}, "", ""),
    ({"feature-gates": "CompactHashCheck"}, "", "It must be a list such as CompactHashCheck=true."),
    ({"feature-gates": "compacthashcheck=true"}, "", "Did you mean CompactHashCheck?"),
    ({"feature-gates": "Nonsense=true"}, "", "the feature gate Nonsense, which etcd 3.6 and 3.7 does not support."),
    ({"feature-gates": "FastLeaseKeepAlive=true"}, "3.6.16", "FastLeaseKeepAlive, which was added in etcd 3.7."),
    ({"feature-gates": "FastLeaseKeepAlive=false"}, "3.6.16", ""),
    ({"feature-gates": "FastLeaseKeepAlive=true"}, "3.7.0", ""),
    ({"feature-gates": "Nonsense=true"}, "3.8.0", ""),
    ({"feature-gates": "Nonsense=true"}, "3.5.34", "the feature gate Nonsense, which etcd 3.5.34 does not support."),
    ({"feature-gates": "CompactHashCheck=true,"}, "3.5.34", ""),
    ({"feature-gates": "CompactHashCheck=true"}, "3.5.4", "sets the feature gate CompactHashCheck, which was added"),
    ({"feature-gates": "AllAlpha=true"}, "3.5.34", "sets the feature gate AllAlpha, which was added in etcd 3.6."),
    ({"feature-gates": "AllAlpha=false"}, "3.5.34", ""),
    ({"feature-gates": "LeaseCheckpoint=true,LeaseCheckpoint=false"}, "3.7.0", "with LeaseCheckpoint twice."),
    ({"feature-gates": None}, "3.7.0", ""),
]


@pytest.mark.parametrize(("settings", "release", "expected"), TABLE, ids=lambda value: str(value)[:60])
def test_setting_messages(settings, release, expected):
    found = problems(settings, release)
    assert len(found) == (1 if expected else 0), found
    assert all(expected in problem and "etcd_cluster_settings" in problem for problem in found), found


def test_every_problem_is_reported():
    assert len(problems({"data-dir": "/x", "quota-backend-byte": 1, "pre-vote": "", "log-level": "info"})) == 3


@pytest.mark.parametrize(
    "name", Run(wal_dir="/wal", metrics_urls=["http://0.0.0.0:2381"]).context().desired["settings"]
)
def test_flags_set_by_the_role_are_reserved(name):
    """The role always sets a trusted CA, with which etcd requires certificates even without client-cert-auth."""
    assert (name in RESERVED_FLAGS) == bool(problems({name: "false"})) == (not name.endswith("client-cert-auth"))


@pytest.mark.parametrize("name", RESERVED_FLAGS)
def test_reserved_flags_exist_and_their_hints_name_role_variables(name):
    options = load_yaml((ROLE / "defaults" / "main.yml").read_text())
    assert name in FLAGS
    words = RESERVED_FLAGS[name].replace(".", " ").replace(",", " ").split()
    assert {word for word in words if word.startswith("etcd_cluster_")} <= set(options)


@pytest.mark.parametrize("preset", PRESETS)
@pytest.mark.parametrize("release", VERSIONS)
def test_every_preset_is_valid_for_every_version(preset, release):
    """Presets are translated first, which drops unsupported flags."""
    settings = settings_for(PRESETS[preset], release)
    assert problems(settings, release) == ()
    assert set(settings) <= set(names_known_to(flags.supported_version(release)))
    assert deprecations(settings, release) == ()


# Translation


@pytest.mark.parametrize(
    ("settings", "release", "read"),
    [
        ({"experimental-corrupt-check-time": "1h"}, "3.5.34", {"experimental-corrupt-check-time": "1h"}),
        ({"experimental-corrupt-check-time": "1h"}, "3.6.16", {"corrupt-check-time": "1h"}),
        ({"experimental-corrupt-check-time": "1h"}, "3.7.3", {"corrupt-check-time": "1h"}),
        ({"experimental-corrupt-check-time": "1h"}, "3.8.0", {"corrupt-check-time": "1h"}),
        ({"experimental-corrupt-check-time": "1h"}, "", {"experimental-corrupt-check-time": "1h"}),
        ({"corrupt-check-time": "1h"}, "3.5.34", {"experimental-corrupt-check-time": "1h"}),
        ({"corrupt-check-time": "1h"}, "3.3.25", {"corrupt-check-time": "1h"}),
        ({"--Snapshot_Catchup_Entries": 7}, "3.5.34", {"experimental-snapshot-catchup-entries": "7"}),
        ({"snapshot-catchup-entries": 7}, "3.5.13", {}),
        ({"experimental-initial-corrupt-check": True}, "3.7.3", {"feature-gates": "InitialCorruptCheck=true"}),
        ({"experimental-initial-corrupt-check": False}, "3.6.0", {"feature-gates": "InitialCorruptCheck=false"}),
        ({"feature-gates": "InitialCorruptCheck=true"}, "3.5.34", {"experimental-initial-corrupt-check": "true"}),
        ({"feature-gates": "FastLeaseKeepAlive=true"}, "3.7.3", {"feature-gates": "FastLeaseKeepAlive=true"}),
        ({"feature-gates": "FastLeaseKeepAlive=false"}, "3.5.34", {}),
        (
            {
                "feature-gates": ["LeaseCheckpoint=true", "PriorityRequest = true"],
                "experimental-initial-corrupt-check": True,
            },
            "3.7.3",
            {"feature-gates": "LeaseCheckpoint=true,PriorityRequest=true,InitialCorruptCheck=true"},
        ),
        ({"flag-of-a-newer-etcd": [1, 2]}, "3.8.0", {"flag-of-a-newer-etcd": "1,2"}),
        # the preset comes first, so the user's setting overrides it
        (
            {"snapshot-catchup-entries": 7, "experimental-snapshot-catchup-entries": 8},
            "3.6.16",
            {"snapshot-catchup-entries": "8"},
        ),
        ({"experimental-snapshot-catchup-entries": 7, "snapshot-catchup-entries": None}, "3.6.16", {}),
        (
            {"experimental-initial-corrupt-check": True, "feature-gates": "InitialCorruptCheck=false"},
            "3.5.34",
            {"experimental-initial-corrupt-check": "false"},
        ),
        ({"feature-gates": "InitialCorruptCheck=true", "experimental-initial-corrupt-check": None}, "3.7.3", {}),
        ({"feature-gates": None}, "3.7.3", {}),
    ],
)
def test_setting_is_translated_for_the_version(settings, release, read):
    assert settings_for(settings, release) == read


@pytest.mark.parametrize("release", VERSIONS)
@pytest.mark.parametrize("name", sorted(set(FLAGS) - set(RESERVED_FLAGS) - {"feature-gates"}))
def test_no_setting_is_silently_ignored(name, release):
    """Each setting is either rejected or translated to a supported variable."""
    variables = {"ETCD_" + flag.upper().replace("-", "_") for flag in names_known_to(flags.supported_version(release))}
    for value in ("true", 1, "1h"):
        read = environment_of({name: value}, release)
        assert problems({name: value}, release) or (len(read) == 1 and set(read) <= variables)


@pytest.mark.parametrize("release", VERSIONS)
@pytest.mark.parametrize("feature", flags.FEATURES)
def test_no_feature_is_silently_disabled(feature, release):
    settings = {"feature-gates": f"{feature}=true"}
    read = settings_for(settings, release)
    assert problems(settings, release) or read in (settings, {flags.FEATURES[feature].former_flag: "true"})


@given(
    st.dictionaries(st.sampled_from(sorted(set(FLAGS) - set(RESERVED_FLAGS))), st.integers(1, 9), max_size=4),
    st.sampled_from(VERSIONS),
    st.sampled_from(VERSIONS),
)
def test_translation_is_idempotent_and_reversible(settings, release, other):
    """A round trip through another version keeps every setting that this version supports."""
    translated = settings_for(settings, release)
    assert settings_for(translated, release) == translated
    if not problems(translated, other):
        assert settings_for(settings_for(translated, other), release) == translated


@pytest.mark.parametrize("name", flags.BECAME_FEATURE)
def test_a_flag_that_became_a_feature_may_be_replaced_by_it(name):
    gates = {"feature-gates": f"{flags.BECAME_FEATURE[name]}=true"}
    assert problems({name: True}, "3.7.3") == problems(gates, "3.7.3") == problems(gates, "3.5.34") == ()
    assert settings_for({name: True}, "3.7.3") == gates


# Deprecated settings


@pytest.mark.parametrize(
    ("settings", "release", "expected"),
    [
        ({"max-snapshots": 2}, "3.5.34", ""),
        ({"max-snapshots": 2}, "3.6.0", "sets max-snapshots: it is deprecated in etcd 3.6"),
        ({"Max_Snapshots": 2}, "3.8.0", "sets max-snapshots: it is deprecated in etcd 3.6"),
        ({"max-snapshots": None}, "3.7.3", ""),
        ({"max-snapshots": 2}, "", ""),
        ({"snapshot-count": 50000}, "3.5.34", ""),
        ({"snapshot-count": 50000}, "3.6.0", "Use snapshot-catchup-entries"),
        ({"snapshot-count": 10000}, "3.6.0", ""),
        ({"snapshot-count": "many"}, "3.6.0", ""),
    ],
)
def test_deprecation_warnings(settings, release, expected):
    found = deprecations(settings, release)
    assert len(found) == (1 if expected else 0), found
    assert all(expected in one for one in found)


@given(st.dictionaries(st.text(max_size=30), st.one_of(st.none(), st.text(max_size=9), st.integers(), st.booleans())))
def test_arbitrary_settings_produce_complete_messages(settings):
    assert all(problem.endswith((".", "?")) for problem in problems(settings, "3.5.30"))


@given(st.sampled_from(sorted(FLAGS)), st.integers(min_value=0, max_value=29))
def test_misspelled_flag_is_reported(name, place):
    typed = name[:place] + "x" + name[place + 1 :]
    if typed in FLAGS or typed.startswith("etcd-"):
        return
    (problem,) = problems({typed: None})
    assert typed in problem


@pytest.mark.parametrize(
    ("settings", "is_wrong"),
    [
        ({"auto-compaction-mode": "revision", "auto-compaction-retention": "1h"}, True),
        ({"auto-compaction-mode": "revision", "auto_compaction_retention": 1000}, False),
        ({"auto-compaction-mode": "revision"}, False),
        ({"auto-compaction-mode": "periodic", "auto-compaction-retention": "1h"}, False),
    ],
)
def test_revision_mode_rejects_a_duration(settings, is_wrong):
    assert bool(compaction_problem(settings)) == is_wrong
