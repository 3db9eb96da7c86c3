# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""member_certificates, from its arguments to the issued keys and certificates."""

from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._functions.member_certificates import issue_certificates
from cryptography import x509
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ec, rsa

from tests.integration.modules.driver import call_function
from tests.unit.plugins.module_utils._functions.test_ca_files import PASSPHRASE, create_ca, days_left
from tests.unit.plugins.module_utils._operations.tls.test_expired_files import load

USAGES = {"serverAuth": x509.ExtendedKeyUsageOID.SERVER_AUTH, "clientAuth": x509.ExtendedKeyUsageOID.CLIENT_AUTH}


def issue(root, request=None, **options):
    ca = {"ca_cert": root / "ca.crt", "ca_key": root / "ca.key"}
    certificate = {"unit": "peer", "usages": ["clientAuth"], **ca, **(request or {})}
    return call_function(issue_certificates, certificates=[certificate], organization="shop", days=2, **options)


def extension(certificate, kind):
    return list(certificate.extensions.get_extension_for_class(kind).value)


@pytest.mark.parametrize(
    ("usage", "key_type", "key_class"),
    [("serverAuth", "ECDSA", ec.EllipticCurvePrivateKey), ("clientAuth", "RSA", rsa.RSAPrivateKey)],
)
def test_certificate_has_what_was_requested(tmp_path, usage, key_type, key_class):
    create_ca(tmp_path)
    result = issue(
        tmp_path, {"common_name": "n1", "names": ["n1.test", "::1"], "usages": [usage], "key_type": key_type}
    )
    certificate = load(result["certificates"][0])
    key = serialization.load_pem_private_key(result["private_keys"][0].encode(), None)
    certificate.verify_directly_issued_by(load((tmp_path / "ca.crt").read_text()))
    assert (isinstance(key, key_class), key.public_key()) == (True, certificate.public_key())
    assert certificate.subject.rfc4514_string() == "CN=n1,OU=peer,O=shop"
    assert [str(name.value) for name in extension(certificate, x509.SubjectAlternativeName)] == ["n1.test", "::1"]
    assert extension(certificate, x509.ExtendedKeyUsage) == [USAGES[usage]]


@pytest.mark.parametrize(("options", "days"), [({}, 2), ({"minutes": 720}, 2.5)])
def test_minutes_add_to_the_lifetime(tmp_path, options, days):
    create_ca(tmp_path)
    assert days_left(load(issue(tmp_path, **options)["certificates"][0])) == pytest.approx(days, abs=0.01)


def test_given_key_is_decrypted_with_the_passphrase(tmp_path):
    create_ca(tmp_path, passphrase=PASSPHRASE)
    key = tmp_path / "ca.key"
    ca_keys = {str(key): key.read_text()}
    key.write_text("encrypted by Ansible Vault")
    refused = issue(tmp_path, ca_keys=ca_keys)
    assert (refused.ok, refused.warnings) == (False, refused.message)
    assert not issue(tmp_path, passphrase=PASSPHRASE).ok
    assert issue(tmp_path, ca_keys=ca_keys, passphrase=PASSPHRASE).ok


def test_key_in_the_home_directory_is_read_or_given_by_that_path(tmp_path, monkeypatch):
    monkeypatch.setenv("HOME", str(tmp_path))
    create_ca(tmp_path)
    assert issue(Path("~")).ok
    ca_keys = {"~/ca.key": (tmp_path / "ca.key").read_text()}
    (tmp_path / "ca.key").write_text("encrypted by Ansible Vault")
    assert issue(Path("~"), ca_keys=ca_keys).ok
