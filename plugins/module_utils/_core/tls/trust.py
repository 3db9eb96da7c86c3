# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that new certificates and CA bundles keep the members trusting each other, based on issuer fields.

A running member reloads its certificates for every connection, but reads its CA bundles only at startup (etcd
client/pkg/transport/listener.go). A new certificate must therefore come from a CA that every running member already
trusts, and a new bundle must contain the CAs of all certificates in use.
"""

from __future__ import annotations

import hashlib
import math
import typing as t
from dataclasses import dataclass, field

from ..refusals import refusal as codes
from ..refusals.refusal import Refusal


@dataclass(frozen=True)
class CertificateIdentity:
    """The identity of a certificate and of its issuer.

    `key` and `signing_key` are key identifiers, empty if absent. Names are compared verbatim.
    """

    subject: str
    issuer: str
    key: str = ""
    signing_key: str = ""
    declares_ca: bool = True
    fingerprint: str = field(default="", compare=False)
    public_key: str = field(default="", compare=False)
    not_after: float = field(default=math.inf, compare=False)

    def is_same_ca(self, other_ca: CertificateIdentity) -> bool:
        """Returns whether two CAs verify the same certificates, as a CA does before and after it is extended."""
        if self.fingerprint == other_ca.fingerprint:
            return True
        identifiers_agree = not (self.key and other_ca.key) or self.key == other_ca.key
        is_alike = (self.subject, self.declares_ca) == (other_ca.subject, other_ca.declares_ca)
        return self.has_key_of(other_ca) and is_alike and identifiers_agree

    def has_key_of(self, other_ca: CertificateIdentity) -> bool:
        return bool(self.public_key) and self.public_key == other_ca.public_key

    def is_signed_by(self, ca: CertificateIdentity) -> bool:
        """Returns whether `ca` has issued this certificate, judging by issuer fields and not by the signature.

        A self-signed certificate matches only itself.
        """
        # A leaf may have the subject of its CA, so equal names alone only identify a root.
        uses_own_key = self.signing_key == self.key if self.signing_key else self.declares_ca
        if self.subject == self.issuer and uses_own_key:
            return self == ca
        if self.issuer != ca.subject:
            return False
        return not (self.signing_key and ca.key) or self.signing_key == ca.key


# A certificate followed by its intermediates. A certificate that is not issued yet is represented by its signing CA.
Chain = t.Tuple[CertificateIdentity, ...]

# The CA bundle that verifies each of a host's certificates.
BUNDLE_OF: t.Mapping[str, str] = {"server.crt": "ca.crt", "client.crt": "ca.crt", "peer.crt": "peer-ca.crt"}

# The environment variable that identifies the CA bundles that a running member was started with.
TRUST_MARK = "QUORUM_ETCD_TRUST"
_MARK_LENGTH = 16


@dataclass(frozen=True)
class TlsFiles:
    """A host's existing certificates and CA bundles, by file name.

    `is_current` is false if the running member was started with different bundles.
    """

    name: str
    certificates: t.Mapping[str, Chain] = field(default_factory=dict)
    bundles: t.Mapping[str, Chain] = field(default_factory=dict)
    is_current: bool = True


def have_common_ca(cas: t.Iterable[CertificateIdentity], other_cas: t.Collection[CertificateIdentity]) -> bool:
    """Returns whether a CA is in both sets of certificates, even if its validity was extended in one of them."""
    return any(any(map(ca.is_same_ca, other_cas)) for ca in cas)


def is_trusted(chain: Chain, cas: t.Iterable[CertificateIdentity]) -> bool:
    """Returns whether a certificate leads to one of the CAs, directly or through the intermediates in its chain."""
    trusted = tuple(cas)
    certificate = chain[0]
    intermediates = list(chain[1:])
    while not any(certificate == ca or certificate.is_signed_by(ca) for ca in trusted):
        issuers = [intermediate for intermediate in intermediates if certificate.is_signed_by(intermediate)]
        if not issuers:
            return False
        certificate = issuers[0]
        intermediates.remove(certificate)
    return True


def check_mutual_trust(wanted: TlsFiles, hosts: t.Sequence[TlsFiles]) -> Refusal | None:
    """Refuses a host's `wanted` certificates and CA bundles if they are incompatible with the files on `hosts`."""
    installed = next((host for host in hosts if host.name == wanted.name), TlsFiles(wanted.name))
    new = {file: chain for file, chain in wanted.certificates.items() if installed.certificates.get(file) != chain}
    return (
        _refuse_mismatch(wanted)
        or _refuse_certificates(wanted.name, new, hosts)
        or _refuse_bundles(wanted, installed, hosts)
    )


