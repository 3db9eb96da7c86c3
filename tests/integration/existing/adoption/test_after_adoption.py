# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An adopted cluster beside its previous tool, a second instance and a sibling inventory."""

from __future__ import annotations

import json
import shutil

import pytest

from tests.integration.existing import day_two
from tests.integration.existing.cluster import origin
from tests.support.variants import sample

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]

RSA, ECDSA = (f"TLS_ECDHE_{name}_WITH_AES_128_GCM_SHA256" for name in ("RSA", "ECDSA"))
HANDSHAKE = """
import socket, ssl, sys
pki = "/etc/quorum-etcd/etcd/pki"
context = ssl.create_default_context(cafile=f"{pki}/ca.crt")
context.maximum_version = ssl.TLSVersion.TLSv1_2
context.load_cert_chain(f"{pki}/client.crt", f"{pki}/client.key")
for port in (2379, 2380):
    connection = context.wrap_socket(socket.create_connection((sys.argv[1], port)), server_hostname=sys.argv[1])
    print(connection.cipher()[0].split("-")[1])
"""


def adopted_state(cluster):
    """The cluster ID and the saved variables. A restart has invalidated the token of the previous client."""
    cluster.client = cluster.layout.client()
    return cluster.cluster_id(), {path: path.read_text() for path in cluster.inventory.parent.glob("*_vars/*")}


@pytest.mark.parametrize("name", sample(["kubespray", "autobase", "githubixx", "pigsty", "handmade", "debian"]))
def test_adopt_again_after_the_previous_tool_has_run(tmp_path, name):
    size = 3 if name == "autobase" else 1
    with origin(name, tmp_path, size=size) as cluster:
        variables = day_two.login(cluster)
        variables |= {"accept": ["would_lose_quorum"]} if size == 1 else {}
        day_two.succeeds(cluster, "adopt", **variables)
        before = adopted_state(cluster)
        for restarts in (False, True):
            for host in cluster.layout.hosts:
                # The tools leave an unchanged binary in place.
                cluster.layout.install_programs = lambda _host: None
                cluster.layout.install(host)
                host.queue("systemctl daemon-reload")
                host.apply()
            if restarts:
                cluster.shell("node1", f"systemctl restart {cluster.layout.unit}")
                cluster.wait_healthy(client=cluster.layout.client())
            starts = cluster.starts()
            day_two.succeeds(cluster, "adopt", **variables)
            assert restarts or cluster.starts() == starts
            assert day_two.changes(day_two.succeeds(cluster, "deploy", **variables)) == []
            assert adopted_state(cluster) == before


def served_key_types(cluster):
    """Those of TLS 1.2 handshakes with every client and peer port."""
    return {
        one for host in cluster.layout.hosts for one in host.shell(f"python3 -c '{HANDSHAKE}' {host.address}").split()
    }


def test_keys_follow_the_cipher_suites(tmp_path):
    with origin("githubixx", tmp_path, size=1, flags={"cipher-suites": RSA}) as cluster:
        for playbook in ("adopt", "rotate_certificates"):
            day_two.succeeds(cluster, playbook)
            assert served_key_types(cluster) == {"RSA"}

        pki = "cd /etc/quorum-etcd/etcd/pki"
        day_two.succeeds(cluster, "deploy", settings={"cipher-suites": ECDSA})
        assert served_key_types(cluster) == {"ECDSA"}
        cluster.shell("node1", f"{pki}; tar -cf /root/ecdsa.tar server.* peer.*")
        day_two.succeeds(cluster, "deploy")
        # The state in which earlier releases have left such a cluster.
        cluster.shell("node1", f"{pki}; tar -xf /root/ecdsa.tar")
        starts = cluster.starts()
        day_two.succeeds(cluster, "deploy")
        assert (served_key_types(cluster), cluster.starts()) == ({"RSA"}, starts)


def backed_up_members(folder):
    records = folder.rglob("*.db.json")
    return {(path.parent.name, json.loads(path.read_text())["members"][0]["name"]) for path in records}


def test_the_events_cluster_needs_its_own_inventory_and_gets_its_own_directories(tmp_path):
    with origin("kubespray", tmp_path, size=1, events=True) as cluster:
        hosts, root, accept = cluster.inventory, tmp_path / "inventories", ["would_lose_quorum"]
        cluster.inventory = shutil.copytree(hosts.parent, root / "main")
        day_two.succeeds(cluster, "adopt", service="etcd", accept=accept)
        assert day_two.refusals(cluster, "adopt", service="etcd-events") == {"managed_elsewhere"}

        cluster.inventory = shutil.copytree(hosts.parent, root / "second")
        day_two.succeeds(cluster, "backup", service="etcd-events")
        day_two.succeeds(cluster, "adopt", service="etcd-events", accept=accept)
        for name in ("main", "second"):
            cluster.inventory = root / name
            assert day_two.changes(day_two.succeeds(cluster, "deploy")) == []
            # The same CAs are found. The host only records that this command loads the variables too.
            cluster.inventory = root / name / hosts.name
            (changed,) = (task for task in day_two.succeeds(cluster, "deploy", "--diff") if task.changed)
            assert ".history.json" in changed.result["diff"]["after_header"]
            day_two.succeeds(cluster, "backup")
        assert backed_up_members(root) == {("etcd", "etcd1"), ("etcd@second-etcd-events", "etcd1-events")}
        assert sorted(path.parent.name for path in root.rglob("ca.key")) == ["etcd", "etcd@second-etcd-events"]
        assert list(root.rglob("etcd-backups")) == [root / "etcd-backups"]
