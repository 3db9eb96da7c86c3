# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turns what a cluster and its hosts have reported into findings, with causes before their symptoms."""

from __future__ import annotations

import typing as t

from ..health import disks
from ..health.causes import causes_first, is_explained
from ..health.consistency import DIFFERS
from ..health.job_findings import job_findings
from ..refusals import refusal as codes
from ..state.finding import FAILURE, Finding
from ..state.model import STALLING_DISKS
from . import clocks, membership, network, repairs, symptoms
from .certificates import expiring_certificates, has_disputed_dates, unusable_certificates
from .copies import uncompared_members
from .disputed_votes import disputed_votes
from .known_faults import known_faults
from .members import member_findings
from .observation import Observation
from .offers import is_waiting, without_refused
from .roster import Roster
from .stored_data import MOVED

# The findings that a member can have while it runs, and is unhealthy for another reason.
_LATENT = ("member_crashing", "out_of_memory", "disk_full", "unit_masked", *MOVED)


class Diagnosis(t.NamedTuple):
    """The problems of a cluster and its hosts.

    `findings` begins with the one to resolve first. `causes` are the faults on the hosts that stop members.
    """

    findings: tuple[Finding, ...]
    causes: tuple[Finding, ...]


def diagnose(observation: Observation) -> Diagnosis:
    """Returns the problems that an observation of a cluster and its hosts shows, in the order of their repair."""
    of_members, roster = member_findings(observation)
    of_hosts = list(_host_findings(roster, of_members))
    causes = [finding for finding in of_hosts if _is_cause(observation, finding)]
    findings = _merge_findings(roster, of_hosts, causes)
    # Any other failure already explains why the cluster differs from its inventory group.
    if all(finding.severity != FAILURE for finding in findings):
        findings += membership.blocked_membership(roster)
    findings += disputed_votes(roster)
    findings += _other_findings(observation, findings, causes)
    distinct = list(dict.fromkeys(findings))
    ordered = _in_repair_order(observation, symptoms.with_split_as_cause(distinct, observation.context))
    cause_keys = {(cause.code, cause.member) for cause in causes}
    ordered_causes = tuple(finding for finding in ordered if (finding.code, finding.member) in cause_keys)
    return Diagnosis(tuple(ordered), ordered_causes)


def _is_cause(observation: Observation, finding: Finding) -> bool:
    """Returns whether a host's finding is a failure that keeps a member from working now."""
    running = [host.name for host in observation.hosts if host.is_running and not host.evidence["exit_reason"]]
    return finding.severity == FAILURE and not (finding.code in _LATENT and finding.member in running)


def _merge_findings(roster: Roster, of_hosts: t.Sequence[Finding], host_causes: t.Sequence[Finding]) -> list[Finding]:
    """Merges the hosts' findings with those about the cluster and its identity, and links causes to their symptoms."""
    observation = roster.seen
    reported = [*symptoms.reported_findings(observation), *membership.inventory_differences(roster)]
    hostless = list(membership.hostless_members(roster, reported))
    causes = [*host_causes, *hostless]
    specific = []
    for finding in (*of_hosts, *hostless):
        if finding in causes:
            specific.append(symptoms.with_symptoms(roster, finding, causes))
        else:
            specific.append(finding)
    of_cluster = [
        symptoms.with_host_evidence(roster, finding, has_causes=bool(causes))
        for finding in reported
        if not _is_superseded(observation, finding, causes)
    ]
    if not observation.hosts:
        # Without evidence, nothing is known to be a cause.
        return [*observation.identity, *of_cluster, *specific]
    return [*observation.identity, *specific, *of_cluster]


def _is_superseded(observation: Observation, reported: Finding, causes: t.Sequence[Finding]) -> bool:
    """Returns whether a finding that the cluster has reported is replaced by better evidence from the hosts."""
    # Each inspected host has tested the peer URLs of the others itself.
    if reported.code == "links_unverified":
        return bool(observation.hosts) and not observation.unseen
    # The files may show that another member is the wrong one.
    if any(
        cause.code == reported.code and (cause.member == reported.member or cause.code == DIFFERS) for cause in causes
    ):
        return True
    return any(finding.code == reported.code for finding in observation.identity)


def _in_repair_order(observation: Observation, findings: t.Sequence[Finding]) -> list[Finding]:
    """Returns the findings to report, beginning with those whose next step can be taken now.

    A symptom of another failure is omitted, unless it states the effect on the cluster.
    """
    failures = [finding for finding in findings if finding.severity == FAILURE]
    shown = [finding for finding in findings if finding.code in symptoms.EFFECTS or not is_explained(finding, failures)]
    explained = [finding for finding in shown if is_explained(finding, shown)]
    unexplained = [finding for finding in shown if finding not in explained]
    checked = without_refused(unexplained, observation.objections, observation.context)
    ready_first = sorted(checked, key=lambda finding: is_waiting(finding, observation.context))
    return causes_first([*ready_first, *explained])


