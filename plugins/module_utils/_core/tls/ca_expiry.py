# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How an expired private CA affects a member.

An expired CA is extended with the same key, so the certificates that it signed stay valid in every stage of a rotation.
etcd reads CA bundles only at startup. A member that still has the expired copy rejects every new connection, including
those of a restarted member, so a rolling restart cannot deliver the extended CA.
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from .trust import BUNDLE_OF, Chain, TlsFiles, is_trusted


@dataclass(frozen=True)
class CaExpiry:
    """The files of a host that are unusable because a CA has expired.

    `bundles` hold only expired copies of the signing CA; replacing them requires a restart. `certificates` lead only to
    an expired CA. An expired CA that nothing depends on, such as the old CA late in a rotation, is in neither.
    """

    bundles: tuple[str, ...] = ()
    certificates: tuple[str, ...] = ()

    @property
    def affected_bundles(self) -> set[str]:
        """The file names of the CA bundles that have expired, or that verify a certificate only with an expired CA."""
        return {*self.bundles, *(BUNDLE_OF[file] for file in self.certificates)}


def has_expired(cas: Chain, now: float) -> bool:
    """Returns whether there are CAs, and all of them have expired."""
    return bool(cas) and all(ca.not_after <= now for ca in cas)


def ca_expiry_of(host: TlsFiles, reported: t.Container[str], signing: t.Mapping[str, Chain], now: float) -> CaExpiry:
    """Returns the host's CA bundles and certificates that are unusable because a CA has expired.

    `signing` has the signing CA of each bundle. `reported` are the bundles with an expired CA by the host's own clock.
    """
    bundles = []
    certificates = []
    for bundle, cas in host.bundles.items():
        # Both clocks must agree, because a wrong clock on one host must not restart the others.
        if bundle not in reported:
            continue
        signer_copies = tuple(ca for ca in cas if any(map(ca.is_same_ca, signing.get(bundle, ()))))
        if has_expired(signer_copies, now):
            bundles.append(bundle)
        for file, chain in host.certificates.items():
            if BUNDLE_OF[file] != bundle:
                continue
            issuers = tuple(ca for ca in cas if is_trusted(chain, [ca]))
            if has_expired(issuers, now):
                certificates.append(file)
    return CaExpiry(tuple(bundles), tuple(certificates))
