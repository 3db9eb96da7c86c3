# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts that run as one member, because they were started with the package's defaults or have a copy of its data."""

from __future__ import annotations

from contextlib import contextmanager

import pytest

from etcd_testbed import releases
from tests.integration.existing import day_two
from tests.integration.existing.cluster import Cluster, hosts_without_etcd, origin
from tests.integration.existing.debian import Debian
from tests.support.findings import failures_in

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]

DELETE_DATA = f"systemctl stop etcd; rm -rf {Debian.data_dir}"


class Unconfigured(Debian):
    def environment(self, host):
        return ""


@contextmanager
def default_hosts(folder, count):
    with hosts_without_etcd(folder, count) as hosts:
        layout = Unconfigured(hosts, releases.find(None))
        layout.start()
        yield Cluster(folder, layout, hosts)


def assert_split(cluster, playbook):
    starts = cluster.starts()
    status = cluster.launch("status")
    list(status)
    assert (status.exit_code, "NOT HEALTHY" in "".join(status.text)) == (0, True)
    (failure,) = day_two.failures(cluster, "check")
    assert "8e9e05c52164694d" in failure["msg"]
    assert day_two.refusals(cluster, playbook) == {"split_brain"}
    assert cluster.starts() == starts
    assert not list(cluster.inventory.parent.rglob("*.db"))


@pytest.mark.follows("split_brain", foreign=True)
def test_hosts_on_localhost_are_refused_and_the_next_step_keeps_the_data_of_one(tmp_path):
    plaintext = {"tls": False, "allow_plaintext": True, "install_from": "present"}
    with default_hosts(tmp_path, 2) as cluster:
        cluster.shell("node2", "etcdctl put owner node2")
        assert_split(cluster, "backup")

        cluster.set_group("node2")
        snapshot = day_two.back_up(cluster)
        cluster.set_group(*cluster.names)
        for name in cluster.names:
            cluster.shell(name, DELETE_DATA)
        day_two.succeeds(cluster, "deploy", **plaintext)
        day_two.succeeds(cluster, "restore", restore_from=snapshot, forget="etcd", **plaintext)
        cluster.wait_healthy(2)
        assert (set(cluster.members()), cluster.get("owner")) == (set(cluster.names), "node2")

        # node2 becomes a copy of node1. If etcd crashes one of the two, the data directories still match.
        data = "/var/lib/etcd/data"
        archive, _stat = cluster.hosts["node1"].container.get_archive(data)
        cluster.shell("node2", f"systemctl stop etcd; rm -rf {data}")
        cluster.hosts["node2"].container.put_archive("/var/lib/etcd", b"".join(archive))
        cluster.shell("node2", f"chown -R etcd:etcd {data}; systemctl start --no-block etcd")
        starts = cluster.starts("node1")
        assert day_two.refusals(cluster, "deploy", **plaintext) in ({"split_brain"}, {"ambiguous_identity"})
        assert cluster.starts("node1") == starts


@pytest.mark.follows("split_brain", foreign=True)
def test_hosts_that_were_configured_too_late_are_refused_and_the_next_step_makes_one_cluster(tmp_path):
    with default_hosts(tmp_path, 3) as cluster:
        for host in cluster.hosts.values():
            host.file("/etc/default/etcd", Debian.environment(cluster.layout, host))
            host.queue("systemctl restart etcd")
            host.apply()
        assert_split(cluster, "restart")

        for name in cluster.names:
            cluster.shell(name, DELETE_DATA)
        for command in ("systemctl start --no-block etcd", "systemctl start etcd"):
            for name in cluster.names:
                cluster.shell(name, command)
        cluster.wait_healthy(3)
        day_two.succeeds(cluster, "check")


def test_a_snapshot_that_was_restored_without_cluster_flags_is_only_a_split(tmp_path):
    restore = f"etcdutl snapshot restore /root/db --data-dir {Debian.data_dir}; chown -R etcd {Debian.data_dir}"
    with origin("debian", tmp_path) as cluster:
        for name in cluster.names:
            cluster.shell(name, f"etcdctl --endpoints=http://{cluster.address(name)}:2379 snapshot save /root/db")
        cluster.on_all(f"set -e; {DELETE_DATA}; {restore}; systemctl start etcd")
        for playbook in ("status", "check"):
            assert [finding["code"] for finding in failures_in(cluster.run(playbook))] == ["split_brain"]
