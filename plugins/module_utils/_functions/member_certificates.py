# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Issues keys and certificates from the private CAs."""

from __future__ import annotations

import os
import typing as t
from types import MappingProxyType

from .._core.records.certificates import Issued
from .._core.tls.key_types import ECDSA
from .._operations.host.atomic import flush
from .._operations.tls.ca_key import UnusableKey
from .._operations.tls.issuing import Request, Signer
from .results import Failed, Outcome

if t.TYPE_CHECKING:
    from .._core.records.certificates import CertificateRequest

_MINUTES_PER_DAY = 24 * 60


class NewCertificates(Issued, Outcome):
    """A result that must not be shown, because it has private keys."""


def issue_certificates(
    certificates: t.Sequence[CertificateRequest],
    organization: str,
    days: int,
    minutes: int = 0,
    passphrase: str = "",
    ca_keys: t.Mapping[str, str] = MappingProxyType({}),
) -> NewCertificates:
    """Returns a new key and a certificate for each request, valid for `days` plus `minutes`. Writes no file.

    `ca_keys` has the text of CA keys by path, to use instead of their files.
    """
    lifetime = days + minutes / _MINUTES_PER_DAY
    try:
        issued = [
            _signer(request, ca_keys, passphrase).issue(_contents(request, organization), lifetime)
            for request in certificates
        ]
    except UnusableKey as problem:
        raise _failure(str(problem)) from problem
    except (OSError, ValueError) as error:
        next_step = "Check the CA's files, and the names for the certificate."
        raise _failure(f"Cannot issue a certificate: {error}. {next_step}") from error
    return {
        "changed": True,
        "private_keys": [key for key, _certificate in issued],
        "certificates": [certificate for _key, certificate in issued],
    }


def _signer(request: CertificateRequest, ca_keys: t.Mapping[str, str], passphrase: str) -> Signer:
    certificate_path = os.path.expanduser(request["ca_cert"])
    key_path = os.path.expanduser(request["ca_key"])
    # A killed run may not have flushed the CA, and hosts must not depend on one that can still be lost.
    flush(certificate_path, key_path)
    return Signer(certificate_path, key_path, ca_keys.get(request["ca_key"]), passphrase)


def _contents(request: CertificateRequest, organization: str) -> Request:
    return Request(
        organization,
        request["unit"],
        request.get("common_name", ""),
        request.get("names", ()),
        request["usages"],
        request.get("key_type", ECDSA),
    )


def _failure(message: str) -> Failed:
    """Returns a failure that repeats its message as a warning, which `no_log` on the task does not hide."""
    return Failed(message, warnings=[message])
