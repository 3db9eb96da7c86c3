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
from .trust import Chain, have_common_ca


def refuse_lost_ca(ca: CaState, hosts: t.Sequence[HostCertificates], read: Reader) -> Refusal | None:
    """Refuses if a host has a CA bundle that is damaged, or that has none of the cluster's private CAs."""
    for host in hosts:
        for name in CAS:
            refusal = _refuse_bundle(ca, host, name, read)
            if refusal is not None:
                return refusal
    return None


def _refuse_bundle(ca: CaState, host: HostCertificates, name: str, read: Reader) -> Refusal | None:
    """Refuses if the host's bundle for `name` (`ca` or `peer-ca`) is damaged, or has none of the private CAs."""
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

    private_bundle = ca.bundle(name)
    # A run that is known to lack the keys needs no CA certificates either, but those that it has must match.
    if not ca.can_sign and not private_bundle:
        return None
    private_cas = read(CA_SOURCE, file, private_bundle) if private_bundle else ()
    if have_common_ca(private_cas, trusted):
        return None
    message = f"{host.name} trusts a CA ({file}) that is not among the private CAs of this cluster"
    if _have_common_key(private_cas, trusted):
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


def _have_common_key(cas: Chain, other_cas: Chain) -> bool:
    """Returns whether a public key occurs in both sets of CA certificates."""
    return any(any(map(ca.has_key_of, other_cas)) for ca in cas)


def find_elsewhere(ca: CaState, trusted: Chain, read: Reader) -> str:
    """Returns a directory other than the configured one that has one of the `trusted` CAs; empty if none is known."""
    for directory, text in ca.elsewhere.items():
        if have_common_ca(read(directory, "ca.crt", text), trusted):
            return directory
    return ""


def how_to_locate(place: str) -> str:
    """Returns advice on pointing the role to the CA that the hosts trust. `place` is its directory, if known."""
    if place:
        return f"It is in {place}. Move that directory to a persistent location, and set etcd_cluster_ca_dir to it."
    return (
        "Set etcd_cluster_ca_host and etcd_cluster_ca_dir to the location of the CAs or, if they are externally "
        "managed, etcd_cluster_certificates to given."
    )
