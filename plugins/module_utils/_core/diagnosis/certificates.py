# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Certificate files that etcd cannot use now, or soon."""

from __future__ import annotations

import typing as t

from ..discovery.renewal import renewal_advice
from ..records.evidence import CertificateFile
from ..refusals import terms
from ..refusals.advice import Text, advise, in_order
from ..state.finding import Finding
from ..tls.expiry import expiring_on, expiry_lines
from .observation import MemberHost, Observation

_MESSAGES = {
    "certificate_expired": "A certificate on {} has expired. Open connections keep working, but new ones fail.",
    "certificate_unusable": "A certificate on {} cannot be used. Open connections keep working, but new ones fail.",
}


def _problem(file: CertificateFile, now: str) -> tuple[str, str]:
    """The code and the evidence. Both are empty for a usable file."""
    if file["not_after"] is not None and file["not_after"] <= now:
        return "certificate_expired", f"expired on {file['not_after']}"
    if file["not_before"] is not None and file["not_before"] > now:
        return "certificate_unusable", f"valid from {file['not_before']}, but the clock has {now}"
    return "certificate_unusable" if file["problem"] else "", file["problem"]


def _files(seen: Observation, code: str) -> list[tuple[MemberHost, CertificateFile, str]]:
    return [
        (host, file, text)
        for host in seen.hosts
        if seen.member_of(host) or not seen.members
        for file in host.evidence["certificates"]
        for found, text in [_problem(file, host.evidence["now"])]
        if found == code
    ]


def unusable_certificates(seen: Observation) -> t.Iterator[Finding]:
    """One finding for all hosts, because one run repairs them."""
    for code, message in _MESSAGES.items():
        files = _files(seen, code)
        if files:
            names = list(dict.fromkeys(host.name for host, _file, _text in files))
            has_expired_ca = code == "certificate_expired" and any(file["ca"] for _host, file, _text in files)
            yield Finding(
                code,
                message.format(", ".join(names)),
                in_order("Check the clocks, and restart no member yet.", _renewal(seen, files[0][0], has_expired_ca)),
                names[0] if len(names) == 1 else "",
                tuple(f"{file['path']} on {host.host}: {text}" for host, file, text in files),
            )


def expiring_certificates(seen: Observation) -> t.Iterator[Finding]:
    expired = _files(seen, "certificate_expired")
    reported = {(host.name, file["path"].rpartition("/")[2]) for host, file, _text in expired}
    found = [one for result in seen.results for one in expiring_on(result) if (one.host, one.file) not in reported]
    step = _renewal(seen, seen.hosts[0], any(one.is_ca for one in found)) if seen.hosts else ""
    return (Finding("certificate_expires", line, step) for line in expiry_lines(found))


def _renewal(seen: Observation, host: MemberHost, of_ca: bool) -> Text:
    first = "Bring back the unreachable hosts, or take them out of the group." if seen.unreachable else ""
    if host.instance:
        return in_order(first, renewal_advice([one.instance for one in seen.hosts if one.instance], of_ca))
    if host.certificates == "private_ca":
        playbook = "rotate_certificates" if of_ca else "deploy"
        return in_order(first, advise("Run {}. {}", terms.playbook(playbook), terms.IF_CAS_ARE_LOST))
    if host.certificates == "given":
        return in_order(
            first, advise("Provide valid certificates in the inventory, and run {}.", terms.playbook("deploy"))
        )
    return "Renew the files with the tool that issued them."
