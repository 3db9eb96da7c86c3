# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The arguments with which the CAs are read, written and used."""

import pytest
from ansible_collections.quorum.etcd.plugins.plugin_utils._steps import ca, former_hosts
from cryptography import x509

from tests.unit.plugins.module_utils._core.role.existing.test_expired import LEAF
from tests.unit.plugins.module_utils._core.role.instances import instance
from tests.unit.plugins.plugin_utils._steps.arguments.cluster import (
    arguments,
    cluster,
    foreign,
    record,
)
from tests.unit.plugins.plugin_utils._steps.states import renewing

KEY_ACCESS = {"passphrase": "ca-secret", "mode": "0640", "group": "admins"}
NEW_DIRECTORY = {**KEY_ACCESS, "directory": "/ca", "directory_mode": "0750", "gitignore": "/ca"}
SIGNING = {"organization": "orders", "passphrase": "ca-secret"}


def with_shared_ca(run, **fields):
    """Lets a group read the CA directory."""
    run.ca.update(access={"directory": "0750", "group": "admins", "key": "0640"}, **fields)
    return run


def test_private_cas_are_read_on_their_host():
    step = record("ca.read", cluster(ca_host="vault").context("h2", former_ca_dirs=["/former"]))
    assert arguments(step, "ca_info", "vault") == {
        "path": "/ca",
        "former_paths": ["/former"],
        "decrypted_keys": {},
        "passphrase": "ca-secret",
    }


def test_exposed_and_plain_keys_are_protected():
    step = record("ca.protect", with_shared_ca(cluster(), exposed=["/ca/peer-ca.key"]).context("h2"))
    assert arguments(step, "ca_files", "localhost") == {
        **KEY_ACCESS,
        "restrict": ["/ca/peer-ca.key"],
        "encrypt": ["/ca/ca"],
        "keys": {},
    }


def test_new_cas_are_encrypted_and_ignored_by_git():
    step = record("ca.create", renewing(with_shared_ca(cluster(), exists=False)).context("h2"))
    assert arguments(step, "ca_files", "localhost") == {
        **NEW_DIRECTORY,
        "create": ["/ca/ca", "/ca/peer-ca"],
        "organization": "orders",
        "days": 900,
    }


@pytest.mark.parametrize(("name", "key"), [("ca", {}), ("peer-ca", {"key_content": "content of /ca/peer-ca.key"})])
def test_expired_ca_is_extended_with_its_own_key(name, key):
    run = cluster()
    run.certificates["expired_cas"] = [name]
    assert record("ca.extend", run.context("h2")).args("etcd_ca_extend") == {
        **key,
        "path": f"/ca/{name}.crt",
        "days": 900,
        "expires_within_days": 0.5,
        "passphrase": "ca-secret",
    }


def test_certificates_are_issued_for_the_host_of_the_task():
    args = arguments(record("ca.issue", renewing(cluster()).context("h2")), "member_certificates", "localhost")
    names = ["10.0.0.2", "h2", "localhost", "127.0.0.1", "::1"]
    requests = [(request["unit"], request["ca_key"], request["names"]) for request in args.pop("certificates")]
    assert requests == [
        ("server", "/ca/ca.key", names),
        ("peer", "/ca/peer-ca.key", names),
        ("client", "/ca/ca.key", []),
    ]
    assert args == {**SIGNING, "days": 80, "minutes": 0, "ca_keys": {"/ca/peer-ca.key": "content of /ca/peer-ca.key"}}


def test_certificate_for_root_is_short_lived():
    run = with_shared_ca(cluster(), keys={"ca": "vault"})
    args = record("root_password.issue", run.context("h2")).args("member_certificates")
    (request,) = args.pop("certificates")
    assert (request["common_name"], request["usages"]) == ("root", ["clientAuth"])
    assert args == {**SIGNING, "days": 0, "minutes": 10, "ca_keys": {"/ca/ca.key": "content of /ca/ca.key"}}


def test_adopted_key_is_read_on_the_host_that_has_it():
    state = foreign("adopt").context("h2", ca_import={"name": "ca", "host": "h3", "key": "/ssl/ca-key.pem"})
    assert arguments(record("ca.read_key", state), "probes read_file", "h3") == {"path": "/ssl/ca-key.pem"}


def test_adopted_cas_are_stored_with_the_access_of_the_directory():
    run = with_shared_ca(foreign("adopt"), exists=False, keys={})
    step = record("ca.store", run.context("h2", imported_keys={"results": [{"name": "ca", "content": "S0VZ"}]}))
    certificate = instance()["cas"]["ca"]["text"]
    assert step.args("ca_files") == {
        **NEW_DIRECTORY,
        "keys": {"/ca/ca.key": "KEY"},
        "certificates": {"/ca/ca.crt": certificate, "/ca/peer-ca.crt": certificate},
    }


