# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each test causes a refusal that depends on etcd's version, does what its next step says, and succeeds."""

from __future__ import annotations

import urllib.request

import pytest

from tests.integration.modules.driver import ensure, join, listed, voters, writable
from tests.integration.modules.test_downgrade import downgrade
from tests.integration.modules.test_upgrade import climbed, plan_upgrade, wait_for_cluster_version, write
from tests.support.next_steps import options_in, step_of
from tests.support.tested_releases import ETCD_3_5, ETCD_3_6, ETCD_3_7

pytestmark = pytest.mark.expensive


def step(failed, code):
    assert failed.refusal == code, failed
    return step_of(failed.json)


@pytest.mark.follows("version_unsupported", "version_bug")
@pytest.mark.several_releases
@pytest.mark.etcd(size=1, version="3.5.16", timing="default")
def test_upgrade_goes_through_the_named_versions(etcd_cluster):
    write(etcd_cluster)
    assert "newest 3.6" in step(plan_upgrade(etcd_cluster, ETCD_3_7), "version_unsupported")
    assert "to 3.5." in step(plan_upgrade(etcd_cluster, ETCD_3_6), "version_bug")
    for release in (ETCD_3_5, ETCD_3_6, ETCD_3_7):
        assert climbed(etcd_cluster, release)[-1] == "upgrade"
    assert writable(etcd_cluster)


@pytest.mark.follows("v2_keys")
@pytest.mark.several_releases
@pytest.mark.etcd(size=1, version=ETCD_3_5, timing="default", flags={"enable_v2": True})
def test_v2_keys_are_deleted(etcd_cluster):
    (member,) = etcd_cluster.members
    url = f"{member.client_url}/v2/keys/foo"
    urllib.request.urlopen(urllib.request.Request(url, b"value=1", method="PUT"), timeout=15).close()
    assert "snapshot-count: 1" in step(plan_upgrade(etcd_cluster, ETCD_3_6), "v2_keys")
    urllib.request.urlopen(urllib.request.Request(url, method="DELETE"), timeout=15).close()
    member.restart(enable_v2=False, snapshot_count=1)
    for _key in range(3):
        write(etcd_cluster)
    member.restart(snapshot_count=100000)
    assert climbed(etcd_cluster, ETCD_3_6)[-1] == "upgrade"
    assert writable(etcd_cluster)


@pytest.mark.follows("raft_files_unread")
@pytest.mark.several_releases
@pytest.mark.etcd(size=1, version=ETCD_3_6, timing="default")
def test_newer_member_joins_with_consent(etcd_cluster):
    new = etcd_cluster.spare()
    new.install(ETCD_3_7)
    consent = options_in(step(ensure(etcd_cluster, new, release=ETCD_3_7), "raft_files_unread"))
    join(etcd_cluster, new, release=ETCD_3_7, **consent)
    assert listed(etcd_cluster) == voters(*etcd_cluster.members)


@pytest.mark.follows("downgrade_in_progress")
@pytest.mark.etcd(size=1, version=ETCD_3_7, timing="default")
def test_downgrade_is_cancelled_before_a_join(etcd_cluster):
    new = etcd_cluster.spare()
    assert downgrade(etcd_cluster).changed
    assert downgrade(
        etcd_cluster, release=None, **options_in(step(ensure(etcd_cluster, new), "downgrade_in_progress"))
    ).changed
    wait_for_cluster_version(etcd_cluster.members[0], "3.7.0")
    join(etcd_cluster, new)
    assert listed(etcd_cluster) == voters(*etcd_cluster.members)
