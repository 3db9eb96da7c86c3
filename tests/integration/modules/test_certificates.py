# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""New certificates in the hands of running members: what etcd makes of them, and what the handshakes show."""

from __future__ import annotations

import datetime
from pathlib import Path

import pytest
import trustme
from ansible_collections.quorum.etcd.plugins.module_utils._functions.served_certificate import (
    verify_served_certificates,
)

from etcd_testbed import Cluster
from tests.integration.modules.driver import Run, call_function, untouched
from tests.support.differences import oldest_and_newest

RELEASES = oldest_and_newest("3.4")


def issue(ca: trustme.CA, certificate: Path, key: Path) -> None:
    leaf = ca.issue_cert("127.0.0.1", "::1", "localhost")
    leaf.private_key_pem.write_to_path(key)
    leaf.cert_chain_pems[0].write_to_path(certificate)


def proof(cluster: Cluster, wait_timeout: float = 0, **options) -> Run:
    files = cluster.client_certificates
    assert files
    one = {"certificate": str(files.server), "key": str(files.server_key), **options}
    return call_function(verify_served_certificates, certificates=[one], wait_timeout=wait_timeout)


def both_urls(cluster: Cluster) -> list[str]:
    return [url for member in cluster.members for url in (member.client_url, member.peer_url)]


@pytest.mark.parametrize("version", RELEASES)
def test_running_members_serve_a_new_certificate_at_both_ports_without_a_restart(version):
    with Cluster(2, tls=True, version=version) as cluster:
        before = proof(cluster, served_at=both_urls(cluster))
        assert before.ok, before
        issue(cluster.ca, cluster.client_certificates.server, cluster.client_certificates.server_key)
        with untouched(cluster):
            # This passes only if every URL serves the certificate that is now in the file.
            after = proof(cluster, served_at=both_urls(cluster))
        assert after.ok, after
        cluster.put("still", "writable")


@pytest.mark.parametrize("version", RELEASES)
def test_a_certificate_of_a_ca_that_members_do_not_trust_is_found_out(version, tmp_path):
    """Before it is put into place: as whom one shakes hands needs no place."""
    with Cluster(1, tls=True, version=version) as cluster:
        issue(trustme.CA(), tmp_path / "crt", tmp_path / "key")
        for url in (cluster.members[0].client_url, cluster.members[0].peer_url):
            run = proof(cluster, certificate=str(tmp_path / "crt"), key=str(tmp_path / "key"), accepted_by=[url])
            assert run.error == "tls_error"
            assert f"{url} does not accept {tmp_path / 'crt'}" in run.message


@pytest.mark.etcd(size=1, tls=True)
def test_a_certificate_that_is_not_the_one_served_is_told_from_it(etcd_cluster, tmp_path):
    issue(etcd_cluster.ca, tmp_path / "crt", tmp_path / "key")
    mine = {"certificate": str(tmp_path / "crt"), "key": str(tmp_path / "key")}
    assert proof(etcd_cluster, **mine, accepted_by=both_urls(etcd_cluster)).ok
    run = proof(etcd_cluster, **mine, served_at=both_urls(etcd_cluster))
    assert (run.error, "serves a certificate other than" in run.message) == ("tls_error", True)


@pytest.mark.etcd(size=1, tls=True)
def test_where_nobody_listens_nothing_is_proven(etcd_cluster, tmp_path):
    etcd_cluster.members[0].stop()
    assert "Connection refused" in proof(etcd_cluster, served_at=both_urls(etcd_cluster), wait_timeout=0.5).message
    assert (
        proof(etcd_cluster, certificate=str(tmp_path / "nothing"), served_at=both_urls(etcd_cluster)).error
        == "tls_error"
    )


@pytest.mark.etcd(size=1, tls=True)
def test_what_is_served_must_be_trusted_where_a_ca_is_given(etcd_cluster, tmp_path):
    files = etcd_cluster.client_certificates
    assert proof(etcd_cluster, ca_cert=str(files.ca), served_at=both_urls(etcd_cluster)).ok
    trustme.CA().cert_pem.write_to_path(tmp_path / "ca.crt")
    run = proof(etcd_cluster, ca_cert=str(tmp_path / "ca.crt"), accepted_by=both_urls(etcd_cluster))
    assert (run.error, "serves a certificate that cannot be used" in run.message) == ("tls_error", True)


def test_a_member_that_serves_a_certificate_that_has_expired_is_found_out():
    """Old connections go on, so nothing else shows it yet."""
    ended = datetime.datetime.now(datetime.timezone.utc) - datetime.timedelta(minutes=1)
    with Cluster(1, tls=True) as cluster:
        files = cluster.client_certificates
        leaf = cluster.ca.issue_cert("127.0.0.1", "::1", "localhost", not_after=ended)
        leaf.private_key_pem.write_to_path(files.server_key)
        leaf.cert_chain_pems[0].write_to_path(files.server)
        shown = {"certificate": str(files.client), "key": str(files.client_key), "accepted_by": both_urls(cluster)}
        assert proof(cluster, **shown).ok
        run = proof(cluster, **shown, ca_cert=str(files.ca))
        assert "the server's certificate has expired" in run.message
