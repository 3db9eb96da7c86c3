# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`adopt` renews another tool's expired certificates, and that tool's clients keep their own."""

from __future__ import annotations

import pytest

from tests.integration.existing import day_two
from tests.integration.existing.autobase import TLS
from tests.integration.existing.cluster import origin
from tests.integration.existing.handmade import TLS as HANDMADE_TLS
from tests.integration.existing.kubespray import SSL
from tests.support.findings import evidence_of, failures_in, follow
from tests.support.private_cas import reissue_expiring_in
from tests.support.site import codes

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]

RESTART = "systemctl stop etcd; systemctl start --no-block etcd"


def expire(cluster, *paths, hosts=()):
    """Returns the cluster's identity."""
    cluster.put("kept", "value")
    identity, expired = (cluster.cluster_id(), cluster.members()), {}
    for name in hosts or cluster.names:
        for path in paths:
            text = cluster.shell(name, f"cat {path}")
            expired.setdefault(text, reissue_expiring_in(text, cluster.layout.ca.key, -86400))
            cluster.shell(name, f"echo '{expired[text]}' > {path}")
    return identity


def assert_works(cluster, identity, **variables):
    day_two.reconnect(cluster)
    cluster.wait_healthy(len(cluster.names))
    assert (cluster.cluster_id(), cluster.members(), cluster.get("kept")) == (*identity, "value")
    day_two.succeeds(cluster, "check", **variables)
    assert (cluster.inventory.parent / "etcd-ca/etcd/ca.crt").exists()


def test_all_certificates_and_no_quorum(tmp_path):
    with origin("kubespray", tmp_path) as cluster:
        identity = expire(cluster, *(f"{SSL}/{name}.pem" for name in cluster.layout.certificates if name != "ca"))
        cluster.shell("node2", RESTART)
        cluster.shell("node3", "systemctl stop etcd")
        before = cluster.configuration()
        cause = next(one for one in failures_in(cluster.run("status")) if one["code"] == "certificate_expired")
        assert f"{SSL}/member-node2.pem" in evidence_of(cause)
        preview = day_two.succeeds(cluster, "adopt", "--check", "--diff")
        assert len(day_two.result_of(preview, "Install the renewed certificates, if any")["diff"]) == 7
        assert "PRIVATE KEY" not in str(preview)
        assert (cluster.configuration(), list(cluster.inventory.parent.glob("etcd-ca"))) == (before, [])
        assert follow(cause, cluster.shell, cluster.failures) == ["adopt"]
        assert_works(cluster, identity)
        api_server = f"--cacert {SSL}/ca.pem --cert {SSL}/node-node1.pem --key {SSL}/node-node1-key.pem"
        cluster.shell("node1", f"etcdctl --endpoints https://127.0.0.1:2379 {api_server} put written again")


def test_an_expired_ca_whose_key_is_on_one_host_and_a_kill(tmp_path):
    with origin("autobase", tmp_path) as cluster:
        identity = expire(cluster, f"{TLS}/ca.crt", f"{TLS}/server.crt")
        for name in cluster.names:
            cluster.shell(name, RESTART)
        cluster.kill_after(": Install the renewed", "adopt", changed=True)
        # As if the run had not reached this host.
        cluster.shell("node3", f"mv {TLS}/ca.crt.before-renewal {TLS}/ca.crt; true")
        day_two.succeeds(cluster, "adopt")
        assert len({cluster.shell(name, f"cat {TLS}/ca.crt") for name in cluster.names}) == 1
        assert_works(cluster, identity)


@pytest.mark.follows("unusable_certificate", foreign=True)
def test_authentication_and_a_key_on_the_controller(tmp_path):
    with origin("pigsty", tmp_path, size=1) as cluster:
        identity = expire(cluster, "/etc/etcd/server.crt")
        before, login = cluster.configuration(), {"root_password": cluster.layout.password}
        directory = cluster.inventory.parent / "etcd-ca/etcd"
        failures = day_two.failures(cluster, "adopt", **login)
        assert (codes(failures), cluster.configuration()) == ({"unusable_certificate"}, before)
        assert [word in failures[0]["msg"] for word in (f"{directory}/ca.key", "-t etcd_cert")] == [True, True]
        directory.mkdir(0o700, parents=True, exist_ok=True)
        for name in ("ca.key", "peer-ca.key"):
            (directory / name).write_text(cluster.layout.ca.key)
        client = {"name": "app", "hosts": "etcd", "dest": "/etc/app/etcd", "prefixes": ["/app/"]}
        day_two.succeeds(cluster, "adopt", **login, clients=[client])
        assert_works(cluster, identity, **login, clients=[client])


def test_only_the_peer_certificates_and_a_named_client_certificate(tmp_path):
    with origin("handmade", tmp_path) as cluster:
        layout = cluster.layout
        cluster.shell("node3", f"echo '{layout.ca.key}' > {HANDMADE_TLS}/authority.key")
        identity = expire(cluster, f"{HANDMADE_TLS}/raft.pem", layout.client_cert, hosts=["node1", "node2"])
        with cluster.writing():
            day_two.succeeds(cluster, "adopt", host_client_cert=layout.client_cert, host_client_key=layout.client_key)
        assert_works(cluster, identity)


def test_hosts_of_two_clusters_keep_their_files(tmp_path):
    with origin("autobase", tmp_path, size=2) as cluster:
        expire(cluster, f"{TLS}/ca.crt", f"{TLS}/server.crt")
        alone = f"echo ETCD_INITIAL_CLUSTER=node2={cluster.hosts['node2'].url(2380)} >> /etc/etcd/etcd.conf"
        cluster.shell("node2", f"systemctl stop etcd; rm -r /var/lib/etcd/member; {alone}; systemctl start etcd")
        before = cluster.configuration(), cluster.starts()
        assert day_two.refusals(cluster, "adopt") == {"cluster_id_mismatch"}
        assert (cluster.configuration(), cluster.starts()) == before
