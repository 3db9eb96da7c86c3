# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_cluster_plan: plans the changes to a cluster from the state of its hosts and the user's confirmations."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from .._core.deploy.deployment import BOOTSTRAP, WIPE, Deployment, deploy, deploy_dual_scheme
from .._core.deploy.move import DOWNGRADE, RESTART, RESTORE
from .._core.member.plan_warnings import unlisted_warning
from .._core.output.deployment_text import DueCertificate, plan_text
from .._core.output.masking import is_masked, masked_result_refusal
from .._core.output.report import cluster_data, finding_data, member_data, move_data
from .._core.refusals.duplicates import check_endpoints_distinct, check_hosts_distinct
from .._core.refusals.refusal import MEMBER_NOT_FOUND, Refusal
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
from .arguments import ACCEPT, CONNECTION, CONNECTION_TOGETHER, connection_of
from .etcd_module import VERBATIM, EtcdModule
from .identity_options import peer_urls_of
from .results import Result, failure_result, run_module

_STATES = ["absent", "empty", "data", "incomplete", "staged", "unreadable"]

HOSTS: dict[str, dict[str, t.Any]] = {
    "name": {"type": "str", "required": True},
    "peer_urls": {"type": "list", "elements": "str", "required": True},
    "client_urls": {"type": "list", "elements": "str", "default": []},
    "data_dir": {
        "type": "dict",
        "required": True,
        "options": {
            "path": {"type": "str"},
            "wal_dir": {"type": "str"},
            "state": {"type": "str", "choices": _STATES, "required": True},
            "member_id": {"type": "str", "context": {"form": "hex_id"}},
            "cluster_id": {"type": "str", "context": {"form": "hex_id"}},
            "storage_version": {"type": "str"},
            "cluster_version": {"type": "str"},
            "reason": {"type": "str"},
        },
    },
    "running": {"type": "bool", "required": True},
    "outdated": {"type": "list", "elements": "str", "default": []},
    "changes": {"type": "dict", "default": {}},
    "notes": {"type": "list", "elements": "str", "default": [], **VERBATIM},
    "past": {
        "type": "dict",
        "options": {
            "files": {"type": "list", "elements": "str", "default": []},
            "data_dir": {"type": "str"},
            "process_data_dir": {"type": "str"},
            "holds_data": {"type": "bool", "default": False},
            "wal_dir": {"type": "str"},
            "process_wal_dir": {"type": "str"},
            "holds_log": {"type": "bool", "default": False},
            "unfinished": {"type": "bool", "default": False},
        },
    },
    "raft_files": {
        "type": "dict",
        "options": {
            "snapshot_index": {"type": "int", "default": 0},
            "last_v2_request_index": {"type": "int", "default": 0},
            "last_v2_read_index": {"type": "int", "default": 0},
            "v2_keys": {"type": "list", "elements": "str", "default": [], "no_log": False, **VERBATIM},
            "last_index": {"type": "int", "default": 0},
            "last_change_index": {"type": "int", "default": 0},
            "stored_index": {"type": "int", "default": 0},
            "removed": {"type": "list", "elements": "str", "default": []},
            "reason": {"type": "str"},
        },
    },
    "release": {"type": "str", "context": {"form": "release"}},
    "first_start": {
        "type": "dict",
        **VERBATIM,
        "options": {"initial_cluster": {"type": "str", "required": True}, "state": {"type": "str", "required": True}},
    },
}

CERTIFICATES: dict[str, dict[str, t.Any]] = {
    "name": {"type": "str", "required": True},
    "file": {"type": "str", "required": True},
    "reason": {"type": "str", "required": True, **VERBATIM},
}


