# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Assesses the hosts' certificates for a run that cannot sign with the private CAs that the hosts trust."""

from __future__ import annotations

import re
import typing as t

from ..refusals import refusal as codes
from ..refusals.refusal import Refusal
from ..state.quorum import Quorum
from .ca_state import CA_OF, CA_SOURCE, CAS, CaState, Reader
from .certificate_plan import HostCertificates, KeylessState
from .lost_ca import find_elsewhere
from .trust import BUNDLE_OF, CertificateIdentity, have_common_ca, is_trusted

_CERTIFICATE = re.compile("(?ms)^-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----")


def assess_without_keys(ca: CaState, hosts: t.Sequence[HostCertificates], read: Reader) -> KeylessState | Refusal:
    """Returns the CAs that all hosts trust, and which hosts need certificates, for a run without the CA keys.

    Refuses if the hosts do not trust each other's certificates, or have no CA in common.
    """
    refusal = _check_hosts_trust_each_other(hosts, read)
    if refusal:
        return refusal
    common = {name: _common_bundle(hosts, f"{name}.crt", read) for name in CAS}
    for name in CAS:
        if not common[name]:
            return _refuse_untrusted(f"the hosts have no common CA in {name}.crt", f"{name}.crt")
    members = [host for host in hosts if host.is_member]
    reasons = [(host.name, _reason_to_sign(host)) for host in hosts]
    return KeylessState(
        common_cas=common,
        unsigned={name: reason for name, reason in reasons if reason},
        cut_off=[host.name for host in members if _is_cut_off(host)],
        vacant=[host.name for host in hosts if _is_cut_off(host) and not host.is_member],
        is_serving=bool(members) and Quorum(len(members), sum(map(_is_serving, members))).holds,
        found_in=find_elsewhere(ca, read(CA_SOURCE, "ca.crt", common["ca"]), read),
    )


def _is_cut_off(host: HostCertificates) -> bool:
    """Returns whether a key or certificate of the host is missing, unusable, or signed by an expired CA."""
    return bool(host.missing or host.unusable or host.ca_expiry.certificates)


def _is_serving(host: HostCertificates) -> bool:
    """Returns whether the host's member runs with usable server and peer certificates."""
    broken = {file.partition(".")[0] for file in (*host.missing, *host.unusable, *host.ca_expiry.certificates)}
    # Only administrators use the host's client certificate.
    return host.is_running and broken <= {"client"}


def _reason_to_sign(host: HostCertificates) -> str:
    """Returns the first reason why the host needs a new certificate; empty if it needs none."""
    reasons = {**dict.fromkeys(host.ca_expiry.certificates, "its CA has expired"), **host.reasons}
    if reasons:
        first_file = next(iter(reasons))
        return f"{first_file}: {reasons[first_file]}"
    if host.missing:
        return "it has none"
    return ""


def _check_hosts_trust_each_other(hosts: t.Sequence[HostCertificates], read: Reader) -> Refusal | None:
    """Refuses unless each host's CA bundles verify the certificates of all hosts.

    The bundles may differ, as they do during a rotation.
    """
    for kind in CA_OF:
        file = f"{kind}.crt"
        bundle = BUNDLE_OF[file]
        chains = {host.name: read(host.name, file, host.files[file]) for host in hosts if host.files.get(file)}
        for host in hosts:
            bundle_text = host.files.get(bundle)
            if not bundle_text and host.name not in chains:
                continue
            trusted = read(host.name, bundle, bundle_text) if bundle_text else ()
            rejected = ", ".join(name for name, chain in chains.items() if not is_trusted(chain, trusted))
            if rejected:
                return _refuse_untrusted(
                    f"{bundle} of {host.name} lacks the CA that signed {file} of {rejected}", bundle
                )
    return None


def _refuse_untrusted(message: str, bundle: str) -> Refusal:
    """Returns the refusal for hosts whose copies of a CA bundle disagree, in a run that cannot sign certificates."""
    return Refusal(
        codes.UNTRUSTED_CERTIFICATE,
        f"{message}, and this run cannot sign",
        f"Take hosts that are not members out of the group. If {bundle} is wrong on a member, copy it from another "
        "one. If its certificates are wrong, move its pki directory away. Then run this again.",
    )


def _common_bundle(hosts: t.Sequence[HostCertificates], file: str, read: Reader) -> str:
    """Returns, as PEM text, the CAs that are in every host's copy of the bundle `file`, so that no host gains a CA."""
    bundles = [_cas_by_pem_block(host, file, read) for host in hosts if host.files.get(file)]
    candidates: list[tuple[str, CertificateIdentity]] = []
    for bundle in bundles:
        candidates.extend(bundle.items())
    # Of the copies of an extended CA, the one that expires last counts.
    candidates.sort(key=lambda candidate: -candidate[1].not_after)
    common: dict[str, CertificateIdentity] = {}
    for block, ca in candidates:
        is_on_all_hosts = all(have_common_ca([ca], bundle.values()) for bundle in bundles)
        if is_on_all_hosts and not have_common_ca([ca], common.values()):
            common[block] = ca
    return "".join(f"{block}\n" for block in common)


def _cas_by_pem_block(host: HostCertificates, file: str, read: Reader) -> dict[str, CertificateIdentity]:
    """Returns each parsed certificate in a host's CA bundle, by its PEM text."""
    cas = {}
    for block in _CERTIFICATE.findall(host.files[file]):
        for ca in read(host.name, file, block):
            cas[block] = ca
    return cas
