# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Inspects the certificate that is installed for a client."""

from __future__ import annotations

import typing as t

from ..._client.errors import EtcdError
from ..._core.config.client_config import CA_FILE, CERTIFICATE_FILE, KEY_FILE
from ..._core.tls.trust import Chain, is_trusted
from ..host.file_facts import (
    CertificateSpec,
    parse_certificates,
    read_text_if_exists,
    to_signed,
    why_certificate_is_due,
)
from ..tls.served_certificate import CertificateCheck, verify_certificates


def _parse_chain(text: str | None) -> Chain:
    """Returns the identity and issuer of each certificate in PEM text; empty if the text is missing or invalid."""
    return tuple(map(to_signed, parse_certificates(text)))


class Renewal(t.NamedTuple):
    """The decision whether to issue a new certificate for a client.

    `reason` is empty if none is needed. `can_wait` means that the only reason is an approaching expiry.
    """

    reason: str
    can_wait: bool = False


def renewal_of(directory: str, signing_ca: str, common_name: str | None, within_days: float, now: float) -> Renewal:
    """Returns whether and why the client certificate in a directory must be issued again.

    `signing_ca` is the PEM of the CA that must have signed it. If `common_name` is None, any name is accepted.
    """
    path = f"{directory}/{CERTIFICATE_FILE}"
    spec = CertificateSpec(path, renew_before_days=0, key=f"{directory}/{KEY_FILE}", ca=signing_ca)
    reason = why_certificate_is_due(spec, now)
    if reason:
        return Renewal(reason)
    installed = parse_certificates(read_text_if_exists(path))[0]
    if common_name is not None and common_name != installed.common_name:
        return Renewal("its common name has changed")
    reason = why_certificate_is_due(CertificateSpec(path, renew_before_days=within_days), now)
    return Renewal(reason, can_wait=bool(reason))


def would_lose_trust(directory: str, bundle: str) -> bool:
    """Returns whether the CA bundle in a client's directory verifies its certificate, and the new `bundle` does not."""
    chain = _parse_chain(read_text_if_exists(f"{directory}/{CERTIFICATE_FILE}"))
    installed_cas = _parse_chain(read_text_if_exists(f"{directory}/{CA_FILE}"))
    return bool(chain) and is_trusted(chain, installed_cas) and not is_trusted(chain, _parse_chain(bundle))


def handshake_problem(directory: str, urls: t.Sequence[str], timeout: float) -> str:
    """Returns why a handshake with the TLS files in `directory` fails at one of the URLs; empty if all succeed."""
    certificate, key, ca_cert = (f"{directory}/{name}" for name in (CERTIFICATE_FILE, KEY_FILE, CA_FILE))
    try:
        verify_certificates([CertificateCheck(certificate, key, ca_cert, accepted_by=urls)], timeout, wait_timeout=0)
    except EtcdError as error:
        return error.message
    return ""
