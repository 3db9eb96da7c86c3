# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides from the members' metrics whether each can connect to the peer URLs of the others.

Every member connects to every other, and receives that member's raft messages on this stream. A member that has no
stream to write to posts its messages instead, so a pair works as long as either can connect. No single metric shows a
broken link (etcd 3.4 to 3.7, server/etcdserver/api/rafthttp):

- `active_peers` falls to 0 when a connection fails, but stays 1 if a web server such as the client port responds. The
  target's own connection also sets it to 1 until the next attempt fails, which takes up to 5 s. After a late
  failure of an old connection, it can stay 0 although all streams work. The received `heartbeats` then outweigh it.
- The round-trip time is 0 until a probe has succeeded. It then keeps its value, and any etcd answers the probe.
- The target writes a heartbeat to the stream every 1.7 s. Its byte count also includes its messages to the leader.
"""

from __future__ import annotations

import itertools
import typing as t

from . import heartbeats
from .model import BROKEN, SUSPECT, UNKNOWN, UNTESTED, WORKING, Cluster, Link, PeerCounters

# More than two heartbeats of a stream. A failed connection is retried every 0.1 s.
STREAM_SECONDS = 4.0
# etcd probes every 4 s. It records the result every 5 s, but only every 30 s after a success.
_SAMPLE_SECONDS = 5.5
PROBE_SECONDS = 11.0

_NO_TRAFFIC = PeerCounters()


class Reading(t.NamedTuple):
    """The counters of the members at one time.

    began, ended: the times before and after they were requested, in seconds.
    counters: by the ID of the member and then that of its peer. A member without usable metrics is missing.
    running: the IDs of the members that were known to run. A failed connection to any other proves nothing.
    late: the IDs of the members whose metrics did not arrive in time.
    peer_urls: those of all members. Readings from before a change say nothing about the new URLs.
    """

    began: float
    ended: float
    counters: t.Mapping[int, t.Mapping[int, PeerCounters]]
    running: frozenset[int]
    peer_urls: frozenset[str]
    late: frozenset[int] = frozenset()

    def of(self, member_id: int, peer_id: int) -> PeerCounters:
        return self.counters.get(member_id, {}).get(peer_id, _NO_TRAFFIC)


History = t.Tuple[Reading, ...]


def extended(history: History, reading: Reading) -> History:
    """Appends the reading, and drops those that no longer matter.

    A member that serves no clients, such as a learner that waits for its snapshot, runs if its messages arrive.
    """
    if history and (history[-1].peer_urls != reading.peer_urls or reading.began - history[-1].ended > PROBE_SECONDS):
        history = ()
    history = _last((*history, reading), PROBE_SECONDS)
    heard = {peer_id for member_id in reading.counters for peer_id in heard_from(history, member_id)}
    return (*history[:-1], reading._replace(running=reading.running | heard))


def heard_from(history: History, member_id: int) -> set[int]:
    """Returns the IDs of the peers whose messages have recently reached a member that is in the latest reading."""
    return {
        peer_id
        for earlier in _last(history, STREAM_SECONDS)
        for peer_id, counters in history[-1].counters[member_id].items()
        if member_id in earlier.counters and counters.received_bytes > earlier.of(member_id, peer_id).received_bytes
    }


def links_between(cluster: Cluster, history: History, member_ids: t.Sequence[int]) -> tuple[Link, ...]:
    """The links from those members that follow the leader, to those that run."""
    return tuple(
        _link(cluster, history, source, target)
        for source, target in itertools.permutations(member_ids, 2)
        if source in cluster.connected_ids and target in history[-1].running
    )


def disconnected_pairs(cluster: Cluster, links: t.Sequence[Link]) -> tuple[tuple[int, int], ...]:
    """The pairs that cannot exchange messages. The leader is in none, because the others are known to follow it."""
    broken = {(link.source_id, link.target_id): link for link in links if link.state == BROKEN}
    pairs = (pair for pair, link in broken.items() if link.loses_messages or pair[::-1] in broken)
    return tuple(sorted({(min(pair), max(pair)) for pair in pairs if cluster.leader_id not in pair}))


def may_hide_disconnected_pair(cluster: Cluster) -> bool:
    """Whether more readings are needed to count the quorum. A disconnected pair is inactive on at least one side."""
    followers = {voter.member_id for voter in cluster.voters} - {cluster.leader_id}
    links = [({link.source_id, link.target_id}, link) for link in cluster.links]
    inactive = [pair for pair, link in links if pair <= followers and not link.is_active]
    return any(pair in inactive and link.state in (SUSPECT, UNTESTED) for pair, link in links)


def _link(cluster: Cluster, history: History, source: int, target: int) -> Link:
    """One failed request for the metrics does not discard the earlier readings."""
    series = _current_series(history, source, target)
    if not series:
        is_awaited = source in history[-1].late and _seconds(history) < STREAM_SECONDS
        return Link(source, target, UNTESTED, is_active=False) if is_awaited else Link(source, target, UNKNOWN)
    latest = series[-1].of(source, target)
    has_leader = cluster.leader_id in (source, target)
    of_stream = () if has_leader else _last(tuple(one for one in series if target in one.counters), STREAM_SECONDS)
    written = {one.of(target, source).sent_bytes for one in of_stream}
    if not latest.is_active:
        state = _inactive_state(cluster, series, source)
    else:
        state = _stream_state(latest, written, _seconds(of_stream)) or _probe_state(series, source, target)
    if state in (SUSPECT, UNTESTED) and _seconds(series) >= PROBE_SECONDS:
        state = BROKEN if state == SUSPECT else UNKNOWN
    return Link(
        source,
        target,
        state,
        is_active=latest.is_active or state == WORKING,
        has_connected=latest.probe_seconds > 0,
        loses_messages=state == BROKEN and len(written) > 1,
    )


def _current_series(history: History, source: int, target: int) -> History:
    """The source's readings since the target has started, and since the link has become active or inactive."""
    since_start = itertools.takewhile(lambda one: target in one.running, reversed(history))
    readings = (one for one in since_start if source in one.counters)
    runs = itertools.groupby(readings, key=lambda one: one.of(source, target).is_active)
    return next((tuple(run)[::-1] for _is_active, run in runs), ())


