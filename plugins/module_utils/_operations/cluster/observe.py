# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds a Cluster by querying all members in parallel and comparing their views."""

from __future__ import annotations

import itertools
import typing as t
from dataclasses import replace

from ..._client import errors
from ..._client.errors import EtcdError
from ..._client.net.addresses import InvalidEndpoint, parse_endpoint
from ..._client.parallel import in_parallel
from ..._core.state.model import Cluster, Duplicate, Member, MemberList, RaftMetrics, Status, StatusError
from ..._core.state.quorum import is_healthy
from ..._core.state.votes import lost_votes, metric_shows_votes
from .endpoint_pool import SHORT_TIMEOUT_SECONDS, EndpointPool, StatusQuery
from .exceptions import Refused
from .query_errors import CLIENT_ERRORS, combined_error, only_learners_error, peer_port_errors

_TOKEN_ERRORS = (errors.INVALID_TOKEN, errors.AUTH_REQUIRED, errors.TIMEOUT, errors.REQUEST_TIMED_OUT)

# If the membership or the leader changes during this many consecutive observations, the last one is returned.
MAX_OBSERVATIONS = 3


def observe(
    pool: EndpointPool,
    all_links: bool = False,
    on_wait: t.Callable[[Cluster], None] | None = None,
    awaits_probes: bool = False,
) -> Cluster:
    """Returns the current state of the cluster.

    The known endpoints and the listed members are queried in parallel, within one request timeout. Raises EtcdError if
    no endpoint is usable. Raises Refused (no_quorum) if authentication is enabled and no responding member issues a
    token, which takes up to one more request timeout.

    If two followers seem unable to reach each other, this is repeated for some seconds to confirm it. With `all_links`,
    the same applies to a link in one direction. `on_wait` is called before each repetition. `awaits_probes` also waits
    until etcd has probed each new link.
    """
    cluster = _observe_members(pool)
    member_ids = _ids_for_link_check(cluster, all_links)
    if not member_ids:
        return replace(cluster, lost_vote_ids=lost_votes(cluster, {}, pool.connection.lost_vote_ids))
    if cluster.leader_id not in member_ids and not pool.readings:
        metrics = pool.read_raft_metrics(member_ids)
        if _are_all_connected(metrics, member_ids):
            return replace(cluster, lost_vote_ids=lost_votes(cluster, metrics, pool.connection.lost_vote_ids))
    # Imported lazily: most observations find all followers connected.
    from . import links  # pylint: disable=import-outside-toplevel

    cluster = links.with_links(pool, cluster, member_ids)
    if awaits_probes:
        cluster = links.with_probed_links(pool, cluster, member_ids)
    deadline = pool.clock.monotonic() + links.TIMEOUT_SECONDS
    while links.is_undecided(cluster, all_links) and pool.clock.monotonic() < deadline:
        pool.clock.sleep(links.POLL_SECONDS)
        if on_wait is not None:
            on_wait(cluster)
        cluster = _observe_members(pool)
        cluster = links.with_links(pool, cluster, _ids_for_link_check(cluster, all_links))
    return cluster


def _ids_for_link_check(cluster: Cluster, all_links: bool) -> tuple[int, ...]:
    """Returns the IDs of the members whose peer metrics must be read; empty if none are needed.

    The links of the leader do not affect the quorum, because the others follow it. Its metrics show only whether a
    learner can be reached, and whether an unhealthy member is receiving a snapshot.
    """
    if not cluster.has_quorum or cluster.is_split or len(cluster.members) < 2:
        return ()
    if all_links or cluster.learners or not all(is_healthy(cluster, member) for member in cluster.members):
        return tuple(member.member_id for member in cluster.members)
    followers = tuple(member_id for member_id in cluster.connected_ids if member_id != cluster.leader_id)
    if len(followers) > 1 or metric_shows_votes(cluster):
        return followers
    return ()


