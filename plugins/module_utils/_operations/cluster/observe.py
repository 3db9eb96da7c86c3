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

# If the membership changes during this many consecutive observations, the last one is returned.
MAX_OBSERVATIONS = 3


def observe(pool: EndpointPool, all_links: bool = False, on_wait: t.Callable[[Cluster], None] | None = None) -> Cluster:
    """Returns the current state of the cluster.

    The known endpoints and the listed members are queried in parallel, within one request timeout. Raises EtcdError if
    no endpoint is usable. Raises Refused (no_quorum) if authentication is enabled and no responding member issues a
    token, which takes up to one more request timeout.

    If two followers seem unable to reach each other, this is repeated for some seconds to confirm it. With `all_links`,
    the same applies to a link in one direction. `on_wait` is called before each repetition.
    """
    cluster = _observe_members(pool)
    member_ids = _linked_ids(cluster, all_links)
    if not member_ids:
        return replace(cluster, lost_vote_ids=lost_votes(cluster, {}, pool.connection.lost_vote_ids))
    if cluster.leader_id not in member_ids and not pool.readings:
        metrics = pool.read_raft_metrics(member_ids)
        if _are_active(metrics, member_ids):
            return replace(cluster, lost_vote_ids=lost_votes(cluster, metrics, pool.connection.lost_vote_ids))
    # Imported lazily: most observations find all followers connected.
    from . import links  # pylint: disable=import-outside-toplevel

    cluster = links.with_links(pool, cluster, member_ids)
    deadline = pool.clock.monotonic() + links.TIMEOUT_SECONDS
    while links.is_undecided(cluster, all_links) and pool.clock.monotonic() < deadline:
        pool.clock.sleep(links.POLL_SECONDS)
        if on_wait is not None:
            on_wait(cluster)
        cluster = _observe_members(pool)
        cluster = links.with_links(pool, cluster, _linked_ids(cluster, all_links))
    return cluster


def _linked_ids(cluster: Cluster, all_links: bool) -> tuple[int, ...]:
    """The members whose metrics matter.

    The links of the leader do not affect the quorum, because the others follow it. Its metrics show only whether a
    learner can be reached, and whether an unhealthy member is receiving a snapshot.
    """
    if not cluster.has_quorum or cluster.is_split or len(cluster.members) < 2:
        return ()
    if all_links or cluster.learners or not all(is_healthy(cluster, member) for member in cluster.members):
        return tuple(member.member_id for member in cluster.members)
    followers = tuple(member_id for member_id in cluster.connected_ids if member_id != cluster.leader_id)
    return followers if len(followers) > 1 or metric_shows_votes(cluster) else ()


def _are_active(metrics: t.Mapping[int, RaftMetrics], member_ids: tuple[int, ...]) -> bool:
    """Whether each of the members has all others as active peers, which rules out a disconnected pair."""
    active = {
        (member_id, peer_id)
        for member_id, found in metrics.items()
        for peer_id, counters in found.peers.items()
        if counters.is_active
    }
    return active.issuperset(itertools.permutations(member_ids, 2))


def _observe_members(pool: EndpointPool) -> Cluster:
    for _attempt in range(MAX_OBSERVATIONS - 1):
        cluster = _observe_once(pool)
        if not _is_stale(pool, cluster):
            return cluster
    return _observe_once(pool)


def _is_stale(pool: EndpointPool, cluster: Cluster) -> bool:
    """Whether the observation shows a fault and the membership has changed since the list was read.

    An observation is not atomic. A member that is removed during it looks unhealthy, and the member lists from before
    and after a change look like a split brain.
    """
    healthy = [member for member in cluster.members if is_healthy(cluster, member)]
    is_whole = len(healthy) == len(cluster.members) and not cluster.rival_leader_ids
    if is_whole or cluster.duplicates or not cluster.has_quorum:
        return False
    for url in (pool.url_of[member.member_id] for member in healthy if member.is_voter):
        try:
            listed = pool.at(url).member_list(linearizable=True, timeout=SHORT_TIMEOUT_SECONDS)
        except EtcdError:
            continue
        return set(listed.members) != set(cluster.members)
    return False


def _observe_once(pool: EndpointPool) -> Cluster:
    query = StatusQuery(pool)
    try:
        return _observe(pool, query)
    except EtcdError as error:
        if not error.lacks_token:
            raise
        failures = dict(sorted({**dict.fromkeys(query.statuses, error), **query.errors}.items()))
        # Imported lazily: rarely needed.
        from ..._core.refusals.server import login_unavailable  # pylint: disable=import-outside-toplevel
        from .unauthenticated import query_health  # pylint: disable=import-outside-toplevel

        found = query_health(pool, failures)
        raise Refused(login_unavailable(found), found) from error


