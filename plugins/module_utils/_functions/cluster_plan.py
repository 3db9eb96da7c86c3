# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans the changes to a cluster from the state of its hosts and the user's confirmations."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from .._core.deploy.deployment import BOOTSTRAP, Deployment, deploy, deploy_dual_scheme
from .._core.deploy.move import DOWNGRADE, RESTART, RESTORE
from .._core.member.plan_warnings import unlisted_warning
from .._core.output.deployment_text import DueCertificate, plan_text
from .._core.output.report import cluster_data, finding_data, member_data, move_data
from .._core.records.cluster import PlanData
from .._core.refusals.duplicates import check_endpoints_distinct, check_hosts_distinct
from .._core.refusals.refusal import Refusal
from .._core.rollout.downgrade_plan import downgrade
from .._core.rollout.limit import limit_plan
from .._core.rollout.upgrade import UPGRADE, upgrade
from .._core.state.hosts import DataDir, Host, InitialClusterConfig, Overrides, PriorConfig, RaftFiles, SettingChange
from .._core.state.model import Cluster
from .._core.state.projection import without_nospace
from .._core.state.quorum import is_healthy, is_healthy_cluster
from .._operations.admin.deployment import Decision, Planner, decide_deployment
from .._operations.cluster.endpoint_pool import EndpointPool
from .._operations.cluster.exceptions import Refused
from .connection import connection_of
from .failures import failure_result
from .identity_options import peer_urls_of

if t.TYPE_CHECKING:
    from .._core.records.cluster import ClusterData, MemberData
    from .._core.records.connection import ConnectionOptions
    from .._core.records.planning import PlannedHost
    from .._core.records.snapshots import SnapshotData
    from .._core.refusals.advice import Text
    from .results import Result


class DeploymentPlan(PlanData):
    """The plan for a cluster. `changed` means that there is work to do."""

    # The error with which the running members have rejected the connection.
    rejection: Result | None
    checks: list[Result]
    diff: dict[str, str]
    warnings: list[Text]


def plan_deployment(
    *,
    connection: ConnectionOptions,
    hosts: t.Sequence[PlannedHost],
    certificates: t.Sequence[t.Mapping[str, str]] = (),
    remove_unlisted: bool = False,
    wipe_stale_data: bool = False,
    rebuild: str = "",
    cluster_name: str = "",
    ca_dir: str = "",
    forget: str = "",
    upgrade_to: str | None = None,
    take_snapshots: bool = False,
    downgrade_to: str | None = None,
    limit: t.Sequence[str] = (),
    serve_both: bool = False,
    restore_from: SnapshotData | None = None,
    restore_token: str = "",
    assume_stopped: bool = False,
    accept: t.Sequence[str] = (),
    wait_timeout: float = 30.0,
) -> DeploymentPlan:
    """Plans the moves that make the hosts the cluster's members. Raises Refused, EtcdError, InvalidEndpoint.

    If hosts have data but no member responds, the plan only starts them, and is not `complete`. Give at most one of
    `rebuild`, `upgrade_to`, `downgrade_to` and `restore_from`. Overrides describes the confirmations.

    certificates: the fields of each DueCertificate, which the text lists.
    take_snapshots: members may be restarted to force a Raft snapshot before the upgrade.
    limit: the hosts whose members may be started, restarted or upgraded; empty for all. The checks cover all hosts.
    serve_both: the members will serve HTTP and HTTPS on the same addresses, as during a TLS migration.
    assume_stopped: plans a restore without contacting any member, once the loss of quorum is confirmed.
    """
    listed = tuple(host_of(host) for host in hosts)
    refusal = check_hosts_distinct((host["name"], host) for host in hosts)
    if refusal:
        raise Refused(refusal)
    overrides = Overrides(
        remove_unlisted=remove_unlisted,
        wipe_stale_data=wipe_stale_data,
        accept=frozenset(accept),
        rebuild=rebuild,
        forget=forget,
        cluster_name=cluster_name,
        ca_dir=ca_dir,
    )
    if restore_from is None:
        planner = planner_of(listed, overrides, upgrade_to, downgrade_to, take_snapshots, serve_both)
    else:
        # Imported lazily, because most plans do not need it.
        from .restoration import restoration_planner  # pylint: disable=import-outside-toplevel

        has_password = bool(connection.get("password") or connection.get("root_password_file"))
        planner = restoration_planner(listed, overrides, restore_from, restore_token, has_password)
    planner = _limit_planner(limit, planner)
    decision = _decide_unseen(planner) if assume_stopped else _decide(planner, connection, hosts, wait_timeout)
    return result_of(decision, listed, [DueCertificate(**certificate) for certificate in certificates])


