# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clusters and inventories that are not as clean as the tools leave them."""

from __future__ import annotations

import ssl
import urllib.request

import pytest

from tests.integration.existing import day_two
from tests.integration.existing.cluster import origin
from tests.support.findings import cause_in

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]


@pytest.mark.follows("ambiguous_identity", foreign=True)
def test_one_of_two_instances_is_selected_and_the_other_is_left_alone(tmp_path):
    with origin("kubespray", tmp_path, events=True) as cluster:
        assert day_two.refusals(cluster, "status") == {"ambiguous_identity"}
        events = cluster.starts(unit="etcd-events")
        with day_two.undisturbed(cluster):
            day_two.succeeds(cluster, "restart", client_port=2383, members=["etcd2-events"])
        restarted = [name for name, start in cluster.starts(unit="etcd-events").items() if start != events[name]]
        assert restarted == ["node2"]


@pytest.fixture(scope="module")
def handmade(tmp_path_factory):
    with origin("handmade", tmp_path_factory.mktemp("handmade")) as cluster:
        yield cluster


def test_a_stopped_member_is_read_from_its_unit_and_started(handmade):
    handmade.shell("node1", "systemctl stop kvstore")
    files = {"host_client_cert": handmade.layout.client_cert, "host_client_key": handmade.layout.client_key}
    day_two.restart(handmade, **files)


def test_the_first_host_is_dead(handmade):
    """Nothing is discovered there, and Ansible gives its variables to tasks that run once."""
    name = handmade.layout.member_name(handmade.hosts["node1"])
    handmade.hosts["node1"].container.kill()
    handmade.wait_healthy(2)
    assert day_two.failures(handmade, "status", request_timeout=2) == []
    assert day_two.failures(handmade, "backup", backup_rehearse=True, request_timeout=2) == []
    assert day_two.failures(handmade, "remove", member=name, request_timeout=2) == []
    assert name not in handmade.members()
    assert day_two.failures(handmade, "maintain") == []
    assert handmade.shell("node2", "ls /run/quorum-etcd | grep lease") == "kvstore.lease"


@pytest.mark.follows("managed_elsewhere", foreign=True)
def test_a_member_with_force_new_cluster_in_its_configuration_is_not_restarted(tmp_path):
    with origin("debian", tmp_path) as cluster:
        cluster.shell("node2", "echo ETCD_FORCE_NEW_CLUSTER=true >> /etc/default/etcd")
        with day_two.undisturbed(cluster):
            assert day_two.refusals(cluster, "restart") == {"managed_elsewhere"}
            assert "force-new-cluster" in cause_in(cluster.run("check"), "would_not_start", "node2")["message"]
        cluster.shell("node2", "sed -i /FORCE_NEW_CLUSTER/d /etc/default/etcd")
        day_two.succeeds(cluster, "check")
        starts = cluster.starts("node2")
        day_two.succeeds(cluster, "restart", members=["node2"])
        assert cluster.starts("node2") != starts


def test_the_single_member_of_the_debian_package(tmp_path):
    with origin("debian", tmp_path, size=1) as cluster:
        day_two.status(cluster)
        day_two.restore(cluster)
        day_two.adopt(cluster)


@pytest.mark.follows("would_drop_settings", foreign=True)
def test_a_complete_inventory_deploys_without_adopt(tmp_path):
    with origin("debian", tmp_path) as cluster:
        described = {
            "tls": False,
            "allow_plaintext": True,
            "data_dir": cluster.layout.data_dir,
            "install_from": "present",
        }
        settings = {"auto-compaction-retention": "3h"}
        with day_two.undisturbed(cluster):
            assert day_two.refusals(cluster, "deploy", settings=settings, **described) == {"would_drop_settings"}
        members = cluster.members()
        with cluster.writing():
            tasks = day_two.succeeds(cluster, "deploy", settings={**settings, "max-request-bytes": None}, **described)
        plan = day_two.result_of(tasks, "Plan the cluster changes")["text"]
        assert "auto-compaction-retention: 2h -> 3h" in plan
        assert "max-request-bytes: 4194304 -> " in plan
        assert cluster.members() == members


def test_an_adoption_is_rolled_back_and_resumes_after_a_kill(tmp_path):
    with origin("autobase", tmp_path, cluster_name=True) as cluster:
        # The role's unit fails where the old one works.
        breaks = "[Service]\\nExecCondition=/bin/sh -c '! grep -q quorum /etc/systemd/system/etcd.service || exit 255'"
        drop_in = "/etc/systemd/system/etcd.service.d/breaks.conf"
        for name in cluster.names:
            cluster.shell(
                name, f'mkdir -p {drop_in.rpartition("/")[0]}; printf "{breaks}" > {drop_in}; systemctl daemon-reload'
            )
        before = day_two.state(cluster)
        with cluster.writing():
            assert day_two.refusals(cluster, "adopt") == {"rolled_back"}
            assert day_two.state(cluster) == before
            for name in cluster.names:
                cluster.shell(name, f"rm {drop_in}; systemctl daemon-reload")
            cluster.kill_after(": Restart ", "adopt", changed=True)
            day_two.succeeds(cluster, "status")
        day_two.adopt(cluster)
        # autobase turns client-cert-auth off, and the role keeps that.
        context = ssl.create_default_context(cadata=cluster.layout.ca.cert)
        with pytest.raises(OSError, match=r"(?i)certificate.required|reset|closed|EOF"):
            urllib.request.urlopen(f"{cluster.hosts['node1'].url(2379)}/version", context=context, timeout=10)
