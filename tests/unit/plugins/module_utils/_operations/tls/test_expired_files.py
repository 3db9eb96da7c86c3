# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding, signing and installing another tool's expired certificates, with real keys and files."""

from __future__ import annotations

import os
import time
from types import SimpleNamespace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery.launch import Launch
from ansible_collections.quorum.etcd.plugins.module_utils._operations.discovery.credentials import (
    expired_files,
    has_stale_ca,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.tls.ca_extension import CannotExtend
from ansible_collections.quorum.etcd.plugins.module_utils._operations.tls.expired import (
    install_renewals,
    renew_certificate,
)
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, ed25519

from tests.integration.existing.pki import Authority
from tests.support.private_cas import reissue_expiring_in

CA = Authority("ca")
KEY = serialization.load_pem_private_key(CA.key.encode(), None)
PAIR = CA.issue("member", ["10.0.0.1"])
LEAF, OLD_CA = (reissue_expiring_in(text, CA.key, -60) for text in (PAIR.cert, CA.cert))


def load(text):
    return x509.load_pem_x509_certificate(text.encode())


def member(folder, bundle, certificate):
    (folder / "ca.crt").write_text(bundle)
    (folder / "server.crt").write_text(certificate)
    settings = {"trusted-ca-file": str(folder / "ca.crt"), "cert-file": str(folder / "server.crt")}
    return SimpleNamespace(settings=settings, launch=Launch((), {}, "/", {}), pid=os.getpid())


def test_only_the_dates_change():
    old, new = load(LEAF), load(renew_certificate(LEAF, KEY, [CA.cert], time.time()))
    new.verify_directly_issued_by(load(CA.cert))
    before, after = ((one.subject, one.serial_number, one.public_key(), list(one.extensions)) for one in (old, new))
    assert (after, (new.not_valid_after_utc - new.not_valid_before_utc).days) == (before, 365)


@pytest.mark.parametrize(
    ("key", "digest"),
    [(ec.generate_private_key(ec.SECP384R1()), hashes.SHA384()), (ed25519.Ed25519PrivateKey.generate(), None)],
)
def test_only_the_key_that_has_signed_a_certificate_renews_it(key, digest):
    old = load(LEAF)
    dates = old.not_valid_before_utc, old.not_valid_after_utc
    builder = x509.CertificateBuilder(old.issuer, old.subject, old.public_key(), 1, *dates)
    text = builder.sign(key, digest).public_bytes(serialization.Encoding.PEM).decode()
    assert load(renew_certificate(text, key, [], time.time())).not_valid_after_utc.timestamp() > time.time()
    for certificate, wrong in ((text, KEY), (LEAF, key)):
        with pytest.raises(CannotExtend):
            renew_certificate(certificate, wrong, [], time.time())


def test_the_clock_of_the_ca_host_must_agree():
    with pytest.raises(CannotExtend):
        renew_certificate(PAIR.cert, KEY, [], time.time())


def test_a_valid_copy_of_the_ca_is_reused():
    assert renew_certificate(OLD_CA, KEY, [OLD_CA, Authority("ca").cert, CA.cert], time.time()) == CA.cert


def test_a_linked_file_keeps_its_key_and_mode(tmp_path):
    file, link = tmp_path / "both.pem", tmp_path / "link.pem"
    file.write_text(PAIR.key + LEAF)
    file.chmod(0o640)
    link.symlink_to(file)
    assert [len(install_renewals(str(link), {LEAF: PAIR.cert}, check)) for check in (True, False, False)] == [1, 1, 0]
    copy = tmp_path / "both.pem.before-renewal"
    assert (file.read_text(), copy.read_text()) == (PAIR.key + PAIR.cert, PAIR.key + LEAF)
    assert {one.stat().st_mode & 0o777 for one in (file, copy)} == {0o640}


@pytest.mark.parametrize(
    ("bundle", "certificate", "expected"),
    [(CA.cert, PAIR.key + LEAF, [LEAF]), (OLD_CA, PAIR.cert, [OLD_CA]), (OLD_CA + CA.cert, PAIR.cert, [])],
    ids=["with its key", "CA", "retired CA"],
)
def test_discovery_returns_only_the_expired_certificate(tmp_path, bundle, certificate, expected):
    found = expired_files(member(tmp_path, bundle, certificate), {"client_cert": "", "ca_cert": ""})
    assert [(one["text"] + "\n", one["signer"], one["required"]) for one in found] == [
        (one, "ca", True) for one in expected
    ]


def test_a_process_is_stale_until_it_starts_after_the_renewal(tmp_path):
    instance = member(tmp_path, OLD_CA, PAIR.cert)
    assert not has_stale_ca(instance)
    install_renewals(str(tmp_path / "ca.crt"), {OLD_CA: CA.cert}, False)
    assert has_stale_ca(instance)
    os.utime(tmp_path / "ca.crt.before-renewal", (0, 0))
    assert not has_stale_ca(instance)
