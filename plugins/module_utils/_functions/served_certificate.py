# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_served_certificate: verifies certificates with TLS handshakes."""

from __future__ import annotations

import typing as t

from .._operations.tls.served_certificate import CertificateCheck, verify_certificates
from .etcd_module import EtcdModule
from .results import Result, run_module

_CERTIFICATE = {
    "certificate": {"type": "path", "required": True},
    "key": {"type": "path", "required": True, "no_log": False},
    "ca_cert": {"type": "path"},
    "served_at": {"type": "list", "elements": "str", "default": []},
    "accepted_by": {"type": "list", "elements": "str", "default": []},
}
OPTIONS: dict[str, t.Any] = {
    "certificates": {"type": "list", "elements": "dict", "required": True, "options": _CERTIFICATE},
    "listen_urls": {"type": "list", "elements": "str", "default": []},
    "request_timeout": {"type": "float", "default": 5.0},
    "wait_timeout": {"type": "float", "default": 10.0},
}


def main() -> None:
    module = EtcdModule(argument_spec=OPTIONS, supports_check_mode=True)
    run_module(module, lambda: verify_served_certificates(module.params))


def verify_served_certificates(params: t.Mapping[str, t.Any]) -> Result:
    """Verifies the certificates that the URLs serve. Raises EtcdError, InvalidEndpoint."""
    checks = [
        CertificateCheck(
            certificate=options["certificate"],
            key=options["key"],
            ca_cert=options["ca_cert"] or "",
            served_at=tuple(options["served_at"]),
            accepted_by=tuple(options["accepted_by"]),
            listen_urls=tuple(params["listen_urls"]),
        )
        for options in params["certificates"]
    ]
    served = []
    for handshake in verify_certificates(checks, params["request_timeout"], params["wait_timeout"]):
        fingerprint = handshake.certificate.fingerprint if handshake.certificate else None
        served.append({"url": handshake.url, "fingerprint": fingerprint})
    return {"changed": False, "served": served}
