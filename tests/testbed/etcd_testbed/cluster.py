# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Real etcd clusters in a requested state."""

from __future__ import annotations

import functools
import ssl
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from types import TracebackType
from typing import TYPE_CHECKING, Any, Literal, TypeVar

from . import certificates, startup, waiting
from .backend import CLIENTS, CUT, Backend, BackendMaker, Conditions, Host, Link
from .certificates import Certificates
from .gateway import Gateway, GatewayError
from .member import Member
from .state import State, Timing

if TYPE_CHECKING:
    import trustme

T = TypeVar("T")
Way = Literal["both", "to", "from"]
"""The direction of a member's traffic."""

PASSWORD = "quorum-of-the-test-bed"
HEALTH_INTERVAL = 5.0
"""etcd's ``HealthInterval`` (server/etcdserver/server.go, 3.3 to 3.7): younger peer connections count as unhealthy."""
STREAMS_AFTER_READY = 0.4
"""Seconds that a ready member may still need to open its streams to the other followers."""
REQUEST_SECONDS = 3.0
QUORUM_REQUEST_SECONDS = 15.0
"""Timeout of a read or write. It exceeds etcd's own, so that etcd decides whether the request has failed."""
LEADERLESS = ("proposal dropped", "no leader", "leader changed")
"""etcd's errors for a request that was not executed because there was no leader."""
SECONDS_TO_ELECT = 15.0
NEWCOMER = "*"
"""Wildcard for hosts created later, which inherit the current network faults."""
ELECTION_SECONDS = 30.0
"""How long to wait for a leader: several elections at etcd's default timing, because votes can be split."""


class NoSuchMember(LookupError):
    """The cluster has no member with that name or role."""


def no_such_member(name: str, names: Iterable[str]) -> NoSuchMember:
    """Returns the error for an unknown member, which lists the valid names."""
    return NoSuchMember(f"unknown member {name}; use one of {', '.join(names)}, or the roles leader, follower, learner")


