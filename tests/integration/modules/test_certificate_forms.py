# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the certificate check, the normalizer and the TLS client with real etcd."""

from __future__ import annotations

import contextlib
import socket
import subprocess
import time

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client.net.tls_handshake import probe_tls
from ansible_collections.quorum.etcd.plugins.module_utils._formats.pki.tls_files import normalize
from ansible_collections.quorum.etcd.plugins.module_utils._functions.served_certificate import (
    verify_served_certificates,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.file_facts import is_usable_key_pair
from ansible_collections.quorum.etcd.plugins.module_utils._operations.tls import served_certificate

from etcd_testbed import releases, waiting
from etcd_testbed.ports import PORTS
from tests.integration.modules.driver import call_function, run_main
from tests.support.certificate_forms import BOM, KINDS, NO_IDENTIFIERS, REPAIRABLE, UNUSABLE, USABLE, Pki
from tests.support.differences import releases_of

SAMPLE = ("v1 root", "subject of the CA", "key, BOM", "CRL", "joined CAs", "RSA-PSS, key")


def release():
    return releases.find(releases_of(())[-1])


def cases(table):
    return [pytest.param(name, marks=() if name in SAMPLE else pytest.mark.expensive) for name in table]


@pytest.fixture
def pki(tmp_path):
    return Pki(tmp_path)


@contextlib.contextmanager
def etcd(pki, host="127.0.0.1"):
    """Yields the client URL and the peer URL once etcd listens or has exited."""
    ports = [PORTS.take(), PORTS.take()]
    client, peer = (f"https://{host}:{port}" for port in ports)
    tls = ("cert-file=certificate", "key-file=key", "trusted-ca-file=bundle", "client-cert-auth")
    command = [
        release().etcd,
        *(f"--{prefix}{flag}" for prefix in ("", "peer-") for flag in tls),
        *(f"--{flag}-client-urls={client}" for flag in ("listen", "advertise")),
        *(f"--{flag}-peer-urls={peer}" for flag in ("listen", "initial-advertise")),
        f"--initial-cluster=default={peer}",
        f"--data-dir=data-{ports[0]}",
        "--heartbeat-interval=10",
        "--election-timeout=50",
    ]
    with subprocess.Popen(command, cwd=pki.folder, env={}) as process:

        def starting():
            with socket.socket() as probe:
                return "no listener" if process.poll() is None and probe.connect_ex((host, ports[0])) else None

        try:
            waiting.until("etcd to listen or exit", starting)
            yield client, peer
        finally:
            process.kill()
            PORTS.give_back(ports)


def works_with_etcd(pki):
    """Whether etcdctl completes a mutual handshake with etcd. Both are Go programs and use the same files."""
    with etcd(pki) as (url, _peer):
        files = ("--cert=certificate", "--key=key", "--cacert=bundle")
        command = [release().etcdctl, f"--endpoints={url}", *files, "--dial-timeout=30s", "--command-timeout=30s"]
        # etcdctl retries a failed handshake until its timeout; gRPC logs the first failure at once.
        with subprocess.Popen(
            [*command, "--debug", "member", "list"], cwd=pki.folder, env={}, stderr=subprocess.PIPE, text=True
        ) as process:
            if any("TRANSIENT_FAILURE" in line for line in process.stderr):
                process.kill()
            return process.wait() == 0


def check(pki, **options):
    return run_main("etcd_certificate_check", {"certificates": [{**pki.options, "names": ["127.0.0.1"], **options}]})


def refusal(pki):
    run = check(pki)
    assert run.refusal == "unusable_certificate", run
    assert pki["leaf.key"].decode().splitlines()[1] not in run["msg"]
    return run["msg"].replace(str(pki.folder), "")


def prove(pki, url, **options):
    certificates = [{**pki.options, "accepted_by": [url], **options}]
    return call_function(verify_served_certificates, certificates=certificates, wait_timeout=0, request_timeout=30)


def assert_normalized_files_work(pki):
    installed = Pki(pki.folder / "installed")
    installed.folder.mkdir()
    for kind in KINDS:
        installed[kind] = normalize(pki[kind], kind).encode()
    assert b"PRIVATE" not in installed["certificate"] + installed["bundle"]
    assert check(installed).ok
    assert works_with_etcd(installed)
    with etcd(installed) as (_client, peer):
        assert prove(pki, peer, served_at=[peer]).ok, "the client reads the original files"


@pytest.mark.parametrize("name", cases(USABLE))
def test_files_that_etcd_accepts_pass_and_keep_their_text(pki, name):
    USABLE[name](pki)
    assert works_with_etcd(pki)
    assert check(pki).ok, check(pki)
    for kind in ("bundle", "key"):
        assert normalize(pki[kind], kind).encode() == pki[kind]
    assert_normalized_files_work(pki)


@pytest.mark.parametrize("name", cases(REPAIRABLE))
def test_files_that_etcd_rejects_work_after_normalizing(pki, name):
    REPAIRABLE[name](pki)
    assert not works_with_etcd(pki)
    assert refusal(pki)
    assert_normalized_files_work(pki)


@pytest.mark.parametrize("name", cases(UNUSABLE))
def test_unusable_files_are_refused_with_the_cause(pki, name):
    UNUSABLE[name](pki)
    # The Go version of etcd 3.4 accepts some of them, but the next upgrade would fail.
    if not release().version.startswith("3.4."):
        assert not works_with_etcd(pki)
    assert name.partition(",")[0] in refusal(pki)


def test_installed_key_with_bom_is_named_and_counts_as_unusable(pki):
    pki.create()
    pki["key"] = BOM + pki["key"]
    assert "BOM" in refusal(pki)
    assert not is_usable_key_pair(pki.options["certificate"], pki.options["key"], time.time())


def test_server_certificate_that_only_openssl_rejects_gets_the_true_reason(pki):
    pki.create(subject="root", extensions=NO_IDENTIFIERS)
    assert works_with_etcd(pki)
    assert "same subject" in refusal(pki)
    with etcd(pki) as (url, _peer):
        assert "same subject" in prove(pki, url)["msg"]


def test_client_certificate_may_have_the_subject_of_its_ca(pki):
    pki.create().issue("client", "root", subject="root", extensions=NO_IDENTIFIERS)
    client = {**pki.options, "certificate": str(pki.folder / "client"), "key": str(pki.folder / "client.key")}
    assert run_main("etcd_certificate_check", {"certificates": [pki.options, {**client, "usages": ["clientAuth"]}]}).ok
    with etcd(pki) as (url, _peer):
        assert prove(pki, url, **client).ok


def test_options_accept_typed_forms(pki, monkeypatch):
    monkeypatch.chdir(pki.create(names="IP:127.0.0.1,IP:::1").folder)
    assert check(pki, key=" ./key ", names="127.0.0.1, [::1]", usages="ServerAuth, clientauth", anonymous="Y").ok


def test_member_on_a_second_address_completes_its_self_handshake(pki):
    """The kernel connects to 127.0.0.2 from 127.0.0.1, which the certificate does not name."""
    with etcd(pki.create(names="IP:127.0.0.2"), "127.0.0.2") as (_client, peer):
        assert prove(pki, peer).ok
        assert probe_tls(peer, pki.options["certificate"], pki.options["key"], 30).problem


def test_own_name_may_resolve_to_a_loopback_address_without_a_listener(pki):
    with etcd(pki.create(names="DNS:localhost"), "127.0.0.2") as (client, peer):
        url = peer.replace("127.0.0.2", "localhost")
        assert not prove(pki, url).ok
        options = {"certificates": [{**pki.options, "served_at": [url]}], "listen_urls": ["unix://a:0", client, peer]}
        assert call_function(verify_served_certificates, **options).ok


def test_handshake_with_another_member_uses_the_source_address_of_etcd(pki, monkeypatch):
    pki.create(names="IP:127.0.0.2").issue("other", "root", extensions="subjectAltName=IP:127.0.0.3")
    with etcd(pki, "127.0.0.2") as (_client, peer):
        other = prove(pki, peer, certificate=str(pki.folder / "other"), key=str(pki.folder / "other.key"))
        assert other["error"]["code"] == "tls_error"
        # One certificate for all members also names the addresses of other hosts.
        monkeypatch.setattr(served_certificate, "is_local", lambda _address: False)
        assert prove(pki, peer)["error"]["code"] == "tls_error"
