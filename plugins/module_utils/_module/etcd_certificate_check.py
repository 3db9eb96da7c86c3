# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_certificate_check: validates certificates and keys before etcd uses them."""

from __future__ import annotations

import time
import typing as t

from .._core.refusals.refusal import UNUSABLE_CERTIFICATE, Refusal
from .._core.tls.certificate_problems import CertificateUse
from .._core.tls.trust import BUNDLE_OF, Chain, TlsFiles, check_mutual_trust
from .._operations.cluster.exceptions import Refused
from .._operations.tls.certificate_files import Reader, find_problems, read_unchanged
from .etcd_certificate_plan import read_chain
from .etcd_module import DEPRECATED, EtcdModule, require_either
from .results import Result, run_module

CERTIFICATE: dict[str, t.Any] = {
    "certificate": {"type": "path", "required": True},
    "key": {"type": "path", "required": True, "no_log": False},
    "ca_cert": {"type": "path", "required": True},
    "names": {"type": "list", "elements": "str", "default": []},
    "usages": {
        "type": "list",
        "elements": "str",
        "choices": ["serverAuth", "clientAuth"],
        "default": ["serverAuth", "clientAuth"],
    },
    "anonymous": {"type": "bool", "default": False},
}


WANTED = {"name": {"type": "str", "required": True}, "files": {"type": "dict", "required": True}}
HOST = {**WANTED, "current": {"type": "bool", "default": True}}


def main() -> None:
    module = EtcdModule(
        argument_spec={
            "certificates": {"type": "list", "elements": "dict", "options": CERTIFICATE},
            "wanted": {"type": "dict", "options": WANTED, **DEPRECATED},
            "hosts": {"type": "list", "elements": "dict", "default": [], "options": HOST, **DEPRECATED},
        },
        mutually_exclusive=[("certificates", "wanted"), ("certificates", "hosts")],
        supports_check_mode=True,
    )
    require_either(module, "certificates", "wanted")
    run_module(module, lambda: check_certificates(module.params))


def check_certificates(params: t.Mapping[str, t.Any]) -> Result:
    """Checks that the certificates are usable, and returns the module's result. Raises Refused with all problems."""
    if params["wanted"] is not None:
        return _check_trust(params)
    check_files(params["certificates"], read_unchanged)
    return {"changed": False}


def check_files(certificates: t.Iterable[t.Mapping[str, t.Any]], read: Reader) -> None:
    """Checks each certificate against its key, CA, names and usages. Raises Refused with all problems."""
    uses = [
        CertificateUse(
            certificate=options["certificate"],
            key=options["key"],
            ca_cert=options["ca_cert"],
            names=tuple(name.strip("[]") for name in options["names"]),
            usages=tuple(options["usages"]),
            is_anonymous=options["anonymous"],
        )
        for options in certificates
    ]
    problems = find_problems(uses, time.time(), read)
    if problems:
        raise Refused(
            Refusal(UNUSABLE_CERTIFICATE, "; ".join(problems), "Nothing uses these files yet. Correct them first.")
        )


def _check_trust(params: t.Mapping[str, t.Any]) -> Result:
    """Checks that the hosts in the deprecated options `wanted` and `hosts` trust each other's certificates.

    Raises Refused, EtcdError.
    """
    refusal = check_mutual_trust(
        _parse_tls_files(params["wanted"]), [_parse_tls_files(host) for host in params["hosts"]]
    )
    if refusal is not None:
        raise Refused(refusal)
    return {"changed": False}


def _parse_tls_files(host: t.Mapping[str, t.Any]) -> TlsFiles:
    """Parses the texts of a host's certificates and CA bundles. Raises EtcdError."""

    def parse_chains(file_names: t.Container[str]) -> dict[str, Chain]:
        return {
            file: read_chain(host["name"], file, text)
            for file, text in host["files"].items()
            if text and file in file_names
        }

    certificates = parse_chains(BUNDLE_OF.keys())
    ca_bundles = parse_chains(BUNDLE_OF.values())
    return TlsFiles(host["name"], certificates, ca_bundles, host.get("current", True))
