# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Real CA files that have expired, were extended or are damaged."""

from __future__ import annotations

import datetime

import pytest
import trustme
from cryptography import x509

from tests.integration.modules.driver import run_main
from tests.support.private_cas import reissue_expiring_in
from tests.unit.plugins.module_utils._functions.test_certificate_plan import found, pem, plan, refusal


def write_expired(ca, folder):
    ca.private_key_pem.write_to_path(folder / "ca.key")
    (folder / "ca.crt").write_text(reissue_expiring_in(pem(ca), (folder / "ca.key").read_text(), -60))
    return folder / "ca.crt"


def extend(path, **options):
    return run_main("etcd_ca_extend", {"path": str(path), **options})


@pytest.mark.parametrize("key_type", list(trustme.KeyType))
def test_only_the_expiry_date_changes(tmp_path, key_type):
    path = write_expired(trustme.CA(key_type=key_type), tmp_path)
    path.chmod(0o640)
    expired = path.read_text()
    assert refusal(found(ca=expired), expired) == "unusable_certificate"
    assert extend(path, days=100).changed
    assert not extend(path, days=100).changed
    old, new = x509.load_pem_x509_certificates(expired.encode() + path.read_bytes())
    new.verify_directly_issued_by(old)
    assert (new.serial_number, list(new.extensions)) == (old.serial_number, list(old.extensions))
    assert (new.not_valid_after_utc - datetime.datetime.now(datetime.timezone.utc)).days == 99
    assert path.stat().st_mode & 0o777 == 0o640
    assert plan(found(ca=expired, peer_ca=expired), path.read_text())["hosts"][0]["installs_ca"]


@pytest.mark.parametrize("fault", ["intermediate", "other key", "no key", "vault", "damaged", "days"])
def test_bad_input_changes_nothing(tmp_path, fault):
    path = write_expired(trustme.CA().create_child_ca() if fault == "intermediate" else trustme.CA(), tmp_path)
    if fault == "no key":
        path.with_suffix(".key").unlink()
    if fault == "damaged":
        path.write_text(path.read_text()[:200])
    key = {"other key": trustme.CA().private_key_pem.bytes().decode(), "vault": "$ANSIBLE_VAULT;1.1;AES256"}.get(fault)
    before = {file: file.read_text() for file in tmp_path.iterdir()}
    run = extend(path, key_content=key, days=0 if fault == "days" else 100)
    assert not run.ok
    assert ("days" if fault == "days" else str(tmp_path)) in run.message
    assert {file: file.read_text() for file in tmp_path.iterdir()} == before


@pytest.mark.etcd(size=1, tls=True)
@pytest.mark.parametrize("transport", ["gateway", "grpc"])
def test_a_client_names_its_expired_ca_and_connects_with_the_extended_one(etcd_cluster, tmp_path, transport):
    path = write_expired(etcd_cluster.ca, tmp_path)
    files = etcd_cluster.client_certificates
    options = {
        "endpoints": [etcd_cluster.members[0].client_url],
        "ca_cert": str(path),
        "client_cert": str(files.client),
        "client_key": str(files.client_key),
        "transport": transport,
    }
    run = run_main("etcd_cluster_info", options)
    assert (run.error, str(path) in run.message, "rotate_certificates" in run.message) == ("tls_error", True, True)
    assert extend(path).changed
    assert run_main("etcd_cluster_info", options).ok
