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
  The receiver counts the heartbeats of all peers together. A stream outlives a change of the peer URL.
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
    """The peer connection metrics of all members at one time.

    began, ended: the times before and after the metrics were requested, in seconds.
    counters: keyed by member ID and then by peer ID. A member without usable metrics is missing.
    running: the IDs of the members that were known to run. A failed connection to any other member proves nothing.
    late: the IDs of the members whose metrics did not arrive in time.
    peer_urls: the peer URLs of all members. Readings from before a change say nothing about the new URLs.
    """

    began: float
    ended: float
    counters: t.Mapping[int, t.Mapping[int, PeerCounters]]
    running: frozenset[int]
    peer_urls: frozenset[str]
    late: frozenset[int] = frozenset()

    def peer_counters(self, member_id: int, peer_id: int) -> PeerCounters:
        """Returns a member's counters for one of its peers; all zero if it has reported none."""
        return self.counters.get(member_id, {}).get(peer_id, _NO_TRAFFIC)


History = t.Tuple[Reading, ...]


def with_reading(history: History, reading: Reading) -> History:
    """Returns the history with a new reading of the peer metrics, and without the readings that are outdated."""
    if history and (history[-1].peer_urls != reading.peer_urls or reading.began - history[-1].ended > PROBE_SECONDS):
        history = ()
    history = _latest_readings((*history, reading), PROBE_SECONDS)
    running_ids = reading.running
    for member_id in reading.counters:
        # A member that serves no clients, such as a learner that waits for its snapshot, runs if its messages arrive.
        running_ids = running_ids | recent_sender_ids(history, member_id)
    return (*history[:-1], reading._replace(running=running_ids))


def recent_sender_ids(history: History, member_id: int) -> set[int]:
    """Returns the IDs of the peers whose messages have recently reached a member.

    The latest reading must include the member's counters.
    """
    peer_ids = set()
    for earlier in _latest_readings(history, STREAM_SECONDS):
        if member_id not in earlier.counters:
            continue
        for peer_id, counters in history[-1].counters[member_id].items():
            if counters.received_bytes > earlier.peer_counters(member_id, peer_id).received_bytes:
                peer_ids.add(peer_id)
    return peer_ids


def links_between(cluster: Cluster, history: History, member_ids: t.Sequence[int]) -> tuple[Link, ...]:
    """Returns the states of the peer connections among these members, according to the recent metrics.

    A connection is included only if its source follows the leader, and its target is running.
    """
    return tuple(
        _assess_link(cluster, history, source, target)
        for source, target in itertools.permutations(member_ids, 2)
        if source in cluster.connected_ids and target in history[-1].running
    )


def disconnected_pairs(cluster: Cluster, links: t.Sequence[Link]) -> tuple[tuple[int, int], ...]:
    """Returns the ID pairs of the members that cannot exchange Raft messages, each with the lower ID first."""
    broken = {(link.source_id, link.target_id): link for link in links if link.state == BROKEN}
    pairs = set()
    for (source, target), link in broken.items():
        if cluster.leader_id in (source, target):
            # The other member is known to follow the leader, so they do exchange messages.
            continue
        if link.loses_messages or (target, source) in broken:
            pairs.add((min(source, target), max(source, target)))
    return tuple(sorted(pairs))


def may_hide_disconnected_pair(cluster: Cluster) -> bool:
    """Returns whether two followers may be disconnected, so that counting the quorum needs more metrics readings."""
    follower_ids = {voter.member_id for voter in cluster.voters} - {cluster.leader_id}
    # A disconnected pair is inactive on at least one side.
    inactive_pairs = [{link.source_id, link.target_id} for link in cluster.links if not link.is_active]
    undecided_pairs = [{link.source_id, link.target_id} for link in cluster.links if link.state in (SUSPECT, UNTESTED)]
    return any(pair <= follower_ids and pair in inactive_pairs for pair in undecided_pairs)


def _assess_link(cluster: Cluster, history: History, source: int, target: int) -> Link:
    """Decides from the recent metrics whether the member `source` can connect to the peer URLs of `target`."""
    series = _current_series(history, source, target)
    if not series:
        may_still_report = source in history[-1].late and _duration(history) < STREAM_SECONDS
        if may_still_report:
            return Link(source, target, UNTESTED, is_active=False)
        return Link(source, target, UNKNOWN)

    stream_readings: History = ()
    # Between the leader and a follower, the count of sent bytes includes more than this stream.
    if cluster.leader_id not in (source, target):
        target_readings = tuple(reading for reading in series if target in reading.counters)
        stream_readings = _latest_readings(target_readings, STREAM_SECONDS)
    sent_totals = {reading.peer_counters(target, source).sent_bytes for reading in stream_readings}

    latest = series[-1].peer_counters(source, target)
    if latest.is_active:
        state = _stream_state(latest, sent_totals, _duration(stream_readings)) or _probe_state(series, source, target)
    else:
        state = _inactive_state(cluster, series, source)
    if state in (SUSPECT, UNTESTED) and _duration(series) >= PROBE_SECONDS:
        state = BROKEN if state == SUSPECT else UNKNOWN
    awaits_probe = latest.is_active and state in (SUSPECT, UNTESTED)
    return Link(
        source,
        target,
        state,
        is_active=latest.is_active or state == WORKING,
        has_connected=latest.probe_seconds > 0,
        loses_messages=state == BROKEN and len(sent_totals) > 1,
        has_wrong_gauge=state == WORKING and not latest.is_active,
        has_heartbeats=awaits_probe and _hears_every_peer(cluster, _latest_readings(series, STREAM_SECONDS), source),
    )


