# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The diagnosis: from an observation to findings, with causes before their symptoms."""

from __future__ import annotations

import typing as t

from ..backup.backups import backup_findings
from ..health.consistency import DIFFERS
from ..health.job_findings import job_concerns
from ..state.finding import FAILURE, Finding, finding_of
from ..state.model import LOGIN_ERRORS
from ..state.quorum import Quorum
from . import network
from .certificates import expiring_certificates, unusable_certificates
from .known_faults import known_faults
from .members import member_findings
from .membership import blocked_membership, with_membership
from .observation import Observation
from .offers import offer_of, without_refused
from .stored_data import MOVED

# These say only that a member does not work.
_OF_MEMBER = (
    *("member_unhealthy", "member_unstarted", "vote_lost"),
    *("removed_member_answers", "not_a_member", "peer_urls_differ"),
)
# These state the effect on the cluster. Their own next steps are guesses.
_OF_CLUSTER = ("no_quorum", "too_few_healthy", "no_fault_tolerance", "query_failed")
# These affect connections, and so other members than their own.
_BETWEEN_HOSTS = (
    *(
        "peer_unreachable",
        "name_unresolved",
        "tls_error",
        "certificate_expired",
        "certificate_unusable",
        "tls_disabled",
    ),
)
# A member can have these while it runs, and be unhealthy for another reason.
_LATENT = ("member_crashing", "out_of_memory", "disk_full", "unit_masked", *MOVED)
_UNEXPLAINED = "The other members are enough for a quorum. If they do not form one within a minute, read their logs."
_RUNNING = "Its process is running. Check its log, and the network to its client URL."
_ALL_RUNNING = "etcd is running on all inspected hosts. If they do not form a quorum within a minute, read their logs."
_FOLLOWS = "Resolve the findings above."


class Diagnosis(t.NamedTuple):
    """`findings` begins with the failures. `causes` are those of them that can keep a member from working."""

    findings: tuple[Finding, ...]
    causes: tuple[Finding, ...]


def diagnose(seen: Observation) -> Diagnosis:
    of_hosts = without_refused(list(_host_findings(seen)), seen.objections, seen.context)
    running = [host.name for host in seen.hosts if host.is_running and not host.evidence["exit_reason"]]
    causes = [
        one for one in of_hosts if one.severity == FAILURE and not (one.code in _LATENT and one.member in running)
    ]
    symptoms = list(_symptoms(seen, causes))
    # Without evidence, nothing is known to be a cause.
    found = [*seen.identity, *(of_hosts + symptoms if seen.hosts else symptoms + of_hosts)]
    # Any other failure already explains the difference.
    found += () if any(one.severity == FAILURE for one in found) else blocked_membership(seen)
    found += () if any(one.code in _BETWEEN_HOSTS for one in causes) else _handshakes(seen)
    has_expired = any(one.code == "certificate_expired" for one in causes)
    found += [
        *_slow_disks(seen, [one.member for one in symptoms if one.code == "slow_disk"]),
        *expiring_certificates(seen),
        *(one for result in seen.results for one in job_concerns(result)),
        *backup_findings(seen.backups),
        *(one for one in seen.others if not (has_expired and one.code == "client_certificate_missing")),
        *known_faults(seen),
    ]
    found = without_refused(found, seen.objections, seen.context)
    return Diagnosis(tuple(sorted(dict.fromkeys(found), key=lambda one: one.severity != FAILURE)), tuple(causes))


def _host_findings(seen: Observation) -> t.Iterator[Finding]:
    members, repairs = member_findings(seen)
    for host, name in seen.unreachable.items():
        step = repairs.unreachable(name) if name else ""
        yield Finding("host_unreachable", f"The host {host} cannot be reached.", step, name)
    for host, (name, error) in seen.failed.items():
        step = "Correct that error, and run this again."
        yield Finding("inspection_failed", f"The host {host} could not be inspected.", step, name, (error,))
    if seen.skipped:
        message = f"This run has not inspected {', '.join(seen.skipped)}, because its play or --limit excludes them."
        yield Finding("host_not_inspected", message, "To diagnose the whole cluster, run this on the whole group.")
    # A plaintext member has no certificates, and cannot be queried with the inventory's URLs.
    plaintext = [one for one in seen.others if one.code == "tls_disabled" and "members" not in seen.cluster]
    certificates = plaintext or list(unusable_certificates(seen))
    shared = [*certificates, *network.unresolved_names(seen)]
    yield from shared
    # The files and the probes say more than etcd's log.
    yield from (one for one in members if one.code not in [other.code for other in shared])
    down = [host.name for host in (*repairs.lost, *repairs.blocked) if not seen.responds(host)]
    yield from network.blocked_ports(seen, down)
    yield from () if certificates else network.failed_handshakes(seen, down)
    yield from network.clock_skew(seen)


