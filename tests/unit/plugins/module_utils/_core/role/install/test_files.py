# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The certificates and other files of a host."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.install import files
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.install.job_configs import backup_config
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.tls import certificates

from tests.unit.plugins.module_utils._core.role.runs import KINDS, PKI, SETTINGS, Run, member

UNIT = "/etc/systemd/system/etcd.service"
TEXTS = {"settings_text": "settings", "unit_text": "unit", "needrestart_text": "needrestart"}
ISSUED = {
    "issued": {
        "certificates": [f"{kind} certificate" for kind in KINDS],
        "private_keys": [f"{kind} secret" for kind in KINDS],
    }
}
GIVEN = {
    "given_certificates": [f"{kind} certificate" for kind in KINDS],
    "given_keys": [f"{kind} secret" for kind in KINDS],
}


def staged(context, live_settings=""):
    return {file["path"]: file for file in files.staged_files(context, live_settings)}


def test_a_certificate_names_the_current_and_the_future_addresses():
    run = Run(address="2001:db8::1", peer_urls=["https://[2001:db8::1]:2380"], certificate_names=["Etcd.example", "H1"])
    server, peer, client = certificates.certificate_requests(run.context(), for_clients=False)
    assert set(server["names"]) == {"2001:db8::1", "10.0.0.1", "127.0.0.1", "::1", "h1", "localhost", "Etcd.example"}
    assert certificates.vaulted_keys(run.context(), [server, peer]) == [peer["ca_key"]] == ["/ca/peer-ca.key"]
    assert (client["names"], client["usages"]) == ([], ["clientAuth"])


def test_hosts_compare_given_keys_by_checksum():
    required = certificates.required_certificates(Run(certificates="given").context(**GIVEN))
    assert [one["given"] for one in required] == GIVEN["given_certificates"]
    assert "secret" not in str(required)
    assert [one["ca"] for one in certificates.required_certificates(Run().context())] == ["CA", "PEER CA", "CA"]
    assert certificates.required_certificates(Run(tls=False).context()) == []


@pytest.mark.parametrize("password", ["", "sesame"])
def test_with_a_password_the_client_certificate_must_have_no_common_name(password):
    context = Run(certificates="given", ca_cert="ca", peer_ca_cert="peer-ca").context(root_password=password)
    _server, peer, client = certificates.given_certificate_checks(context)
    assert (peer["ca_cert"], client["ca_cert"], client["anonymous"]) == ("peer-ca", "ca", bool(password))


@pytest.mark.parametrize(("entry_point", "extra"), [("main", {"environment", "unit"}), ("restart", set())])
def test_the_trial_uses_the_live_files_that_are_not_staged(entry_point, extra):
    options = files.preflight_options(Run(entry_point).context(**TEXTS, environment={"A": "b"}))
    assert {"environment", "unit"} & set(options) == extra


def test_staged_certificates_are_tested_before_live_ones():
    run = Run()
    run.plan["connected"] = ["n1", "n2"]
    context = run.context(change={"staged": {f"{PKI}/peer.crt": "/staged"}})
    peer = certificates.staged_certificate_checks(context)[1]
    assert (peer["certificate"], peer["ca_cert"]) == (f"{PKI}/peer.crt", f"{PKI}/peer-ca.crt")
    found = certificates.renewal_handshakes(context)
    assert found["before"]["certificates"][1]["certificate"] == "/staged"
    assert found["before"]["certificates"][1]["accepted_by"] == member(1)["peer_urls"] + member(2)["peer_urls"]
    assert "/staged" not in str(found["after"])


def test_check_makes_no_handshake_with_or_from_an_unhealthy_member():
    status = {"members": [member(1), member(2, healthy=False)]}
    assert len(certificates.handshake_checks(Run().context())[1]["accepted_by"]) == 3
    assert (
        certificates.handshake_checks(Run("check").context(status=status))[1]["accepted_by"] == member(1)["peer_urls"]
    )
    assert certificates.handshake_checks(Run("check").context("h2", status=status)) == []


@pytest.mark.parametrize("sources", [ISSUED, GIVEN], ids=["issued", "given"])
def test_keys_are_staged_only_as_secrets(sources):
    run = Run()
    assert files.staged_keys(run.context(**sources)) == {}
    run.certificates["hosts"][0].update(renews=True, installs_ca=True)
    context = run.context(**TEXTS, **sources)
    found = staged(context)
    assert files.staged_keys(context) == {f"{PKI}/{kind}.key": f"{kind} secret" for kind in KINDS}
    assert "secret" not in str(found)
    assert found[f"{PKI}/peer.crt"]["content"] == "peer certificate"
    assert found[f"{PKI}/peer-ca.crt"]["content"] == "PEER BUNDLE"
    assert [(found[f"{PKI}/{kind}.key"].get("owner"), found[f"{PKI}/{kind}.key"]["mode"]) for kind in KINDS] == [
        ("etcd", "0600"),
        ("etcd", "0600"),
        (None, "0600"),
    ]


