# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_cluster_info: reports the cluster state, and the moves to a desired membership."""

from __future__ import annotations

import time
import typing as t

from .._client.errors import EtcdError
from .._core.health import consistency
from .._core.health.causes import causes_first
from .._core.health.concerns import find_concerns, name_of, unverified_links
from .._core.health.performance import performance_findings
from .._core.member.join import EXISTING, initial_cluster, initial_cluster_names
from .._core.output.report import cluster_data, member_status_data, move_data, refusal_data, sorted_members
from .._core.records.cluster import PlannedMoves, StatusData
from .._core.refusals.advice import MODULE
from .._core.state.finding import Finding
from .._core.state.model import CORRUPT, Cluster, hex_id
from .._core.state.quorum import has_alarm, is_healthy_cluster
from .._core.state.version_skew import VersionsData, versions_data
from .._operations.cluster.disks import explain_login_refusal, with_slow_disks
from .._operations.cluster.endpoint_pool import EndpointPool
from .._operations.cluster.exceptions import Refused
from .._operations.cluster.keyspace import KeyspaceComparison, compare_keyspaces
from .._operations.cluster.liveness import with_broken_links_probed
from .._operations.cluster.observe import observe
from .._operations.cluster.revisions import compare_revisions
from .._operations.cluster.unauthenticated import with_metrics
from .._operations.tls.expiring import expiring_certificates
from .connection import connection_of

if t.TYPE_CHECKING:
    from .._core.records.cluster import FindingData, MoveData
    from .._core.records.connection import ConnectionOptions
    from .results import Result


class DesiredMemberData(t.TypedDict):
    name: str
    peer_urls: list[str]


class HashData(t.TypedDict):
    """The members' keyspace hashes at one revision, and the errors of those without one, by member ID."""

    revision: int
    consistent: bool | None
    hashes: dict[str, int]
    errors: dict[str, str]


class _Requested(PlannedMoves, total=False):
    """The fields that are only returned with `count_keys`, `hash` and `desired_members`, or to the role."""

    key_count: int | None
    hash: HashData
    refusal: Result | None
    _blocked_by_alarms: list[list[str]]


class ClusterInfo(StatusData, VersionsData, _Requested):
    """The result of etcd_cluster_info. Its `members` include their status."""

    initial_cluster: str
    initial_cluster_state: str
    warnings: list[str]


def describe_cluster(
    *,
    connection: ConnectionOptions,
    hash: bool = False,  # noqa: A002  # pylint: disable=redefined-builtin  # the module's option
    count_keys: bool = False,
    expires_within_days: float = 30.0,
    desired_members: t.Sequence[DesiredMemberData] | None = None,
    awaits_probes: bool = False,
    context: str = MODULE,
) -> ClusterInfo:
    """Returns the cluster state. The role needs no `awaits_probes`, because its hosts test the peer URLs themselves.

    Raises EtcdError, InvalidEndpoint, and Refused if the desired members are invalid or login is impossible.
    """
    desired = None if desired_members is None else _parse_desired_members(desired_members)
    access = connection_of(connection)
    requested: _Requested = {}
    with EndpointPool(access) as pool:
        cluster = _observe_in_detail(pool, awaits_probes)
        revision_findings = compare_revisions(pool, cluster)
        comparison = compare_keyspaces(pool, cluster) if hash else None
        if count_keys:
            requested["key_count"] = _key_count(pool, cluster)
    expiring = expiring_certificates(access, cluster, expires_within_days)

    problems = list(revision_findings)
    if comparison is not None:
        reported = {(finding.code, finding.member) for finding in revision_findings}
        hash_findings = _hash_concerns(cluster, comparison)
        problems += [finding for finding in hash_findings if (finding.code, finding.member) not in reported]
        requested["hash"] = _hash_data(comparison, revision_findings)
    problems += find_concerns(cluster, expiring)

    if problems and context == MODULE:
        # Imported lazily: a healthy cluster needs no planner.
        from .._core.health.advised_tasks import with_possible_steps  # pylint: disable=import-outside-toplevel

        problems = with_possible_steps(cluster, problems)

    if context != MODULE and has_alarm(cluster, CORRUPT):
        # Imported lazily: the alarm is rare.
        from .._core.health.alarm_override import removals_blocked_by_alarms  # pylint: disable=import-outside-toplevel

        requested["_blocked_by_alarms"] = removals_blocked_by_alarms(cluster)

    if desired is not None:
        requested["plan"], requested["refusal"] = _plan_membership(cluster, desired)
    return _cluster_info(cluster, problems, requested, context)


def _observe_in_detail(pool: EndpointPool, awaits_probes: bool) -> Cluster:
    """Returns the cluster state, including broken peer links, metrics and slow disks."""
    try:
        cluster = observe(pool, all_links=True, awaits_probes=awaits_probes)
    except Refused as refused:
        raise explain_login_refusal(pool, refused) from None
    return with_slow_disks(pool, with_metrics(pool, with_broken_links_probed(pool, cluster)))


