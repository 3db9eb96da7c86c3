# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Inspects the certificate that is installed for a client."""

from __future__ import annotations

import typing as t

from ..._client.errors import EtcdError
from ..._core.config.client_config import CA_FILE, CERTIFICATE_FILE, KEY_FILE
from ..._core.tls.trust import Chain, is_trusted
from ..._formats.pki.x509 import Certificate, InvalidCertificate, read_certificates
from ..host.file_facts import CertificateSpec, certificate_due, signed, text_of
from ..tls.served_certificate import CertificateCheck, verify_certificates


def _read(text: str | None) -> t.Sequence[Certificate]:
    try:
        return read_certificates((text or "").encode("utf-8"))
    except InvalidCertificate:
        return ()


def _chain(text: str | None) -> Chain:
    return tuple(map(signed, _read(text)))


class Renewal(t.NamedTuple):
    """Why a certificate must be issued; empty if it need not. `can_wait`: the only reason is that it expires soon."""

    reason: str
    can_wait: bool = False


def renewal_of(directory: str, signing_ca: str, common_name: str | None, within_days: float, now: float) -> Renewal:
    """With `common_name` None, any name is accepted."""
    path = f"{directory}/{CERTIFICATE_FILE}"
    spec = CertificateSpec(renew_before_days=0, key=f"{directory}/{KEY_FILE}", ca=signing_ca)
    reason = certificate_due(path, spec, now)
    if reason:
        return Renewal(reason)
    if common_name not in (None, _read(text_of(path))[0].common_name):
        return Renewal("its common name has changed")
    reason = certificate_due(path, CertificateSpec(renew_before_days=within_days), now)
    return Renewal(reason, can_wait=bool(reason))


def would_lose_trust(directory: str, bundle: str) -> bool:
    """Whether the installed CA bundle verifies the certificate, and the new `bundle` does not."""
    chain, installed = (_chain(text_of(f"{directory}/{name}")) for name in (CERTIFICATE_FILE, CA_FILE))
    return bool(chain) and is_trusted(chain, installed) and not is_trusted(chain, _chain(bundle))


def handshake_problem(directory: str, urls: t.Sequence[str], timeout: float) -> str:
    """Why the client cannot connect to one of the URLs with its files; empty if it can connect to all."""
    certificate, key, ca_cert = (f"{directory}/{name}" for name in (CERTIFICATE_FILE, KEY_FILE, CA_FILE))
    try:
        verify_certificates([CertificateCheck(certificate, key, ca_cert, accepted_by=tuple(urls))], timeout, 0)
    except EtcdError as error:
        return error.message
    return ""
