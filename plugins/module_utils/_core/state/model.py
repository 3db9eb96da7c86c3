# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Immutable model of an observed etcd cluster: its member list, member statuses and failed requests."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

NOSPACE = "NOSPACE"
CORRUPT = "CORRUPT"

# The error codes with which a running member rejects a client.
LOGIN_ERRORS = ("auth_failed", "auth_required", "permission_denied")
REJECTIONS = (*LOGIN_ERRORS, "tls_error")
# The error codes of a request that the client or the member has given up.
TIMEOUTS = ("timeout", "request_timed_out")


def hex_id(number: int) -> str:
    """Formats a cluster or member ID like etcdctl: lower-case hexadecimal without prefix or padding."""
    return f"{number:x}"


def hex_id_or_none(number: int | None) -> str | None:
    """Formats an ID like `hex_id`. Returns None if it is unknown or 0."""
    return hex_id(number) if number else None


@dataclass(frozen=True)
class Member:
    """One record of etcd's member list, as etcd stores it."""

    member_id: int
    name: str = ""
    peer_urls: tuple[str, ...] = ()
    client_urls: tuple[str, ...] = ()
    is_learner: bool = False

    @property
    def is_started(self) -> bool:
        """Whether the member has ever published its name (etcd: membership.Member.IsStarted).

        A member that ran once and is stopped now still counts as started.
        """
        return bool(self.name)

    @property
    def is_voter(self) -> bool:
        return not self.is_learner

    @property
    def label(self) -> str:
        """The name to use in messages; the ID and peer URLs for an unstarted member."""
        return self.name or "unstarted member {} ({})".format(hex_id(self.member_id), ", ".join(self.peer_urls))


class MemberList(t.NamedTuple):
    """A member list, as returned by the member with the ID `answered_by`."""

    cluster_id: int
    answered_by: int
    members: tuple[Member, ...]
    raft_term: int = 0


@dataclass(frozen=True)
class Status:
    """A member's Maintenance/Status response. Sizes are in bytes; `leader_id` is 0 if it has no leader.

    `storage_version` is the on-disk schema version, such as 3.6.0. `downgrade_target` is empty unless a downgrade is in
    progress. Both are always empty before etcd 3.6.
    """

    cluster_id: int
    member_id: int
    version: str
    leader_id: int = 0
    raft_term: int = 0
    raft_index: int = 0
    raft_applied_index: int = 0
    revision: int = 0
    db_size: int = 0
    db_size_in_use: int = 0
    db_size_quota: int = 0
    storage_version: str = ""
    downgrade_target: str = ""
    is_learner: bool = False
    errors: tuple[str, ...] = ()


class V2Keys(t.NamedTuple):
    """The first few v2 keys, or None if they cannot be read. `is_served` means that the v2 API is known to be on."""

    names: t.Collection[str] | None
    is_served: bool = False


class EndpointHealth(t.NamedTuple):
    """A member's health according to its unauthenticated endpoints (etcd server/etcdserver/api/etcdhttp).

    unhealthy_reason: etcd's reason for being unhealthy, such as `RAFT NO LEADER`.
    failed_checks: the failed /readyz checks, such as `non_learner`.
    known_members: the member count; 0 before 3.6, which does not report it.
    query_error: the error, if the member did not respond.
    """

    url: str
    version: str = ""
    cluster_version: str = ""
    storage_version: str = ""
    unhealthy_reason: str = ""
    failed_checks: tuple[str, ...] = ()
    known_members: int = 0
    query_error: str = ""


# Each bucket's upper bound in seconds, and the number of events up to it.
Histogram = t.Tuple[t.Tuple[float, int], ...]


class EndpointMetrics(t.NamedTuple):
    """Values from a member's unauthenticated endpoints that its status lacks.

    `quota` is in bytes, 0 if unknown. `feature_gates` lists the enabled gates; None before 3.6, which has none.
    `round_trips` is by hexadecimal peer ID. The counts begin at `started_at`, in seconds since the epoch.
    """

    cluster_version: str = ""
    quota: int = 0
    feature_gates: tuple[str, ...] | None = None
    fsyncs: Histogram = ()
    commits: Histogram = ()
    round_trips: tuple[tuple[str, Histogram], ...] = ()
    leaders_seen: int = 0
    started_at: int = 0
    member_id: int = 0


# In the result of a failed login, for the role only: the evidence of each stalling disk, by member ID.
STALLING_DISKS = "_stalling_disks"


class SlowDisk(t.NamedTuple):
    """A member whose disk syncs were slow during a measurement. `is_stalling` means slow enough to cause timeouts."""

    member_id: int
    evidence: tuple[str, ...]
    is_stalling: bool


class FeatureGates(t.NamedTuple):
    """The feature gates enabled on one member."""

    member_id: int
    enabled: tuple[str, ...]


