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
from ..tls.expiry import ExpiringCertificate, expiring_on, expiry_lines
from ..tls.renewal import SECONDS_PER_DAY
from .clocks import seconds_ahead
from .observation import MemberHost, Observation

_EXPIRED = "expired"
_UNUSABLE = "unusable"
_CLOCK = "clock"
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


def _certificate_problem(observation: Observation, host: MemberHost, file: CertificateFile) -> tuple[str, str]:
    """Returns the kind of a certificate file's problem, and the evidence. Both are empty for a usable file."""
    now = host.evidence["now"]
    is_past = file["not_after"] is not None and file["not_after"] <= now
    if is_past and not _is_valid_by_other_clocks(observation, host, file):
        return _EXPIRED, f"expired on {file['not_after']}"
    if file["problem"]:
        return _UNUSABLE, file["problem"]
    if is_past:
        return _CLOCK, f"valid until {file['not_after']}, but the clock has {now} and is ahead of the others"
    if file["not_before"] is not None and file["not_before"] > now:
        return _CLOCK, f"valid from {file['not_before']}, but the clock has {now}"
    return "", ""


def _is_valid_by_other_clocks(observation: Observation, host: MemberHost, file: CertificateFile) -> bool:
    """Returns whether a certificate looks expired only because its host's clock is ahead of the others."""
    lead = seconds_ahead(observation, host)
    return bool(lead) and file["expires_at"] > host.evidence["ended"] - lead


def _files_with_problem(observation: Observation, kind: str) -> list[tuple[MemberHost, CertificateFile, str]]:
    """Returns the host, the file and the evidence for each member's certificate that has this kind of problem."""
    affected = []
    for host in observation.hosts:
        if observation.members and not observation.member_of(host):
            continue
        for file in host.evidence["certificates"]:
            problem, evidence = _certificate_problem(observation, host, file)
            if problem == kind:
                affected.append((host, file, evidence))
    return affected


def has_disputed_dates(observation: Observation) -> bool:
    """Returns whether a wrong clock makes a certificate unusable."""
    return bool(_files_with_problem(observation, _CLOCK))


def unusable_certificates(observation: Observation) -> t.Iterator[Finding]:
    """Yields a finding for each kind of certificate problem. Each covers all hosts, because one run repairs them."""
    for kind, (code, message) in _FINDINGS.items():
        files = _files_with_problem(observation, kind)
        if not files:
            continue
        hosts = [host for host, _file, _text in files]
        names = list(dict.fromkeys(host.name for host in hosts))
        step: Text = _CORRECT_CLOCKS
        if kind != _CLOCK:
            has_expired_ca = kind == _EXPIRED and any(file["ca"] for _host, file, _text in files)
            renewal = _renewal_step(observation, hosts[0], renews_ca=has_expired_ca)
            step = in_order("Check the clocks, and restart no member yet.", renewal)
        only_member = names[0] if len(names) == 1 else ""
        yield Finding(
            code,
            f"{message.format(', '.join(names))} Open connections keep working, but new ones fail.",
            step,
            member=only_member,
            evidence=tuple(f"{file['path']} on {host.host}: {text}" for host, file, text in files),
        )


def expiring_certificates(observation: Observation) -> t.Iterator[Finding]:
    """Returns findings for the certificates that expire soon, except those that are already reported as expired."""
    expired = _files_with_problem(observation, _EXPIRED)
    reported = {(host.name, file["path"].rpartition("/")[2]) for host, file, _text in expired}
    expiring = [
        certificate
        for certificate in _expiring_soon(observation)
        if (certificate.host, certificate.file) not in reported
    ]
    step: Text = ""
    if observation.hosts:
        has_expiring_ca = any(certificate.is_ca for certificate in expiring)
        step = _renewal_step(observation, observation.hosts[0], renews_ca=has_expiring_ca)
    return (Finding("certificate_expires", line, step) for line in expiry_lines(expiring))


def _expiring_soon(observation: Observation) -> t.Iterator[ExpiringCertificate]:
    """Yields the certificates that expire soon, with their remaining days corrected if their host's clock is ahead."""
    leads = {host.name: seconds_ahead(observation, host) for host in observation.hosts}
    for result in observation.results:
        for expiring in expiring_on(result):
            lead = leads.get(expiring.host, 0)
            days = expiring.days + math.ceil(lead / SECONDS_PER_DAY)
            if not lead or days < observation.renew_before_days:
                yield replace(expiring, days=days)


def _renewal_step(observation: Observation, host: MemberHost, renews_ca: bool) -> Text:
    """Returns the next step that renews the certificates, which depends on what has issued those of `host`."""
    prerequisite = ""
    if observation.unreachable:
        prerequisite = "Bring back the unreachable hosts, or take them out of the group."
    if host.instance:
        # Another tool has installed the members.
        instances = [peer.instance for peer in observation.hosts if peer.instance]
        return in_order(prerequisite, renewal_advice(instances, renews_ca))
    if host.certificates == "private_ca":
        playbook = "rotate_certificates" if renews_ca else "deploy"
        return in_order(prerequisite, advise("Run {}. {}", terms.playbook(playbook), terms.IF_CAS_ARE_LOST))
    if host.certificates == "given":
        return in_order(
            prerequisite, advise("Provide valid certificates in the inventory, and run {}.", terms.playbook("deploy"))
        )
    return "Renew the files with the tool that issued them."