def _are_all_connected(metrics: t.Mapping[int, RaftMetrics], member_ids: tuple[int, ...]) -> bool:
    """Returns whether each of the members reports all others as active peers, which rules out a disconnected pair."""
    active_links = set()
    for member_id, member_metrics in metrics.items():
        for peer_id, counters in member_metrics.peers.items():
            if counters.is_active:
                active_links.add((member_id, peer_id))
    return active_links.issuperset(itertools.permutations(member_ids, 2))


def _observe_members(pool: EndpointPool) -> Cluster:
    """Returns the member list and the statuses, and reads them again if the membership or the leader has changed."""
    for _attempt in range(MAX_OBSERVATIONS - 1):
        cluster = _observe_once(pool)
        if not _is_stale(pool, cluster):
            return cluster
    return _observe_once(pool)


def _is_stale(pool: EndpointPool, cluster: Cluster) -> bool:
    """Returns whether the observation shows a fault, and the membership or the leader changed during it.

    An observation is not atomic. A member that is removed during it looks unhealthy, and the member lists from before
    and after a change look like a split brain. A member that responded before an election seems to have no leader.
    """
    healthy = [member for member in cluster.members if is_healthy(cluster, member)]
    has_no_fault = len(healthy) == len(cluster.members) and not cluster.rival_leader_ids
    if has_no_fault or cluster.duplicates or not cluster.has_quorum:
        return False
    if any(_predates_election(pool, cluster, member) for member in cluster.members):
        return True
    for url in (pool.url_of[member.member_id] for member in healthy if member.is_voter):
        try:
            current_list = pool.at(url).member_list(linearizable=True, timeout=SHORT_TIMEOUT_SECONDS)
        except EtcdError:
            continue
        return set(current_list.members) != set(cluster.members)
    return False


def _predates_election(pool: EndpointPool, cluster: Cluster, member: Member) -> bool:
    """Returns whether the member did not follow the leader when its status was read, but follows it now."""
    status = cluster.status_of(member.member_id)
    if status is None or status.leader_id == cluster.leader_id:
        return False
    try:
        current = pool.at(pool.url_of[member.member_id]).status(timeout=SHORT_TIMEOUT_SECONDS)
    except EtcdError:
        return False
    return current.leader_id == cluster.leader_id


def _observe_once(pool: EndpointPool) -> Cluster:
    """Queries the cluster once. If no token can be fetched, raises Refused with the health that needs no login."""
    query = StatusQuery(pool)
    try:
        return _query_cluster(pool, query)
    except EtcdError as error:
        if not error.lacks_token:
            raise
        errors_by_url = dict.fromkeys(query.statuses, error)
        errors_by_url.update(query.errors)
        failures = dict(sorted(errors_by_url.items()))
        # Imported lazily: rarely needed.
        from ..._core.refusals.server import login_unavailable  # pylint: disable=import-outside-toplevel
        from .unauthenticated import query_health  # pylint: disable=import-outside-toplevel

        healths = query_health(pool, failures)
        raise Refused(login_unavailable(healths), healths) from error


def _query_cluster(pool: EndpointPool, query: StatusQuery) -> Cluster:
    """Reads the status of the known endpoints, the member list, and the status of the other listed members."""
    for url in pool.known_urls:
        query.send(url)
    reader = _MemberListReader(pool, query)
    while query.next_response() is not None:
        if reader.confirmed is None:
            reader.confirm()
            _query_listed_members(query, reader.confirmed)
    if not query.statuses:
        raise combined_error({**query.errors, **peer_port_errors(pool, query.errors)})
    if reader.confirmed is None:
        if reader.error is not None and reader.error.code in CLIENT_ERRORS:
            raise reader.error
        _query_unconfirmed_members(query, reader)
    return _build_cluster(pool, query, reader)


