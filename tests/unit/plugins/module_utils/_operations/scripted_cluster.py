# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A fake cluster, for responses that a real etcd cannot be made to return on a chosen attempt.

It keeps a member list and responds to each change as scripted. Its clock advances only during sleep.
"""

from __future__ import annotations

import copy
from collections.abc import Callable
from dataclasses import replace
from typing import Any

from ansible_collections.quorum.etcd.plugins.module_utils._client import errors
from ansible_collections.quorum.etcd.plugins.module_utils._client.endpoint import (
    Connection,
    Endpoint,
    KeyspaceHash,
    KeyValue,
    TxnResult,
)
from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import (
    Alarm,
    EndpointMetrics,
    Member,
    MemberList,
    PeerCounters,
    Permission,
    Probe,
    RaftMetrics,
    Status,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.endpoint_pool import EndpointPool

from .scripted_auth import ScriptedAuth

CLUSTER_ID = 0xC1
LOCK_LEASE_ID = 0x71726D2E65746364
"""Runs of different collection versions exclude each other only if they use the same lease."""
OK = "ok"
LOST = "lost"
"""The change is applied, but the response is lost."""
LATE = "late"
"""The response is lost, and the change is applied during the next sleep."""

START_TIME = 100.0
MAX_PAUSES = 5000
MAX_CALLS = 20_000


class Clock:
    """A clock that advances only during sleep."""

    def __init__(self) -> None:
        self.now = START_TIME
        self.pauses: list[float] = []
        self.on_sleep: list[Callable[[], object]] = []

    @property
    def elapsed(self) -> float:
        return self.now - START_TIME

    def monotonic(self) -> float:
        return self.now

    def sleep(self, seconds: float) -> None:
        assert len(self.pauses) < MAX_PAUSES, "endless wait"
        self.now += seconds
        self.pauses.append(round(seconds, 3))
        for change in self.on_sleep:
            change()
        self.on_sleep.clear()


class ScriptedPool(EndpointPool):
    def __init__(self, connection: Connection, cluster: ScriptedCluster) -> None:
        super().__init__(connection, lambda url, current, _login: ScriptedEndpoint(cluster, url, current))
        self.clock = cluster.clock
        self._cluster = cluster

    def raft_metrics(self, url: str, member_id: int) -> RaftMetrics:
        if not self._cluster.serves_metrics:
            return RaftMetrics()
        peers = {one: self._cluster.link(member_id, one) for one in self._cluster.members if one != member_id}
        return RaftMetrics(peers, is_learner=member_id in self._cluster.raft_learners)

    def metrics(self, url: str, timeout: float, with_version: bool = True) -> EndpointMetrics:
        return self._cluster.metrics(url)

    def probe_peer_url(self, url: str, cluster_id: int, timeout: float) -> Probe:
        self._cluster.calls.append("probe")
        return self._cluster.probes.get(url, Probe(url, False, "Connection refused"))

    def members_at_peer_url(self, url: str, cluster_id: int, timeout: float) -> None:
        """Nothing responds at a peer URL."""


class ScriptedCluster:
    """Voting members m1, m2, …, led by m1. ``script`` maps a call to its responses; later calls succeed.

    A response is OK, LOST, LATE, an error code (the change is not applied) or a function that returns one of these.
    ``behind`` holds the stale member lists of lagging members.
    """

    def __init__(self, voters: int, learners: int = 0, **script: list) -> None:
        self.clock = Clock()
        self.members = {
            number: Member(number, f"m{number}", (peer_url(number),), (client_url(number),), number > voters)
            for number in range(1, voters + learners + 1)
        }
        self.leader = 1
        self.calls: list[str] = []
        self.request_urls: list[str] = []
        self.lease_ends = 0.0
        self.leases: dict[int, int] = {}
        """The TTL of each lease other than the lock, by its ID."""
        self.lease_error = ""
        """The error code with which the requests for those leases fail."""
        self.is_silent = False
        self.stopped: set[int] = set()
        """The IDs of the members that are down."""
        self.one_way_partitioned: set[int] = set()
        """The IDs of the members that follow the leader, but whose requests do not reach it."""
        self.dropping_reads: set[int] = set()
        """The IDs of the members whose linearizable reads time out while proposals succeed, as after an election."""
        self.connections: list[Connection] = []
        """The settings with which each endpoint was opened."""
        self.confirms_lists = True
        self.raft_indexes: dict[int, int] = {}
        """By member ID; the default is 50."""
        self.catching_up: set[int] = set()
        """The IDs of the members that receive one more entry before each status request."""
        self.queried_non_members: list[int] = []
        """The IDs of non-members that received a status request."""
        self.version = "3.5.30"
        self.storage_version = self.downgrade_target = ""
        self.revision = 1
        self.compacted = 0
        self.creations: dict[bytes, list[int]] = {}
        """The revisions at which each key was created. All but the first have deleted it and put it again."""
        self.sizes: dict[int, int] = {}
        self.size_in_use = 10
        self.quota = 100
        self.hashes: dict[int, int] = {}
        """By member ID; the default is 7."""
        self.alarms: set[Alarm] = set()
        self.users: dict[str, str | None] = {}
        """The password of each user; None if it logs in with a certificate."""
        self.user_roles: dict[str, set[str]] = {}
        self.roles: dict[str, set[Permission]] = {}
        self.auth_enabled = False
        self.behind: dict[int, tuple[Member, ...]] = {}
        self.up_at: dict[tuple[int, int], float] = {}
        """The time from which the first member can connect to the second; by default it always could."""
        self.alarm_listings = 0
        self.serves_metrics = True
        self.metrics: Callable[[str], EndpointMetrics] = lambda _url: EndpointMetrics()
        self.raft_learners: set[int] = set()
        self.snapshot_until: dict[int, float] = {}
        """By member ID, the time until which the leader sends it a snapshot. Meanwhile it serves no clients."""
        self.snapshot_failures: Callable[[float], int] = lambda _now: 0
        self.probes: dict[str, Probe] = {}
        self._script = {call: list(responses) for call, responses in script.items()}

    def pool(self, username: str | None = None, password: str | None = None) -> EndpointPool:
        connection = Connection(endpoints=(client_url(1),), username=username, password=password, request_timeout=5.0)
        return ScriptedPool(connection, self)

    def link(self, source: int, target: int) -> PeerCounters:
        """The source's metrics. A stream's heartbeats are counted by the member that has accepted it."""
        is_up = self.up_at.get((source, target), 0) <= self.clock.now and target not in self.stopped
        streamed = max(self.clock.now - self.up_at.get((target, source), 0), 0)
        return PeerCounters(
            is_up,
            2,
            0.001 if is_up else 0,
            sent_bytes=streamed,
            is_sending_snapshot=source == self.leader and self.awaits_snapshot(target),
            failed_snapshots=self.snapshot_failures(self.clock.now),
        )

    def awaits_snapshot(self, member_id: int) -> bool:
        return self.clock.now < self.snapshot_until.get(member_id, 0)

    def script(self, call: str, *responses: Any) -> None:
        self._script.setdefault(call, []).extend(responses)

    def change(self, url: str, call: str, make: Callable[[], object]) -> None:
        """Records a mutating call and plays its next scripted response."""
        assert len(self.calls) < MAX_CALLS, "endless retries"
        self.calls.append(call)
        self.request_urls.append(url)
        responses = self._script.get(call)
        response = responses.pop(0) if responses else OK
        if callable(response):
            response = response() or OK
        if response in (OK, LOST):
            make()
        if response == LATE:
            self.clock.on_sleep.append(make)
        if response != OK:
            code = errors.TIMEOUT if response in (LOST, LATE) else response
            # All other errors are definite rejections.
            is_open = code in (errors.TIMEOUT, errors.REQUEST_TIMED_OUT, errors.SERVER_STOPPED, errors.NOT_ETCD)
            raise EtcdError(code, f"{call} at {url}: {code}", url, server_message=f"etcdserver: {code}", sent=is_open)

    def add(self, peer_urls: tuple[str, ...], is_learner: bool = True, name: str = "") -> None:
        number = max(self.members) + 1
        self.members[number] = Member(number, name, peer_urls, (), is_learner)

    @property
    def has_quorum(self) -> bool:
        """A member without a name has not started."""
        running = [number for number in self.voters if self.members[number].name and number not in self.stopped]
        return 2 * len(running) > len(self.voters)

    @property
    def voters(self) -> list[int]:
        return [number for number, member in self.members.items() if not member.is_learner]

    @property
    def learners(self) -> list[int]:
        return [number for number, member in self.members.items() if member.is_learner]

    @property
    def is_locked(self) -> bool:
        return self.lease_ends > self.clock.now

    def state(self) -> dict[str, Any]:
        """Returns a copy of everything that a request can change, except the membership lock."""
        names = ("members", "leader", "sizes", "compacted", "alarms", "downgrade_target", "leases")
        auth_names = ("users", "user_roles", "roles", "auth_enabled")
        return {name: copy.deepcopy(getattr(self, name)) for name in (*names, *auth_names)}

    def requests(self, call: str) -> list[int]:
        """Returns the IDs of the members that received this mutating call, in order."""
        mutating = [name for name in self.calls if name not in ("status", "probe")]
        return [number_of(url) for name, url in zip(mutating, self.request_urls, strict=True) if name == call]

    def count(self, call: str) -> int:
        return self.calls.count(call)


def peer_url(number: int) -> str:
    return f"http://10.0.0.{number}:2380"


def client_url(number: int) -> str:
    return f"http://10.0.0.{number}:2379"


def number_of(url: str) -> int:
    return int(url.partition("10.0.0.")[2].partition(":")[0])


class ScriptedEndpoint(ScriptedAuth, Endpoint):
    """One member's endpoint. Implements only the calls that the operations need."""

    def __init__(self, cluster: ScriptedCluster, url: str, connection: Connection) -> None:
        self._cluster = cluster
        self._connection = connection
        self._number = number_of(url)
        self.url = url
        cluster.connections.append(connection)

    def status(self, timeout: float | None = None) -> Status:
        self._cluster.calls.append("status")
        if self._number not in self._cluster.members:
            self._cluster.queried_non_members.append(self._number)
        is_stopped = self._cluster.is_silent or self._number in self._cluster.stopped
        if is_stopped or self._number not in self._cluster.members:
            raise EtcdError(errors.CONNECTION_REFUSED, "connection refused", self.url, sent=False)
        if self._cluster.awaits_snapshot(self._number):
            raise EtcdError(errors.TIMEOUT, "timed out", self.url, sent=False)
        self._log_in()
        is_learner = self._cluster.members[self._number].is_learner
        index = self._cluster.raft_indexes.get(self._number, 50)
        if self._number in self._cluster.catching_up:
            index += 1
            self._cluster.raft_indexes[self._number] = index
        return Status(
            CLUSTER_ID,
            self._number,
            self._cluster.version,
            self._cluster.leader,
            2,
            index,
            index,
            self._cluster.revision,
            storage_version=self._cluster.storage_version,
            downgrade_target=self._cluster.downgrade_target,
            db_size=self._cluster.sizes.get(self._number, 0),
            db_size_in_use=min(self._cluster.sizes.get(self._number, 0), self._cluster.size_in_use),
            db_size_quota=self._cluster.quota,
            errors=tuple(f"memberID:{alarm.member_id} alarm:{alarm.kind} " for alarm in self._cluster.alarms),
            is_learner=is_learner,
        )

    def member_list(self, linearizable: bool = True, timeout: float | None = None) -> MemberList:
        if linearizable and not (self._cluster.has_quorum and self._cluster.confirms_lists):
            raise EtcdError(errors.TIMEOUT, "no quorum", self.url)
        if linearizable and self._number in self._cluster.one_way_partitioned | self._cluster.dropping_reads:
            raise EtcdError(errors.TIMEOUT, "timed out", self.url)
        members = self._cluster.behind.get(self._number) or tuple(self._cluster.members.values())
        return MemberList(CLUSTER_ID, self._number, members, 2)

    def member_add(self, peer_urls: Any, is_learner: bool, timeout: float | None = None) -> Any:
        self._cluster.change(self.url, "add", lambda: self._cluster.add(tuple(peer_urls), is_learner))

    def member_update(self, member_id: int, peer_urls: Any, timeout: float | None = None) -> Any:
        self._cluster.change(self.url, "update", lambda: self._replace(member_id, peer_urls=tuple(peer_urls)))

    def member_promote(self, member_id: int, timeout: float | None = None) -> Any:
        self._cluster.change(self.url, "promote", lambda: self._replace(member_id, is_learner=False))

    def member_remove(self, member_id: int, timeout: float | None = None) -> Any:
        self._cluster.change(self.url, "remove", lambda: self._cluster.members.pop(member_id))

    def compact(self, revision: int, timeout: float | None = None) -> None:
        self._cluster.change(self.url, "compact", lambda: setattr(self._cluster, "compacted", revision))

    def txn(self, request: dict[str, Any], timeout: float | None = None) -> TxnResult:
        """Answers one read of a key, or of all keys from it on, at a revision."""
        read = request["success"][0]["request_range"]
        if read["revision"] < self._cluster.compacted:
            raise EtcdError(errors.COMPACTED_REVISION, "compacted", self.url)
        found = []
        for key, creations in sorted(self._cluster.creations.items()):
            created = max((revision for revision in creations if revision <= read["revision"]), default=0)
            if created and (key >= read["key"] if "range_end" in read else key == read["key"]):
                found.append((key, KeyValue(b"", created, created)))
        return TxnResult(True, self._cluster.revision, dict(found[: read.get("limit")]), len(found))

    def defragment(self, timeout: float | None = None) -> None:
        sizes = {self._number: self._cluster.size_in_use}
        self._cluster.change(self.url, "defragment", lambda: self._cluster.sizes.update(sizes))

    def alarm_disarm(self, alarm: Alarm, timeout: float | None = None) -> None:
        self._cluster.change(self.url, "disarm", lambda: self._cluster.alarms.discard(alarm))

    def move_leader(self, target_id: int, timeout: float | None = None) -> None:
        self._cluster.change(self.url, "move", lambda: setattr(self._cluster, "leader", target_id))

    def lease_grant(self, lease_id: int, ttl: int, timeout: float | None = None) -> int:
        if lease_id == LOCK_LEASE_ID:
            self._cluster.change(self.url, "lock", lambda: self._grant(ttl))
        else:
            assert not self.lease_ttl(lease_id)
            self._cluster.leases[lease_id] = ttl
        return lease_id

    def lease_revoke(self, lease_id: int, timeout: float | None = None) -> None:
        if lease_id == LOCK_LEASE_ID:
            self._cluster.change(self.url, "unlock", lambda: setattr(self._cluster, "lease_ends", 0.0))
        else:
            assert self.lease_ttl(lease_id)
            del self._cluster.leases[lease_id]

    def lease_ttl(self, lease_id: int, timeout: float | None = None) -> int:
        if self._cluster.lease_error:
            raise EtcdError(self._cluster.lease_error, "no leases", self.url)
        return self._cluster.leases.get(lease_id, 0)

    def _grant(self, ttl: int) -> None:
        if self._cluster.is_locked:
            raise EtcdError(errors.LEASE_EXISTS, "lease already exists", self.url)
        self._cluster.lease_ends = self._cluster.clock.now + ttl

    def _replace(self, member_id: int, **changes: Any) -> None:
        self._cluster.members[member_id] = replace(self._cluster.members[member_id], **changes)

    def downgrade_validate(self, version: str, timeout: float | None = None) -> None:
        self._cluster.change(self.url, "validate", lambda: None)

    def downgrade_enable(self, version: str, timeout: float | None = None) -> None:
        self._cluster.change(
            self.url, "enable downgrade", lambda: setattr(self._cluster, "downgrade_target", f"{version}.0")
        )

    def downgrade_cancel(self, timeout: float | None = None) -> None:
        self._cluster.change(self.url, "cancel", lambda: setattr(self._cluster, "downgrade_target", ""))

    def alarms(self, timeout: float | None = None) -> tuple:
        if self._number in self._cluster.one_way_partitioned:
            raise EtcdError(errors.TIMEOUT, "timed out", self.url)
        self._cluster.alarm_listings += 1
        return ()

    def count_keys(self, key: bytes, range_end: bytes = b"", timeout: float | None = None) -> int:
        raise NotImplementedError

    def hash_kv(self, revision: int = 0, timeout: float | None = None) -> KeyspaceHash:
        return KeyspaceHash(self._number, self._cluster.hashes.get(self._number, 7), self._cluster.revision, 0)

    def snapshot(self, silence: float) -> Any:
        raise NotImplementedError

    def close(self) -> None:
        pass
