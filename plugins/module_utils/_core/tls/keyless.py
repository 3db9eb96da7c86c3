# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the hosts' files show if a run cannot sign with the private CAs that they trust."""

from __future__ import annotations

import re
import typing as t

from ..refusals import refusal as codes
from ..refusals.refusal import Refusal
from ..state.quorum import Quorum
from .ca_state import CA_OF, CA_SOURCE, CAS, CaState, Reader
from .certificate_plan import HostCertificates, Keyless
from .lost_ca import find_elsewhere
from .trust import BUNDLE_OF, Signed, is_trusted

_CERTIFICATE = re.compile("(?ms)^-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----")


def assess(ca: CaState, hosts: t.Sequence[HostCertificates], read: Reader) -> Keyless | Refusal:
    refusal = next(_disagreements(hosts, read), None)
    if refusal:
        return refusal
    common = {name: _common_bundle(hosts, f"{name}.crt", read) for name in CAS}
    for name in (name for name in CAS if not common[name]):
        return _disagreement(f"the hosts have no common CA in {name}.crt", f"{name}.crt")
    members = [host for host in hosts if host.is_member]
    return Keyless(
        common_cas=common,
        unsigned={host.name: reason for host in hosts for reason in [_reason_to_sign(host)] if reason},
        cut_off=[host.name for host in members if _is_cut_off(host)],
        vacant=[host.name for host in hosts if _is_cut_off(host) and not host.is_member],
        is_serving=bool(members) and Quorum(len(members), sum(map(_is_serving, members))).holds,
        found_in=find_elsewhere(ca, read(CA_SOURCE, "ca.crt", common["ca"]), read),
    )


def _is_cut_off(host: HostCertificates) -> bool:
    return bool(host.missing or host.unusable or host.ca_expiry.certificates)


def _is_serving(host: HostCertificates) -> bool:
    """Only administrators use the host's client certificate."""
    broken = {file.partition(".")[0] for file in (*host.missing, *host.unusable, *host.ca_expiry.certificates)}
    return host.is_running and broken <= {"client"}


def _reason_to_sign(host: HostCertificates) -> str:
    reasons = {**dict.fromkeys(host.ca_expiry.certificates, "its CA has expired"), **host.reasons}
    return next((f"{file}: {why}" for file, why in reasons.items()), "it has none" if host.missing else "")


def _disagreements(hosts: t.Sequence[HostCertificates], read: Reader) -> t.Iterator[Refusal]:
    """The bundles may differ, as they do during a rotation, but each must verify the certificates of all hosts."""
    for file in (f"{kind}.crt" for kind in CA_OF):
        bundle = BUNDLE_OF[file]
        chains = {host.name: read(host.name, file, host.files[file]) for host in hosts if host.files.get(file)}
        for host in (host for host in hosts if host.name in chains or host.files.get(bundle)):
            trusted = read(host.name, bundle, host.files[bundle]) if host.files.get(bundle) else ()
            rejected = ", ".join(name for name, chain in chains.items() if not is_trusted(chain, trusted))
            if rejected:
                yield _disagreement(f"{bundle} of {host.name} lacks the CA that signed {file} of {rejected}", bundle)


def _disagreement(message: str, bundle: str) -> Refusal:
    return Refusal(
        codes.UNTRUSTED_CERTIFICATE,
        f"{message}, and this run cannot sign",
        f"Take hosts that are not members out of the group. If {bundle} is wrong on a member, copy it from another "
        "one. If its certificates are wrong, move its pki directory away. Then run this again.",
    )


def _common_bundle(hosts: t.Sequence[HostCertificates], file: str, read: Reader) -> str:
    """No host gains a CA from another one. Of the copies of an extended CA, the one that expires last counts."""
    bundles = [
        {block: one for block in _CERTIFICATE.findall(host.files[file]) for one in read(host.name, file, block)}
        for host in hosts
        if host.files.get(file)
    ]
    common: dict[str, Signed] = {}
    for block, one in sorted((item for cas in bundles for item in cas.items()), key=lambda item: -item[1].not_after):
        is_common = all(any(map(one.is_same_ca, cas.values())) for cas in bundles)
        if is_common and not any(map(one.is_same_ca, common.values())):
            common[block] = one
    return "".join(f"{block}\n" for block in common)
