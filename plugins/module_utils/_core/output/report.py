# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts clusters, members, plans and refusals to module results and diff text."""

from __future__ import annotations

import typing as t

from ..member.join import EXISTING, environment, initial_cluster, initial_cluster_names
from ..refusals.refusal import Refusal, as_sentence
from ..state.model import Cluster, EndpointHealth, Member, hex_id, hex_id_or_none
from ..state.quorum import Progress, Quorum, alarms_of, lag_of, progress_of, quorum_of, unhealthy_reason
from ..state.steps import Step

if t.TYPE_CHECKING:
    from ..deploy.move import Move
    from ..records.cluster import (
        ClusterData,
        JoinSettings,
        MemberData,
        MemberIdentity,
        MemberProgress,
        MoveData,
        QuorumData,
    )
    from ..refusals.check_table import CheckResult

Data = t.Dict[str, t.Any]


def role_of(cluster: Cluster, member: Member) -> str:
    if member.is_learner:
        return "learner"
    if member.member_id == cluster.leader_id:
        return "leader"
    return "voter"


def quorum_data(quorum: Quorum) -> QuorumData:
    return {
        "voters": quorum.voters,
        "size": quorum.size,
        "healthy": quorum.healthy,
        "fault_tolerance": quorum.fault_tolerance,
    }


def _identity_data(member_id: int, name: str | None, peer_urls: t.Sequence[str]) -> MemberIdentity:
    # The record describes a member that exists. One that is only planned has no ID, and may have no name.
    return t.cast("MemberIdentity", {"id": hex_id_or_none(member_id), "name": name, "peer_urls": list(peer_urls)})


def member_data(cluster: Cluster, member: Member) -> MemberData:
    """Returns a member's identity, role and health, for a module result."""
    return {
        **_identity_data(member.member_id, member.name, member.peer_urls),
        "client_urls": list(member.client_urls),
        "is_learner": member.is_learner,
        "role": role_of(cluster, member),
        "started": member.is_started,
        "healthy": not unhealthy_reason(cluster, member),
        "reason": unhealthy_reason(cluster, member),
    }


def member_status_data(cluster: Cluster, member: Member) -> MemberProgress:
    """Returns a member's identity, health and status. The status fields are None if the member did not respond."""
    status = cluster.status_of(member.member_id)
    data: MemberProgress = {
        **member_data(cluster, member),
        "reachable": status is not None,
        "error": None,
        "version": status.version if status else None,
        "storage_version": status.storage_version if status and status.storage_version else None,
        "leader": hex_id_or_none(status.leader_id) if status else None,
        "raft_term": status.raft_term if status else None,
        "raft_index": status.raft_index if status else None,
        "raft_applied_index": status.raft_applied_index if status else None,
        "raft_lag": lag_of(cluster, status) if status else None,
        "progress": None,
        "receiving_snapshot": cluster.is_receiving_snapshot(member.member_id),
        "revision": status.revision if status else None,
        "db_size": status.db_size if status else None,
        "db_size_in_use": status.db_size_in_use if status else None,
        "db_size_quota": None,
        "db_quota_used": None,
        "feature_gates": None,
        "alarms": [alarm.kind for alarm in alarms_of(cluster) if alarm.member_id == member.member_id],
    }
    # The quota stays None if it is unknown or disabled.
    if status and status.db_size_quota > 0:
        data["db_size_quota"] = status.db_size_quota
        data["db_quota_used"] = 100 * status.db_size // status.db_size_quota
    error = cluster.status_error_of(member.member_id)
    if error:
        data["error"] = {"code": error.code, "message": error.message}
    if member.is_learner:
        data["progress"] = progress_of(cluster, member).percent
    feature_gates = cluster.feature_gates_of(member.member_id)
    if feature_gates is not None:
        data["feature_gates"] = list(feature_gates)
    return data


def health_data(health: EndpointHealth) -> Data:
    return {
        "endpoint": health.url,
        "answers": not health.query_error,
        "version": health.version or None,
        "cluster_version": health.cluster_version or None,
        "storage_version": health.storage_version or None,
        "reason": health.query_error or health.unhealthy_reason,
        "failed_checks": list(health.failed_checks),
    }


