# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reporting of mixed-version clusters."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.concerns import find_concerns
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.version_skew import (
    describe_skew,
    minor_text,
    version_counts,
)

from ..clusters import cluster, dead, healthy, id_of, voters

MIXED = cluster(*voters(3), version="3.7.3", versions={"m2": "3.6.16"})


def stored(observed, downgrade="", **storage_versions):
    versions = {id_of(name): version for name, version in storage_versions.items()}
    return replace(
        observed,
        statuses=tuple(
            replace(status, downgrade_target=downgrade, storage_version=versions.get(status.member_id, ""))
            for status in observed.statuses
        ),
    )


def test_single_version_cluster_has_no_skew():
    assert describe_skew(cluster(*voters(3))) == ""
    assert version_counts(cluster(*voters(3), version="3.7.3")) == (("3.7.3", 3),)


@pytest.mark.parametrize(
    ("observed", "words"),
    [
        (MIXED, "2 of 3 members run 3.7.3, 1 runs 3.6.16"),
        (
            replace(MIXED, cluster_version="3.6.0"),
            "2 of 3 members run 3.7.3, 1 runs 3.6.16, the cluster version is 3.6",
        ),
        (
            cluster(*voters(2), dead("m3"), versions={"m1": "3.10.0", "m2": "3.9.1"}),
            "1 of 3 members runs 3.10.0, 1 runs 3.9.1",
        ),
    ],
)
def test_mixed_cluster_reports_its_versions(observed, words):
    assert describe_skew(observed) == words


@pytest.mark.parametrize(("version", "minor"), [("3.6.16", "3.6"), ("3.7", "3.7"), ("no version", "no version")])
def test_minor_text(version, minor):
    assert minor_text(version) == minor


@pytest.mark.parametrize(
    ("observed", "codes"),
    [
        (stored(cluster(*voters(3), version="3.6.16"), m1="3.6.0", m2="3.5.0", m3="3.6.0"), []),
        (stored(cluster(*voters(3), version="3.6.16"), m1="3.6.0", m2="3.6.0", m3="3.6.0"), []),
        (stored(cluster(*voters(3), version="3.5.34")), []),
        (stored(MIXED, m1="3.6.0", m2="3.6.0", m3="3.6.0"), ["version_skew"]),
        (stored(cluster(*voters(4), dead("m5"), version="3.6.16"), m1="3.5.0"), ["member_unhealthy"]),
        (stored(cluster(*voters(3), version="3.7.3"), "3.6.0", m1="3.6.0", m2="3.6.0", m3="3.6.0"), ["downgrade"]),
    ],
)
def test_mixed_versions_and_downgrades_are_concerns(observed, codes):
    """A lagging storage version is not a concern: it catches up within seconds, and an upgrade waits for it."""
    assert [concern.code for concern in find_concerns(observed)] == codes


def test_downgrade_message():
    going_down = stored(cluster(healthy("m1"), version="3.7.3"), "3.6.0", m1="3.7.0")
    assert (
        find_concerns(going_down)[0].message == "A downgrade to 3.6 is in progress. No member can join until it ends."
    )