class _MemberListReader:
    """A reader of the member list, which falls back to one member's local list if there is no quorum.

    confirmed: the result of a linearizable read.
    local: the possibly stale list of the most up-to-date voting member.
    source: the status of the member that returned the list.
    error: the error of the last failed read.
    """

    def __init__(self, pool: EndpointPool, query: StatusQuery) -> None:
        self._pool = pool
        self._query = query
        self.confirmed: MemberList | None = None
        self.local: MemberList | None = None
        self.source: Status | None = None
        self.error: EtcdError | None = None
        self._tried: set[str] = set()

    def confirm(self) -> None:
        """Tries to read the member list linearizably, once from each responding member, until a read succeeds.

        Members that respond meanwhile are tried too.
        """
        while self.confirmed is None and self._try_next():
            _collect_arrived_responses(self._query)

    def _try_next(self) -> bool:
        """Tries to read the member list from the next responding member. Returns False if all have been tried."""
        url = next((url for url in self._query.statuses if url not in self._tried), None)
        if url is None:
            return False
        self._tried.add(url)
        self._try_at(url)
        return True

    def _try_at(self, url: str) -> None:
        """Reads the member list linearizably at `url`, and records the list or the error.

        Skips a learner, and a member that has no leader.
        """
        status = self._query.statuses[url]
        if status.is_learner or not status.leader_id:
            return
        try:
            self.confirmed = self._pool.at(url).member_list(linearizable=True, timeout=self._timeout())
            self.source = status
        except EtcdError as error:
            self.error = error
            self._pool.record_result(url, error)

    def _timeout(self) -> float:
        """Returns the timeout for the next read of the member list, in seconds."""
        limit = self._pool.connection.request_timeout
        if self.error is not None and self.error.code == errors.TIMEOUT:
            # Only one full timeout is spent in total, because a member that has quorum responds immediately.
            return min(limit, SHORT_TIMEOUT_SECONDS)
        return limit

    def read_unconfirmed(self) -> MemberList:
        """Returns the possibly stale member list of the most up-to-date voting member.

        Raises EtcdError if no member returns a list.
        """
        statuses = self._query.statuses
        newest_first = sorted(statuses, key=lambda url: (-statuses[url].raft_term, -statuses[url].raft_index))
        for url in newest_first:
            status = statuses[url]
            if status.is_learner:
                continue
            try:
                self.local = self._pool.at(url).member_list(linearizable=False)
                self.source = status
                return self.local
            except EtcdError as error:
                self.error = error
        raise self.error or only_learners_error(self._query.statuses)


def _collect_arrived_responses(query: StatusQuery) -> None:
    """Records the status responses that have already arrived, without waiting for the others."""
    while query.next_response(wait=False):
        pass


def _query_unconfirmed_members(query: StatusQuery, reader: _MemberListReader) -> None:
    """Queries the members in a possibly stale member list, which may have quorum and be able to confirm the list."""
    _query_listed_members(query, reader.read_unconfirmed())
    while query.next_response() is not None:
        reader.confirm()
        _query_listed_members(query, reader.confirmed)


def _query_listed_members(query: StatusQuery, member_list: MemberList | None) -> None:
    """Queries the advertised client URLs of members that have not responded yet."""
    if member_list is None:
        return
    responding_ids = {status.member_id for status in query.statuses.values()}
    for member in member_list.members:
        if member.member_id not in responding_ids:
            for url in _client_urls(member):
                query.send(url)


def _client_urls(member: Member) -> t.Iterator[str]:
    """Yields the member's valid client URLs in normalized form."""
    for url in member.client_urls:
        try:
            yield parse_endpoint(url).url
        except InvalidEndpoint:
            continue  # an advertised URL may be invalid; treat it as unresponsive


