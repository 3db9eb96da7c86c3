# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates a certificate before etcd uses it. Each problem names the file, the finding and the requirement."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from .renewal import SECONDS_PER_DAY, IssuedCertificate, normalize_name
from .trust import is_trusted

SERVER_AUTH = "serverAuth"
CLIENT_AUTH = "clientAuth"
ANY_USAGE = "anyExtendedKeyUsage"


@dataclass(frozen=True)
class CertificateUse:
    """The paths of a certificate, its key and its CA bundle, with the required names and extended key usages.

    `is_anonymous` forbids a common name, which etcd treats as a user name while authentication is enabled.
    """

    certificate: str
    key: str
    ca_cert: str
    names: tuple[str, ...] = ()
    usages: tuple[str, ...] = (SERVER_AUTH, CLIENT_AUTH)
    is_anonymous: bool = False


def problems_of(
    use: CertificateUse, chain: t.Sequence[IssuedCertificate], cas: t.Sequence[IssuedCertificate], now: float
) -> tuple[str, ...]:
    """Returns every reason why etcd cannot use a certificate at the time `now` (seconds since the epoch).

    `chain` and `cas` are the contents of the certificate file and the CA bundle. Neither may be empty.
    """
    leaf = chain[0]
    return (
        *(f"{use.certificate} {problem}" for problem in _leaf_problems(use, leaf, now)),
        *_bundle_problems(use, cas),
        *_chain_problems(use, chain, cas, now),
    )


def _leaf_problems(use: CertificateUse, leaf: IssuedCertificate, now: float) -> t.Iterator[str]:
    """Yields the problems with a certificate's validity, names and usages, as phrases that follow its file name."""
    yield from _validity_problems(leaf, now)
    missing = sorted({name for name in map(normalize_name, use.names) if not covers(leaf.names, name)})
    if missing:
        yield (
            f"is not valid for {', '.join(missing)} (it covers {', '.join(sorted(leaf.names)) or 'nothing'}): it must "
            "cover every host in the member's URLs"
        )
    missing = [usage for usage in use.usages if not _allows_usage(leaf, usage)]
    if missing:
        allowed = ", ".join(sorted(leaf.usages or ())) or "neither serverAuth nor clientAuth"
        yield f"does not allow {' and '.join(missing)} (it allows {allowed}): etcd needs {' and '.join(use.usages)}"
    if use.is_anonymous and leaf.common_name:
        yield (
            f"has the common name {leaf.common_name}, which etcd treats as a user name while authentication is "
            "enabled: use a certificate without a common name"
        )


def _validity_problems(leaf: IssuedCertificate, now: float) -> t.Iterator[str]:
    if leaf.not_after <= now:
        yield f"expired {_days_text(now - leaf.not_after)} ago: renew it"
    elif leaf.not_before > now:
        yield (
            f"is not valid until {_days_text(leaf.not_before - now)} from now: check the system clock, or reissue it"
        )


def _days_text(seconds: float) -> str:
    days = int(seconds / SECONDS_PER_DAY)
    if days == 0:
        return "less than a day"
    if days == 1:
        return "1 day"
    return f"{days} days"


def covers(names: t.Collection[str], name: str) -> bool:
    """Returns whether a certificate with these names is valid for `name`. A wildcard matches only the first label."""
    return name in names or f"*.{name.partition('.')[2]}" in names


def _allows_usage(leaf: IssuedCertificate, usage: str) -> bool:
    return leaf.usages is None or bool(leaf.usages & {usage, ANY_USAGE})


def _bundle_problems(use: CertificateUse, cas: t.Sequence[IssuedCertificate]) -> t.Iterator[str]:
    for ca in cas:
        if not ca.is_ca:
            yield (
                f"{use.ca_cert} holds a certificate that is not a CA ({ca.common_name or 'without a common name'}): "
                "it must hold only CA certificates"
            )


def _chain_problems(
    use: CertificateUse, chain: t.Sequence[IssuedCertificate], cas: t.Sequence[IssuedCertificate], now: float
) -> t.Iterator[str]:
    """Yields a message unless the certificate chain leads to one of the CAs that is valid at the time `now`."""
    signers = [ca.signed for ca in cas]
    valid = [ca.signed for ca in cas if ca.not_before <= now < ca.not_after]
    links = tuple(link.signed for link in chain)
    if not is_trusted(links, signers):
        yield f"{use.certificate} was not signed by a CA in {use.ca_cert}: provide the matching CA bundle"
    elif not is_trusted(links, valid):
        yield f"{use.ca_cert} holds the CA that signed {use.certificate}, but that CA has expired or is not yet valid"