def test_rotation_deletes_only_unfinished_cas_and_creates_new_ones_beside_the_old():
    step = record("ca.prepare_new", with_shared_ca(cluster(), keys={}).context("h2"))
    assert [path for call in step.all("host_cleanup") for path in call.args["paths"]] == [
        "/ca/new-prepared",
        "/ca/new-trusted",
        "/ca/new-signing",
    ]
    assert step.args("ca_files") == {
        "gitignore": "/ca",
        **KEY_ACCESS,
        "directory": "/ca/new-prepared",
        "directory_mode": "0750",
        "create": ["/ca/new-prepared/ca", "/ca/new-prepared/peer-ca"],
        "organization": "orders",
        "days": 900,
        "keys": {},
        "certificates": {},
    }


def test_new_ca_in_vault_has_the_name_and_lifetime_of_any_other():
    args = record("ca.prepare_new", with_shared_ca(cluster()).context("h2")).args("ca_files")
    certificate = x509.load_pem_x509_certificate(args["certificates"]["/ca/new-prepared/peer-ca.crt"].encode())
    assert certificate.subject.rfc4514_string() == "CN=orders peer-ca,O=orders"
    assert (certificate.not_valid_after_utc - certificate.not_valid_before_utc).days == 900


def test_rotation_without_keys_first_saves_the_cas_that_the_hosts_trust():
    run = with_shared_ca(cluster(), exists=False)
    run.certificates["keyless"] = {**dict.fromkeys(ca.signing.KeylessState._fields), "common_cas": {"ca": "OLD"}}
    step = record("ca.prepare_new", run.context("h2"))
    assert step.calls[0].args == {**NEW_DIRECTORY, "certificates": {"/ca/ca.crt": "OLD"}}


@pytest.mark.parametrize(
    ("name", "old", "new"),
    [("ca.trust_new", "new-prepared", "new-trusted"), ("ca.sign_with_new", "new-trusted", "new-signing")],
)
def test_stage_is_renamed_once_within_the_ca_directory(name, old, new):
    assert record(name, cluster().context("h2")).args("ca_files")["renames"] == {f"/ca/{old}": f"/ca/{new}"}


@pytest.mark.parametrize("name", ["ca.trust_new", "ca.replace_old"])
def test_rotation_keeps_the_access_to_the_keys(name):
    step = record(name, with_shared_ca(cluster()).context("h2"))
    assert KEY_ACCESS.items() <= step.args("ca_files").items()


def test_new_cas_replace_the_old_on_the_ca_host():
    step = record("ca.replace_old", cluster(ca_host="vault").context("h2"))
    assert arguments(step, "ca_files", "vault")["copies"] == {
        f"/ca/new-signing/{name}": f"/ca/{name}" for name in ("ca.key", "peer-ca.key", "ca.crt", "peer-ca.crt")
    }
    assert arguments(step, "host_cleanup", "vault") == {"paths": ["/ca/new-signing"]}


def test_expired_certificate_is_signed_with_the_key_of_the_previous_tool():
    run = with_shared_ca(foreign("adopt", expired=[LEAF]), exists=False, keys={})
    step = record(
        "expired.plan", run.context("h2"), expired_certificates={"signed": [{"certificate": "NEW", "problem": ""}]}
    )
    assert arguments(step, "probes read_file", "h1") == {"path": "/ssl/ca-key.pem"}
    assert arguments(step, "expired_certificates sign", "localhost") == {
        "ca_key": "/ssl/ca-key.pem",
        "ca_key_content": "secret",
        "passphrase": "ca-secret",
        "texts": ["LEAF"],
        "known_cas": [instance()["cas"]["ca"]["text"]],
    }


@pytest.mark.parametrize(
    ("name", "host", "path"),
    [("expired.prepare", "localhost", "/ca/ca.crt"), ("expired.install", "h2", "/ssl/member.cert")],
)
def test_expired_files_get_their_renewals(name, host, path):
    run = with_shared_ca(foreign("adopt", expired=[LEAF]), certificates={"ca": "CA"})
    step = record(name, run.context("h2", expired={"renewals": {"LEAF": "NEW"}}))
    assert arguments(step, "expired_certificates install", host) == {"paths": [path], "renewals": {"LEAF": "NEW"}}


@pytest.mark.parametrize(("keeps_old", "pauses"), [(True, False), (False, True)])
def test_certificate_plan_gets_the_options_of_the_rotation(monkeypatch, keeps_old, pauses):
    run = cluster("rotate_certificates", rotate_ca=True, keep_old_ca=keeps_old, pause_rotation=pauses)
    request = {}

    def plan_for_hosts(given, _now):
        request.update(given)
        return {**run.certificates, "warnings": []}

    monkeypatch.setattr(former_hosts, "plan_for_hosts", plan_for_hosts)
    record("hosts.check", run.context("h2"))
    assert (request["private"], request["renew"]) == (True, "ca")
    assert (request["keep_old_ca"], request["pause"]) == (keeps_old, pauses)
