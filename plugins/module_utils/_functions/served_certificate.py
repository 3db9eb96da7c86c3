# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verifies with TLS handshakes that running members serve and accept certificates."""

from __future__ import annotations

import typing as t

from .._operations.tls.served_certificate import CertificateCheck, verify_certificates
from .results import Outcome

if t.TYPE_CHECKING:
    from .._core.records.checks import Handshake


def verify_served_certificates(
    *,
    certificates: t.Sequence[Handshake],
    listen_urls: t.Sequence[str] = (),
    request_timeout: float = 5.0,
    wait_timeout: float = 10.0,
) -> Outcome:
    """Verifies the certificates that the URLs serve and accept. Raises EtcdError, InvalidEndpoint.

    Handshakes are retried for `wait_timeout` seconds, because they can fail while files are being replaced. If a name
    resolves to a loopback address such as 127.0.1.1, the handshake goes to the IPv4 URL in `listen_urls` with its port.
    """
    checks = [CertificateCheck(**options, listen_urls=listen_urls) for options in certificates]
    verify_certificates(checks, request_timeout, wait_timeout)
    return {"changed": False}