def _build_cluster(pool: EndpointPool, query: StatusQuery, reader: _MemberListReader) -> Cluster:
    """Combines the member list and the statuses, and checks for a split brain and for one-way partitions.

    Records in `pool.found` which member responded at each URL.
    """
    member_list = reader.confirmed or reader.local
    if member_list is None or reader.source is None:
        raise combined_error(query.errors)
    cluster_id = member_list.cluster_id
    members = member_list.members
    pool.found = {url: status.member_id for url, status in query.statuses.items() if status.cluster_id == cluster_id}
    status_by_id = {status.member_id: status for status in query.statuses.values() if status.cluster_id == cluster_id}
    unresponsive = [member for member in members if member.member_id not in status_by_id]
    advertised_urls: set[str] = set()
    for member in members:
        advertised_urls.update(_client_urls(member))
    cluster = Cluster(
        cluster_id=cluster_id,
        members=members,
        statuses=tuple(status_by_id[member.member_id] for member in members if member.member_id in status_by_id),
        status_errors=tuple(_unresponsive_reason(query, member, cluster_id) for member in unresponsive),
        leader_id=_leader_id(reader, status_by_id),
        has_quorum=reader.confirmed is not None,
        foreign_cluster_ids=tuple(sorted(_endpoint_cluster_ids(pool, query) - {cluster_id})),
        removed_ids=tuple(sorted(set(status_by_id) - _member_ids(members))),
        authenticated=pool.connection.username is not None,
        duplicates=_duplicate_members(pool, query, member_list),
        unclaimed_endpoints=tuple(url for url in pool.given if url in query.errors and url not in advertised_urls),
    )
    if cluster.duplicates:
        # The remaining checks may write a Raft entry, which can crash a member that runs as several processes.
        return cluster
    return replace(
        cluster,
        rival_leader_ids=_rival_leaders(pool, query, cluster),
        one_way_partitioned_ids=_one_way_partitioned(pool, cluster, reader.source) if cluster.has_quorum else (),
    )


def _endpoint_cluster_ids(pool: EndpointPool, query: StatusQuery) -> set[int]:
    """Returns the IDs of the clusters to which the configured endpoints belong."""
    cluster_ids = {query.statuses[url].cluster_id for url in pool.given if url in query.statuses}
    if not pool.connection.username:
        return cluster_ids
    # The endpoints share a token, which a member of another cluster rejects or waits for. It needs a separate login.
    failed_urls = [url for url in pool.given if url in query.errors and query.errors[url].code in _TOKEN_ERRORS]
    limit = min(pool.connection.request_timeout, 2 * SHORT_TIMEOUT_SECONDS)
    retried = in_parallel(failed_urls, lambda url: pool.separate_cluster_id(url, limit), limit + SHORT_TIMEOUT_SECONDS)
    cluster_ids.update(cluster_id for cluster_id in retried.values() if cluster_id)
    return cluster_ids


def _duplicate_members(pool: EndpointPool, query: StatusQuery, member_list: MemberList) -> tuple[Duplicate, ...]:
    """Returns the members that run as several processes, by comparing the URLs that respond with the same member ID."""
    urls_by_member: dict[int, list[str]] = {}
    for url, status in {**query.statuses, **_advertised_statuses(pool, query, member_list)}.items():
        if status.cluster_id == member_list.cluster_id:
            urls_by_member.setdefault(status.member_id, []).append(url)
    if all(len(urls) == 1 for urls in urls_by_member.values()):
        return ()
    # Imported lazily: most clusters respond at one URL for each member.
    from .duplicates import find_duplicates  # pylint: disable=import-outside-toplevel

    return find_duplicates(pool, urls_by_member)


def _advertised_statuses(pool: EndpointPool, query: StatusQuery, member_list: MemberList) -> dict[str, Status]:
    """Returns the status at the advertised client URLs of the members that have responded only at other URLs.

    A second process that runs as the same member advertises its own URLs, so this can reveal it.
    """
    if len(member_list.members) <= 1:
        # A copy of a single member cannot change the original's list, and its default URL, localhost, may be any etcd.
        return {}
    extra_query = StatusQuery(pool)
    for member in member_list.members:
        urls = list(_client_urls(member))
        if any(query.was_queried(url) or pool.has_timed_out(url) for url in urls):
            continue
        for url in urls:
            extra_query.send(url, SHORT_TIMEOUT_SECONDS)
    while extra_query.next_response():
        pass
    return extra_query.statuses


def _leader_id(reader: _MemberListReader, status_by_id: dict[int, Status]) -> int:
    """Returns the leader's ID, or 0 without quorum.

    The member that confirmed the member list decides, unless another member reports a leader in a later term.
    """
    if reader.confirmed is None or reader.source is None:
        return 0
    newest = max(
        (status for status in status_by_id.values() if status.leader_id),
        key=lambda status: status.raft_term,
        default=reader.source,
    )
    if newest.raft_term > reader.source.raft_term:
        return newest.leader_id
    return reader.source.leader_id