def _observe(pool: EndpointPool, query: StatusQuery) -> Cluster:
    for url in pool.known:
        query.send(url)
    reader = _MemberListReader(pool, query)
    for _url in iter(query.next_response, None):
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
    """Reads the member list: linearizably if possible, otherwise from the most up-to-date voting member."""

    def __init__(self, pool: EndpointPool, query: StatusQuery) -> None:
        self._pool = pool
        self._query = query
        self.confirmed: MemberList | None = None
        self.local: MemberList | None = None
        self.source: Status | None = None
        self.error: EtcdError | None = None
        self._tried: set[str] = set()

    def confirm(self) -> None:
        """Tries a linearizable read once on each responding member, including late ones, until one succeeds."""
        while self.confirmed is None and self._try_next():
            _drain(self._query)

    def _try_next(self) -> bool:
        """Returns False if all members have been tried."""
        url = next((url for url in self._query.statuses if url not in self._tried), None)
        if url is None:
            return False
        self._tried.add(url)
        self._try_at(url)
        return True

    def _try_at(self, url: str) -> None:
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
        """Only one full timeout is spent in total, because a member that has quorum responds immediately."""
        limit = self._pool.connection.request_timeout
        has_waited = self.error is not None and self.error.code == errors.TIMEOUT
        return min(limit, SHORT_TIMEOUT_SECONDS) if has_waited else limit

    def read_unconfirmed(self) -> MemberList:
        """The possibly stale list of the most up-to-date voting member. Raises EtcdError if none returns a list."""
        for url, status in sorted(
            self._query.statuses.items(), key=lambda pair: (-pair[1].raft_term, -pair[1].raft_index)
        ):
            if status.is_learner:
                continue
            try:
                self.local = self._pool.at(url).member_list(linearizable=False)
                self.source = status
                return self.local
            except EtcdError as error:
                self.error = error
        raise self.error or only_learners_error(self._query.statuses)


def _drain(query: StatusQuery) -> None:
    while query.next_response(wait=False):
        pass


def _query_unconfirmed_members(query: StatusQuery, reader: _MemberListReader) -> None:
    """Also queries the members in a possibly stale list, because they may have quorum."""
    _query_listed_members(query, reader.read_unconfirmed())
    for _url in iter(query.next_response, None):
        reader.confirm()
        _query_listed_members(query, reader.confirmed)


def _query_listed_members(query: StatusQuery, listed: MemberList | None) -> None:
    """Queries the advertised client URLs of members that have not responded yet."""
    if listed is None:
        return
    known = {status.member_id for status in query.statuses.values()}
    for member in listed.members:
        if member.member_id not in known:
            for url in _client_urls(member):
                query.send(url)


def _client_urls(member: Member) -> t.Iterator[str]:
    for url in member.client_urls:
        try:
            yield parse_endpoint(url).url
        except InvalidEndpoint:
            continue  # an advertised URL may be invalid; treat it as unresponsive


def _build_cluster(pool: EndpointPool, query: StatusQuery, reader: _MemberListReader) -> Cluster:
    listed = reader.confirmed or reader.local
    if listed is None or reader.source is None:
        raise combined_error(query.errors)
    members = listed.members
    pool.found = {
        url: status.member_id for url, status in query.statuses.items() if status.cluster_id == listed.cluster_id
    }
    own = {status.member_id: status for status in query.statuses.values() if status.cluster_id == listed.cluster_id}
    ids = {member.member_id for member in members}
    advertised = {url for member in members for url in _client_urls(member)}
    cluster = Cluster(
        cluster_id=listed.cluster_id,
        members=members,
        statuses=tuple(own[member.member_id] for member in members if member.member_id in own),
        status_errors=tuple(
            _unresponsive_reason(query, member, listed.cluster_id) for member in members if member.member_id not in own
        ),
        leader_id=_leader(reader, own),
        has_quorum=reader.confirmed is not None,
        foreign_cluster_ids=tuple(sorted(_given_cluster_ids(pool, query) - {listed.cluster_id})),
        removed_ids=tuple(sorted(set(own) - ids)),
        authenticated=pool.connection.username is not None,
        duplicates=_duplicates(pool, query, listed),
        unclaimed_endpoints=tuple(url for url in pool.given if url in query.errors and url not in advertised),
    )
    if cluster.duplicates:
        # The remaining checks may write a raft entry, which can crash a member that has a copy.
        return cluster
    return replace(
        cluster,
        rival_leader_ids=_rival_leaders(pool, query, cluster),
        one_way_partitioned_ids=_one_way_partitioned(pool, cluster, reader.source) if cluster.has_quorum else (),
    )