def test_needrestart_is_configured_only_where_it_is_installed():
    run = Run()
    assert set(staged(run.context(**TEXTS))) == {SETTINGS, UNIT}
    run.observed()["files"]["/etc/needrestart/needrestart.conf"] = "checksum"
    assert set(staged(run.context(**TEXTS))) == {SETTINGS, UNIT, "/etc/needrestart/conf.d/quorum-etcd-etcd.conf"}
    assert staged(Run("restart").context(**TEXTS)) == {}


def test_an_expired_ca_changes_only_the_trust_mark():
    live = 'ETCD_NAME="old"\nQUORUM_ETCD_TRUST="0123"\n'
    found = staged(Run().context(**TEXTS, certificates_only=True), live)
    assert found[SETTINGS]["content"] == live.replace("0123", "abcd")


@pytest.mark.parametrize(("entry_point", "mark"), [("main", "abcd"), ("restart", "old")])
def test_the_trust_mark_changes_only_with_the_bundles(entry_point, mark):
    run = Run(entry_point)
    run.observed()["service"]["marks"] = {"QUORUM_ETCD_TRUST": "old", "QUORUM_ETCD_UNIT": "0"}
    assert files.extra_environment(run.context()) == {"QUORUM_ETCD_TRUST": mark}
    assert files.process_marks(run.context()) == {"QUORUM_ETCD_TRUST": "abcd", "QUORUM_ETCD_UNIT": "1234"}


@pytest.mark.parametrize(
    ("machine", "version", "expected"),
    [
        ("aarch64", "3.4.23", "arm64"),
        ("aarch64", "3.5.1", None),
        ("armv7l", "3.6.16", "arm"),
        ("riscv64", "3.6.16", "riscv64"),
        ("x86_64", "3.4.23", None),
    ],
)
def test_etcd_is_allowed_to_start_on_an_architecture_that_it_does_not_support(machine, version, expected):
    run = Run(system={"architecture": machine, "ids": []})
    run.observed()["version"] = version
    assert files.extra_environment(run.context()).get("ETCD_UNSUPPORTED_ARCH") == expected


@pytest.mark.parametrize(("source", "folder"), [("archive", ""), ("package", "usr/bin/")])
def test_etcd_is_the_last_binary_to_be_installed(source, folder):
    run = Run("upgrade", upgrade_to="3.7.3", install_from=source)
    unpacked = [folder + name for name in ("etcd", "README.md", "etcdutl", "etcdctl")]
    paths = [one["path"] for one in files.staged_binaries(run.context(), unpacked)]
    assert paths == ["/usr/bin/etcdutl", "/usr/bin/etcdctl", "/usr/bin/etcd"]
    assert ("/usr/bin/.quorum-etcd" in files.obsolete_files(run.context(), has_unpacked=True)) is (source == "archive")


def test_only_the_markers_and_the_former_staging_directory_are_obsolete():
    *inside, directory = files.obsolete_files(Run().context(), has_unpacked=False)
    assert directory == f"{PKI}/new"
    assert {path.rpartition("/")[0] for path in inside} == {directory, "/var/lib/quorum-etcd"}


@pytest.mark.parametrize(
    ("tls", "password", "credentials"),
    [
        (False, "", (None, None)),
        (True, "", (f"{PKI}/server.crt", f"{PKI}/server.key")),
        (True, "sesame", (f"{PKI}/client.crt", "-")),
    ],
)
def test_a_scheduled_backup_uses_credentials_that_the_service_user_can_read(tls, password, credentials):
    found = backup_config(Run(tls=tls).context(root_password=password))["connection"]
    assert (found.get("client_cert"), found.get("client_key")) == credentials


@pytest.mark.parametrize("is_enabled", [False, True])
def test_a_scheduled_backup_knows_whether_the_v2_api_is_served(is_enabled):
    assert backup_config(Run(settings={"enable-v2": is_enabled}).context())["serves_v2"] is is_enabled


@pytest.mark.parametrize(("explicit", "expected"), [([], f"{PKI}/ca.crt"), (["host_ca_cert"], "/old/ca.pem")])
def test_a_scheduled_backup_does_not_keep_a_discovered_ca_file(explicit, expected):
    run = Run("adopt", host_ca_cert="/old/ca.pem", explicit=explicit)
    assert backup_config(run.context())["connection"]["ca_cert"] == expected


def test_the_file_for_the_first_start_has_one_variable_per_line():
    found = files.first_start_file(Run().context(), {"ETCD_B": 2, "ETCD_A": "n1=x"})
    assert found["content"].endswith('\nETCD_A="n1=x"\nETCD_B="2"\n')
    assert (found["path"], found["mode"]) == ("/etc/etcd/first_start.env", "0640")
