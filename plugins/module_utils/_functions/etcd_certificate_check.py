# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_certificate_check: validates certificates and keys before etcd uses them."""

from __future__ import annotations

import time
import typing as t

from .._core.refusals.refusal import UNUSABLE_CERTIFICATE, Refusal
from .._core.tls.certificate_problems import CertificateUse
from .._operations.cluster.exceptions import Refused
from .._operations.tls.certificate_files import Reader, find_problems, read_unchanged
from .etcd_module import EtcdModule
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


def main() -> None:
    module = EtcdModule(
        argument_spec={
            "certificates": {"type": "list", "elements": "dict", "required": True, "options": CERTIFICATE},
        },
        supports_check_mode=True,
    )
    run_module(module, lambda: check_certificates(module.params))


def check_certificates(params: t.Mapping[str, t.Any]) -> Result:
    """Checks that the certificates are usable, and returns the module's result. Raises Refused with all problems."""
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