def _limit_planner(limit: t.Sequence[str], planner: Planner) -> Planner:
    """Returns a planner that changes only the hosts in `limit`, if any."""
    if not limit:
        return planner
    return lambda cluster: limit_plan(planner(cluster), limit)


def _decide_unseen(planner: Planner) -> Decision:
    """Runs the planner as if no member responded. Raises Refused."""
    verdict = planner(None)
    if isinstance(verdict, Refusal):
        raise Refused(verdict)
    return Decision(None, verdict)


def _decide(
    planner: Planner, options: ConnectionOptions, hosts: t.Sequence[PlannedHost], wait_timeout: float
) -> Decision:
    """Runs the planner on the cluster at the endpoints and at the hosts' client URLs."""
    connection = connection_of(options)
    endpoints = list(connection.endpoints)
    for host in hosts:
        endpoints += host.get("client_urls") or ()
    with EndpointPool(replace(connection, endpoints=tuple(endpoints))) as pool:
        return decide_deployment(
            pool, lambda cluster: check_endpoints_distinct(cluster) or planner(cluster), wait_timeout
        )


def planner_of(
    hosts: tuple[Host, ...],
    overrides: Overrides,
    upgrade_to: str | None = None,
    downgrade_to: str | None = None,
    take_snapshots: bool = False,
    serve_both: bool = False,
) -> Planner:
    """Returns the planner for the requested upgrade or downgrade, or by default for a deployment."""
    if upgrade_to is not None:
        return lambda cluster: upgrade(cluster, hosts, upgrade_to, overrides.accept, take_snapshots)
    if downgrade_to is not None:
        return lambda cluster: downgrade(cluster, hosts, downgrade_to, overrides.accept)
    if serve_both:
        return lambda cluster: deploy_dual_scheme(cluster, hosts, overrides)
    return lambda cluster: deploy(cluster, hosts, overrides)


def host_of(host: PlannedHost) -> Host:
    """Parses a host. Only `name`, `peer_urls`, `running` and the `state` of `data_dir` are required. Raises Refused."""
    first_start = host.get("first_start")
    raft_files = host.get("raft_files")
    return Host(
        name=host["name"],
        peer_urls=peer_urls_of(host["peer_urls"]),
        data_dir=_parse_data_dir(host["data_dir"]),
        is_running=host["running"],
        outdated=tuple(host.get("outdated") or ()),
        first_start=InitialClusterConfig(first_start["initial_cluster"], first_start["state"]) if first_start else None,
        past=_parse_prior_config(host.get("past", {})),
        raft_files=None if raft_files is None else _parse_raft_files(raft_files),
        release=host.get("release") or "",
        changes=tuple(SettingChange(flag, *values) for flag, values in (host.get("changes") or {}).items()),
        notes=tuple(host.get("notes") or ()),
    )


def _parse_data_dir(fields: t.Mapping[str, t.Any]) -> DataDir:
    return DataDir(
        state=fields["state"],
        member_id=_parse_hex_id(fields.get("member_id")),
        cluster_id=_parse_hex_id(fields.get("cluster_id")),
        reason=fields.get("reason") or "",
        path=fields.get("path") or "",
        wal_dir=fields.get("wal_dir") or "",
        storage_version=fields.get("storage_version") or "",
        cluster_version=fields.get("cluster_version") or "",
    )