class Cluster:
    """An etcd cluster, used as a context manager.

    Takes the arguments of :class:`State`, and:

    version: exact (``3.5.1``), minor (``3.5``, the newest installed 3.5.x), or ``None`` for the newest installed.
    backend: ``processes``, ``docker``, or a backend factory.
    flags: additional etcd settings for every member, such as ``{"snapshot_count": 10}``.
    user: name and password of the user with the root role, if ``auth`` is enabled.

    Each item of ``partitioned`` is a name (``etcd1``), ``leader`` or ``follower``, or a list of these.
    """

    def __init__(
        self,
        size: int = 3,
        *,
        dead: int = 0,
        leader_dead: bool = False,
        unstarted: int = 0,
        learners: int = 0,
        unstarted_learners: int = 0,
        tls: bool = False,
        auth: bool = False,
        version: str | None = None,
        partitioned: Sequence[str | Sequence[str]] = (),
        partitionable: bool = False,
        strict: bool = True,
        timing: Timing = "fast",
        backend: str | BackendMaker = "processes",
        flags: Mapping[str, object] | None = None,
        user: tuple[str, str] = ("root", PASSWORD),
        names: Sequence[str] = (),
    ) -> None:
        groups = tuple((group,) if isinstance(group, str) else tuple(group) for group in partitioned)
        self.state = State(
            size=size,
            dead=dead,
            leader_dead=leader_dead,
            unstarted=unstarted,
            learners=learners,
            unstarted_learners=unstarted_learners,
            tls=tls,
            auth=auth,
            partitioned=groups,
            partitionable=partitionable,
            strict=strict,
            timing=timing,
            names=tuple(names),
        )
        make_backend = _backend_class(backend) if isinstance(backend, str) else backend
        self._backend = make_backend(version, partitionable=self.state.needs_network)
        try:
            self.state.check(self._backend.version)
        except ValueError:
            self._backend.close()
            raise
        self.version = self._backend.version
        self.scheme = "https" if tls else "http"
        self.members: list[Member] = []
        self.client_certificates: Certificates | None = None
        self._tls_context: ssl.SSLContext | None = None
        self._first_user = user
        self._user: tuple[str, str] | None = None
        self.settings = dict(flags or {})
        self._links: dict[Link, Conditions] = {}
        """The conditions of each link that has a fault."""
        self._rejected: set[Link] = set()
        """The (caller, called) pairs of the blocked peer ports."""

    # -- lifecycle -----------------------------------------------------------------------------------------------------

    def __enter__(self) -> Cluster:
        try:
            self.start()
        except BaseException as problem:
            self._attach_logs(problem)
            self.close()
            raise
        return self

    def __exit__(
        self, kind: type[BaseException] | None, problem: BaseException | None, trace: TracebackType | None
    ) -> None:
        if problem is not None:
            self._attach_logs(problem)
        self.close()

    def start(self) -> None:
        """Starts the cluster and waits until it is in the requested state."""
        if self.state.tls:
            self.client_certificates = certificates.write(
                self._backend.directory / "certificates", self._backend.server_names
            )
            self._tls_context = self.client_certificates.context()
        self._bring_up()

    def _bring_up(self) -> None:
        from .building import build

        build(self)

    def close(self) -> None:
        """Kills all members and removes their resources. Idempotent."""
        self._backend.close()

    def log_tails(self, lines: int = 40) -> dict[str, str]:
        """Returns the last log lines of each started member."""
        return {member.name: member.log_tail(lines) for member in self.members if member.was_started}

    def _attach_logs(self, problem: BaseException) -> None:
        for name, tail in self.log_tails().items():
            problem.add_note(f"--- {name}, etcd {self.version}, last lines of its log ---\n{tail}")

    # -- members -------------------------------------------------------------------------------------------------------

    def __getitem__(self, name: str) -> Member:
        """Returns a member by name or by role: ``leader``, ``follower`` or ``learner``.

        Raises :class:`NoSuchMember`.
        """
        matches = [member for member in self.members if member.name == name] or self._members_with_role(name)
        if not matches:
            raise no_such_member(name, [member.name for member in self.members])
        return matches[0]

    def _members_with_role(self, role: str) -> list[Member]:
        if role == "leader":
            return [self.leader]
        return {"follower": lambda: self.followers, "learner": lambda: self.learners}.get(role, list)()

    @property
    def live(self) -> list[Member]:
        """The members that are running and not paused."""
        return [member for member in self.members if member.is_running and not member.is_paused]

    @property
    def leader(self) -> Member:
        """The leader, as reported by the members. Waits for an election; raises ``NotInTime`` on timeout."""
        leaders: list[Member] = []

        def check() -> str | None:
            statuses = self.statuses()
            terms_and_names = [
                (status["term"], name)
                for name, status in statuses.items()
                if status["leader"] == status["member_id"] != 0
            ]
            if not terms_and_names:
                return f"{ {name: status['leader'] for name, status in statuses.items()} }"
            leaders.append(self[max(terms_and_names)[1]])
            return None

        waiting.until("a leader", check, ELECTION_SECONDS)
        return leaders[0]

    @property
    def followers(self) -> list[Member]:
        """The running voting members other than the leader."""
        leader = self.leader
        return [member for member in self._responding_members(learner=False) if member is not leader]

    @property
    def learners(self) -> list[Member]:
        return self._responding_members(learner=True)

    def _responding_members(self, learner: bool) -> list[Member]:
        return [self[name] for name, status in self.statuses().items() if status["is_learner"] is learner]

    def statuses(self) -> dict[str, dict[str, Any]]:
        """Returns the status of each responding member, by name."""
        statuses = {}
        for member in self.live:
            try:
                statuses[member.name] = member.status()
            except (OSError, GatewayError):
                continue
        return statuses

    def spare(self, name: str | None = None) -> Member:
        """Creates a host with an empty disk and reserved addresses, without registering or starting it."""
        return self._new_members([name or self.state.name_of(len(self.members) + 1)])[0]

    def spares(self, count: int) -> list[Member]:
        """Creates several spare hosts in parallel."""
        existing_count = len(self.members)
        return self._new_members([self.state.name_of(existing_count + number) for number in range(1, count + 1)])

    def _new_members(self, names: Sequence[str]) -> list[Member]:
        """Creates a spare host for each name. The new hosts inherit the current network faults."""
        # Request all hosts before using any, because containers are created in the background.
        hosts = [self._backend.host(name) for name in names]
        members = [Member(self, host) for host in hosts]
        self.members.extend(members)
        if self._links:
            self._set_link_faults({**self._links, **_links_with_new_hosts(names, self._links)})
        if self._rejected:
            inherited = {(name, called) for caller, called in self._rejected if caller == NEWCOMER for name in names}
            self._set_rejected(self._rejected | inherited)
        return members

    # -- connections ---------------------------------------------------------------------------------------------------

    @property
    def endpoints(self) -> list[str]:
        """The client URLs of all members that were ever started, including dead ones."""
        return [member.client_url for member in self.members if member.was_started]

    @property
    def live_endpoints(self) -> list[str]:
        return [member.client_url for member in self.live]

    @property
    def connection(self) -> dict[str, Any]:
        """The connection options of the collection's modules."""
        options: dict[str, Any] = {"endpoints": self.endpoints}
        if self.client_certificates:
            files = self.client_certificates
            options.update(ca_cert=str(files.ca), client_cert=str(files.client), client_key=str(files.client_key))
        if self._user:
            options.update(username=self._user[0], password=self._user[1])
        return options

    @property
    def ca(self) -> trustme.CA:
        """The CA that issued the certificates."""
        return certificates.ca_of_testbed()

    def gateway_of(self, url: str, keeps_alive: bool = False) -> Gateway:
        """Returns a client for a client or peer URL of this cluster."""
        return Gateway(url, self.minor, lambda: self._tls_context, self._log_in, keeps_alive)

    def _log_in(self, _refused: str | None) -> str | None:
        """Returns a new token from the first live member that issues one."""
        if self._user is None:
            return None
        problem: Exception = ConnectionError("no member of the cluster responds")
        for member in self.live:
            try:
                return Gateway(member.client_url, self.minor, lambda: self._tls_context).authenticate(
                    *self._user, timeout=REQUEST_SECONDS
                )
            except (OSError, GatewayError) as failed:
                problem = failed
        raise problem

    @property
    def minor(self) -> str:
        return ".".join(self.version.split(".")[:2])

    def etcdctl(self, *arguments: str) -> str:
        """Runs the matching etcdctl against all live members and returns its output."""
        options = {"ETCDCTL_API": "3", "ETCDCTL_ENDPOINTS": ",".join(self.live_endpoints)}
        if self.client_certificates:
            files = self.client_certificates
            options.update(
                ETCDCTL_CACERT=str(files.ca), ETCDCTL_CERT=str(files.client), ETCDCTL_KEY=str(files.client_key)
            )
        if self._user:
            options["ETCDCTL_USER"] = ":".join(self._user)
        return self._backend.etcdctl(arguments, options)

    def enable_auth(self) -> None:
        """Enables authentication, with a user that has the root role."""
        gateway = self.leader.gateway
        name, password = self._first_user
        # etcd requires a `root` user before authentication can be enabled.
        for username in dict.fromkeys(("root", name)):
            gateway.call("/auth/user/add", {"name": username, "password": password})
            gateway.call("/auth/user/grant", {"user": username, "role": "root"})
        gateway.call("/auth/enable")
        self._user = self._first_user

    # -- requests ------------------------------------------------------------------------------------------------------

    def put(self, key: str, value: str) -> int:
        """Writes a key and returns the revision."""
        return self._request(lambda gateway: gateway.put(key, value, QUORUM_REQUEST_SECONDS))

    def get(self, key: str) -> str | None:
        """Reads a key linearizably. Returns ``None`` if it does not exist."""
        _, entries = self._request(lambda gateway: gateway.range(key, timeout=QUORUM_REQUEST_SECONDS))
        return entries[key][0] if key in entries else None

    def revision(self) -> int:
        """Reads the store revision linearizably. Only writes increase it."""
        return self._request(lambda gateway: gateway.range("\0", timeout=QUORUM_REQUEST_SECONDS))[0]

    def member_list(self) -> list[dict[str, Any]]:
        """Reads the member list linearizably.

        Uses etcd's field names: ``ID`` (int), ``name``, ``peerURLs``, ``clientURLs``, ``isLearner``.
        """
        return self._request(lambda gateway: gateway.member_list(timeout=QUORUM_REQUEST_SECONDS))

    def registered(self, member: Member) -> dict[str, Any] | None:
        """Looks up the member in the member list of the first responding member."""
        for queried in self.live:
            try:
                records = queried.gateway.member_list(linearizable=False, timeout=REQUEST_SECONDS)
            except (OSError, GatewayError):
                continue
            return next((record for record in records if member.is_listed_as(record)), None)
        return None

    def _request(self, request: Callable[[Gateway], T]) -> T:
        """Tries a request on each live voter, leader first. Retries during an election."""
        deadline = time.monotonic() + SECONDS_TO_ELECT
        while True:
            try:
                return self._request_once(request)
            except GatewayError as error:
                if not any(text in error.message for text in LEADERLESS) or time.monotonic() > deadline:
                    raise
            time.sleep(0.05)

    def _request_once(self, request: Callable[[Gateway], T]) -> T:
        """Tries a request on each responding voter, leader first. Raises the last error if all fail."""
        statuses = self.statuses()
        voters = [name for name, status in statuses.items() if not status["is_learner"]]
        voters.sort(key=lambda name: statuses[name]["leader"] != statuses[name]["member_id"])
        problem: Exception = ConnectionError("no voting member of the cluster responds")
        for name in voters:
            try:
                return request(self[name].gateway)
            except (OSError, GatewayError) as failed:
                problem = failed
        raise problem

    # -- waiting -------------------------------------------------------------------------------------------------------

    def wait_healthy(self, timeout: float = waiting.DEADLINE_SECONDS) -> None:
        """Waits until every live member is ready."""
        deadline = time.monotonic() + timeout
        for member in self.live:
            waiting.until(f"{member.name} to be ready", member.not_ready_because, max(0.0, deadline - time.monotonic()))

    def wait_settled(self) -> None:
        """Waits until etcd's strict reconfiguration check considers all live peer connections healthy."""
        self.wait_healthy()
        last_ready_at = max(member.ready_at or 0.0 for member in self.live)
        # etcd does not expose the age of a stream, and the interval is not configurable.
        time.sleep(max(0.0, last_ready_at + STREAMS_AFTER_READY + HEALTH_INTERVAL - time.monotonic()))

    def has_quorum_around(self, member: Member) -> bool | None:
        """Returns whether a quorum of running voters can reach the member, or ``None`` if the voters are unknown."""
        reachable = [peer for peer in self.live if not self._is_cut(peer, member)]
        records = self._best_member_list(reachable)
        if not records:
            return None
        voters = [record for record in records if not record.get("isLearner")]
        running = [peer for peer in reachable if any(map(peer.is_listed_as, voters))]
        return len(running) > len(voters) // 2

    def _best_member_list(self, reachable: Iterable[Member]) -> list[dict[str, Any]]:
        """Returns the member list of a member that has a leader, or else the longest list.

        A starting member may not have loaded its full list yet.
        """
        lists: list[list[dict[str, Any]]] = []
        for member in reachable:
            records = member.own_list()
            if records and member.ready_at is not None and member.follows_a_leader():
                return records
            lists.append(records)
        return max(lists, key=len, default=[])

    # -- network -------------------------------------------------------------------------------------------------------

    def partition(self, *groups: Iterable[Member]) -> None:
        """Partitions the cluster into groups, replacing all other network faults.

        Members that are in no group form an additional group.
        """
        group_of = {member.name: number for number, group in enumerate(groups, 1) for member in group}
        self._set_link_faults(
            {
                (sender, receiver): CUT
                for sender, receiver in self._peer_links()
                if group_of.get(sender, 0) != group_of.get(receiver, 0)
            }
        )

    def cut_off(self, member: Member, way: Way = "both") -> None:
        """Blocks the member's peer traffic, or only that ``to`` or ``from`` it. Connections stay open."""
        self._set_link_faults({**self._links, **dict.fromkeys(self._links_of(member, way), CUT)})

    def cut_off_clients(self, member: Member) -> None:
        """Blocks the member's client traffic. Peer traffic is unaffected."""
        self._set_link_faults({**self._links, (CLIENTS, member.name): CUT, (member.name, CLIENTS): CUT})

    def block_peer_port(self, member: Member, caller: Member | None = None) -> None:
        """Resets the connections that ``caller``, or every member, opens to the member's peer port.

        Applies to open connections too, and lasts across restarts and :meth:`heal` until :meth:`unblock_peer_port`.
        The member's own outgoing connections work, and so do those of processes that are not members.
        """
        self._set_rejected(
            self._rejected | set([(caller.name, member.name)] if caller else self._links_of(member, "to"))
        )

    def unblock_peer_port(self, member: Member) -> None:
        """Lets every member connect to the member's peer port again."""
        self._set_rejected({(caller, called) for caller, called in self._rejected if called != member.name})

    def degrade_links(self, conditions: Conditions, member: Member | None = None) -> None:
        """Degrades the peer links of one member or of all: ``Conditions(delay=0.05, loss=0.01)``.

        Blocked links stay blocked.
        """
        links = self._peer_links() if member is None else self._links_of(member, "both")
        self._set_link_faults({**self._links, **{link: conditions for link in links if self._links.get(link) != CUT}})

    def heal(self, member: Member | None = None) -> None:
        """Removes the network faults of one member, or of all."""
        self._set_link_faults(
            {link: fault for link, fault in self._links.items() if member is not None and member.name not in link}
        )

    def fault_of_links(self, member: Member) -> str:
        """Returns the member's network fault: ``cut off``, ``degraded``, ``no clients``, or an empty string.

        The first two apply only if the links to all other members are affected.
        """
        peers = [peer for peer in self.members if peer is not member]
        if peers and all(self._is_cut(member, peer) for peer in peers):
            return "cut off"
        if (CLIENTS, member.name) in self._links:
            return "no clients"
        is_degraded = peers and all((member.name, peer.name) in self._links for peer in peers)
        return "degraded" if is_degraded else ""

    def _peer_links(self) -> list[Link]:
        """Returns all peer links, including those of future hosts."""
        names = [*(member.name for member in self.members), NEWCOMER]
        return [
            (sender, receiver) for sender in names for receiver in names if sender != receiver or sender == NEWCOMER
        ]

    def _links_of(self, member: Member, way: Way) -> list[Link]:
        """Returns the peer links to the member, from it, or both."""
        positions = {"to": (1,), "from": (0,), "both": (0, 1)}[way]
        return [link for link in self._peer_links() if any(link[index] == member.name for index in positions)]

    def _is_cut(self, member: Member, peer: Member) -> bool:
        """Returns whether a network fault blocks Raft messages between two members, in either direction."""
        # etcd exchanges Raft messages in both directions as long as one of two members can connect to the other.
        links = {(member.name, peer.name), (peer.name, member.name)}
        return links <= self._rejected or any(self._links.get(link) == CUT for link in links)

    def _set_rejected(self, links: set[Link]) -> None:
        self._backend.reject(links)
        self._rejected = links

    def _set_link_faults(self, links: dict[Link, Conditions]) -> None:
        """Replaces all link faults, and resets ``ready_at`` of the members whose links change."""
        self._backend.disturb({link: fault for link, fault in links.items() if NEWCOMER not in link})
        for link in links.keys() | self._links.keys():
            if links.get(link) != self._links.get(link):
                for member in self.members:
                    if member.name in link:
                        member.ready_at = None
        self._links = links

    def environment_of(self, host: Host) -> dict[str, str]:
        """Returns a host's etcd variables for addresses, disk, timing and TLS, without the member identity."""
        return startup.environment_of(self, host)


def _links_with_new_hosts(names: Iterable[str], links: Mapping[Link, Conditions]) -> dict[Link, Conditions]:
    """Extends the current network faults to new hosts."""
    extended = dict(links)
    for name in names:
        for (sender, receiver), fault in list(extended.items()):
            if sender == NEWCOMER:
                extended[name, receiver] = fault
            if receiver == NEWCOMER:
                extended[sender, name] = fault
    return extended


@functools.cache
def _backend_class(name: str) -> type[Backend]:
    if name == "processes":
        from .processes import ProcessBackend

        return ProcessBackend
    if name == "docker":
        from . import docker

        return docker.backend_class()
    raise ValueError(f"backend={name!r}: must be 'processes' or 'docker'")
