# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""member_preflight with real etcd binaries. playbooks/installation/test_preflight_systemd.py covers systemd."""

from __future__ import annotations

import datetime
import json
import os
import select
import shutil
import socket
import subprocess
import sys
from pathlib import Path

import pytest
import trustme
from ansible_collections.quorum.etcd.plugins.module_utils._functions import member_preflight
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host import programs, scratch
from ansible_collections.quorum.etcd.plugins.module_utils._operations.service import trial
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization

from etcd_testbed import releases, waiting
from tests.integration.modules.driver import call_function
from tests.support.ansible_playbook import COLLECTIONS
from tests.support.differences import RELEASES

expensive = pytest.mark.expensive
on_all_releases = pytest.mark.parametrize("version", RELEASES[1:])


class Host:
    """A member as the role configures it. Its certificates do not name the loopback address."""

    def __init__(self, folder, version, ports):
        self.folder, self.ports, self.ca = folder, ports, trustme.CA()
        self.program = str(releases.find(version).etcd)
        self.ca.cert_pem.write_to_path(folder / "ca.crt")
        for name in ("server", "peer", "client"):
            self.issue(name, self.ca)
        self.settings = {
            "name": "n1",
            "data-dir": "<dir>/data",
            "wal-dir": "<dir>/wal",
            "initial-cluster-state": "existing",
            "listen-client-urls": "https://127.0.0.1:<0>",
            "advertise-client-urls": "https://127.0.0.1:<0>",
            "listen-peer-urls": "https://127.0.0.1:<1>",
            "initial-advertise-peer-urls": "https://127.0.0.1:<1>",
        }
        for prefix, name in (("", "server"), ("peer-", "peer")):
            self.settings |= {
                f"{prefix}cert-file": f"<dir>/{name}.crt",
                f"{prefix}key-file": f"<dir>/{name}.key",
                f"{prefix}trusted-ca-file": "<dir>/ca.crt",
                f"{prefix}client-cert-auth": "true",
            }

    def issue(self, name, ca):
        leaf = ca.issue_cert("n1.invalid", common_name=name)
        leaf.cert_chain_pems[0].write_to_path(self.folder / f"{name}.crt")
        leaf.private_key_pem.write_to_path(self.folder / f"{name}.key")

    def environment(self, changes):
        text = json.dumps({f"ETCD_{k.upper().replace('-', '_')}": v for k, v in (self.settings | changes).items()})
        for mark, value in (("dir", self.folder), *enumerate(self.ports)):
            text = text.replace(f"<{mark}>", str(value))
        return json.loads(text)

    def check(self, changes, **options):
        before = set(self.folder.rglob("*"))
        arguments = {
            "program": self.program,
            "environment": self.environment(changes),
            "client_cert": f"{self.folder}/client.crt",
            "client_key": f"{self.folder}/client.key",
        }
        run = call_function(member_preflight.preflight, check_mode=True, **(arguments | options))
        assert set(self.folder.rglob("*")) == before
        assert not os.listdir(scratch.PARENTS[0])
        return run


@pytest.fixture
def host(version, tmp_path, monkeypatch):
    # Not below tmp_path: the path of a Unix socket is limited to about 100 bytes.
    with scratch.scratch_directory(0) as parent, socket.socket() as a, socket.socket() as b, socket.socket() as c:
        monkeypatch.setattr(scratch, "PARENTS", (parent,))
        for sock in (a, b, c):
            sock.bind(("127.0.0.1", 0))
            sock.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        yield Host(tmp_path, version, [sock.getsockname()[1] for sock in (a, b, c)])


def assert_passed(run):
    assert (run.changed, run.warnings) == (False, "")


def assert_refused(run, variable):
    assert run.error == "preflight_failed", run
    assert variable in run["error"]["next_step"], run.message


