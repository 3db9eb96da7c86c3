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
from .._core.health.concerns import concerns, name_of, unverified_links
from .._core.health.performance import performance_findings
from .._core.member.join import EXISTING, initial_cluster, initial_cluster_names
from .._core.output.report import cluster_data, member_status_data, sorted_members
from .._core.refusals.advice import MODULE
from .._core.state.finding import Finding
from .._core.state.model import Cluster, hex_id
from .._core.state.quorum import is_healthy_cluster
from .._core.state.version_skew import versions_data
from .._operations.cluster.disks import explained_login, with_slow_disks
from .._operations.cluster.endpoint_pool import EndpointPool
from .._operations.cluster.exceptions import Refused
from .._operations.cluster.keyspace import KeyspaceComparison, compare_keyspaces
from .._operations.cluster.liveness import with_broken_links_probed
from .._operations.cluster.observe import observe
from .._operations.cluster.revisions import compare_revisions
from .._operations.cluster.unauthenticated import with_metrics
from .._operations.tls.expiring import expiring_certificates
from .advice_context import advice_context
from .arguments import CONNECTION, CONNECTION_TOGETHER, connection_of
from .etcd_module import EtcdModule
from .results import Result, run_module


def main() -> None:
    module = EtcdModule(
        argument_spec={
            "hash": {"type": "bool", "default": False},
            "count_keys": {"type": "bool", "default": False},
            "expires_within_days": {"type": "float", "default": 30.0},
            "desired_members": {
                "type": "list",
                "elements": "dict",
                "options": {
                    "name": {"type": "str", "required": True},
                    "peer_urls": {"type": "list", "elements": "str", "required": True},
                },
            },
            **CONNECTION,
        },
        required_together=CONNECTION_TOGETHER,
        supports_check_mode=True,
    )
    run_module(module, lambda: describe_cluster(module.params))


def describe_cluster(params: t.Mapping[str, t.Any]) -> Result:
    """Returns the cluster state.

    Raises EtcdError, InvalidEndpoint, and Refused if the desired members are invalid or login is impossible.
    """
    desired = params["desired_members"]
    wanted = None if desired is None else _wanted(desired)
    connection = connection_of(params)
    with EndpointPool(connection) as pool:
        cluster = _observe(pool)
        revisions = compare_revisions(pool, cluster)
        comparison = compare_keyspaces(pool, cluster) if params["hash"] else None
        counted = {"key_count": _key_count(pool, cluster)} if params.get("count_keys") else {}
    expiring = expiring_certificates(connection, cluster, params["expires_within_days"])
    known = {(one.code, one.member) for one in revisions}
    hashes = _hash_concerns(cluster, comparison) if comparison else ()
    found = [*revisions, *(one for one in hashes if (one.code, one.member) not in known), *concerns(cluster, expiring)]
    return {
        "changed": False,
        **_cluster_state(cluster, found),
        **counted,
        **({} if comparison is None else {"hash": _hash_data(comparison, revisions)}),
        **({} if wanted is None else _plan_membership(cluster, wanted)),
    }


def _observe(pool: EndpointPool) -> Cluster:
    try:
        cluster = observe(pool, all_links=True)
    except Refused as refused:
        raise explained_login(pool, refused) from None
    return with_slow_disks(pool, with_metrics(pool, with_broken_links_probed(pool, cluster)))


def _key_count(pool: EndpointPool, cluster: Cluster) -> int | None:
    endpoint = pool.voter_of(cluster)
    try:
        return endpoint.count_keys(b"\0", b"\0") if endpoint else None
    except EtcdError:
        return None


def _cluster_state(cluster: Cluster, found: t.Sequence[Finding]) -> Result:
    context = advice_context()
    # Not a concern, because nothing is known to be wrong.
    unverified = list(unverified_links(cluster))
    measured = performance_findings(cluster, time.time())
    # A concern refers to its cause for the next step, so the cause is a concern too.
    causes = [finding for finding in measured if any(map(finding.is_cause_of, found))]
    concerning = causes_first([*causes, *found])
    findings = causes_first([*causes, *found, *unverified, *(finding for finding in measured if finding not in causes)])
    return {
        **cluster_data(cluster),
        "members": [member_status_data(cluster, member) for member in sorted_members(cluster)],
        "has_quorum": cluster.has_quorum,
        **versions_data(cluster),
        "healthy": is_healthy_cluster(cluster) and not cluster.disconnected_pairs,
        "concerns": [{"code": concern.code, "message": concern.text(context)} for concern in concerning],
        "findings": [finding.module_data(context) for finding in findings],
        # The role reports them itself.
        "warnings": [concern.text(context) for concern in (*concerning, *unverified) if context == MODULE],
        "initial_cluster": initial_cluster(cluster, initial_cluster_names(cluster)),
        "initial_cluster_state": EXISTING,
    }


def _hash_concerns(cluster: Cluster, comparison: KeyspaceComparison) -> list[Finding]:
    if comparison.broken:
        return [consistency.hash_failed(name_of(cluster, number), error) for number, error in comparison.broken.items()]
    if not comparison.is_complete:
        errors = (error.message for error in comparison.failures.values())
        return [consistency.not_compared(next(errors, "the members were at different revisions in each attempt"))]
    hashes = {one.member_id: one.hash for one in comparison.hashes}
    return list(consistency.hash_differences(cluster, hashes, comparison.revision))


def _hash_data(comparison: KeyspaceComparison, revisions: t.Sequence[Finding]) -> Result:
    """The hashes end at the lowest revision, so they are equal if a member has lost only the latest writes."""
    return {
        "revision": comparison.revision,
        "consistent": all(one.code != "data_differs" for one in revisions) and comparison.is_consistent,
        "hashes": {hex_id(one.member_id): one.hash for one in comparison.hashes},
        "errors": {hex_id(number): error.message for number, error in comparison.failures.items()},
    }


def _wanted(desired: t.Sequence[t.Mapping[str, t.Any]]) -> tuple[tuple[str, tuple[str, ...]], ...]:
    """Names and normalised peer URLs. Raises Refused."""
    # Imported lazily: every import slows each task, and most tasks request no plan.
    from .identity_options import peer_urls_of  # pylint: disable=import-outside-toplevel

    return tuple((one["name"], peer_urls_of(one["peer_urls"])) for one in desired)


def _plan_membership(cluster: Cluster, wanted: tuple[tuple[str, tuple[str, ...]], ...]) -> Result:
    from .._core.deploy.convergence import DesiredMember, moves  # pylint: disable=import-outside-toplevel
    from .._core.output.report import move_data, refusal_data  # pylint: disable=import-outside-toplevel

    planned = moves(cluster, tuple(DesiredMember(name, urls) for name, urls in wanted))
    blocked = next((move.refusal for move in planned if move.refusal is not None), None)
    return {
        "plan": [move_data(move) for move in planned if move.refusal is None],
        "refusal": refusal_data(blocked) if blocked else None,
    }
