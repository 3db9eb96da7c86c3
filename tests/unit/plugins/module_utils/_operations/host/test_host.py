# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Host facts: files, certificates and accounts."""

from __future__ import annotations

import datetime
import subprocess
import time

import pytest
import trustme
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.file_facts import (
    CertificateSpec,
    checksum,
    expiring_in_file,
    is_usable_key_pair,
    read_text_if_exists,
    why_certificate_is_due,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.programs import binary_version
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.system_facts import (
    has_group,
    has_user,
)

NOW = datetime.datetime(2026, 6, 1, tzinfo=datetime.timezone.utc)


def test_missing_or_invalid_certificate_is_due(tmp_path):
    (tmp_path / "text").write_text("no certificate")
    assert why_certificate_is_due(CertificateSpec(str(tmp_path / "nothing")), time.time()) == "it does not exist"
    assert (
        why_certificate_is_due(CertificateSpec(str(tmp_path / "text")), time.time())
        == "it contains no certificate in PEM format"
    )


def due(certificate, **wanted):
    return why_certificate_is_due(CertificateSpec(str(certificate), **wanted), NOW.timestamp())


def test_certificate_is_due_after_a_ca_change(tmp_path):
    ours, other = trustme.CA(), trustme.CA()
    (tmp_path / "leaf").write_bytes(
        ours.issue_cert("n1", not_after=NOW + datetime.timedelta(days=100)).cert_chain_pems[0].bytes()
    )
    assert due(tmp_path / "leaf", ca=ours.cert_pem.bytes().decode()) == ""
    assert due(tmp_path / "leaf", ca=other.cert_pem.bytes().decode()) == "the CA that signed it has been replaced"
    assert (
        due(tmp_path / "leaf", ca="text") == "the signing CA cannot be read: it contains no certificate in PEM format"
    )


def test_supplied_certificate_is_due_only_if_the_files_differ(tmp_path):
    """Expiry is ignored, because the user renews supplied certificates."""
    (tmp_path / "crt").write_text("the certificate")
    (tmp_path / "key").write_text("the key")
    mine = {"key": str(tmp_path / "key"), "given": "the certificate", "given_key": checksum(str(tmp_path / "key"))}
    assert due(tmp_path / "crt", **mine) == ""
    assert due(tmp_path / "crt", **{**mine, "given": "another"}) == "a different certificate was provided"
    assert due(tmp_path / "crt", **{**mine, "given_key": "another"}) == "a different key was provided"
    assert due(tmp_path / "none", **mine) == "a different certificate was provided"


def test_a_certificate_is_due_without_its_own_key(tmp_path):
    """This happens if a run is killed between writing the two files."""
    one, other = (trustme.CA().issue_cert("n1", not_after=NOW + datetime.timedelta(days=100)) for _ in range(2))
    (tmp_path / "leaf").write_bytes(one.cert_chain_pems[0].bytes())
    (tmp_path / "key").write_bytes(one.private_key_pem.bytes())
    assert due(tmp_path / "leaf", key=str(tmp_path / "key")) == ""
    (tmp_path / "key").write_bytes(other.private_key_pem.bytes())
    assert due(tmp_path / "leaf", key=str(tmp_path / "key")) == f"{tmp_path}/key is not its key"
    (tmp_path / "key").unlink()
    assert due(tmp_path / "leaf", key=str(tmp_path / "key")) == f"{tmp_path}/key is not its key"


def test_reading_text_tolerates_invalid_utf8_and_missing_files(tmp_path):
    (tmp_path / "file").write_bytes(b"caf\xc3\xa9\n\xff")
    assert read_text_if_exists(str(tmp_path / "file")) == "café\n"
    assert read_text_if_exists(str(tmp_path / "nothing")) is None


def test_checksum_matches_sha256sum(tmp_path):
    (tmp_path / "file").write_bytes(b"etcd")
    output = subprocess.run(["sha256sum", tmp_path / "file"], capture_output=True, text=True, check=True).stdout
    assert checksum(str(tmp_path / "file")) == output.split()[0]
    assert checksum(str(tmp_path / "nothing")) is None


def answering(code, output):
    return lambda command: (code, output, "")


def test_user_and_group_lookup():
    assert has_user("root")
    assert has_group("root")
    assert not has_user("nobody-is-called-so")
    assert not has_group("nobody-is-called-so")


@pytest.mark.parametrize(
    ("code", "output", "release"),
    [
        (0, "etcd Version: 3.5.16\nGit SHA: Not provided\n", "3.5.16"),
        (127, "", ""),
        (0, "something else", ""),
        (0, "etcd Version:", ""),
    ],
)
def test_version_is_parsed_from_the_binary_output(code, output, release):
    assert binary_version(answering(code, output), "etcd") == release


def test_the_certificates_in_a_bundle_that_expire_are_found(tmp_path):
    """Long-lived certificates and invalid files are omitted."""
    ca = trustme.CA()
    soon = ca.issue_cert("n1", not_after=NOW + datetime.timedelta(days=5, hours=1)).cert_chain_pems[0].bytes()
    (tmp_path / "both.crt").write_bytes(soon + ca.cert_pem.bytes())
    (tmp_path / "text").write_text("no certificate")
    found = expiring_in_file("n1", str(tmp_path / "both.crt"), 30, NOW.timestamp())
    assert [(one.host, one.file, one.days, one.is_ca) for one in found] == [("n1", "both.crt", 5, False)]
    assert [one.is_ca for one in expiring_in_file("n1", str(tmp_path / "both.crt"), 400_000, NOW.timestamp())] == [
        False,
        True,
    ]
    assert (
        expiring_in_file("n1", str(tmp_path / "text"), 30, 0)
        == expiring_in_file("n1", str(tmp_path / "nothing"), 30, 0)
        == []
    )


def test_etcd_cannot_serve_with_a_certificate_that_has_expired_or_without_its_key(tmp_path):
    for name in ("ours", "other"):
        leaf = trustme.CA().issue_cert(name, not_after=NOW)
        leaf.cert_chain_pems[0].write_to_path(tmp_path / f"{name}.crt")
        leaf.private_key_pem.write_to_path(tmp_path / f"{name}.key")
    (tmp_path / "text").write_text("no certificate")
    ours = str(tmp_path / "ours.crt"), str(tmp_path / "ours.key")
    before, after = NOW.timestamp() - 1, NOW.timestamp() + 1
    assert is_usable_key_pair(*ours, before)
    assert not is_usable_key_pair(*ours, after)
    for pair in (("ours.crt", "other.key"), ("nothing", "ours.key"), ("text", "ours.key"), ("ours.crt", "no")):
        assert not is_usable_key_pair(*(str(tmp_path / name) for name in pair), before)