def main() -> None:
    module = EtcdModule(
        argument_spec={
            "hosts": {"type": "list", "elements": "dict", "required": True, "options": HOSTS},
            "certificates": {"type": "list", "elements": "dict", "default": [], "options": CERTIFICATES},
            "remove_unlisted": {"type": "bool", "default": False},
            "wipe_stale_data": {"type": "bool", "default": False},
            "rebuild": {"type": "str"},
            "cluster_name": {"type": "str"},
            "ca_dir": {"type": "str"},
            "forget": {"type": "str"},
            "upgrade_to": {"type": "str", "context": {"form": "release", "keep_empty": True}},
            "take_snapshots": {"type": "bool", "default": False},
            "downgrade_to": {"type": "str", "context": {"form": "release", "keep_empty": True}},
            "limit": {"type": "list", "elements": "str", "default": []},
            "serve_both": {"type": "bool", "default": False},
            "restore_from": {"type": "dict", "context": {"form": "snapshot", "keep_empty": True}},
            "restore_token": {"type": "str", "no_log": False, **VERBATIM},
            "assume_stopped": {"type": "bool", "default": False},
            **ACCEPT,
            "wait_timeout": {"type": "float", "default": 30.0},
            **CONNECTION,
        },
        mutually_exclusive=[("rebuild", "upgrade_to", "downgrade_to", "restore_from")],
        required_if=[("assume_stopped", True, ("restore_from",))],
        required_together=CONNECTION_TOGETHER,
        supports_check_mode=True,
    )
    run_module(module, lambda: plan_deployment(module.params))


def plan_deployment(params: t.Mapping[str, t.Any]) -> Result:
    """Plans the moves that make the cluster match the hosts. Raises Refused, EtcdError, InvalidEndpoint."""
    hosts = tuple(host_of(host_data) for host_data in params["hosts"])
    refusal = check_hosts_distinct((host_data["name"], host_data) for host_data in params["hosts"])
    if refusal:
        raise Refused(refusal)
    planner = _limit_planner(params["limit"], hosts, planner_of(params, hosts))
    decision = _run_planner(params, lambda cluster: check_endpoints_distinct(cluster) or planner(cluster))
    due_certificates = [DueCertificate(**certificate) for certificate in params["certificates"]]
    result = result_of(decision, hosts, due_certificates)
    names = [host.name for host in hosts]
    if params["rebuild"] and params["rebuild"] not in names:
        result["warnings"].append(
            f"No host is named {params['rebuild']}, so none is rebuilt. Set rebuild to one of: {', '.join(names)}."
        )
    for name in ("password", "previous_password"):
        _refuse_masked(result, params.get(name) or "")
    return result


def _limit_planner(limit: t.Sequence[str], hosts: t.Sequence[Host], planner: Planner) -> Planner:
    """Returns a planner that changes only the hosts in `limit`, if any. Raises Refused for an unknown name."""
    if not limit:
        return planner
    names = [host.name for host in hosts]
    for name in limit:
        if name not in names:
            raise Refused(
                Refusal(MEMBER_NOT_FOUND, f"no host is named {name}", f"Set limit to some of: {', '.join(names)}.")
            )
    return lambda cluster: limit_plan(planner(cluster), limit)


def _run_planner(params: t.Mapping[str, t.Any], planner: Planner) -> Decision:
    """Runs the planner on the observed cluster, or with `assume_stopped` without contacting etcd. Raises Refused."""
    if params["assume_stopped"]:
        verdict = planner(None)
        if isinstance(verdict, Refusal):
            raise Refused(verdict)
        return Decision(None, verdict)
    connection = connection_of(params)
    endpoints = list(connection.endpoints)
    for host in params["hosts"]:
        endpoints += host["client_urls"]
    with EndpointPool(replace(connection, endpoints=tuple(endpoints))) as pool:
        return decide_deployment(pool, planner, params["wait_timeout"])


# The return values that a playbook needs to apply the plan. The others are for display.
_APPLIED_FIELDS = ("plan", "sequence", "bootstrap", "wipe", "start", "restart", "restore", "upgrade", "initial_cluster")
_APPLIED_MEMBER_FIELDS = ("id", "name", "peer_urls", "client_urls")


def _refuse_masked(result: Result, password: str) -> None:
    """Raises Refused if a value that is needed to apply the plan contains the password, which Ansible would mask."""
    needed_values = [result[name] for name in _APPLIED_FIELDS]
    for member in result["members"]:
        needed_values += [member[name] for name in _APPLIED_MEMBER_FIELDS]
    if is_masked(needed_values, password):
        raise Refused(masked_result_refusal("cannot plan the cluster", "the plan"))


