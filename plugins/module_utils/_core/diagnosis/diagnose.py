# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The diagnosis: from an observation to findings, with causes before their symptoms."""

from __future__ import annotations

import typing as t

from ..backup.backups import backup_findings
from ..health import disks
from ..health.causes import causes_first, is_explained
from ..health.consistency import DIFFERS
from ..health.job_findings import job_concerns
from ..state.finding import FAILURE, Finding
from ..state.model import STALLING_DISKS
from . import clocks, membership, network, repairs, symptoms
from .certificates import expiring_certificates, has_disputed_dates, unusable_certificates
from .disputed_votes import disputed_votes
from .known_faults import known_faults
from .members import member_findings
from .observation import Observation
from .offers import is_waiting, without_refused
from .roster import Roster
from .stored_data import MOVED

# A member can have these while it runs, and be unhealthy for another reason.
_LATENT = ("member_crashing", "out_of_memory", "disk_full", "unit_masked", *MOVED)


class Diagnosis(t.NamedTuple):
    """`findings` begins with the one to resolve first. `causes` are the faults on the hosts that stop members."""

    findings: tuple[Finding, ...]
    causes: tuple[Finding, ...]


def diagnose(seen: Observation) -> Diagnosis:
    of_members, roster = member_findings(seen)
    of_hosts = list(_host_findings(roster, of_members))
    causes = [finding for finding in of_hosts if _is_cause(seen, finding)]
    found = _combined(roster, of_hosts, causes)
    # Any other failure already explains the difference.
    if all(finding.severity != FAILURE for finding in found):
        found += membership.blocked_membership(roster)
    found += disputed_votes(roster)
    found += _other_findings(seen, found, causes)
    ordered = _ordered(seen, symptoms.after_split(list(dict.fromkeys(found)), seen.context))
    keys = {(cause.code, cause.member) for cause in causes}
    return Diagnosis(tuple(ordered), tuple(finding for finding in ordered if (finding.code, finding.member) in keys))


def _is_cause(seen: Observation, finding: Finding) -> bool:
    running = [host.name for host in seen.hosts if host.is_running and not host.evidence["exit_reason"]]
    return finding.severity == FAILURE and not (finding.code in _LATENT and finding.member in running)


def _combined(roster: Roster, of_hosts: t.Sequence[Finding], host_causes: t.Sequence[Finding]) -> list[Finding]:
    """Returns the findings of the identification, the hosts and the cluster, with the symptoms that each explains."""
    seen = roster.seen
    reported = [*symptoms.reported(seen), *membership.differences(roster)]
    hostless = list(membership.hostless_members(roster, reported))
    causes = [*host_causes, *hostless]
    specific = [
        symptoms.with_symptoms(roster, finding, causes) if finding in causes else finding
        for finding in (*of_hosts, *hostless)
    ]
    of_cluster = [
        symptoms.with_host_evidence(roster, finding, bool(causes))
        for finding in reported
        if not _is_superseded(seen, finding, causes)
    ]
    # Without evidence, nothing is known to be a cause.
    found = [*specific, *of_cluster] if seen.hosts else [*of_cluster, *specific]
    return [*seen.identity, *found]


def _is_superseded(seen: Observation, reported: Finding, causes: t.Sequence[Finding]) -> bool:
    """Returns whether the hosts have answered the same question as the cluster."""
    # Each inspected host has tested the peer URLs of the others itself.
    if reported.code == "links_unverified":
        return bool(seen.hosts) and not seen.unseen
    # The files may show that another member is the wrong one.
    if any(
        cause.code == reported.code and (cause.member == reported.member or cause.code == DIFFERS) for cause in causes
    ):
        return True
    return any(finding.code == reported.code for finding in seen.identity)