class Alarm(t.NamedTuple):
    """An active alarm: `kind` is `NOSPACE` or `CORRUPT`, raised by the member `member_id`."""

    member_id: int
    kind: str


class Permission(t.NamedTuple):
    """`read`, `write` or `readwrite` access from `key` up to `range_end`, or to `key` alone if that is empty."""

    key: bytes
    range_end: bytes
    access: str

    @property
    def span(self) -> tuple[bytes, bytes]:
        """The key range, as (key, range_end)."""
        return self.key, self.range_end


class StatusError(t.NamedTuple):
    """The error from a member's failed status request."""

    member_id: int
    code: str
    message: str


# What responds at a peer URL.
PEER_PORT = "peer_port"
CLIENT_PORT = "client_port"
OTHER_CLUSTER = "other_cluster"
OTHER_MEMBER = "other_member"
OTHER_SERVER = "other_server"
OTHER_SCHEME = "other_scheme"
BAD_CERTIFICATE = "bad_certificate"
UNIDENTIFIED = "unidentified"


class Probe(t.NamedTuple):
    """The result of probing a peer URL. `reason` explains a failed or only partly verified probe.

    `listener` is empty if nothing accepted the connection. `cluster_id` is that of another cluster, in hexadecimal.
    """

    url: str
    reachable: bool
    reason: str = ""
    listener: str = ""
    cluster_id: str = ""


class PeerCounters(t.NamedTuple):
    """A member's metrics for one peer. `samples` counts the recorded round-trip times; `probe_seconds` is their sum."""

    is_active: bool = False
    samples: int = 0
    probe_seconds: float = 0.0
    has_zero_samples: bool = False
    sent_bytes: float = 0.0
    received_bytes: float = 0.0
    is_sending_snapshot: bool = False
    failed_snapshots: int = 0


class RaftMetrics(t.NamedTuple):
    """A member's counters by peer ID, and whether its metrics call it a learner. Empty if it serves no metrics."""

    peers: t.Mapping[int, PeerCounters] = {}
    is_learner: bool = False


class Transfer(t.NamedTuple):
    """What the leader's metrics show about the transfer of its data to one member.

    is_connected: the member exchanges messages with the leader.
    is_receiving: a snapshot is on its way to it.
    failures: the number of snapshots that this leader has failed to send to it.
    is_unconfirmed: the leader is sending a snapshot, but no probe has shown yet that etcd responds at the peer URL.
    """

    member_id: int
    is_connected: bool = False
    is_receiving: bool = False
    failures: int = 0
    is_unconfirmed: bool = False


# Link states. More readings decide a suspect link, which shows a symptom, and an untested one, which shows nothing yet.
WORKING = "working"
BROKEN = "broken"
SUSPECT = "suspect"
UNTESTED = "untested"
UNKNOWN = "unknown"


class Link(t.NamedTuple):
    """The state of the connection from one member (the source) to the peer URLs of another (the target).

    has_connected: the source could connect at some time.
    loses_messages: the target still writes to the stream that the source has lost, as after packets are dropped.
    has_wrong_gauge: the connection works, but the source has it marked as inactive.
    has_heartbeats: the link is suspect or untested, but the target's heartbeats reach the source on a stream.
    """

    source_id: int
    target_id: int
    state: str
    is_active: bool = True
    has_connected: bool = False
    loses_messages: bool = False
    has_wrong_gauge: bool = False
    has_heartbeats: bool = False


class PeerView(t.NamedTuple):
    """The member list that a process of the cluster serves at a peer URL."""

    url: str
    members: tuple[Member, ...]


class Reading(t.NamedTuple):
    """One response of a member, reduced to the values that tell apart two processes with the same member ID.

    Between two responses of the same process, `state` normally stays equal, and `counters` never decrease.
    """

    member_id: int
    state: object = None
    counters: tuple[float, ...] = ()


class Duplicate(t.NamedTuple):
    """A member ID that several processes use, and their URLs or hosts."""

    member_id: int
    places: tuple[str, ...]