def planner_of(params: t.Mapping[str, t.Any], hosts: tuple[Host, ...]) -> Planner:
    """Returns the planner for the requested upgrade, downgrade or restore, or by default for a deployment."""
    accept = frozenset(params["accept"])
    if params["upgrade_to"] is not None:
        return lambda cluster: upgrade(cluster, hosts, params["upgrade_to"], accept, params["take_snapshots"])
    if params["downgrade_to"] is not None:
        return lambda cluster: downgrade(cluster, hosts, params["downgrade_to"], accept)
    overrides = _overrides_of(params, accept)
    if params["restore_from"] is not None:
        # Imported lazily, because most plans do not need it.
        from .restoration import restoration_planner  # pylint: disable=import-outside-toplevel

        return restoration_planner(params, hosts, overrides)
    if params["serve_both"]:
        return lambda cluster: deploy_dual_scheme(cluster, hosts, overrides)
    return lambda cluster: deploy(cluster, hosts, overrides)


def _overrides_of(params: t.Mapping[str, t.Any], accept: frozenset[str]) -> Overrides:
    """Returns the user's confirmations for the planner. `accept` has the refusal codes that the user overrides."""
    return Overrides(
        remove_unlisted=params["remove_unlisted"],
        wipe_stale_data=params["wipe_stale_data"],
        accept=accept,
        rebuild=params["rebuild"] or "",
        forget=params["forget"] or "",
        cluster_name=params["cluster_name"] or "",
        ca_dir=params["ca_dir"] or "",
    )


def host_of(host: t.Mapping[str, t.Any]) -> Host:
    """Parses a host from the result of etcd_host_info. Raises Refused."""
    data_dir = host["data_dir"]
    first_start = None
    if host["first_start"]:
        first_start = InitialClusterConfig(host["first_start"]["initial_cluster"], host["first_start"]["state"])
    return Host(
        name=host["name"],
        peer_urls=peer_urls_of(host["peer_urls"]),
        data_dir=DataDir(
            state=data_dir["state"],
            member_id=_parse_hex_id(data_dir["member_id"]),
            cluster_id=_parse_hex_id(data_dir["cluster_id"]),
            reason=data_dir["reason"] or "",
            path=data_dir["path"] or "",
            wal_dir=data_dir["wal_dir"] or "",
            storage_version=data_dir["storage_version"] or "",
            cluster_version=data_dir["cluster_version"] or "",
        ),
        is_running=host["running"],
        outdated=tuple(host["outdated"]),
        first_start=first_start,
        past=_parse_prior_config(host["past"] or {}),
        raft_files=_parse_raft_files(host["raft_files"]) if host["raft_files"] else None,
        release=host["release"] or "",
        changes=tuple(SettingChange(flag, *values) for flag, values in (host.get("changes") or {}).items()),
        notes=tuple(host.get("notes") or ()),
    )


def _parse_raft_files(fields: t.Mapping[str, t.Any]) -> RaftFiles:
    return RaftFiles(
        snapshot_index=fields["snapshot_index"],
        last_v2_request_index=fields["last_v2_request_index"],
        last_v2_read_index=fields["last_v2_read_index"],
        v2_keys=tuple(fields["v2_keys"]),
        last_index=fields["last_index"],
        last_change_index=fields["last_change_index"],
        stored_index=fields["stored_index"],
        removed=tuple(map(_parse_hex_id, fields["removed"])),
        reason=fields["reason"] or "",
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


def result_of(decision: Decision, hosts: tuple[Host, ...], due: t.Sequence[DueCertificate]) -> Result:
    """Returns the module's result for a plan. `due` are the certificates that need renewal."""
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
        "wipe": _names_with_action(deployment, WIPE),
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


def _cluster_fields(cluster: Cluster | None) -> t.Mapping[str, t.Any]:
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


def _unlisted_members(cluster: Cluster | None, deployment: Deployment) -> list[Result]:
    """Returns the result entries for the cluster's members that match none of the listed hosts."""
    if cluster is None:
        return []
    return [member_data(cluster, member) for member in deployment.unlisted]