def _ordered(seen: Observation, found: t.Sequence[Finding]) -> list[Finding]:
    """Puts the steps that can be taken now first. Of the symptoms of a failure, only the effects remain."""
    failures = [finding for finding in found if finding.severity == FAILURE]
    shown = [finding for finding in found if finding.code in symptoms.EFFECTS or not is_explained(finding, failures)]
    explained = [finding for finding in shown if is_explained(finding, shown)]
    checked = without_refused([finding for finding in shown if finding not in explained], seen.objections, seen.context)
    return causes_first([*sorted(checked, key=lambda finding: is_waiting(finding, seen.context)), *explained])


def _other_findings(seen: Observation, found: t.Sequence[Finding], causes: t.Sequence[Finding]) -> list[Finding]:
    has_network_cause = any(cause.code in symptoms.BETWEEN_HOSTS for cause in causes)
    handshakes = [] if has_network_cause else list(_handshakes(seen))
    has_expired = any(one.code == "certificate_expired" for one in causes) or has_disputed_dates(seen)
    return [
        *handshakes,
        *_slow_disks(seen, [one.member for one in found if one.code == "slow_disk"], bool(causes)),
        *expiring_certificates(seen),
        *(one for result in seen.results for one in job_concerns(result)),
        *backup_findings(seen.backups),
        *(one for one in seen.others if not (has_expired and one.code == "client_certificate_missing")),
        *known_faults(seen),
    ]


def _host_findings(roster: Roster, members: t.Sequence[Finding]) -> t.Iterator[Finding]:
    seen = roster.seen
    for host, name in seen.unreachable.items():
        step = repairs.unreachable(roster, host) if name else ""
        yield Finding("host_unreachable", f"The host {host} cannot be reached.", step, name)
    for host, (name, error) in seen.failed.items():
        step = "Correct that error, and run this again."
        yield Finding("inspection_failed", f"The host {host} could not be inspected.", step, name, (error,))
    if seen.skipped:
        message = f"This run excludes {', '.join(seen.skipped)}, and has inspected only the other hosts."
        yield Finding("host_not_inspected", message, "To diagnose the whole cluster, run this on the whole group.")
    # A plaintext member has no certificates, and cannot be queried with the inventory's URLs.
    plaintext = [one for one in seen.others if one.code == "tls_disabled" and "members" not in seen.cluster]
    certificates = plaintext or list(unusable_certificates(seen))
    shared = [*certificates, *network.unresolved_names(seen)]
    yield from shared
    # The files and the probes say more than etcd's log.
    yield from (one for one in members if one.code not in [other.code for other in shared])
    down = [host.name for host in (*roster.lost, *roster.blocked, *roster.removed) if not seen.responds(host)]
    yield from network.blocked_ports(seen, down)
    if not certificates:
        yield from network.failed_handshakes(seen, down)
    yield from clocks.clock_skew(seen)


def _slow_disks(seen: Observation, reported: t.Container[str], has_causes: bool) -> t.Iterator[Finding]:
    """Finds slow disks even if they keep a login from succeeding, so that the cluster has no findings of its own.

    A disk with a slow sync in the log may have recovered. It explains the login only if no disk was seen to stall.
    """
    stalling = seen.cluster.get(STALLING_DISKS, {})
    explains = () if has_causes else symptoms.of_slow_login(seen)
    for host in seen.hosts:
        lines = tuple(line for line in host.evidence["complaints"] if "slow fdatasync" in line)
        member = seen.member_of(host)
        if member and member["id"] in stalling:
            yield disks.delaying_writes(host.name, stalling[member["id"]], explains)
        elif lines and host.name not in reported:
            message = f"A recent write to the WAL of {host.name} took over a second."
            yield Finding("slow_disk", message, disks.remedy(host.name), host.name, lines, () if stalling else explains)


def _handshakes(seen: Observation) -> t.Iterator[Finding]:
    for error in (one["error"] for one in seen.handshakes if "error" in one):
        yield Finding("tls_error", f"{error['message']}.", network.TLS_STEP if seen.hosts else "")
