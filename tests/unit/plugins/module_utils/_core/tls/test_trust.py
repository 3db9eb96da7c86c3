# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Trust between members during certificate and CA changes."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.tls.trust import (
    CertificateIdentity,
    TlsFiles,
    check_mutual_trust,
    is_trusted,
)

OLD = CertificateIdentity("etcd ca", "etcd ca", key="old")
NEW = CertificateIdentity("etcd ca", "etcd ca", key="new")
BETWEEN = CertificateIdentity("between", "etcd ca", key="between", signing_key="old")


def leaf(ca: CertificateIdentity, name: str = "leaf") -> tuple[CertificateIdentity, ...]:
    return (CertificateIdentity(name, ca.subject, key=f"{name} of {ca.key}", signing_key=ca.key),)


def tls_files(
    name: str, signer: CertificateIdentity, *trusted: CertificateIdentity, is_current: bool = True
) -> TlsFiles:
    """A host whose certificates all come from one CA."""
    return TlsFiles(
        name,
        {file: leaf(signer, f"{file} {name}") for file in ("server.crt", "client.crt", "peer.crt")},
        {"ca.crt": trusted, "peer-ca.crt": trusted},
        is_current,
    )


def message(wanted: TlsFiles, *hosts: TlsFiles) -> str:
    refusal = check_mutual_trust(wanted, hosts)
    return refusal.message if refusal else ""


@pytest.mark.parametrize(
    ("chain", "trusted", "verdict"),
    [
        (leaf(OLD), [OLD], True),
        (leaf(OLD), [NEW], False),
        (leaf(OLD), [NEW, OLD], True),
        (leaf(BETWEEN), [OLD], False),
        ((*leaf(BETWEEN), BETWEEN), [OLD], True),
        ((*leaf(BETWEEN), BETWEEN), [NEW], False),
        (leaf(BETWEEN), [BETWEEN], True),
        # Without a key identifier, names are compared.
        ((CertificateIdentity("leaf", "etcd ca"),), [NEW], True),
        ((CertificateIdentity("leaf", "another"),), [OLD, NEW], False),
        # A certificate that is not issued yet is represented by its signer.
        ((OLD,), [OLD], True),
        ((NEW,), [OLD], False),
        # A leaf may have the subject of its CA, unless its key identifiers say that it signed itself.
        ((CertificateIdentity("etcd ca", "etcd ca", declares_ca=False),), [OLD], True),
        ((CertificateIdentity("etcd ca", "etcd ca", "own", "own", declares_ca=False),), [OLD], False),
        # A cyclic chain terminates.
        ((CertificateIdentity("a", "b"), CertificateIdentity("b", "a"), CertificateIdentity("a", "b")), [OLD], False),
    ],
)
def test_a_chain_is_trusted_where_it_leads_to_a_ca(chain, trusted, verdict):
    assert is_trusted(chain, trusted) is verdict


WAY = [("old", OLD, (OLD,)), ("bundle", OLD, (OLD, NEW)), ("leaves", NEW, (OLD, NEW)), ("new", NEW, (NEW,))]


@pytest.mark.parametrize("step", [1, 2, 3])
@pytest.mark.parametrize("done", [0, 1, 2])
def test_staged_rotation_preserves_trust_at_every_step(step, done):
    """Trust both CAs, renew the certificates, then drop the old CA, one host at a time."""
    (_, *before), (_, *after) = WAY[step - 1], WAY[step]
    hosts = [
        tls_files(f"n{number}", after[0] if number < done else before[0], *(after[1] if number < done else before[1]))
        for number in range(3)
    ]
    assert message(tls_files("n2", after[0], *after[1]), *hosts) == ""


@pytest.mark.parametrize(
    ("wanted", "words"),
    [
        (tls_files("n1", NEW, NEW), "n1 would not accept the new server.crt of n1"),
        (tls_files("n1", NEW, OLD, NEW), "n1 would not accept the new server.crt of n1"),
        (tls_files("n1", OLD, NEW), "the new server.crt of n1 was not signed by a CA in its new ca.crt"),
    ],
)
def test_skipped_step_is_refused(wanted, words):
    hosts = [tls_files("n1", OLD, OLD), tls_files("n2", OLD, OLD)]
    assert words in message(wanted, *hosts)


def test_a_ca_that_another_host_still_needs_is_not_dropped():
    hosts = [tls_files("n1", NEW, OLD, NEW), tls_files("n2", OLD, OLD, NEW)]
    assert (
        message(tls_files("n1", NEW, NEW), *hosts)
        == "the new ca.crt of n1 lacks the CA that signed server.crt of n2, which is in use"
    )


def test_a_new_certificate_waits_for_the_last_member_to_trust_its_ca():
    hosts = [tls_files("n1", OLD, OLD, NEW), tls_files("n2", OLD, OLD)]
    assert "n2 would not accept" in message(tls_files("n1", NEW, OLD, NEW), *hosts)


def test_member_trusts_only_issuers_in_use_until_restarted():
    """Its bundle already contains the new CA, but its process may not have loaded it."""
    hosts = [tls_files("n1", OLD, OLD, NEW), tls_files("n2", OLD, OLD, NEW, is_current=False)]
    assert "n2 would not accept" in message(tls_files("n1", NEW, OLD, NEW), *hosts)
    renewed = TlsFiles("n1", {"server.crt": leaf(OLD, "renewed")}, {"ca.crt": (OLD, NEW)})
    assert message(renewed, *hosts) == ""
    assert message(TlsFiles("n1", {"server.crt": (OLD,)}), *hosts) == ""


def test_peer_certificates_use_the_peer_ca():
    other = CertificateIdentity("peers", "peers", key="peers")
    host = TlsFiles(
        "n1", {"server.crt": leaf(OLD), "peer.crt": leaf(other)}, {"ca.crt": (OLD,), "peer-ca.crt": (other,)}
    )
    assert message(TlsFiles("n1", {"peer.crt": leaf(other, "renewed")}), host) == ""
    assert "n1 would not accept the new peer.crt of n1" in message(
        TlsFiles("n1", {"peer.crt": leaf(OLD, "renewed")}), host
    )


def test_host_without_certificates_is_skipped():
    assert message(tls_files("n1", NEW, NEW), TlsFiles("n1"), TlsFiles("n2")) == ""
    assert "was not signed by" in message(tls_files("n1", OLD, NEW), TlsFiles("n1"))


def test_unchanged_files_are_not_checked():
    """An untrusted certificate that is already installed does not block the run."""
    odd = tls_files("n1", NEW, OLD)
    assert message(TlsFiles("n1", {}, {"ca.crt": (OLD,)}), odd) == ""