BOTH = "https://127.0.0.1:<0>,http://127.0.0.1:<0>"
HTTP_PEERS = dict.fromkeys(("listen-peer-urls", "initial-advertise-peer-urls"), "http://127.0.0.1:<1>")
HTTP = HTTP_PEERS | dict.fromkeys(("listen-client-urls", "advertise-client-urls"), "http://127.0.0.1:<0>")
GOOD = {
    "tls": {},
    "whitelist": HTTP | {"host-whitelist": "n1.invalid"},
    "tuned": {"quota-backend-bytes": 8589934592, "heartbeat-interval": 5000, "election-timeout": 50000},
    "jwt": {"auth-token": "jwt,priv-key=<dir>/server.key,sign-method=ES256"},
    "log file": {"logger": "zap", "log-outputs": "<dir>/etcd.log,systemd/journal", "log-level": "error"},
    "ipv6": {"listen-client-urls": "https://[::]:<0>", "initial-advertise-peer-urls": "https://[::1]:<1>"},
    "sockets": {"listen-client-urls": "https://localhost:<0>,unix://etcd:0", "listen-metrics-urls": "http://[::]:<2>"},
    "restricted": {
        "peer-cert-allowed-cn": "peer",
        "client-cert-allowed-hostname": "n1.invalid",
        "tls-min-version": "TLS1.3",
        "socket-reuse-port": True,
    },
}


@on_all_releases
@pytest.mark.parametrize("case", GOOD)
def test_working_configuration_passes(host, case):
    assert_passed(host.check(GOOD[case]))


@on_all_releases
@pytest.mark.parametrize(
    ("changes", "variable", "cause"),
    [
        ({"auto-compaction-mode": "Periodic", "log-level": "error"}, "auto-compaction-mode", "Periodic"),
        ({"election-timeout": 100}, "election-timeout", "5 times"),
        ({"listen-metrics-urls": "http://127.0.0.1:<2>/"}, "etcd_cluster_metrics_urls", "contain a path"),
        ({"listen-peer-urls": "https://n1.invalid:<1>"}, "etcd_cluster_listen_peer_urls", "n1.invalid"),
        ({"key-file": "<dir>/peer.key"}, "etcd_cluster_server_key", "match"),
        ({"peer-key-file": "<dir>/missing"}, "etcd_cluster_peer_key", "missing"),
        ({"peer-cert-allowed-cn": "other"}, "peer-cert-allowed-cn", "authentication failed"),
        *(
            pytest.param({"max-wals": 2, "logger": "zap", flag: value}, f"Correct {flag} in", cause, marks=expensive)
            for flag, value, cause in (
                ("log-level", "loud", "panic:"),
                ("cipher-suites", "NONE", "NONE"),
                ("client-cert-allowed-hostname", "other.invalid", "rejected"),
                ("client-crl-file", "<dir>/missing", "no such file"),
                ("auth-token", "jwt,sign-method=none", "signing method"),
                ("quota-backend-bytes", 8, "space exceeded"),
                ("max-request-bytes", 1, "too large"),
            )
        ),
    ],
)
def test_bad_setting_is_refused_with_its_cause(host, changes, variable, cause):
    run = host.check(changes)
    assert_refused(run, variable)
    assert cause in run["error"]["message"]


@expensive
@on_all_releases
def test_a_disabled_gateway_needs_no_python_package(host, monkeypatch):
    monkeypatch.setitem(sys.modules, "grpc", None)
    assert_passed(host.check({"enable-grpc-gateway": False}))


@expensive
def test_cipher_suite_must_fit_the_key(host, version):
    if version.startswith("3.4."):
        pytest.skip("tls-max-version needs a newer etcd, and cipher-suites does not apply to TLS 1.3")
    host.settings["tls-max-version"] = "TLS1.2"
    assert_passed(host.check({"cipher-suites": "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"}))
    assert_refused(host.check({"cipher-suites": "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"}), "cipher-suites")


@expensive
@on_all_releases
def test_revoked_certificate_is_refused(host):
    peer = x509.load_pem_x509_certificate((host.folder / "peer.crt").read_bytes())
    now = datetime.datetime.now(datetime.UTC)
    revoked = x509.RevokedCertificateBuilder(peer.serial_number, now).build()
    key = serialization.load_pem_private_key(host.ca.private_key_pem.bytes(), None)
    crl = x509.CertificateRevocationListBuilder(peer.issuer, now, now, [], [revoked]).sign(key, hashes.SHA256())
    (host.folder / "crl").write_bytes(crl.public_bytes(serialization.Encoding.DER))
    assert_passed(host.check({"client-crl-file": "<dir>/crl"}))
    assert_refused(host.check({"peer-crl-file": "<dir>/crl"}), "peer-crl-file")


@pytest.mark.parametrize("name", ["server", "peer", "client"])
def test_staged_certificate_of_another_ca_is_refused(host, name):
    host.issue("staged", trustme.CA())
    staged = {f"{host.folder}/{name}.{kind}": f"{host.folder}/staged.{kind}" for kind in ("crt", "key")}
    assert_refused(host.check({}, staged=staged), f"etcd_cluster_{name}_cert")


