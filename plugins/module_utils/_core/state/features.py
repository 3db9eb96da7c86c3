# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The optional features of etcd on which a vulnerability can depend."""

from __future__ import annotations

import typing as t

from ..config.environment import is_on

AUTHENTICATION = "authentication"
TLS = "tls"
# A certificate revocation list, with separate ports for gRPC and HTTP.
SPLIT_PORT_CRL = "split_port_crl"
# Authentication, and a common name in the certificate of the HTTP gateway.
NAMED_GATEWAY = "named_gateway"


def has_tls(urls: object) -> bool:
    """Returns whether any of the URLs uses TLS. `urls` is a list, or comma-separated text."""
    return "https://" in str(urls) or "unixs:" in str(urls)


def configured_features(settings: t.Mapping[str, object]) -> list[str] | None:
    """Returns the security features that a member's etcd flags enable, or None if the flags are unknown.

    The result never includes AUTHENTICATION, which no flag controls.
    """
    if not settings:
        return None
    features = []
    if any(has_tls(value) for flag, value in settings.items() if flag.startswith("listen-")):
        features.append(TLS)
    if settings.get("client-crl-file") and settings.get("listen-client-http-urls"):
        features.append(SPLIT_PORT_CRL)
    return features


def gateway_certificate(settings: t.Mapping[str, str]) -> str:
    """Returns the path of the certificate with which a member's HTTP gateway connects to the member itself.

    It is empty if there is no gateway, or if etcd takes no user from that certificate.
    """
    has_gateway = is_on(settings.get("enable-grpc-gateway", "true"))
    if has_gateway and is_on(settings.get("client-cert-auth", "")) and has_tls(settings.get("listen-client-urls")):
        return settings.get("client-cert-file") or settings.get("cert-file", "")
    return ""
