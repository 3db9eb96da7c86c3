# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The creation and encryption of private CAs."""

from __future__ import annotations

import json
import ssl

import pytest
from cryptography import x509

from tests.support.documentation import ROOT
from tests.unit.plugins.module_utils._module.processes import run

STORED = ROOT / "tests/unit/stored_formats/fixtures/ac6f989/ca"
PASSPHRASE = "pässphrase 4711"


def call(directory, action="create", check_mode=False, **args):
    paths = [str(directory / name) for name in ("ca", "peer-ca")]
    args = {action: paths, "organization": "orders", "days": 30, "mode": "0640", **args}
    result, log = run("ca_files", {**args, "_ansible_check_mode": check_mode})
    assert "4711" not in json.dumps(result) + log
    return result


def files(directory):
    return {path.name: path.read_bytes() for path in directory.iterdir()}


def profile(path):
    certificate = x509.load_pem_x509_certificate(path.read_bytes())
    extensions = {(one.oid, one.critical and one.value) for one in certificate.extensions}
    return extensions, certificate.signature_algorithm_oid, certificate.public_key().curve.name


def test_new_cas_have_the_profile_of_the_first_release_and_are_created_once(tmp_path):
    assert (call(tmp_path, check_mode=True)["changed"], files(tmp_path)) == (True, {})
    assert call(tmp_path)["changed"]
    assert profile(tmp_path / "ca.crt") == profile(STORED / "ca.crt")
    assert {(path.suffix, path.stat().st_mode & 0o777) for path in tmp_path.iterdir()} == {
        (".key", 0o640),
        (".crt", 0o644),
    }
    before = files(tmp_path)
    assert (call(tmp_path)["changed"], files(tmp_path)) == (False, before)


def test_stored_keys_are_encrypted_through_links(tmp_path):
    for name, content in files(STORED).items():
        (tmp_path / f"real-{name}").write_bytes(content)
        (tmp_path / name).symlink_to(f"real-{name}")
    assert call(tmp_path, "encrypt", passphrase=PASSPHRASE)["changed"]
    assert b"BEGIN ENCRYPTED PRIVATE KEY" in files(tmp_path)["real-ca.key"]
    ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER).load_cert_chain(STORED / "ca.crt", tmp_path / "ca.key", PASSPHRASE)


@pytest.mark.parametrize("name", ["ca.key", "ca.crt"])
def test_an_unusable_file_is_not_replaced(tmp_path, name):
    (tmp_path / name).write_text("something else")
    assert call(tmp_path)["failed"]
    assert (files(tmp_path)[name], (tmp_path / "peer-ca.crt").exists()) == (b"something else", False)