def test_staged_settings_file_is_read_as_systemd_reads_it(host):
    # The default logger of etcd 3.4 cannot write to a file.
    host.settings["logger"] = "zap"
    rotation = {"log-outputs": "<dir>/log", "enable-log-rotation": "true", "log-rotation-config-json": '{"maxage": 1}'}
    live, staged = str(host.folder / "etcd.env"), host.folder / "staged.env"
    staged.write_text("".join(f"{name}={json.dumps(value)}\n" for name, value in host.environment(rotation).items()))
    assert_passed(host.check({}, environment=None, settings_file=live, staged={live: str(staged)}))
    assert_refused(host.check({}, environment=None, settings_file=live), "etcd_cluster_config_dir")


@pytest.mark.parametrize("content", ["", "#!/bin/sh\nexit 3", "#!/bin/sh\nexec sleep 60"])
def test_broken_binary_is_refused(host, content):
    staged = host.folder / "etcd"
    staged.write_text(content)
    staged.chmod(0o755)
    assert_refused(host.check({}, staged={host.program: str(staged)}, wait_timeout=0.2), "etcd_cluster_archive")


@on_all_releases
def test_no_other_service_is_contacted(host):
    url = "http://127.0.0.1:<2>"
    changes = dict.fromkeys(("discovery", "discovery-endpoints", "advertise-client-urls"), url) | {
        "initial-cluster": f"n1=https://127.0.0.1:<1>,n2={url}",
        "enable-distributed-tracing": True,
        "distributed-tracing-address": "127.0.0.1:<2>",
    }
    with socket.create_server(("127.0.0.1", host.ports[2])) as other:
        assert_passed(host.check(changes))
        assert not select.select([other], [], [], 0)[0]


@pytest.mark.parametrize("address", ["127.0.0.1:<2>", "0.0.0.0:<2>", "0.0.0.0:<0>", "127.0.0.1:99999"])
def test_unavailable_address_is_refused(host, address):
    with socket.create_server(("127.0.0.1", host.ports[2])):
        assert_refused(host.check({"listen-metrics-urls": f"http://{address}"}), "etcd_cluster_metrics_urls")


def test_full_disk_skips_the_trial_with_a_warning(host, monkeypatch):
    usage = shutil.disk_usage("/")._replace(free=300 << 20)
    monkeypatch.setattr(shutil, "disk_usage", lambda _: usage)
    run = host.check({"data-dir": scratch.PARENTS[0]})
    assert (run.changed, bool(run.warnings)) == (False, True)


def test_missing_systemd_analyze_is_a_warning(tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setattr(programs, "_DIRECTORIES", ())
    unit = call_function(member_preflight.preflight, service="etcd", unit="[Unit]")
    schedule = call_function(member_preflight.check_schedule, calendar="daily")
    for run in (unit, schedule):
        assert (run.changed, run.warnings.count("systemd-analyze")) == (False, 1)


def test_killed_run_stops_etcd_and_the_next_run_cleans_up(host):
    script = f"""
import {scratch.__name__} as scratch, {trial.__name__} as trial
scratch.PARENTS = {scratch.PARENTS!r}
trial._Trial._exercise = lambda self, etcd, *_: input(str(etcd.process.pid) + "\\n")
trial.run_trial(trial.Candidate({host.program!r}, {{}}, {{}}), 60)
"""
    with subprocess.Popen(
        [sys.executable, "-c", script], cwd=COLLECTIONS, stdin=subprocess.PIPE, stdout=subprocess.PIPE
    ) as parent:
        binary = Path(f"/proc/{int(parent.stdout.readline())}/exe")
        with scratch.scratch_directory(0):
            assert len(os.listdir(scratch.PARENTS[0])) == 2
        assert binary.exists()
        parent.kill()
        parent.wait()
    waiting.until("etcd to exit", lambda: "it runs" if binary.exists() else None)
    assert os.listdir(scratch.PARENTS[0])
    assert_passed(host.check({}))


@pytest.mark.parametrize("version", RELEASES[2:])
@pytest.mark.parametrize("peers", [HTTP_PEERS, {}], ids=["http peers", "https peers"])
def test_tls_migration_stage_passes(host, peers):
    """Before 3.5.8, etcd cannot serve both schemes on one port, and migrate_tls refuses to run."""
    assert_passed(host.check(peers | {"listen-client-urls": BOTH, "advertise-client-urls": BOTH}))
