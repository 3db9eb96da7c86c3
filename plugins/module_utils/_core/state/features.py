# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The optional features of etcd on which a vulnerability can depend."""

from __future__ import annotations

import typing as t

AUTHENTICATION = "authentication"
TLS = "tls"
# A certificate revocation list, with separate ports for gRPC and HTTP.
SPLIT_PORT_CRL = "split_port_crl"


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
