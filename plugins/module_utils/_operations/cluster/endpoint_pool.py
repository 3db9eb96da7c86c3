# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A pool of endpoint connections, and parallel status queries within one timeout."""

from __future__ import annotations

import math
import queue
import threading
import time
import typing as t
from contextlib import closing, suppress
from dataclasses import replace

from ..._client.auth.login import Login
from ..._client.errors import TIMEOUT, EtcdError
from ..._client.net.addresses import parse_endpoint
from ..._client.open_endpoint import open_endpoint
from ..._client.parallel import in_parallel
from ..._core.state.model import EndpointMetrics, RaftMetrics

if t.TYPE_CHECKING:
    from ..._client.endpoint import Connection, Endpoint
    from ..._core.state.link_evidence import History
    from ..._core.state.model import Cluster, Member, Probe, Status
    from .waiting import Clock

# The shorter timeout for an endpoint that has already timed out.
SHORT_TIMEOUT_SECONDS = 1.0
# Extra seconds for an endpoint to raise its own timeout error, which is more specific than the generic one.
_GRACE_SECONDS = 0.25


class EndpointPool:
    """The connections to a cluster's endpoints, by URL. As a context manager, it closes them on exit.

    `found` maps each URL to the ID of the member that responded there in the last observation. `readings` has the
    recent metrics of the links between the members.
    """

    clock: Clock = time

    def __init__(
        self, connection: Connection, opener: t.Callable[[str, Connection, Login | None], Endpoint] = open_endpoint
    ) -> None:
        self.connection = connection
        self.given = tuple(
            dict.fromkeys(parse_endpoint(url, connection.default_scheme).url for url in connection.endpoints)
        )
        self.found: dict[str, int] = {}
        self.readings: History = ()
        self._removed: set[str] = set()
        self._opener = opener
        self._login = _shared_login(connection)
        self._open: dict[str, Endpoint] = {}
        self._timed_out: set[str] = set()
        self._separate_ids: dict[str, int] = {}

    @property
    def url_of(self) -> dict[int, str]:
        """Maps each member ID to a URL at which the member responded in the last observation."""
        return {member_id: url for url, member_id in self.found.items()}

    @property
    def known_urls(self) -> tuple[str, ...]:
        """The URLs to query: the configured and the discovered endpoints, except those of removed members."""
        # The discovered URLs matter because this run may have removed every configured endpoint.
        return tuple(url for url in dict.fromkeys((*self.given, *self.found)) if url not in self._removed)

    def forget(self, member_id: int) -> None:
        """Stops querying a removed member.

        A status request makes it panic while it shuts down ("failed to find local ID in cluster members", 3.4 and 3.5
        server/etcdserver/api/membership/cluster.go, IsLocalMemberLearner). systemd would then restart it.
        """
        self._removed.update(url for url, responder_id in self.found.items() if responder_id == member_id)
        self.found = {url: responder_id for url, responder_id in self.found.items() if responder_id != member_id}

    def at(self, url: str) -> Endpoint:
        """Returns the endpoint for a URL, and opens it on first use."""
        if url not in self._open:
            self._open[url] = self._opener(url, self.connection, self._login)
        return self._open[url]

    def member(self, member_id: int) -> Endpoint | None:
        """Returns the member's endpoint, or None if it did not respond in the last observation."""
        url = self.url_of.get(member_id)
        return self.at(url) if url else None

    def voter_endpoint(self, cluster: Cluster) -> Endpoint | None:
        """Returns the endpoint of a voting member that has responded, preferably the leader; None if there is none."""
        leader_first = sorted(cluster.voters, key=lambda voter: voter.member_id != cluster.leader_id)
        for voter in leader_first:
            if voter.member_id in self.url_of:
                return self.member(voter.member_id)
        return None

    def members_at_peer_url(self, url: str, cluster_id: int, timeout: float) -> tuple[Member, ...] | None:
        """Returns the member list that is served at a peer URL, or None unless a member of this cluster responds."""
        # Imported lazily: only needed to add or update a member.
        from ..._client.net.peer_probe import members_at_peer_url  # pylint: disable=import-outside-toplevel

        return members_at_peer_url(url, self.connection, cluster_id, timeout)

    def probe_peer_url(self, url: str, cluster_id: int | None, timeout: float) -> Probe:
        """Tests whether a peer URL is reachable and, if `cluster_id` is given, belongs to that cluster."""
        # Imported lazily: only needed to update a started member, or to explain a failure.
        from ..._client.net.peer_probe import probe_peer_url  # pylint: disable=import-outside-toplevel

        return probe_peer_url(url, self.connection, cluster_id, timeout)

    def read_raft_metrics(self, member_ids: t.Sequence[int]) -> dict[int, RaftMetrics]:
        """Reads these members' peer metrics in parallel, within one request timeout, and returns them by member ID.

        Omits the members that time out, or that did not respond in the last observation.
        """
        urls = self.url_of
        limit = self.connection.request_timeout
        responding = [member_id for member_id in member_ids if member_id in urls]
        results = in_parallel(responding, lambda member_id: self.raft_metrics(urls[member_id], member_id), limit)
        return {member_id: metrics for member_id, metrics in results.items() if metrics is not None}

    def raft_metrics(self, url: str, member_id: int) -> RaftMetrics | None:
        """Reads a member's metrics about its peers. The result is empty if it serves none, and None after a timeout."""
        # Imported lazily: a single member does not need it.
        from ..._client.gateway.peer_metrics import fetch_raft_metrics  # pylint: disable=import-outside-toplevel

        try:
            return fetch_raft_metrics(url, self.connection, member_id, self.connection.request_timeout)
        except EtcdError as error:
            return None if error.code == TIMEOUT else RaftMetrics()

    def metrics(self, url: str, timeout: float, with_version: bool = True) -> EndpointMetrics:
        """Reads an endpoint's metrics. The result is empty if the endpoint does not serve them in time."""
        # Imported lazily: only needed for a report, or to explain a refusal.
        from ..._client.gateway.http_endpoints import fetch_metrics  # pylint: disable=import-outside-toplevel

        try:
            return fetch_metrics(url, self.connection, timeout, with_version)
        except EtcdError:
            return EndpointMetrics()

    def separate_cluster_id(self, url: str, timeout: float) -> int:
        """Returns the endpoint's cluster ID, using a new login instead of the shared token; 0 on failure.

        The result is cached, so each URL is asked once.
        """
        if url not in self._separate_ids:
            self._separate_ids[url] = 0
            with suppress(EtcdError), closing(self._opener(url, self.connection, None)) as endpoint:
                self._separate_ids[url] = endpoint.status(timeout=timeout).cluster_id
        return self._separate_ids[url]

    @property
    def timed_out(self) -> list[str]:
        """The URLs at which a request has timed out, and none has succeeded since."""
        return sorted(self._timed_out - self._removed)

    def has_timed_out(self, url: str) -> bool:
        return url in self._timed_out

    def timeout_for(self, url: str) -> float:
        """Returns the request timeout for a URL in seconds, which is shorter once the endpoint has timed out."""
        limit = self.connection.request_timeout
        return min(limit, SHORT_TIMEOUT_SECONDS) if url in self._timed_out else limit

    def record_result(self, url: str, error: EtcdError | None) -> None:
        """Records the outcome of a request; `error` is None if it succeeded.

        A timeout drops the connection, and shortens the endpoint's timeout until a request succeeds.
        """
        if error is None:
            self._timed_out.discard(url)
            return
        if error.code == TIMEOUT:
            self._timed_out.add(url)
            self._open.pop(url, None)

    def use_password(self, password: str) -> None:
        """Switches to another password, and closes all endpoints so that later requests log in with it."""
        self.__exit__()
        self.connection = replace(self.connection, password=password)
        self._login = _shared_login(self.connection)

    def __enter__(self) -> EndpointPool:
        return self

    def __exit__(self, *_reason: object) -> None:
        for endpoint in self._open.values():
            endpoint.close()
        self._open.clear()