def _unresponsive_reason(query: StatusQuery, member: Member, cluster_id: int) -> StatusError:
    """Returns why no status was received from a listed member."""
    if not member.is_started:
        return StatusError(member.member_id, errors.CONNECTION_REFUSED, "has never started")
    urls = list(_client_urls(member))
    for url in urls:
        status = query.statuses.get(url)
        if status is not None:
            if status.cluster_id == cluster_id:
                responder = f"member {status.member_id:x}"
            else:
                responder = f"cluster {status.cluster_id:x}"
            return StatusError(
                member.member_id,
                errors.SERVER_ERROR,
                f"does not respond: its advertised client URL {url} is served by {responder}",
            )
    for url in urls:
        if url in query.errors:
            return StatusError(
                member.member_id, query.errors[url].code, f"does not respond: {query.errors[url].message}"
            )
    return StatusError(member.member_id, errors.CONNECTION_REFUSED, "advertises no usable client URL")


def _one_way_partitioned(pool: EndpointPool, cluster: Cluster, confirmed: Status) -> tuple[int, ...]:
    """Returns the IDs of the voting members that follow the leader, but cannot send it requests or votes.

    In a one-way partition, such a member knows the leader and has every entry, so its status is normal. A linearizable
    read detects the partition, because the member must contact the leader. `confirmed` is the status of a member that
    has already served such a read.
    """
    followers = {
        pool.url_of[voter.member_id]: voter.member_id
        for voter in cluster.voters
        if voter.member_id != confirmed.member_id and _follows_leader(cluster, voter)
    }
    limit = pool.connection.request_timeout + SHORT_TIMEOUT_SECONDS
    reached = in_parallel(tuple(followers), lambda url: _reaches_leader(pool, url), limit)
    return tuple(sorted(member_id for url, member_id in followers.items() if not reached.get(url)))


def _reaches_leader(pool: EndpointPool, url: str) -> bool:
    """Returns whether the requests of the member at `url` reach the leader.

    A newly elected leader drops read index requests, and up to 3.4 the member then hangs for seconds (etcd
    server/etcdserver/v3_server.go linearizableReadLoop). A raft proposal still gets through, so it is the fallback.
    """
    try:
        pool.at(url).member_list(linearizable=True, timeout=pool.timeout_for(url))
        return True
    except EtcdError as error:
        pool.record_result(url, error)
    try:
        pool.at(url).alarms(timeout=SHORT_TIMEOUT_SECONDS)
        return True
    except EtcdError:
        return False


def _follows_leader(cluster: Cluster, voter: Member) -> bool:
    status = cluster.status_of(voter.member_id)
    return status is not None and status.leader_id == cluster.leader_id


def _rival_leaders(pool: EndpointPool, query: StatusQuery, cluster: Cluster) -> tuple[int, ...]:
    """Returns the leaders in a split brain, each verified by a linearizable member list; empty otherwise.

    Two halves that were both started with --force-new-cluster keep the same cluster ID. A deposed leader, or a status
    from just before an election, cannot confirm a different list and does not count. Clusters that grew from etcd's
    defaults can also have the same leader ID, so unlisted members are asked too.
    """
    rivals: set[int] = set()
    for url, status in query.statuses.items():
        if status.cluster_id != cluster.cluster_id or status.is_learner or not status.leader_id:
            continue
        is_in_known_half = status.leader_id == cluster.leader_id and cluster.member(status.member_id) is not None
        if is_in_known_half or status.leader_id in rivals:
            continue
        try:
            member_list = pool.at(url).member_list(linearizable=True)
        except EtcdError:
            continue
        if _member_ids(member_list.members) != _member_ids(cluster.members):
            rivals.add(status.leader_id)
    if not rivals:
        return ()
    return (cluster.leader_id, *sorted(rivals))


def _member_ids(members: tuple[Member, ...]) -> set[int]:
    return {member.member_id for member in members}