def _current_series(history: History, source: int, target: int) -> History:
    """Returns the metrics readings that describe the current state of the link from `source` to `target`.

    These are the source's readings since the target has started, and since the link last became active or inactive.
    """
    newest_first: list[Reading] = []
    for reading in reversed(history):
        if target not in reading.running:
            break
        if source not in reading.counters:
            # One failed request for the metrics does not discard the earlier readings.
            continue
        is_active = reading.peer_counters(source, target).is_active
        if newest_first and is_active != newest_first[0].peer_counters(source, target).is_active:
            break
        newest_first.append(reading)
    return tuple(reversed(newest_first))


def _inactive_state(cluster: Cluster, series: History, source: int) -> str:
    """Returns the state of a peer link that the member `source` has reported as inactive in all of these readings.

    etcd's `active_peers` gauge can be wrong, so the link is WORKING if the heartbeats of all peers arrive.
    """
    if _duration(series) < STREAM_SECONDS:
        return SUSPECT
    if not heartbeats.size_for(cluster.versions):
        return BROKEN
    latest = series[-1]
    peer_count = _peer_count(cluster, series[-1:], source)
    recent = _latest_readings(series, STREAM_SECONDS)
    if _heartbeats_between(cluster, recent[0], latest, source) < heartbeats.min_count(peer_count, _duration(recent)):
        return BROKEN
    for reading in series[: series.index(recent[0]) + 1]:
        if _shows_all_streams(cluster, reading, latest, source, peer_count):
            return WORKING
    # The more peers there are, the longer it takes to show that none is missing.
    return SUSPECT


def _hears_every_peer(cluster: Cluster, readings: History, source: int) -> bool:
    """Returns whether some period of these readings shows that a member has streams from all of its running peers."""
    # The most telling periods begin just before a heartbeat, and end just after one.
    arrivals = [
        (before, after)
        for before, after in zip(readings, readings[1:])
        if _heartbeat_bytes(after, source) > _heartbeat_bytes(before, source)
    ]
    if not arrivals or not heartbeats.size_for(cluster.versions):
        return False
    peer_count = _peer_count(cluster, readings, source)
    periods = itertools.combinations_with_replacement(arrivals, 2)
    return any(_shows_all_streams(cluster, first[0], last[1], source, peer_count) for first, last in periods)


def _shows_all_streams(cluster: Cluster, first: Reading, last: Reading, source: int, peer_count: int) -> bool:
    """Returns whether a member has received more heartbeats between two readings than all peers but one can send."""
    others = heartbeats.max_count(peer_count - 1, last.ended - first.began)
    return _heartbeats_between(cluster, first, last, source) >= others + heartbeats.STREAMS_PER_PEER


def _heartbeats_between(cluster: Cluster, first: Reading, last: Reading, source: int) -> float:
    """Returns how many heartbeats a member has received between two readings. Their size must be known."""
    return (_heartbeat_bytes(last, source) - _heartbeat_bytes(first, source)) / heartbeats.size_for(cluster.versions)


def _heartbeat_bytes(reading: Reading, source: int) -> float:
    return reading.peer_counters(source, heartbeats.SENDER_ID).received_bytes


def _peer_count(cluster: Cluster, readings: History, source: int) -> int:
    """Returns the number of peers that may have sent heartbeats to a member during these readings."""
    peer_ids = {member.member_id for member in cluster.members} - {source}
    return sum(
        any(peer_id in reading.running or reading.peer_counters(source, peer_id).is_active for reading in readings)
        for peer_id in peer_ids
    )


def _stream_state(latest: PeerCounters, sent_totals: set[float], seconds: float) -> str:
    """Returns the state of a peer link according to the traffic on its stream; empty if the traffic is inconclusive.

    `latest` has the counters of the connecting member. `sent_totals` has the distinct totals of sent bytes that its
    peer has reported within `seconds`, so several values mean that the stream is in use. It is empty if unknown.
    """
    if len(sent_totals) > 1:
        return WORKING
    if seconds >= STREAM_SECONDS:
        return BROKEN
    if sent_totals == {0}:
        return SUSPECT if latest.has_zero_samples else UNTESTED
    return ""


def _probe_state(series: History, source: int, target: int) -> str:
    """Returns the state of a peer link according to the round-trip times of etcd's own probes of `target`."""
    first = series[0].peer_counters(source, target)
    last = series[-1].peer_counters(source, target)
    if not last.probe_seconds:
        return SUSPECT if last.samples else UNTESTED
    if not first.probe_seconds:
        return WORKING
    # A changed peer URL resets the probe, which then records zeros until it succeeds.
    if last.samples != first.samples and last.probe_seconds == first.probe_seconds:
        return SUSPECT
    # A success from before the first reading may be outdated. A fault shows in the metrics within this time.
    return WORKING if _duration(series) >= _SAMPLE_SECONDS else UNTESTED


def _duration(readings: History) -> float:
    """Returns the seconds between the end of the first reading and the start of the last; 0 without readings."""
    if not readings:
        return 0.0
    return readings[-1].began - readings[0].ended


def _latest_readings(readings: History, seconds: float) -> History:
    """Returns just enough of the latest readings to span `seconds`; all readings if they span less."""
    start = 0
    for index, reading in enumerate(readings):
        if readings[-1].began - reading.ended >= seconds:
            start = index
    return readings[start:]
