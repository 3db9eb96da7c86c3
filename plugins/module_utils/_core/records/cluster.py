# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results of the functions that read, plan or change a cluster."""

from __future__ import annotations

import typing as t


class MemberIdentity(t.TypedDict):
    id: str
    # Empty until the member has started.
    name: str
    peer_urls: list[str]


class MemberData(MemberIdentity):
    client_urls: list[str]
    is_learner: bool
    role: str
    started: bool
    healthy: bool
    # Why the member is unhealthy; empty if it is healthy.
    reason: str


class MemberProgress(MemberData):
    """A member as etcd_cluster_info reports it. The status fields are None if the member did not respond."""

    reachable: bool
    error: dict[str, str] | None
    version: str | None
    storage_version: str | None
    leader: str | None
    raft_term: int | None
    raft_index: int | None
    raft_applied_index: int | None
    raft_lag: int | None
    progress: int | None
    receiving_snapshot: bool
    revision: int | None
    db_size: int | None
    db_size_in_use: int | None
    db_size_quota: int | None
    db_quota_used: int | None
    feature_gates: list[str] | None
    alarms: list[str]


class MoveData(t.TypedDict):
    """One action in the plan for a cluster, and the member that it concerns."""

    action: str
    member: MemberIdentity


class QuorumData(t.TypedDict):
    """The counts of voting members: all, those that a quorum needs (`size`), the healthy, and those that may fail."""

    voters: int
    size: int
    healthy: int
    fault_tolerance: int


class Concern(t.TypedDict):
    """A problem that the cluster reports, with a code that identifies its kind."""

    code: str
    message: str


class FindingData(Concern):
    """A diagnosed problem, with its evidence and the recommended next step."""

    severity: str
    member: str | None
    evidence: list[str]
    next_step: str


class RaftSnapshot(t.TypedDict):
    """A Raft snapshot that a member must take before an upgrade, so that it need not replay the WAL up to `entry`."""

    name: str
    entry: int
    snapshot_count: int


class ClusterData(t.TypedDict):
    """The members of a cluster. `quorum` and `cluster_id` are None in the plan for a cluster that does not respond."""

    members: list[MemberData]
    leader: MemberData | None
    quorum: QuorumData | None
    cluster_id: str | None


class Membership(ClusterData):
    """The return values of every function that reads the cluster state."""

    changed: bool


class PlannedMoves(t.TypedDict, total=False):
    # Only with `desired_members`.
    plan: list[MoveData]


class StatusData(Membership, PlannedMoves):
    """The members and health of a cluster, as etcd_cluster_info returns them."""

    healthy: bool
    has_quorum: bool
    concerns: list[Concern]
    findings: list[FindingData]


class JoinSettings(t.TypedDict):
    """The settings for a member's first start. `environment` is empty if no member is joining."""

    initial_cluster: str
    initial_cluster_state: str
    environment: dict[str, str]


class Added(Membership, JoinSettings):
    """The result of etcd_member for a new member."""

    member: MemberData


class PlanData(Membership):
    """The actions that bring a cluster to its desired state, as `plan_deployment` returns them."""

    healthy: bool
    text: str
    initial_cluster: str
    complete: bool
    plan: list[MoveData]
    # The moves that are made one at a time.
    sequence: list[MoveData]
    bootstrap: list[str]
    start: list[str]
    restart: list[str]
    restore: list[str]
    upgrade: list[str]
    downgrade: list[str]
    deferred: list[str]
    connected: list[str]
    snapshots: list[RaftSnapshot]
    unlisted: list[MemberData]


class OutcomeData(t.TypedDict):
    """A task result of which the role reads only `changed`."""

    changed: bool


class Defragmented(t.TypedDict):
    """A member's database sizes around its defragmentation, in bytes."""

    name: str
    before: int
    after: int
    freed: int


class Maintained(OutcomeData):
    """The result of etcd_defrag, with the planned and the completed steps."""

    plan: list[MoveData]
    done: list[MoveData]
    defragmented: list[Defragmented]


class Disarmed(Maintained):
    """The result of etcd_alarm."""

    compacted_revision: int | None


class Enabled(OutcomeData, total=False):
    """The result of etcd_authentication. `password_changed` is missing if the role's task had nothing to do."""

    password_changed: bool
