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
from .._core.output.masking import is_masked, masked_result
from .._core.output.report import cluster_data, finding_data, member_data, move_data
from .._core.refusals.duplicates import check_endpoints_distinct, check_hosts_distinct
from .._core.refusals.refusal import MEMBER_NOT_FOUND, Refusal
from .._core.rollout.downgrade_plan import downgrade
from .._core.rollout.limit import limited
from .._core.rollout.upgrade import UPGRADE, upgrade
from .._core.state.hosts import DataDir, Host, InitialClusterConfig, Overrides, PriorConfig, RaftFiles, SettingChange
from .._core.state.model import Cluster
from .._core.state.projection import without_nospace
from .._core.state.quorum import is_healthy, is_healthy_cluster
from .._operations.admin.deployment import Decision, Planner, decide
from .._operations.cluster.endpoint_pool import EndpointPool
from .._operations.cluster.exceptions import Refused
from .arguments import ACCEPT, CONNECTION, CONNECTION_TOGETHER, connection_of
from .etcd_module import VERBATIM, EtcdModule
from .identity_options import peer_urls_of
from .results import Result, failure, run_module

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
    hosts = tuple(host_of(one) for one in params["hosts"])
    duplicated = check_hosts_distinct((one["name"], one) for one in params["hosts"])
    if duplicated:
        raise Refused(duplicated)
    planner = _within(params["limit"], hosts, planner_of(params, hosts))
    decision = _decide(params, lambda cluster: check_endpoints_distinct(cluster) or planner(cluster))
    result = result_of(decision, hosts, [DueCertificate(**one) for one in params["certificates"]])
    names = [host.name for host in hosts]
    if params["rebuild"] and params["rebuild"] not in names:
        result["warnings"].append(
            f"No host is named {params['rebuild']}, so none is rebuilt. Set rebuild to one of: {', '.join(names)}."
        )
    for name in ("password", "previous_password"):
        _refuse_masked(result, params.get(name) or "")
    return result


def _within(limit: t.Sequence[str], hosts: t.Sequence[Host], planner: Planner) -> Planner:
    names = [host.name for host in hosts]
    for name in (name for name in limit if name not in names):
        raise Refused(
            Refusal(MEMBER_NOT_FOUND, f"no host is named {name}", f"Set limit to some of: {', '.join(names)}.")
        )
    return (lambda cluster: limited(planner(cluster), limit)) if limit else planner


def _decide(params: t.Mapping[str, t.Any], planner: Planner) -> Decision:
    if params["assume_stopped"]:
        verdict = planner(None)
        if isinstance(verdict, Refusal):
            raise Refused(verdict)
        return Decision(None, verdict)
    connection = connection_of(params)
    known = tuple(url for host in params["hosts"] for url in host["client_urls"])
    with EndpointPool(replace(connection, endpoints=(*connection.endpoints, *known))) as pool:
        return decide(pool, planner, params["wait_timeout"])


# The return values that a playbook needs to apply the plan. The others are for display.
_APPLIED_FIELDS = ("plan", "sequence", "bootstrap", "wipe", "start", "restart", "restore", "upgrade", "initial_cluster")
_APPLIED_MEMBER_FIELDS = ("id", "name", "peer_urls", "client_urls")


def _refuse_masked(result: Result, password: str) -> None:
    """Raises Refused if Ansible would mask part of a value that is needed to apply the plan."""
    read = [result[name] for name in _APPLIED_FIELDS]
    read += [member[name] for member in result["members"] for name in _APPLIED_MEMBER_FIELDS]
    if is_masked(read, password):
        raise Refused(masked_result("cannot plan the cluster", "the plan"))


def planner_of(params: t.Mapping[str, t.Any], hosts: tuple[Host, ...]) -> Planner:
    """Selects the planner: upgrade or downgrade if a version is requested, otherwise deployment."""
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
    decide_for = deploy_dual_scheme if params["serve_both"] else deploy
    return lambda cluster: decide_for(cluster, hosts, overrides)


def _overrides_of(params: t.Mapping[str, t.Any], accept: frozenset[str]) -> Overrides:
    return Overrides(
        remove_unlisted=params["remove_unlisted"],
        wipe_stale_data=params["wipe_stale_data"],
        accept=accept,
        rebuild=params["rebuild"] or "",
        forget=params["forget"] or "",
        cluster_name=params["cluster_name"] or "",
        ca_dir=params["ca_dir"] or "",
    )