def _given_cluster_ids(pool: EndpointPool, query: StatusQuery) -> set[int]:
    """The endpoints share a token, which a member of another cluster rejects or waits for."""
    failed = [url for url in pool.given if url in query.errors and query.errors[url].code in _TOKEN_ERRORS]
    limit = min(pool.connection.request_timeout, 2 * SHORT_TIMEOUT_SECONDS)
    again = failed if pool.connection.username else []
    separate = in_parallel(again, lambda url: pool.separate_cluster_id(url, limit), limit + SHORT_TIMEOUT_SECONDS)
    shared = (query.statuses[url].cluster_id for url in pool.given if url in query.statuses)
    return {*shared, *filter(None, separate.values())}


def _duplicates(pool: EndpointPool, query: StatusQuery, listed: MemberList) -> tuple[Duplicate, ...]:
    urls: dict[int, list[str]] = {}
    for url, status in {**query.statuses, **_advertised_statuses(pool, query, listed)}.items():
        if status.cluster_id == listed.cluster_id:
            urls.setdefault(status.member_id, []).append(url)
    if all(len(some) == 1 for some in urls.values()):
        return ()
    # Imported lazily: most clusters respond at one URL for each member.
    from .duplicates import find_duplicates  # pylint: disable=import-outside-toplevel

    return find_duplicates(pool, urls)


def _advertised_statuses(pool: EndpointPool, query: StatusQuery, listed: MemberList) -> dict[str, Status]:
    """Queries members that have responded only at URLs that they do not advertise, because a copy advertises its own.

    A copy of a single member cannot change the original's list, and its default URL, localhost, may be any etcd.
    """
    extra = StatusQuery(pool)
    if len(listed.members) > 1:
        for member in listed.members:
            urls = list(_client_urls(member))
            if not any(query.was_queried(url) or pool.has_timed_out(url) for url in urls):
                for url in urls:
                    extra.send(url, SHORT_TIMEOUT_SECONDS)
    while extra.next_response():
        pass
    return extra.statuses


def _leader(reader: _MemberListReader, own: dict[int, Status]) -> int:
    """The leader according to the member that confirmed quorum, unless another reports a leader in a later term."""
    if reader.confirmed is None or reader.source is None:
        return 0
    newest = max(
        (status for status in own.values() if status.leader_id),
        key=lambda status: status.raft_term,
        default=reader.source,
    )
    return newest.leader_id if newest.raft_term > reader.source.raft_term else reader.source.leader_id


def _unresponsive_reason(query: StatusQuery, member: Member, cluster_id: int) -> StatusError:
    if not member.is_started:
        return StatusError(member.member_id, errors.CONNECTION_REFUSED, "has never started")
    urls = list(_client_urls(member))
    for url in urls:
        status = query.statuses.get(url)
        if status is not None:
            responder = (
                f"cluster {status.cluster_id:x}" if status.cluster_id != cluster_id else f"member {status.member_id:x}"
            )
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
    """The voting members that follow the leader but cannot send it requests, or therefore votes.

    In a one-way partition, such a member knows the leader and has every entry, so its status is normal. A linearizable
    read detects the partition, because the member must contact the leader.
    """
    followers = {
        pool.url_of[voter.member_id]: voter.member_id
        for voter in cluster.voters
        if voter.member_id != confirmed.member_id and _follows(cluster, voter)
    }
    limit = pool.connection.request_timeout + SHORT_TIMEOUT_SECONDS
    reached = in_parallel(tuple(followers), lambda url: _reaches_leader(pool, url), limit)
    return tuple(sorted(member_id for url, member_id in followers.items() if not reached.get(url)))


def _reaches_leader(pool: EndpointPool, url: str) -> bool:
    """Whether this member's requests reach the leader.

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


def _follows(cluster: Cluster, voter: Member) -> bool:
    status = cluster.status_of(voter.member_id)
    return status is not None and status.leader_id == cluster.leader_id


def _rival_leaders(pool: EndpointPool, query: StatusQuery, cluster: Cluster) -> tuple[int, ...]:
    """The leaders in a split brain, each verified by a linearizable member list; empty otherwise.

    Two halves that were both started with --force-new-cluster keep the same cluster ID. A deposed leader, or a status
    from just before an election, cannot confirm a different list and does not count. Clusters that grew from etcd's
    defaults can also have the same leader ID, so unlisted members are asked too.
    """
    rivals: set[int] = set()
    for url, status in query.statuses.items():
        agrees = status.leader_id == cluster.leader_id and cluster.member(status.member_id) is not None
        if status.cluster_id != cluster.cluster_id or status.is_learner or agrees or status.leader_id in (0, *rivals):
            continue
        try:
            other = pool.at(url).member_list(linearizable=True)
        except EtcdError:
            continue
        if _ids(other.members) != _ids(cluster.members):
            rivals.add(status.leader_id)
    return (cluster.leader_id, *sorted(rivals)) if rivals else ()


def _ids(members: tuple[Member, ...]) -> set[int]:
    return {member.member_id for member in members}
