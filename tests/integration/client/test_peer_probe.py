# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A peer URL is proven before a voter depends on it."""

from __future__ import annotations

import ssl

import pytest
import trustme
from ansible_collections.quorum.etcd.plugins.module_utils._client.endpoint import Connection
from ansible_collections.quorum.etcd.plugins.module_utils._client.net.peer_probe import probe_peer_url
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import (
    CLIENT_PORT,
    OTHER_CLUSTER,
    OTHER_SCHEME,
    PEER_PORT,
    Probe,
)

from etcd_testbed import Cluster
from etcd_testbed.certificates import ca_of_testbed

from . import servers

PLAIN = Connection()
PATIENCE = 0.5


@pytest.fixture(scope="module")
def secured(version):
    """One member, whose peers must show certificates too."""
    with Cluster(size=1, version=version, tls=True) as cluster:
        yield cluster


@pytest.fixture
def trusting(tmp_path):
    """A connection with the CA's certificate as ca_cert."""
    path = tmp_path / "ca.pem"
    ca_of_testbed().cert_pem.write_to_path(path)
    return Connection(ca_cert=str(path))


def context(leaf: trustme.LeafCert) -> ssl.SSLContext:
    made = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    leaf.configure_cert(made)
    return made


def unreachable(url: str, connection: Connection = PLAIN, cluster_id: int | None = None, patience: float = 5.0) -> str:
    probe = probe_peer_url(url, connection, cluster_id, patience)
    assert (probe.url, probe.reachable) == (url, False)
    return probe.reason


# -- members -----------------------------------------------------------------------------------------------------------


def test_a_member_of_this_cluster(cluster):
    member = cluster.leader
    assert probe_peer_url(member.peer_url, PLAIN, member.status()["cluster_id"]) == Probe(
        member.peer_url, True, "", PEER_PORT
    )
    assert probe_peer_url(member.peer_url, PLAIN) == Probe(member.peer_url, True, "", PEER_PORT)


def test_a_member_of_another_cluster(cluster):
    reason = unreachable(cluster.leader.peer_url, PLAIN, 0xABC)
    assert (
        reason
        == f"it belongs to a member of another cluster: cluster ID {cluster.leader.status()['cluster_id']:x}, not abc"
    )


def test_the_client_port_is_no_peer_port(cluster):
    assert "not as an etcd peer" in unreachable(cluster.leader.client_url)


def test_the_probe_says_what_listens(cluster, secured, trusting):
    plain, secure = cluster.leader, secured.leader
    expected = {
        plain.client_url: CLIENT_PORT,
        plain.peer_url: OTHER_CLUSTER,
        plain.peer_url.replace("http:", "https:"): OTHER_SCHEME,
        secure.peer_url.replace("https:", "http:"): OTHER_SCHEME,
    }
    assert {url: probe_peer_url(url, trusting, 0xABC).listener for url in expected} == expected


def test_a_member_that_does_not_run(cluster):
    member = cluster.followers[0]
    member.kill()
    try:
        assert unreachable(member.peer_url) == "Connection refused"
    finally:
        member.restart()


def test_a_paused_member_takes_connections_and_that_is_noted(cluster, clock):
    member = cluster.followers[0]
    member.pause()
    try:
        probe = probe_peer_url(member.peer_url, PLAIN, 1, PATIENCE)
        assert probe.reachable
        assert "did not report its cluster ID" in probe.reason
    finally:
        member.resume()


def test_a_member_over_tls(secured):
    options = secured.connection
    connection = Connection(
        ca_cert=options["ca_cert"], client_cert=options["client_cert"], client_key=options["client_key"]
    )
    member = secured.leader
    assert probe_peer_url(member.peer_url, connection, member.status()["cluster_id"]) == Probe(
        member.peer_url, True, "", PEER_PORT
    )
    assert "another cluster" in unreachable(member.peer_url, connection, 0xABC)


def test_a_member_that_wants_a_peers_certificate(secured, trusting):
    probe = probe_peer_url(secured.leader.peer_url, trusting, 0xABC)
    assert probe.reachable
    assert probe.reason


def test_a_ca_that_only_peers_know(secured):
    probe = probe_peer_url(secured.leader.peer_url, PLAIN)
    assert probe.reachable
    assert "CA" in probe.reason


def test_a_tls_member_given_as_http(secured):
    assert "uses TLS" in unreachable(secured.leader.peer_url.replace("https:", "http:"))


def test_a_plaintext_member_given_as_https(cluster, trusting):
    assert "does not use TLS" in unreachable(cluster.leader.peer_url.replace("http:", "https:"), trusting)


# -- others ------------------------------------------------------------------------------------------------------------


def test_a_certificate_for_another_host(trusting):
    with servers.server(servers.silent, context(ca_of_testbed().issue_cert("other.example"))) as address:
        assert "another host" in unreachable(f"https://{address}", trusting)


def test_a_web_server():
    with servers.server(servers.http("200 OK", "text/html", "<html>")) as address:
        assert unreachable(f"http://{address}") == "it responds with HTTP 200 OK, not as an etcd peer"


def test_an_ssh_server():
    with servers.server(servers.talking(b"SSH-2.0-OpenSSH_9.2p1\r\n")) as address:
        assert "SSH-2.0" in unreachable(f"http://{address}")


def test_a_tls_handshake_that_hangs_costs_one_timeout(trusting, clock, socket_timeouts):
    with servers.server(servers.silent) as address:
        assert "handshake" in unreachable(f"https://{address}", trusting, patience=PATIENCE)
    assert max(socket_timeouts) == PATIENCE


def test_an_address_that_is_none():
    assert "scheme" in unreachable("unix://peer:1")


def test_an_unknown_host():
    assert unreachable("http://no-such-host.invalid:2380")
