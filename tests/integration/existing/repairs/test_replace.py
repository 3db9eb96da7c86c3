# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`replace` rebuilds a member of another tool's cluster on its own host."""

from __future__ import annotations

import pytest

from tests.integration.existing import day_two
from tests.integration.existing.cluster import origin
from tests.support import reboots
from tests.support.variants import sample

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(1200)]

# The running process keeps the original files, and does not notice.
COPY = "cp -a {data}/member {data}/copy; mv {data}/member {data}/original; mv {data}/copy {data}/member"
OVERWRITE = "for file in {}; do dd if=/dev/urandom of=$file bs=4096 count=8 conv=notrunc; done"
RESTART = "systemctl restart --no-block {unit}"
DAMAGE = {
    "autobase": f"systemctl stop {{unit}}; {OVERWRITE.format('{data}/member/wal/*.wal')}; {RESTART}",
    "debian": "systemctl stop {unit}; rm -r /var/lib/etcd",
    "handmade": "rm -r {data}/member",
    "kubespray": f"rm -r {{data}}/member; {RESTART}",
    "kubespray_docker": "rm -r {data}",
    "pigsty": f"systemctl stop {{unit}}; {OVERWRITE.format('{data}/member/snap/db')}; {RESTART}",
}


def damage(cluster, host, command):
    cluster.shell(host, command.format(data=cluster.layout.data_dir, unit=cluster.layout.unit))
    return cluster.layout.member_name(cluster.hosts[host])


@pytest.mark.parametrize("layout", sample(DAMAGE, 2))
def test_a_damaged_member_is_replaced_and_another_is_removed(layout, tmp_path):
    with origin(layout, tmp_path) as cluster:
        cluster.put("before", "the damage")
        damage(cluster, "node1", DAMAGE[layout])
        day_two.rebuild(cluster, "node1")

        files = cluster.configuration("node1", "node2")
        day_two.remove_last(cluster)
        unit = f"systemctl show --property=ActiveState,UnitFileState --value {cluster.layout.unit}"
        assert cluster.shell("node3", unit).split() in (["inactive", "disabled"], ["failed", "disabled"])
        assert cluster.configuration("node1", "node2") == files

        member = f"{cluster.layout.data_dir}/member"
        cluster.shell("node3", f"test -d {member}")
        name = cluster.layout.member_name(cluster.hosts["node3"])
        day_two.succeeds(cluster, "remove", member=name, wipe_stale_data=True)
        cluster.shell("node3", f"test ! -e {member}")


def test_a_member_on_replaced_files_is_reported_and_the_advice_repairs_it(tmp_path):
    with origin("handmade", tmp_path) as cluster:
        name = damage(cluster, "node2", COPY)
        with day_two.undisturbed(cluster):
            (failure,) = day_two.failures(cluster, "check")
            assert f"etcd_cluster_member={name}" in failure["msg"]
            assert day_two.refusals(cluster, "restart") == {"data_lost"}
        day_two.rebuild(cluster, "node2")
        day_two.succeeds(cluster, "check")


def test_an_interrupted_rebuild_never_bootstraps(tmp_path):
    """The first member of a cluster that has grown still has the settings of a single member."""
    with origin("debian", tmp_path) as cluster:
        alone = f"echo ETCD_INITIAL_CLUSTER=node1={cluster.hosts['node1'].url(2380, 'http')} >> /etc/default/etcd"
        damage(cluster, "node1", f"systemctl stop etcd; rm -r {{data}}; {alone}")
        identity, files = cluster.cluster_id(), cluster.configuration()
        reboots.allow([cluster.hosts["node1"].container])
        for task in ("Prevent a start", "Remove node1", "Add node1"):
            cluster.kill_after(f": {task}", "replace", changed=True, member="node1")
            reboot(cluster, "node1")
            assert cluster.shell(
                "node1", f"systemctl is-active etcd; ls {cluster.layout.data_dir}/member/wal"
            ).split() == [
                "failed",
                "replace-unfinished.wal",
            ]
        cluster.kill_after(": Start etcd", "replace", changed=True, member="node1")
        reboot(cluster, "node1")
        day_two.succeeds(cluster, "replace", member="node1")
        cluster.wait_healthy(3)
        assert (cluster.cluster_id(), cluster.configuration(), len(cluster.members())) == (identity, files, 3)


def reboot(cluster, host):
    cluster.play_tasks(host, {"ansible.builtin.reboot": reboots.OPTIONS})
    cluster.shell(host, "timeout 60 systemctl is-system-running --wait; true")


def test_two_of_five_members_are_rebuilt_together(tmp_path):
    with origin("debian", tmp_path, size=5) as cluster:
        cluster.put("before", "the damage")
        for host in ("node1", "node4"):
            damage(cluster, host, "systemctl stop etcd; rm -r {data}/member/wal")
        assert day_two.refusals(cluster, "replace", member="node1") == {"data_lost"}
        assert day_two.refusals(cluster, "replace", member="node1", accept="data_lost") == {"stale_data"}
        with cluster.writing():
            day_two.succeeds(cluster, "replace", member="node1", accept="data_lost", wipe_stale_data=True)
        cluster.wait_healthy(5)


def test_data_that_is_lost_during_an_adoption(tmp_path):
    with origin("debian", tmp_path) as cluster:
        cluster.kill_after(": Restart ", "adopt", changed=True)
        adopted = "grep -ls quorum /etc/systemd/system/etcd.service; true"
        host = next(name for name in cluster.names if not cluster.shell(name, adopted))
        damage(cluster, host, "systemctl stop etcd; rm -r {data}/member")
        assert day_two.refusals(cluster, "adopt") == {"data_lost"}
        with cluster.writing():
            day_two.succeeds(cluster, "deploy", accept="data_lost", wipe_stale_data=True)
        cluster.wait_healthy(3)

        damage(cluster, host, COPY)
        assert day_two.refusals(cluster, "restart") == {"data_lost"}
        day_two.succeeds(cluster, "replace", member=host)
        day_two.succeeds(cluster, "check")


def test_data_that_cannot_be_identified_is_set_aside(tmp_path):
    with origin("debian", tmp_path) as cluster:
        files = "{data}/member/wal/*.wal {data}/member/snap/db"
        damage(cluster, "node1", f"systemctl stop {{unit}}; {OVERWRITE.format(files)}")
        checksums = f"cd {cluster.layout.data_dir}/member{{}} && cksum wal/*.wal snap/db"
        before = cluster.shell("node1", checksums.format(""))
        day_two.rebuild(cluster, "node1")
        assert cluster.shell("node1", checksums.format("-before-wipe-*")) == before
