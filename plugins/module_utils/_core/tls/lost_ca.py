# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refuses a run if the hosts trust a CA that is not in the CA directory."""

from __future__ import annotations

import typing as t

from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import advise
from ..refusals.refusal import Refusal
from .ca_state import CA_SOURCE, CAS, CaState, Reader
from .certificate_plan import HostCertificates
from .trust import Chain, Signed


def refuse_lost_ca(ca: CaState, hosts: t.Sequence[HostCertificates], read: Reader) -> Refusal | None:
    """A run that is known to lack the keys needs no certificates either, but those that it has must match."""
    for host in hosts:
        for name in CAS:
            refusal = _refuse_bundle(ca, host, name, read)
            if refusal is not None:
                return refusal
    return None


def _refuse_bundle(ca: CaState, host: HostCertificates, name: str, read: Reader) -> Refusal | None:
    file = f"{name}.crt"
    if not host.files.get(file):
        return None
    trusted = read(host.name, file, host.files[file])
    if not trusted:
        return Refusal(
            codes.CA_LOST,
            f"{file} of {host.name} is damaged, so it is unknown which CA the member trusts",
            f"Copy {file} from another member, or from etcd_cluster_ca_dir, then run this again.",
        )

    def holds(place: str, text: str, matches: t.Callable[[Signed, Signed], bool]) -> bool:
        return bool(text) and any(matches(one, other) for one in read(place, file, text) for other in trusted)

    if not (ca.can_sign or ca.bundle(name)) or holds(CA_SOURCE, ca.bundle(name), Signed.is_same_ca):
        return None
    message = f"{host.name} trusts a CA ({file}) that is not among the private CAs of this cluster"
    if holds(CA_SOURCE, ca.bundle(name), Signed.has_key_of):
        return Refusal(
            codes.CA_LOST,
            message,
            f"{file} in etcd_cluster_ca_dir has the same key, but a different subject, key identifier or CA flag. "
            "Restore the previous certificate, and extend it with quorum.etcd.etcd_ca_extend.",
        )
    return Refusal(
        codes.CA_LOST,
        message,
        advise(
            "{} If the CAs are lost, set etcd_cluster_ca_dir to a new directory, and run {}.",
            how_to_locate(find_elsewhere(ca, trusted, read)),
            terms.REPLACE_CAS,
        ),
    )


def find_elsewhere(ca: CaState, trusted: Chain, read: Reader) -> str:
    """Another directory that has one of these CAs, or an empty string."""
    found = ((place, one) for place, text in ca.elsewhere.items() for one in read(place, "ca.crt", text))
    return next((place for place, one in found if any(map(one.is_same_ca, trusted))), "")


def how_to_locate(place: str) -> str:
    """Advice on locating the CA that the hosts trust."""
    if place:
        return f"It is in {place}. Move that directory to a persistent location, and set etcd_cluster_ca_dir to it."
    return (
        "Set etcd_cluster_ca_host and etcd_cluster_ca_dir to the location of the CAs or, if they are externally "
        "managed, etcd_cluster_certificates to given."
    )