def step_data(step: Step) -> MoveData:
    return {"action": step.action, "member": _identity_data(step.member_id, step.name or None, step.peer_urls)}


def move_data(move: Move) -> MoveData:
    """Returns a move of a deployment for a module result, in the same format as `step_data`."""
    return step_data(Step(move.action, move.member_id, move.name, move.peer_urls))


def finding_data(finding: CheckResult) -> Data:
    return {
        "host": finding.host or None,
        "check": finding.check,
        "outcome": finding.outcome,
        "code": finding.code or None,
    }


def cause_text(kind: str, code: str, message: str) -> str:
    """Returns the part of a failed task's `msg` that states the cause. `kind` is `refusal` or `error`."""
    if kind == "refusal":
        return f"Refused ({code}): {as_sentence(message)}"
    return f"{message}."


def refusal_result(refusal: Refusal) -> dict[str, t.Any]:
    """Returns the `msg` and `refusal` keys for the result of a task that was refused."""
    return {
        "msg": cause_text("refusal", refusal.code, refusal.message) + " " + refusal.next_step,
        "refusal": refusal_data(refusal),
    }


def refusal_data(refusal: Refusal) -> Data:
    """Returns a refusal for a module result. `arithmetic` has the quorum before and after the refused change."""
    data: Data = {
        "code": refusal.code,
        "message": refusal.message,
        "arithmetic": {
            "before": _optional_quorum_data(refusal.before),
            "after": _optional_quorum_data(refusal.after),
        },
        "next_step": refusal.next_step,
    }
    if refusal.progress:
        data["progress"] = _progress_data(refusal.progress)
    return data


def _optional_quorum_data(quorum: Quorum | None) -> QuorumData | None:
    return quorum_data(quorum) if quorum else None


def _progress_data(progress: Progress) -> Data:
    return {
        "raft_index": progress.raft_index,
        "leader_raft_index": progress.leader_raft_index,
        "percent": progress.percent,
        "receiving_snapshot": progress.is_receiving_snapshot,
    }


def cluster_data(cluster: Cluster) -> ClusterData:
    leader = member_data(cluster, cluster.leader) if cluster.leader else None
    return {
        "cluster_id": hex_id(cluster.cluster_id),
        "leader": leader,
        "members": [member_data(cluster, member) for member in sorted_members(cluster)],
        "quorum": quorum_data(quorum_of(cluster)),
    }


def joining_data(cluster: Cluster, joiner: Member | None, joiner_name: str) -> JoinSettings:
    """Returns the settings for a member's first start. Without a joining member, `environment` is empty."""
    variables = environment(cluster, joiner, joiner_name) if joiner is not None else {}
    return {
        "initial_cluster": initial_cluster(cluster, initial_cluster_names(cluster, joiner, joiner_name)),
        "initial_cluster_state": EXISTING,
        "environment": variables,
    }


def diff_data(before: Cluster, after: Cluster) -> dict[str, str]:
    return {"before": cluster_text(before), "after": cluster_text(after)}


def cluster_text(cluster: Cluster) -> str:
    """Returns the members and the quorum as text, for diffs and plans."""
    lines = [_member_line(cluster, member) for member in sorted_members(cluster)]
    return "\n".join([*lines, f"quorum: {quorum_of(cluster)}", ""])


def _member_line(cluster: Cluster, member: Member) -> str:
    if not unhealthy_reason(cluster, member):
        state = "healthy"
    elif member.is_started:
        state = "unhealthy"
    else:
        state = "not started"
    return f"{member.name or '(no name)'}: {role_of(cluster, member)}, {state}, {' '.join(member.peer_urls)}"


def sorted_members(cluster: Cluster) -> list[Member]:
    """Returns the members in display order: voters, then learners, each by name with unstarted members last."""
    return sorted(
        cluster.members, key=lambda member: (member.is_learner, not member.is_started, member.name, member.member_id)
    )