def _shared_login(connection: Connection) -> Login | None:
    """Returns the login that all endpoints share; None without a username."""
    if not connection.username:
        return None
    return Login()


class StatusQuery:
    """A round of parallel status requests, one thread per endpoint. `statuses` and `errors` have the results by URL."""

    def __init__(self, pool: EndpointPool) -> None:
        self._pool = pool
        self._responses: queue.SimpleQueue[tuple[str, Status | BaseException]] = queue.SimpleQueue()
        self._pending: dict[str, float] = {}
        self.statuses: dict[str, Status] = {}
        self.errors: dict[str, EtcdError] = {}

    def send(self, url: str, limit: float = math.inf) -> None:
        """Sends a status request, unless the endpoint was already queried. `limit` shortens the timeout."""
        if url in self._pending or url in self.statuses or url in self.errors:
            return
        timeout = min(self._pool.timeout_for(url), limit)
        try:
            # Open the endpoint before the timeout starts: importing a transport can take seconds on a busy host.
            endpoint = self._pool.at(url)
        except EtcdError as error:
            self._pending[url] = time.monotonic()
            self._responses.put((url, error))
            return
        self._pending[url] = time.monotonic() + timeout + _GRACE_SECONDS
        threading.Thread(target=self._fetch_status, args=(url, endpoint, timeout), daemon=True).start()

    def was_queried(self, url: str) -> bool:
        return url in self._pending or url in self.statuses or url in self.errors

    def next_response(self, wait: bool = True) -> str | None:
        """Records the next response in `statuses` or `errors`, and returns its URL; None if no more are available.

        Exceptions other than EtcdError are re-raised, so that they are not mistaken for an unresponsive member.
        """
        while self._pending:
            deadline = max(self._pending.values())
            try:
                if wait:
                    url, response = self._responses.get(timeout=max(deadline - time.monotonic(), 0.001))
                else:
                    url, response = self._responses.get(block=False)
            except queue.Empty:
                if wait:
                    self._expire_pending()
                return None
            if self._pending.pop(url, None) is None:
                continue  # the request has already timed out
            self._record(url, response)
            return url
        return None

    def _fetch_status(self, url: str, endpoint: Endpoint, timeout: float) -> None:
        """Requests the status in a worker thread, and queues the response or the exception."""
        try:
            response: Status | BaseException = endpoint.status(timeout=timeout)
        except BaseException as error:  # noqa: BLE001  # pylint: disable=broad-exception-caught  # `_record` re-raises all but EtcdError
            response = error
        self._responses.put((url, response))

    def _record(self, url: str, response: Status | BaseException) -> None:
        """Stores an endpoint's status or its EtcdError. Raises any other exception."""
        if isinstance(response, EtcdError):
            self.errors[url] = response
            self._pool.record_result(url, response)
        elif isinstance(response, BaseException):
            raise response
        else:
            self.statuses[url] = response
            self._pool.record_result(url, None)

    def _expire_pending(self) -> None:
        """Records a timeout for each endpoint that has not responded yet."""
        for url in list(self._pending):
            del self._pending[url]
            self._record(url, EtcdError(TIMEOUT, f"{url} did not respond in time", url))
