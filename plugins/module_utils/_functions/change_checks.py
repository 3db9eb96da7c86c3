# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The certificate, preflight and TLS handshake checks that member_change runs while it holds the lock of a change.

The imports are local, because most calls request no check.
"""

from __future__ import annotations

import typing as t

if t.TYPE_CHECKING:
    from .._core.records.checks import CertificateOptions, HandshakeOptions, PreflightOptions


def check_certificates(certificates: t.Iterable[CertificateOptions], staged: t.Mapping[str, str]) -> None:
    """Raises Refused if a certificate is unusable. `staged` maps paths to the new files to check in their place."""
    from . import etcd_certificate_check  # pylint: disable=import-outside-toplevel

    replaced = [options.copy() for options in certificates]
    for options in replaced:
        for name in ("certificate", "key", "ca_cert"):
            options[name] = staged.get(options[name], options[name])
    etcd_certificate_check.check_certificates(certificates=replaced)


def run_preflight(options: PreflightOptions, staged: t.Mapping[str, str]) -> list[str]:
    """Runs the checks of member_preflight with the staged files, and returns their warnings. Raises EtcdError."""
    from .member_preflight import preflight  # pylint: disable=import-outside-toplevel

    return preflight(**options, staged=staged)["warnings"]


def verify_handshakes(options: HandshakeOptions) -> None:
    """Verifies certificates over TLS. Raises EtcdError, InvalidEndpoint."""
    from .served_certificate import verify_served_certificates  # pylint: disable=import-outside-toplevel

    verify_served_certificates(**options)