def _other_findings(
    observation: Observation, earlier: t.Sequence[Finding], causes: t.Sequence[Finding]
) -> list[Finding]:
    """Returns the findings about TLS, disks, jobs, backups, clients and versions that the `earlier` findings lack."""
    findings: list[Finding] = []
    if not any(cause.code in symptoms.BETWEEN_HOSTS for cause in causes):
        findings += _handshake_findings(observation)
    reported_as_slow = [finding.member for finding in earlier if finding.code == "slow_disk"]
    findings += _slow_disk_findings(observation, reported_as_slow, has_causes=bool(causes))
    findings += expiring_certificates(observation)
    findings += job_findings(observation.results, observation.backups)
    has_expired = any(cause.code == "certificate_expired" for cause in causes) or has_disputed_dates(observation)
    # A cause has a longer next step.
    reported = {(cause.code, cause.message) for cause in causes}
    others = [finding for finding in observation.others if (finding.code, finding.message) not in reported]
    findings += (finding for finding in others if not (has_expired and finding.code == "client_certificate_missing"))
    findings += uncompared_members(observation)
    findings += known_faults(observation)
    return findings


def _uninspected_host_findings(roster: Roster) -> t.Iterator[Finding]:
    """Yields findings for the hosts that are unreachable, failed their inspection, or are excluded from the run."""
    observation = roster.seen
    for host, name in observation.unreachable.items():
        step = repairs.unreachable_host_step(roster, host) if name else ""
        yield Finding("host_unreachable", f"The host {host} cannot be reached.", step, name)
    for host, (name, error, refusal) in observation.failed.items():
        if refusal and refusal.code in (codes.DISK_ERROR, codes.DISK_READ_ONLY):
            yield Finding(refusal.code, f"On {host}, {refusal.message}.", refusal.next_step, name)
            continue
        step = f"Check that Ansible can run Python as root on {host}. Run this again with -vvv to see the failed call."
        yield Finding("inspection_failed", f"The host {host} could not be inspected.", step, name, (error,))
    if observation.skipped:
        message = f"This run excludes {', '.join(observation.skipped)}, and has inspected only the other hosts."
        yield Finding("host_not_inspected", message, "To diagnose the whole cluster, run this on the whole group.")


def _host_findings(roster: Roster, of_members: t.Sequence[Finding]) -> t.Iterator[Finding]:
    """Yields the problems that the hosts show: with access, certificates, their members, the network and clocks."""
    observation = roster.seen
    yield from _uninspected_host_findings(roster)
    # A plaintext member has no certificates, and cannot be queried with the inventory's URLs.
    plaintext = [
        finding
        for finding in observation.others
        if finding.code == "tls_disabled" and "members" not in observation.cluster
    ]
    certificates = plaintext or list(unusable_certificates(observation))
    shared = [*certificates, *network.unresolved_names(observation)]
    yield from shared
    # The files and the probes say more than etcd's log.
    shared_codes = [finding.code for finding in shared]
    yield from (finding for finding in of_members if finding.code not in shared_codes)
    down = [host.name for host in (*roster.lost, *roster.blocked, *roster.removed) if not observation.responds(host)]
    yield from network.blocked_ports(observation, down)
    if not certificates:
        yield from network.failed_handshakes(observation, down)
    yield from clocks.clock_skew(observation)


def _slow_disk_findings(
    observation: Observation, already_reported: t.Container[str], has_causes: bool
) -> t.Iterator[Finding]:
    """Yields a finding for each member whose disk was seen to stall, or that has logged a slow sync.

    This works even if the disks keep a login from succeeding, so that the cluster has no findings of its own.
    """
    stalling = observation.cluster.get(STALLING_DISKS, {})
    login_symptoms = () if has_causes else symptoms.of_slow_login(observation)
    for host in observation.hosts:
        slow_syncs = tuple(line for line in host.evidence["complaints"] if "slow fdatasync" in line)
        member = observation.member_of(host)
        if member and member["id"] in stalling:
            yield disks.slow_disk_finding(host.name, stalling[member["id"]], login_symptoms)
        elif slow_syncs and host.name not in already_reported:
            message = f"A recent write to the WAL of {host.name} took over a second."
            # This disk may have recovered, so it explains the login only if no disk was seen to stall.
            explains = () if stalling else login_symptoms
            yield Finding("slow_disk", message, disks.slow_disk_remedy(host.name), host.name, slow_syncs, explains)


def _handshake_findings(observation: Observation) -> t.Iterator[Finding]:
    """Yields a finding for each TLS handshake of served_certificate that has failed."""
    step = network.TLS_STEP if observation.hosts else ""
    for handshake in observation.handshakes:
        if "error" in handshake:
            yield Finding("tls_error", f"{handshake['error']['message']}.", step)