def _symptoms(seen: Observation, causes: t.Sequence[Finding]) -> t.Iterator[Finding]:
    """What the cluster itself reports, as far as the causes do not say it better."""
    explained = {one.member for one in causes if one.member}
    members = (seen.member_of(host) for host in seen.hosts if host.name in explained)
    explained.update(label for member in members if member for label in (member["id"], member["name"]))
    # One failed member does not explain why the other two have no quorum.
    remaining = Quorum(seen.voters, seen.voters - seen.absent_voters - len({one.member for one in causes}))
    affects_others = any(one.code in _BETWEEN_HOSTS or not remaining.holds for one in causes)
    logs = {host.name: host.evidence["complaints"][-1:] for host in seen.hosts}
    compared = {DIFFERS} & {one.code for one in causes}
    for one in with_membership(seen, _reported(seen)):
        if one.code in compared or (one.code == "hash_failed" and one.member in explained):
            continue
        if one.code in [other.code for other in seen.identity] or (one.code in _OF_MEMBER and one.member in explained):
            continue
        # Each inspected host has tested the peer URLs of the others itself.
        if one.code == "links_unverified" and seen.hosts and not seen.unseen:
            continue
        if one.code == "peer_url_unreachable" and any(_explains_link(cause, one.member) for cause in causes):
            continue
        if one.code == "member_unhealthy" and one.member in logs:
            step = _RUNNING if offer_of(one, seen.context) else one.next_step
            found = one._replace(next_step=step, evidence=(*one.evidence, *logs[one.member]))
            yield from () if affects_others else [found]
        elif one.code == "alarm" and seen.is_corrupt and compared:
            yield one._replace(next_step=_FOLLOWS)
        elif one.code == "no_quorum" and seen.hosts and not causes and not seen.absent_voters:
            yield one._replace(next_step=_ALL_RUNNING)
        elif one.code in _OF_CLUSTER and causes and seen.hosts:
            own = _UNEXPLAINED if one.code == "no_quorum" else one.next_step
            yield one._replace(next_step=_FOLLOWS if seen.has_quorum or affects_others else own)
        else:
            yield one


def _explains_link(cause: Finding, member: str) -> bool:
    return cause.code in _BETWEEN_HOSTS and cause.member in ("", member)


def _reported(seen: Observation) -> t.Iterator[Finding]:
    cluster = seen.cluster
    if "concerns" in cluster:
        yield from map(finding_of, cluster.get("findings", cluster["concerns"]))
        return
    reason = cluster.get("refusal") or cluster.get("error")
    if reason:
        code = reason["code"] if reason["code"] in ("no_quorum", *LOGIN_ERRORS) else "query_failed"
        yield Finding(
            code,
            f"The cluster cannot be queried: {reason['message']}.",
            reason["next_step"],
            evidence=tuple(_running(seen)),
        )
    else:
        yield Finding("query_failed", f"The cluster cannot be queried: {cluster['msg']}")


def _running(seen: Observation) -> t.Iterator[str]:
    for host in (one for one in seen.hosts if one.is_running and not one.evidence["exit_reason"]):
        is_waiting = host.observed["service"]["state"] == "activating"
        state = f"{host.name} is loading its data or waiting for quorum" if is_waiting else f"{host.name} is running"
        yield ", and logs: ".join((state, *host.evidence["complaints"][-1:]))


def _slow_disks(seen: Observation, reported: t.Container[str]) -> t.Iterator[Finding]:
    """After a long uptime, the log shows a new problem much earlier than the cumulative metrics."""
    for host in seen.hosts:
        lines = tuple(line for line in host.evidence["complaints"] if "slow fdatasync" in line)
        if lines and host.name not in reported:
            message = f"A recent write to the WAL of {host.name} took over a second."
            yield Finding("slow_disk", message, "Move other workloads away from its disk.", host.name, lines)


def _handshakes(seen: Observation) -> t.Iterator[Finding]:
    for error in (one["error"] for one in seen.handshakes if "error" in one):
        yield Finding("tls_error", f"{error['message']}.", network.TLS_STEP if seen.hosts else "")
