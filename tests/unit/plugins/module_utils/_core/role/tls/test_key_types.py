# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The role issues keys that the cipher suites allow."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run import pending
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.tls import certificates
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.renewal import (
    IssuedCertificate,
    Requirement,
    reason_to_renew,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.trust import CertificateIdentity

from tests.unit.plugins.module_utils._core.role.runs import Run

RSA, ECDSA = (f"TLS_ECDHE_{name}_WITH_AES_128_GCM_SHA256" for name in ("RSA", "ECDSA"))
TLS13 = "TLS_AES_128_GCM_SHA256"


def issued(context):
    return [one["key_type"] for one in certificates.certificate_requests(context, for_clients=False)]


@pytest.mark.parametrize("name", ["cipher-suites", "ETCD_CIPHER_SUITES"])
@pytest.mark.parametrize(
    ("suites", "required"),
    [(None, None), (TLS13, None), ([RSA, ECDSA], None), (f"{TLS13},{RSA}", "RSA"), ([RSA], "RSA"), (ECDSA, "ECDSA")],
)
def test_the_suites_restrict_the_server_and_peer_keys(name, suites, required):
    context = Run(settings={name: suites}).context()
    assert [one.get("key_type") for one in certificates.required_certificates(context)] == [required, required, None]
    assert issued(context) == [required or "ECDSA", required or "ECDSA", "ECDSA"]


@pytest.mark.parametrize(("required", "is_due"), [("", False), ("ECDSA", False), ("RSA", True)])
def test_another_key_type_is_renewed(required, is_due):
    certificate = IssuedCertificate(10**9, frozenset(), CertificateIdentity("", ""), key_type="ECDSA")
    assert bool(reason_to_renew(certificate, Requirement(key_type=required), 0)) is is_due


@pytest.mark.parametrize(
    ("old", "new", "keeps_settings", "key_type", "rolling"),
    [
        (None, RSA, False, "RSA", ["n1"]),
        (RSA, None, False, "RSA", ["n1"]),
        (RSA, ECDSA, True, "RSA", ["n1"]),
        (RSA, ECDSA, False, "ECDSA", []),
    ],
)
def test_a_running_member_gets_no_key_that_its_suites_exclude(old, new, keeps_settings, key_type, rolling):
    run = Run(settings={"cipher-suites": new})
    run.host()["changes"] = {"cipher-suites": [old, new]}
    run.certificates["rolling"] = ["n1"]
    run.certificates["hosts"][0]["renews"] = True
    context = run.context(certificates_only=keeps_settings)
    assert (issued(context)[0], pending.rolling_renewals(context)) == (key_type, rolling)
    assert pending.unused_tls_files(context) == []