@dataclass(frozen=True)
class Cluster:
    """A point-in-time observation of a cluster.

    members: the member list according to the quorum.
    statuses, status_errors: status responses and failed status requests. Each member appears in one of the two.
    has_quorum: whether a linearizable read confirmed the member list.
    foreign_cluster_ids: other clusters that some of the endpoints belong to.
    rival_leader_ids: leaders that each have a verified quorum of their own (split brain).
    duplicates: members that run as several processes.
    unclaimed_endpoints: given endpoints that do not respond, and that no member advertises.
    peer_views: empty unless a member is added or its peer URLs change.
    live_learner_ids: learners that replicated a raft entry written during the liveness check.
    one_way_partitioned_ids: voting members that follow the leader but whose own requests do not reach it.
    links: those between all members if one is a learner or unhealthy, or on request; between the followers if one may
        be broken.
    transfers: empty unless the links include those of the leader, and it serves metrics.
    lost_vote_ids: members that are listed as voting members, but that Raft treats as learners.
    disconnected_pairs: the IDs of members that both follow the leader, but cannot reach each other.
    slow_disks: empty unless the disks were watched.
    registration_ttls: by member ID, the record of a join (see `registrations`). Only membership changes read them.
    removed_ids: members that respond but are no longer in the member list.
    cluster_version, feature_gates, metrics (by member ID): empty unless requested. The version has the form 3.6.0.
    """

    cluster_id: int
    members: tuple[Member, ...]
    statuses: tuple[Status, ...] = ()
    status_errors: tuple[StatusError, ...] = ()
    leader_id: int = 0
    has_quorum: bool = True
    alarms: tuple[Alarm, ...] = ()
    probes: tuple[Probe, ...] = ()
    foreign_cluster_ids: tuple[int, ...] = ()
    rival_leader_ids: tuple[int, ...] = ()
    duplicates: tuple[Duplicate, ...] = ()
    unclaimed_endpoints: tuple[str, ...] = ()
    peer_views: tuple[PeerView, ...] = ()
    live_learner_ids: tuple[int, ...] = ()
    one_way_partitioned_ids: tuple[int, ...] = ()
    links: tuple[Link, ...] = ()
    disconnected_pairs: tuple[tuple[int, int], ...] = ()
    transfers: tuple[Transfer, ...] = ()
    lost_vote_ids: tuple[int, ...] = ()
    slow_disks: tuple[SlowDisk, ...] = ()
    registration_ttls: t.Mapping[int, int] = field(default_factory=dict, hash=False)
    removed_ids: tuple[int, ...] = ()
    authenticated: bool = False
    cluster_version: str = ""
    feature_gates: tuple[FeatureGates, ...] = ()
    metrics: tuple[tuple[int, EndpointMetrics], ...] = ()

    @property
    def is_split(self) -> bool:
        """Whether the cluster has a split brain: several leaders with quorum, or several processes for one member."""
        return bool(self.rival_leader_ids or self.duplicates)

    @property
    def voters(self) -> tuple[Member, ...]:
        return tuple(member for member in self.members if member.is_voter)

    @property
    def learners(self) -> tuple[Member, ...]:
        return tuple(member for member in self.members if member.is_learner)

    @property
    def connected_ids(self) -> tuple[int, ...]:
        """The IDs of the members that follow the leader and can reach it, including the leader."""
        if not self.leader_id:
            return ()
        return tuple(
            status.member_id
            for status in self.statuses
            if status.leader_id == self.leader_id and status.member_id not in self.one_way_partitioned_ids
        )

    @property
    def versions(self) -> tuple[str, ...]:
        """The etcd versions reported by this cluster's members."""
        return tuple(status.version for status in self.statuses if status.cluster_id == self.cluster_id)

    @property
    def downgrade_target(self) -> str:
        """The downgrade target reported by any member; empty unless a downgrade is in progress."""
        return next((status.downgrade_target for status in self.statuses if status.downgrade_target), "")

    @property
    def leader(self) -> Member | None:
        return self.member(self.leader_id)

    def member(self, member_id: int) -> Member | None:
        return next((member for member in self.members if member.member_id == member_id), None)

    def label_of(self, member_id: int) -> str:
        """Returns the member's label, or its ID if it has been removed."""
        member = self.member(member_id)
        return member.label if member else hex_id(member_id)

    def disconnected_from(self, member_id: int) -> tuple[Member, ...]:
        """Returns the voting members that this member cannot reach, although they follow the same leader."""
        unreachable_ids: set[int] = set()
        for pair in self.disconnected_pairs:
            if member_id in pair:
                unreachable_ids.update(pair)
        unreachable_ids.discard(member_id)
        return tuple(voter for voter in self.voters if voter.member_id in unreachable_ids)

    def status_of(self, member_id: int) -> Status | None:
        return next((status for status in self.statuses if status.member_id == member_id), None)

    def transfer_to(self, member_id: int) -> Transfer | None:
        """Returns the state of the leader's data transfer to the member, or None if it is unknown."""
        return next((transfer for transfer in self.transfers if transfer.member_id == member_id), None)

    def is_receiving_snapshot(self, member_id: int) -> bool:
        transfer = self.transfer_to(member_id)
        return transfer is not None and transfer.is_receiving

    def feature_gates_of(self, member_id: int) -> tuple[str, ...] | None:
        """Returns the feature gates that are enabled on the member, or None if they are unknown."""
        return next((gates.enabled for gates in self.feature_gates if gates.member_id == member_id), None)

    def status_error_of(self, member_id: int) -> StatusError | None:
        return next((error for error in self.status_errors if error.member_id == member_id), None)

    def is_running(self, member_id: int) -> bool:
        """Returns whether the member responded to the status request, even if only with a login or TLS error."""
        error = self.status_error_of(member_id)
        return self.status_of(member_id) is not None or (error is not None and error.code in REJECTIONS)
