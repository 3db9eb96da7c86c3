# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The event source for Event-Driven Ansible watches a real cluster, as ansible-rulebook runs it."""

from __future__ import annotations

import asyncio
import queue
import runpy
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client.net.tls import TlsSettingsError

from etcd_testbed import Cluster
from etcd_testbed.filling import fill

COLLECTION = Path(__file__).parents[3] / ".cache/collections/ansible_collections/quorum/etcd"
SOURCE = runpy.run_path(str(COLLECTION / "extensions/eda/plugins/event_source/etcd_cluster.py"))
SECONDS = 60.0
INTERVAL = 0.1
QUOTA = 16 * 1024 * 1024


class Told:
    """The events that the source has sent. Those about the release are apart: only some of them have faults."""

    def __init__(self) -> None:
        self.events: queue.Queue[dict[str, Any]] = queue.Queue()
        self.rules: queue.Queue[dict[str, Any]] = queue.Queue()

    async def put(self, event: dict[str, Any]) -> None:
        (self.rules if event["kind"] == "version_rule" else self.events).put(event)

    def first(self, kind: str) -> dict[str, Any]:
        """The first event of this kind, whatever comes before it."""
        told = self.rules if kind == "version_rule" else self.events
        while (event := told.get(timeout=SECONDS))["kind"] != kind:
            pass
        return event

    def next(self, count: int) -> dict[str, dict[str, Any]]:
        """So many that come next, by their kinds."""
        events = [self.events.get(timeout=SECONDS) for _ in range(count)]
        return {event["kind"]: event for event in events}

    def wait_for(self, *awaited: tuple[str, str]) -> dict[str, dict[str, Any]]:
        """These kinds of events about these members, in any order, by their kinds.

        Others may come between them: an election that takes long on a busy machine is told as a lost quorum.
        """
        events: dict[tuple[str, str], dict[str, Any]] = {}
        while not set(awaited) <= set(events):
            event = self.events.get(timeout=SECONDS)
            events[event["kind"], event["subject"]] = event
        return {kind: events[kind, subject] for kind, subject in awaited}


@contextmanager
def watching(**options: Any) -> Iterator[Told]:
    """The source runs as long as that."""
    told, loop = Told(), asyncio.new_event_loop()
    task = loop.create_task(SOURCE["main"](told, {"interval": INTERVAL, "request_timeout": 3, **options}))
    thread = threading.Thread(target=lambda: loop.run_until_complete(asyncio.wait([task])))
    thread.start()
    try:
        yield told
    finally:
        loop.call_soon_threadsafe(task.cancel)
        thread.join(SECONDS)
        loop.close()


def test_a_member_that_dies_and_returns_is_told_once_with_the_arithmetic():
    with Cluster(3, timing="default") as cluster, watching(**cluster.connection, request_timeout=2) as told:
        member = cluster.followers[0]
        member.kill()
        events = told.wait_for(("member_down", member.name), ("quorum_at_risk", ""))
        assert events["member_down"]["subject"] == member.name
        assert events["quorum_at_risk"]["quorum"] == {"voters": 3, "size": 2, "healthy": 2, "fault_tolerance": 0}
        assert [one["name"] for one in events["member_down"]["members"] if not one["healthy"]] == [member.name]
        member.restart()
        told.wait_for(("member_back", member.name))
        assert "member_down" not in [event["kind"] for event in told.events.queue]


def test_the_watch_goes_on_when_the_only_endpoint_that_was_given_is_gone():
    with Cluster(5, timing="default") as cluster, watching(endpoints=[cluster.leader.client_url]) as told:
        leader, follower = cluster.leader, cluster.followers[0]
        follower.kill()
        told.wait_for(("member_down", follower.name))
        leader.kill()
        changed = ("leader_changed", cluster.leader.name)
        events = told.wait_for(changed, ("member_down", leader.name), ("quorum_at_risk", ""))
        assert events["quorum_at_risk"]["quorum"]["healthy"] == 3


def test_a_lost_quorum_is_told():
    with Cluster(3) as cluster, watching(**cluster.connection, request_timeout=2) as told:
        for follower in cluster.followers:
            follower.kill()
        assert told.first("quorum_lost")["message"].startswith("The cluster cannot accept writes: ")


@pytest.mark.parametrize(
    ("state", "options", "kind", "subject", "words"),
    [
        ({"size": 1, "learners": 1}, {}, "learner_ready", "etcd2", "has caught up and can be promoted"),
        ({"size": 1, "tls": True}, {"expires_within_days": 1e6}, "certificate_expires", "", "expires in"),
        ({"size": 1, "version": "3.7.0"}, {}, "version_rule", "", "With etcd 3.7.0 "),
    ],
)
def test_what_calls_for_somebody_is_told(state, options, kind, subject, words):
    with Cluster(**state) as cluster, watching(**cluster.connection, **options) as told:
        event = told.first(kind)
        assert subject in event["subject"]
        assert words in event["message"]


def test_an_alarm_is_told():
    with Cluster(1, flags={"quota_backend_bytes": QUOTA}) as cluster, watching(**cluster.connection) as told:
        fill(cluster.leader.gateway)
        assert told.first("alarm")["subject"] == "NOSPACE etcd1"


def test_a_cluster_that_nobody_can_reach_is_told_and_watched_on():
    with watching(endpoints=["http://127.0.0.1:1"]) as told:
        event = told.next(1)["quorum_lost"]
        assert "Connection refused" in event["message"]
        assert event["quorum"] is None


def test_a_watch_that_is_shut_out_tells_so_and_no_lost_quorum():
    # Older members tell their status to anyone.
    with Cluster(1, learners=1, version="3.7") as cluster, watching(**cluster.connection, request_timeout=10) as told:
        told.first("learner_ready")
        cluster.enable_auth()
        assert list(told.next(1)) == ["access_lost"]


@pytest.mark.parametrize(
    ("options", "words"),
    [
        ({"endpoint": "http://n1:2379"}, "no option endpoint.* endpoints"),
        ({"interval": 0}, "interval is 0"),
        ({"ca_cert": "/nowhere/ca.crt"}, "/nowhere/ca.crt"),
    ],
)
def test_what_cannot_be_is_named(options, words):
    with pytest.raises((ValueError, TlsSettingsError), match=words):
        asyncio.run(SOURCE["main"](asyncio.Queue(), options))