def _refuse_mismatch(wanted: TlsFiles) -> Refusal | None:
    """Refuses a host's new certificate if the host's own new CA bundle does not verify it."""
    for file, chain in wanted.certificates.items():
        bundle = BUNDLE_OF[file]
        if bundle in wanted.bundles and not is_trusted(chain, wanted.bundles[bundle]):
            return _refuse_untrusted(
                f"the new {file} of {wanted.name} was not signed by a CA in its new {bundle}",
                "Provide a matching certificate and CA bundle.",
            )
    return None


def _refuse_certificates(name: str, new: t.Mapping[str, Chain], hosts: t.Sequence[TlsFiles]) -> Refusal | None:
    """Refuses the new certificates of the host `name` if a running member may not trust their issuer."""
    for file, chain in new.items():
        for host in hosts:
            if not _accepts_certificate(host, file, chain):
                return _refuse_untrusted(
                    f"{host.name} would not accept the new {file} of {name}: its running etcd may not trust the issuer",
                    f"First run with the old certificates and both the old and the new CA in {BUNDLE_OF[file]}, which "
                    "restarts the members. Then provide the new certificates.",
                )
    return None


def _accepts_certificate(host: TlsFiles, file: str, chain: Chain) -> bool:
    """Returns whether a running member trusts a certificate, through its bundle or because the issuer is in use."""
    bundle = BUNDLE_OF[file]
    if bundle not in host.bundles:
        return True
    if host.is_current and is_trusted(chain, host.bundles[bundle]):
        return True
    in_use = [own_chain[0] for own_file, own_chain in host.certificates.items() if BUNDLE_OF[own_file] == bundle]
    for certificate in in_use:
        has_same_issuer = (certificate.issuer, certificate.signing_key) == (chain[0].issuer, chain[0].signing_key)
        # A certificate that is not issued yet is represented by its signing CA.
        if has_same_issuer or certificate.is_signed_by(chain[0]):
            return True
    return False


def _refuse_bundles(wanted: TlsFiles, installed: TlsFiles, hosts: t.Sequence[TlsFiles]) -> Refusal | None:
    """Refuses to replace a CA bundle with one that lacks the CA of a certificate that any host uses."""
    for bundle, cas in wanted.bundles.items():
        if installed.bundles.get(bundle, cas) == cas:
            continue
        for host in hosts:
            for file, chain in host.certificates.items():
                if BUNDLE_OF[file] == bundle and not is_trusted(chain, cas):
                    return _refuse_untrusted(
                        f"the new {bundle} of {wanted.name} lacks the CA that signed {file} of {host.name}, "
                        "which is in use",
                        "Keep that CA in the bundle until every host has a certificate from another CA.",
                    )
    return None


def _refuse_untrusted(message: str, next_step: str) -> Refusal:
    return Refusal(codes.UNTRUSTED_CERTIFICATE, message, next_step)


def bundle_digest(bundles: t.Iterable[str]) -> str:
    """Returns a short digest of a member's CA bundles, which must be that for clients and then that for peers."""
    return hashlib.sha256("".join(bundles).encode()).hexdigest()[:_MARK_LENGTH]