def _parse_raft_files(fields: t.Mapping[str, t.Any]) -> RaftFiles:
    return RaftFiles(
        snapshot_index=fields.get("snapshot_index") or 0,
        last_v2_request_index=fields.get("last_v2_request_index") or 0,
        last_v2_read_index=fields.get("last_v2_read_index") or 0,
        v2_keys=tuple(fields.get("v2_keys") or ()),
        last_index=fields.get("last_index") or 0,
        last_change_index=fields.get("last_change_index") or 0,
        stored_index=fields.get("stored_index") or 0,
        removed=tuple(map(_parse_hex_id, fields.get("removed") or ())),
        reason=fields.get("reason") or "",
    )


def _parse_prior_config(fields: t.Mapping[str, t.Any]) -> PriorConfig:
    return PriorConfig(
        files=tuple(fields.get("files") or ()),
        data_dir=fields.get("data_dir") or "",
        process_data_dir=fields.get("process_data_dir") or "",
        holds_data=bool(fields.get("holds_data")),
        wal_dir=fields.get("wal_dir") or "",
        process_wal_dir=fields.get("process_wal_dir") or "",
        holds_log=bool(fields.get("holds_log")),
        is_unfinished=bool(fields.get("unfinished")),
    )


def _parse_hex_id(text: str | None) -> int:
    """Returns a hexadecimal member or cluster ID as a number, or 0 if there is none."""
    if text:
        return int(text, 16)
    return 0


def result_of(decision: Decision, hosts: tuple[Host, ...], due: t.Sequence[DueCertificate]) -> DeploymentPlan:
    """Returns the result for a plan. `due` are the certificates that need renewal."""
    cluster = decision.cluster
    deployment = decision.deployment
    text = plan_text(cluster, hosts, deployment, due)
    return {
        "changed": bool(deployment.moves or due),
        **_cluster_fields(cluster),
        "healthy": cluster is not None and is_healthy_cluster(cluster),
        "rejection": failure_result(decision.rejection)["error"] if decision.rejection else None,
        "connected": _connected_names(cluster),
        "plan": [move_data(move) for move in deployment.moves],
        "sequence": [move_data(move) for move in deployment.sequence],
        "bootstrap": _names_with_action(deployment, BOOTSTRAP),
        "start": list(deployment.starts),
        "restart": _names_with_action(deployment, RESTART),
        "restore": _names_with_action(deployment, RESTORE),
        "upgrade": _names_with_action(deployment, UPGRADE),
        "snapshots": [
            {"name": snapshot.member.name, "entry": snapshot.entry, "snapshot_count": snapshot.snapshot_count}
            for snapshot in deployment.snapshots
        ],
        "checks": [finding_data(finding) for finding in deployment.findings],
        "downgrade": _names_with_action(deployment, DOWNGRADE),
        "complete": deployment.is_complete,
        "initial_cluster": _initial_cluster(hosts),
        "unlisted": _unlisted_members(cluster, deployment),
        "deferred": list(deployment.deferred),
        "text": text,
        "diff": {"prepared": text},
        "warnings": [*deployment.warnings, *map(unlisted_warning, deployment.unlisted)],
    }


def _cluster_fields(cluster: Cluster | None) -> ClusterData:
    if cluster is None:
        return {"cluster_id": None, "leader": None, "members": [], "quorum": None}
    return cluster_data(cluster)


def _initial_cluster(hosts: t.Iterable[Host]) -> str:
    """Returns the value of etcd's --initial-cluster for these hosts."""
    entries = []
    for host in hosts:
        entries += [f"{host.name}={url}" for url in host.peer_urls]
    return ",".join(sorted(entries))


def _connected_names(cluster: Cluster | None) -> list[str]:
    """Returns the names of the members that are healthy, apart from a NOSPACE alarm."""
    if cluster is None:
        return []
    # A member that raised NOSPACE counts as unhealthy, but is still connected to its peers.
    cluster = without_nospace(cluster)
    return [member.name for member in cluster.members if is_healthy(cluster, member)]


def _names_with_action(deployment: Deployment, action: str) -> list[str]:
    return [move.name for move in deployment.moves if move.action == action]


def _unlisted_members(cluster: Cluster | None, deployment: Deployment) -> list[MemberData]:
    """Returns the result entries for the cluster's members that match none of the listed hosts."""
    if cluster is None:
        return []
    return [member_data(cluster, member) for member in deployment.unlisted]
