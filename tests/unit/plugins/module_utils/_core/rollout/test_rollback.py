# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When a member is rolled back, and when it is left alone."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.rollout import rollback

from tests.unit.plugins.module_utils._core.clusters import cluster, dead, healthy

OLD, NEW, CLIENT = "http://10.0.0.1:2380", "https://10.0.0.1:2380", "http://10.0.0.1:2379"
PEER_URLS = "ETCD_INITIAL_ADVERTISE_PEER_URLS"
BEFORE = {PEER_URLS: OLD, "ETCD_ADVERTISE_CLIENT_URLS": CLIENT, "ETCD_DATA_DIR": "/data"}
CANNOT_PUBLISH = '{"level":"warn","msg":"failed to publish local member to cluster through raft"}'


def test_other_settings_stay_out_of_the_record():
    assert rollback.relevant_settings({**BEFORE, "ETCD_AUTH_TOKEN": "secret"}) == BEFORE


@pytest.mark.parametrize(
    ("log", "idle", "isolated"), [([], 600, False), ([CANNOT_PUBLISH], 1, False), ([CANNOT_PUBLISH], 60, True)]
)
def test_a_member_that_loads_or_receives_data_is_not_isolated(log, idle, isolated):
    assert rollback.is_isolated(log, idle) is isolated


@pytest.mark.parametrize(
    ("third", "slow"), [(healthy("m3", lag=9000), True), (healthy("m3"), False), (dead("m3"), False)]
)
def test_a_member_that_lags_is_only_slow(third, slow):
    observed = cluster(healthy("m1"), healthy("m2"), third)
    (member,) = (one for one in observed.members if one.name == "m3")
    assert rollback.only_lags_or_lost_vote(observed, member.member_id) is slow


@pytest.mark.parametrize(
    ("change", "urls"), [({}, []), ({PEER_URLS: NEW}, [[NEW]]), ({"ETCD_LISTEN_CLIENT_URLS": OLD}, [[CLIENT]])]
)
def test_only_changed_listeners_are_verified(change, urls):
    assert rollback.urls_to_verify(BEFORE, {**BEFORE, **change}) == urls


@pytest.mark.parametrize(
    ("before", "change", "registered", "safe"),
    [
        (BEFORE, {"ETCD_DATA_DIR": "/data/"}, [], True),
        (BEFORE, {PEER_URLS: NEW}, [OLD], True),
        (BEFORE, {PEER_URLS: NEW}, [NEW], False),
        (BEFORE, {PEER_URLS: NEW}, [], False),
        (BEFORE, {"ETCD_WAL_DIR": "/wal"}, [OLD], False),
        ({}, {}, [OLD], True),
    ],
)
def test_previous_settings_must_still_describe_the_member(before, change, registered, safe):
    assert (not rollback.identity_obstacle(before, {**BEFORE, **change}, registered)) is safe


@pytest.mark.parametrize(
    ("release", "data", "safe"),
    [
        ("3.6.16", ["3.6.0"], True),
        ("3.6.16", ["3.6.0", "3.7.0"], False),
        ("3.7.3", ["3.6.0"], True),
        ("3.4.23", [], True),
    ],
)
def test_the_previous_binary_must_read_the_data(release, data, safe):
    assert (not rollback.storage_obstacle(release, data)) is safe