def _inactive_state(cluster: Cluster, series: History, source: int) -> str:
    """Decides a link that has been inactive in all of these readings. It works if the source hears all of its peers."""
    if _seconds(series) < STREAM_SECONDS:
        return SUSPECT
    size = heartbeats.size_for(cluster.versions)
    if not size:
        return BROKEN
    latest = series[-1]
    peers = sum(
        member.member_id in latest.running or latest.of(source, member.member_id).is_active
        for member in cluster.members
        if member.member_id != source
    )

    def received_since(reading: Reading) -> float:
        before = reading.of(source, heartbeats.SENDER_ID).received_bytes
        return (latest.of(source, heartbeats.SENDER_ID).received_bytes - before) / size

    recent = _last(series, STREAM_SECONDS)
    if received_since(recent[0]) < heartbeats.fewest(peers, _seconds(recent)):
        return BROKEN
    for reading in series[: series.index(recent[0]) + 1]:
        if received_since(reading) > heartbeats.most(peers - 1, latest.ended - reading.began):
            return WORKING
    # The more peers there are, the longer it takes to show that none is missing.
    return SUSPECT


def _stream_state(latest: PeerCounters, written: set[float], seconds: float) -> str:
    """`written` has the target's byte counts for the stream within `seconds`, if known. Empty if undecided."""
    if len(written) > 1:
        return WORKING
    if seconds >= STREAM_SECONDS:
        return BROKEN
    if written == {0}:
        return SUSPECT if latest.has_zero_samples else UNTESTED
    return ""


def _probe_state(series: History, source: int, target: int) -> str:
    first, last = series[0].of(source, target), series[-1].of(source, target)
    if not last.probe_seconds:
        return SUSPECT if last.samples else UNTESTED
    if not first.probe_seconds:
        return WORKING
    # A changed peer URL resets the probe, which then records zeros until it succeeds.
    if last.samples != first.samples and last.probe_seconds == first.probe_seconds:
        return SUSPECT
    # A success from before the first reading may be outdated. A fault shows in the metrics within this time.
    return WORKING if _seconds(series) >= _SAMPLE_SECONDS else UNTESTED


def _seconds(readings: History) -> float:
    """The time that has passed at least between the first and the last."""
    return readings[-1].began - readings[0].ended if readings else 0.0


def _last(readings: History, seconds: float) -> History:
    """The fewest of the latest readings that span this time; all of them if they span less."""
    old = [index for index, one in enumerate(readings) if readings[-1].began - one.ended >= seconds]
    return readings[max(old, default=0) :]
