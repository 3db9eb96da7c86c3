# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The arguments of the checks of certificates and of a new configuration."""

from __future__ import annotations

import typing as t


class _Pair(t.TypedDict):
    # The paths of the PEM files.
    certificate: str
    key: str


class _Requirements(t.TypedDict, total=False):
    names: list[str]
    # The default is both serverAuth and clientAuth.
    usages: list[str]
    # Whether the certificate must not have a common name.
    anonymous: bool


class CertificateOptions(_Pair, _Requirements):
    """A certificate with its key and CA bundle, and what it must be valid for."""

    ca_cert: str


class Handshake(_Pair, total=False):
    """A client certificate, and the client or peer URLs at which to try it."""

    # If set, each served certificate must be trusted by this bundle and valid for the URL's host.
    ca_cert: str
    # These must also serve the certificate.
    served_at: list[str]
    accepted_by: list[str]


class _HandshakeSettings(t.TypedDict, total=False):
    listen_urls: list[str]
    request_timeout: float
    wait_timeout: float


class HandshakeOptions(_HandshakeSettings):
    """The arguments of served_certificate.verify_served_certificates."""

    certificates: list[Handshake]


class PreflightOptions(t.TypedDict, total=False):
    """The arguments of member_preflight.preflight, except the staged files."""

    program: str
    user: str
    group: str
    environment: t.Mapping[str, object] | None
    settings_file: str
    client_cert: str
    client_key: str
    copy_tls_files: bool
    service: str
    unit: str
    wait_timeout: float
