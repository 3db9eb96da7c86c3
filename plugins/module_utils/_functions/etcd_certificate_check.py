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
from .results import Outcome

if t.TYPE_CHECKING:
    from .._core.records.checks import CertificateOptions


def check_certificates(*, certificates: t.Sequence[CertificateOptions]) -> Outcome:
    """Checks that etcd can use the files as they are. Raises Refused with all problems."""
    check_files(certificates, read_unchanged)
    return {"changed": False}


def check_files(certificates: t.Iterable[CertificateOptions], read: Reader) -> None:
    """Checks each certificate against its key, CA, names and usages. Raises Refused with all problems."""
    uses = [
        CertificateUse(
            certificate=options["certificate"],
            key=options["key"],
            ca_cert=options["ca_cert"],
            names=tuple(name.strip("[]") for name in options.get("names", ())),
            usages=tuple(options.get("usages", ("serverAuth", "clientAuth"))),
            is_anonymous=options.get("anonymous", False),
        )
        for options in certificates
    ]
    problems = find_problems(uses, time.time(), read)
    if problems:
        raise Refused(
            Refusal(UNUSABLE_CERTIFICATE, "; ".join(problems), "Nothing uses these files yet. Correct them first.")
        )
