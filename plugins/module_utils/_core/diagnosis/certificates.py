# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Certificate files that etcd cannot use now, or soon."""

from __future__ import annotations

import math
import typing as t
from dataclasses import replace

from ..discovery.renewal import renewal_advice
from ..records.evidence import CertificateFile
from ..refusals import terms
from ..refusals.advice import Text, advise, in_order
from ..state.finding import Finding
from ..tls.expiry import Expiring, expiring_on, expiry_lines
from ..tls.renewal import SECONDS_PER_DAY
from .clocks import seconds_ahead
from .observation import MemberHost, Observation

_EXPIRED, _UNUSABLE, _CLOCK = "expired", "unusable", "clock"
# The code and the message of each kind of problem.
_FINDINGS = {
    _CLOCK: ("certificate_unusable", "The clock of {} is outside the validity period of a certificate."),
    _EXPIRED: ("certificate_expired", "A certificate on {} has expired."),
    _UNUSABLE: ("certificate_unusable", "A certificate on {} cannot be used."),
}
_CORRECT_CLOCKS = (
    "Correct the clocks of the hosts and the controller (timedatectl), and restart no member yet. If they are right, "
    "wait until the certificate is valid."
)


def _problem(seen: Observation, host: MemberHost, file: CertificateFile) -> tuple[str, str]:
    """Returns the kind of problem and the evidence. Both are empty for a usable file."""
    now = host.evidence["now"]
    is_past = file["not_after"] is not None and file["not_after"] <= now
    if is_past and not _is_valid_by_other_clocks(seen, host, file):
        return _EXPIRED, f"expired on {file['not_after']}"
    if file["problem"]:
        return _UNUSABLE, file["problem"]
    if is_past:
        return _CLOCK, f"valid until {file['not_after']}, but the clock has {now} and is ahead of the others"
    if file["not_before"] is not None and file["not_before"] > now:
        return _CLOCK, f"valid from {file['not_before']}, but the clock has {now}"
    return "", ""


def _is_valid_by_other_clocks(seen: Observation, host: MemberHost, file: CertificateFile) -> bool:
    lead = seconds_ahead(seen, host)
    return bool(lead) and file["expires_at"] > host.evidence["ended"] - lead


def _files(seen: Observation, kind: str) -> list[tuple[MemberHost, CertificateFile, str]]:
    return [
        (host, file, text)
        for host in seen.hosts
        if seen.member_of(host) or not seen.members
        for file in host.evidence["certificates"]
        for found, text in [_problem(seen, host, file)]
        if found == kind
    ]


def has_disputed_dates(seen: Observation) -> bool:
    """Returns whether a wrong clock makes a certificate unusable."""
    return bool(_files(seen, _CLOCK))


def unusable_certificates(seen: Observation) -> t.Iterator[Finding]:
    """One finding for all hosts, because one run repairs them."""
    for kind, (code, message) in _FINDINGS.items():
        files = _files(seen, kind)
        if files:
            names = list(dict.fromkeys(host.name for host, _file, _text in files))
            has_expired_ca = kind == _EXPIRED and any(file["ca"] for _host, file, _text in files)
            renewal = _renewal(seen, files[0][0], has_expired_ca)
            yield Finding(
                code,
                f"{message.format(', '.join(names))} Open connections keep working, but new ones fail.",
                _CORRECT_CLOCKS
                if kind == _CLOCK
                else in_order("Check the clocks, and restart no member yet.", renewal),
                names[0] if len(names) == 1 else "",
                tuple(f"{file['path']} on {host.host}: {text}" for host, file, text in files),
            )


def expiring_certificates(seen: Observation) -> t.Iterator[Finding]:
    expired = _files(seen, _EXPIRED)
    reported = {(host.name, file["path"].rpartition("/")[2]) for host, file, _text in expired}
    found = [one for one in _expiring(seen) if (one.host, one.file) not in reported]
    step = _renewal(seen, seen.hosts[0], any(one.is_ca for one in found)) if seen.hosts else ""
    return (Finding("certificate_expires", line, step) for line in expiry_lines(found))


def _expiring(seen: Observation) -> t.Iterator[Expiring]:
    """Corrects the days that a host has counted with a clock that is ahead."""
    leads = {host.name: seconds_ahead(seen, host) for host in seen.hosts}
    for result in seen.results:
        for expiring in expiring_on(result):
            lead = leads.get(expiring.host, 0)
            days = expiring.days + math.ceil(lead / SECONDS_PER_DAY)
            if not lead or days < seen.renew_before_days:
                yield replace(expiring, days=days)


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