def host_of(found: t.Mapping[str, t.Any]) -> Host:
    """Parses a host from the result of etcd_host_info. Raises Refused."""
    data, first = found["data_dir"], found["first_start"]
    return Host(
        name=found["name"],
        peer_urls=peer_urls_of(found["peer_urls"]),
        data_dir=DataDir(
            state=data["state"],
            member_id=_number(data["member_id"]),
            cluster_id=_number(data["cluster_id"]),
            reason=data["reason"] or "",
            path=data["path"] or "",
            wal_dir=data["wal_dir"] or "",
            storage_version=data["storage_version"] or "",
            cluster_version=data["cluster_version"] or "",
        ),
        is_running=found["running"],
        outdated=tuple(found["outdated"]),
        first_start=InitialClusterConfig(first["initial_cluster"], first["state"]) if first else None,
        past=_prior_config(found["past"] or {}),
        raft_files=_raft_files(found["raft_files"]) if found["raft_files"] else None,
        release=found["release"] or "",
        changes=tuple(SettingChange(flag, *values) for flag, values in (found.get("changes") or {}).items()),
        notes=tuple(found.get("notes") or ()),
    )


def _raft_files(found: t.Mapping[str, t.Any]) -> RaftFiles:
    return RaftFiles(
        snapshot_index=found["snapshot_index"],
        last_v2_request_index=found["last_v2_request_index"],
        last_v2_read_index=found["last_v2_read_index"],
        v2_keys=tuple(found["v2_keys"]),
        last_index=found["last_index"],
        last_change_index=found["last_change_index"],
        stored_index=found["stored_index"],
        removed=tuple(map(_number, found["removed"])),
        reason=found["reason"] or "",
    )


def _prior_config(found: t.Mapping[str, t.Any]) -> PriorConfig:
    return PriorConfig(
        files=tuple(found.get("files") or ()),
        data_dir=found.get("data_dir") or "",
        process_data_dir=found.get("process_data_dir") or "",
        holds_data=bool(found.get("holds_data")),
        wal_dir=found.get("wal_dir") or "",
        process_wal_dir=found.get("process_wal_dir") or "",
        holds_log=bool(found.get("holds_log")),
        is_unfinished=bool(found.get("unfinished")),
    )


def _number(text: str | None) -> int:
    return int(text, 16) if text else 0


def result_of(decision: Decision, hosts: tuple[Host, ...], due: t.Sequence[DueCertificate]) -> Result:
    cluster, deployment = decision.cluster, decision.deployment
    text = plan_text(cluster, hosts, deployment, due)
    return {
        "changed": bool(deployment.moves or due),
        **(cluster_data(cluster) if cluster else {"cluster_id": None, "leader": None, "members": [], "quorum": None}),
        "healthy": cluster is not None and is_healthy_cluster(cluster),
        "rejection": failure(decision.rejection)["error"] if decision.rejection else None,
        "connected": _connected(cluster) if cluster else [],
        "plan": [move_data(move) for move in deployment.moves],
        "sequence": [move_data(move) for move in deployment.sequence],
        "bootstrap": _names(deployment, BOOTSTRAP),
        "wipe": _names(deployment, WIPE),
        "start": list(deployment.starts),
        "restart": _names(deployment, RESTART),
        "restore": _names(deployment, RESTORE),
        "upgrade": _names(deployment, UPGRADE),
        "snapshots": [
            {"name": one.member.name, "entry": one.entry, "snapshot_count": one.snapshot_count}
            for one in deployment.snapshots
        ],
        "checks": [finding_data(one) for one in deployment.findings],
        "downgrade": _names(deployment, DOWNGRADE),
        "complete": deployment.is_complete,
        "initial_cluster": ",".join(sorted(f"{host.name}={url}" for host in hosts for url in host.peer_urls)),
        "unlisted": _unlisted(cluster, deployment),
        "deferred": list(deployment.deferred),
        "text": text,
        "diff": {"prepared": text},
        "warnings": [*deployment.warnings, *map(unlisted_warning, deployment.unlisted)],
    }


def _connected(cluster: Cluster) -> list[str]:
    """A member that raised NOSPACE counts as unhealthy, but is still connected to its peers."""
    cluster = without_nospace(cluster)
    return [member.name for member in cluster.members if is_healthy(cluster, member)]


def _names(deployment: Deployment, action: str) -> list[str]:
    return [move.name for move in deployment.moves if move.action == action]


def _unlisted(cluster: Cluster | None, deployment: Deployment) -> list[Result]:
    return [member_data(cluster, member) for member in deployment.unlisted] if cluster else []