def _key_count(pool: EndpointPool, cluster: Cluster) -> int | None:
    """Returns the number of keys in the cluster, or None if no voting member reports it."""
    endpoint = pool.voter_endpoint(cluster)
    if not endpoint:
        return None
    try:
        # In etcd's API, this range means all keys.
        return endpoint.count_keys(b"\0", b"\0")
    except EtcdError:
        return None


def _cluster_info(cluster: Cluster, problems: t.Sequence[Finding], requested: _Requested, context: str) -> ClusterInfo:
    """Returns the result: the members, the cluster's health and `requested`. `problems` are reported as concerns."""
    # Not a concern, because nothing is known to be wrong.
    unverified = list(unverified_links(cluster))
    performance = performance_findings(cluster, time.time())
    # A concern refers to its cause for the next step, so the cause is a concern too.
    causes = [finding for finding in performance if any(map(finding.is_cause_of, problems))]
    all_concerns = causes_first([*causes, *problems])
    other_performance = [finding for finding in performance if finding not in causes]
    findings = causes_first([*causes, *problems, *unverified, *other_performance])
    return {
        "changed": False,
        **cluster_data(cluster),
        "members": [member_status_data(cluster, member) for member in sorted_members(cluster)],
        "has_quorum": cluster.has_quorum,
        **versions_data(cluster),
        "healthy": is_healthy_cluster(cluster) and not (cluster.disconnected_pairs or cluster.foreign_cluster_ids),
        "concerns": [{"code": concern.code, "message": concern.text(context)} for concern in all_concerns],
        "findings": [t.cast("FindingData", finding.module_data(context)) for finding in findings],
        # The role reports them itself.
        "warnings": [concern.text(context) for concern in (*all_concerns, *unverified) if context == MODULE],
        "initial_cluster": initial_cluster(cluster, initial_cluster_names(cluster)),
        "initial_cluster_state": EXISTING,
        **requested,
    }


def _hash_concerns(cluster: Cluster, comparison: KeyspaceComparison) -> list[Finding]:
    """Returns findings for keyspace hashes that have failed, could not be compared, or differ between members."""
    if comparison.possible_crashes:
        return [
            consistency.hash_failed(name_of(cluster, member_id), error)
            for member_id, error in comparison.possible_crashes.items()
        ]
    if not comparison.is_complete:
        errors = (error.message for error in comparison.failures.values())
        reason = next(errors, "the members were at different revisions in each attempt")
        return [consistency.not_compared(reason)]
    hashes = {reply.member_id: reply.hash for reply in comparison.hashes}
    return list(consistency.hash_differences(cluster, hashes, comparison.revision))


def _hash_data(comparison: KeyspaceComparison, revision_findings: t.Sequence[Finding]) -> HashData:
    """Returns the result field `hash`: each member's keyspace hash, and whether the members have the same data."""
    # The hashes end at the lowest revision, so they are equal if a member has lost only the latest writes.
    revisions_differ = any(finding.code == "data_differs" for finding in revision_findings)
    return {
        "revision": comparison.revision,
        "consistent": not revisions_differ and comparison.is_consistent,
        "hashes": {hex_id(reply.member_id): reply.hash for reply in comparison.hashes},
        "errors": {hex_id(member_id): error.message for member_id, error in comparison.failures.items()},
    }


def _parse_desired_members(desired: t.Sequence[DesiredMemberData]) -> tuple[tuple[str, tuple[str, ...]], ...]:
    """Returns the name and normalized peer URLs of each member. Raises Refused for an invalid URL."""
    # Imported lazily: every import slows each task, and most tasks request no plan.
    from .identity_options import peer_urls_of  # pylint: disable=import-outside-toplevel

    return tuple((member["name"], peer_urls_of(member["peer_urls"])) for member in desired)


def _plan_membership(
    cluster: Cluster, desired: tuple[tuple[str, tuple[str, ...]], ...]
) -> tuple[list[MoveData], Result | None]:
    """Returns the allowed moves toward the desired (name, peer URLs) members, and the first refusal, if any."""
    from .._core.deploy.convergence import DesiredMember, plan_moves  # pylint: disable=import-outside-toplevel
    from .._core.health.advised_tasks import with_possible_advice  # pylint: disable=import-outside-toplevel

    planned_moves = plan_moves(cluster, tuple(DesiredMember(name, urls) for name, urls in desired))
    first_refusal = next((move.refusal for move in planned_moves if move.refusal is not None), None)
    allowed = [move_data(move) for move in planned_moves if move.refusal is None]
    return allowed, refusal_data(with_possible_advice(cluster, first_refusal)) if first_refusal else None
