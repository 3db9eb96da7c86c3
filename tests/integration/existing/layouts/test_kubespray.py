# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Kubespray's layout, with no variable. The tests share one cluster and run in order."""

from __future__ import annotations

import pytest

from tests.integration.existing import day_two
from tests.integration.existing.cluster import origin

pytestmark = [pytest.mark.slow, pytest.mark.timeout(900)]


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with origin("kubespray", tmp_path_factory.mktemp("kubespray"), spare=1) as made:
        yield made


def test_status_check_and_maintain(cluster):
    day_two.observe_and_maintain(cluster)


def test_monitor(cluster):
    day_two.monitor(cluster)


def test_deploy_is_refused(cluster):
    with day_two.undisturbed(cluster):
        assert day_two.refusals(cluster, "deploy") == {"data_dir_changed"}
        assert day_two.refusals(cluster, "deploy", data_dir="/var/lib/etcd") == {"would_drop_settings"}


def test_restart(cluster):
    day_two.restart(cluster)


def test_replace(cluster):
    cluster.shell("node2", "systemctl stop etcd; rm -r /var/lib/etcd/member")
    day_two.rebuild(cluster, "node2")


@pytest.mark.expensive
@pytest.mark.sampled("layout")
def test_timers(cluster):
    day_two.schedule_backups(cluster, backup_rehearse=True)
    day_two.back_up(cluster)
    assert all(cluster.shell(name, "ls /etc/systemd/system/etcd-backup.timer") for name in cluster.names)
    day_two.back_up(cluster, backup_schedule="")
    assert (
        cluster.shell("node1", "find /etc/systemd/system /etc/quorum-etcd -name 'etcd-backup*' -o -name 'backup.*'")
        == ""
    )
    day_two.schedule_maintenance(cluster)


@pytest.mark.expensive
@pytest.mark.sampled("layout")
def test_reboot(cluster):
    day_two.reboot(cluster)


@pytest.mark.expensive
@pytest.mark.sampled("layout")
def test_restore(cluster):
    day_two.restore(cluster)


@pytest.mark.expensive
@pytest.mark.sampled("layout")
def test_recover(cluster):
    day_two.recover(cluster, "systemctl stop etcd")


@pytest.mark.expensive
def test_adopt_in_check_mode_prints_the_variables_and_changes_nothing(cluster):
    files = set(cluster.inventory.parent.rglob("*"))
    with day_two.undisturbed(cluster):
        tasks = day_two.succeeds(cluster, "adopt", "--check")
    text = day_two.result_of(tasks, "Show the variables that reproduce the cluster")["text"]
    assert "election-timeout: 5000" in text
    assert "etcd_cluster_member_name: etcd3" in text
    assert set(cluster.inventory.parent.rglob("*")) == files


def test_adopt(cluster):
    before = day_two.environment(cluster)
    day_two.adopt(cluster)
    kept = [name for name in before if name.startswith("ETCD_") and not name.endswith("_FILE")]
    after = day_two.environment(cluster)
    assert {name for name in kept if before[name] != after.get(name)} == {
        "ETCD_INITIAL_CLUSTER",
        "ETCD_INITIAL_CLUSTER_STATE",
        "ETCD_INITIAL_CLUSTER_TOKEN",
        "ETCD_PROXY",
    } & set(before)


@pytest.mark.expensive
@pytest.mark.sampled("layout")
def test_a_new_host_joins_the_adopted_cluster(cluster):
    day_two.join_spare(cluster)
