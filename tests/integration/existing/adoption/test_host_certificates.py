# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Certificates that something else maintains on the hosts. The tests share one cluster and run in order."""

from __future__ import annotations

import socket
import ssl

import pytest

from tests.integration.existing import day_two
from tests.integration.existing.cluster import origin
from tests.integration.existing.generated import HOME, Description
from tests.integration.existing.pki import LOOPBACK, Authority

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    described = Description(style="file", tls="ca_key", settings={"peer-cert-allowed-cn": "app"})
    with origin("generated", tmp_path_factory.mktemp("host"), spare=1, description=described) as made:
        yield made


def certificates(cluster):
    return [cluster.shell(name, f"stat -c '%n %U %G %a %Y' {HOME}/*.crt {HOME}/*.key") for name in cluster.names]


def write(host, pair):
    host.file(f"{HOME}/member.crt", pair.cert)
    host.file(f"{HOME}/member.key", pair.key, "root:store", "0640")
    host.apply()


def served_certificate(cluster, host):
    """With TLS 1.3, a client finishes the handshake before the server rejects it for having no certificate."""
    context = ssl.create_default_context(cadata=cluster.layout.ca.cert)
    plain = socket.create_connection((host.address, 2379), 30)
    with plain, context.wrap_socket(plain, server_hostname=host.address) as secured:
        return secured.getpeercert(binary_form=True)


def test_adoption_keeps_the_certificates_and_the_name_restriction(cluster):
    before = certificates(cluster)
    day_two.adopt(cluster)
    assert certificates(cluster) == before
    assert day_two.environment(cluster)["ETCD_PEER_CERT_ALLOWED_CN"] == "app"
    assert not (cluster.inventory.parent / "etcd-ca").exists()
    assert day_two.refusals(cluster, "rotate_certificates") == {"invalid_variable"}


def test_a_renewal_outside_the_role_needs_no_restart(cluster):
    host, starts = cluster.hosts["node2"], cluster.starts()
    write(host, cluster.layout.ca.issue("app", [*LOOPBACK, host.address], years=0.01))
    (failure,) = day_two.failures(cluster, "check")
    assert "member.crt" in failure["msg"]
    renewed = cluster.layout.ca.issue("app", [*LOOPBACK, host.address])
    write(host, renewed._replace(key=cluster.layout.ca.key))
    assert day_two.refusals(cluster, "restart") == {"unusable_certificate"}
    write(host, renewed)
    day_two.succeeds(cluster, "check")
    assert day_two.changes(day_two.succeeds(cluster, "deploy")) == []
    assert cluster.starts() == starts
    assert served_certificate(cluster, host) == ssl.PEM_cert_to_DER_cert(renewed.cert)


def test_a_managed_client_gets_the_ca_of_the_hosts(cluster):
    day_two.succeeds(cluster, "deploy", clients=[{"name": "app", "hosts": "node1", "dest": "/etc/app"}])
    assert cluster.shell("node1", "cat /etc/app/ca.crt") == cluster.layout.ca.cert.strip()


@pytest.mark.follows("preflight_failed")
def test_a_new_host_joins_only_with_files_that_the_members_accept(cluster):
    host, members, ca = cluster.hosts["node4"], cluster.members(), cluster.layout.ca
    cluster.install_programs("node4")
    cluster.set_group(*cluster.names, "node4")
    assert day_two.refusals(cluster, "deploy") == {"unusable_certificate"}
    host.add_user("store", "/srv/store")
    host.file(f"{HOME}/ca.crt", ca.cert)
    write(host, ca.issue("another name", [host.address]))
    assert day_two.refusals(cluster, "deploy") == {"tls_error"}
    write(host, ca.issue("app", [host.address]))
    host.shell(f"chmod 0600 {HOME}/member.key")
    assert day_two.refusals(cluster, "deploy") == {"preflight_failed"}
    assert cluster.members() == members
    host.shell(f"chmod 0640 {HOME}/member.key")
    day_two.succeeds(cluster, "deploy")
    assert set(cluster.members()) == {*members, "node4"}


@pytest.mark.follows("ca_lost")
def test_the_move_to_a_private_ca(cluster):
    """The steps of the TLS guide."""
    private, old, new = {"certificates": "private_ca", "settings": {}}, cluster.layout.ca, Authority("private")
    starts = cluster.starts()
    assert day_two.refusals(cluster, "deploy", **private) == {"ca_lost"}
    assert cluster.starts() == starts
    directory = cluster.inventory.parent / "etcd-ca" / "etcd"
    directory.mkdir(0o700, parents=True)
    for name in ("ca", "peer-ca"):
        (directory / f"{name}.key").write_text(new.key)
        (directory / f"{name}.crt").write_text(new.cert + old.cert)
    for host in cluster.hosts.values():
        host.file(f"{HOME}/ca.crt", old.cert + new.cert)
        host.apply()
    old.cert += new.cert
    cluster.client = cluster.layout.client()
    with cluster.writing():
        day_two.succeeds(cluster, "deploy", settings={})
        day_two.succeeds(cluster, "deploy", **private)
    assert day_two.environment(cluster)["ETCD_CERT_FILE"] == "/etc/quorum-etcd/etcd/pki/server.crt"
    own = {f"host_{name}": "" for name in ("ca_cert", "client_cert", "client_key")}
    starts = cluster.starts()
    day_two.succeeds(cluster, "deploy", **private, **own)
    assert cluster.starts() == starts
    for name in cluster.names:
        cluster.shell(name, f"rm {HOME}/*.crt {HOME}/*.key")
        assert cluster.shell(name, "etcdctl.sh put moved yes") == "OK"
    assert day_two.changes(day_two.succeeds(cluster, "deploy", **private, **own)) == []
