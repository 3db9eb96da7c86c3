# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A member that catches up by snapshot starts although no client writes."""

from __future__ import annotations

import contextlib
import re
import select
import socket
import socketserver
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from urllib.parse import urlsplit

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.service import supervisor

from etcd_testbed import Cluster, Member, waiting

from .driver import PATIENCE, ensure, listed, run_main, untouched
from .spies import calls_of

# The leader keeps 5,000 entries, and a member rejects proposals if its applied index is further behind than that.
ENTRIES = 5500
COMPACTING = {"snapshot_count": 100}
RESTORED = re.compile("applied snapshot|finished applying incoming snapshot")


def outrun_the_log(cluster: Cluster) -> None:
    leader = cluster.leader.gateway
    with ThreadPoolExecutor(30) as writers:
        list(writers.map(lambda _: leader.put("key", "value", waiting.DEADLINE_SECONDS), range(ENTRIES)))


class Relay(socketserver.ThreadingTCPServer):
    """Forwards connections from one local URL to another."""

    allow_reuse_address = daemon_threads = True

    def __init__(self, url: str, target: str) -> None:
        super().__init__(("127.0.0.1", urlsplit(url).port or 0), socketserver.BaseRequestHandler)
        self.target = ("127.0.0.1", urlsplit(target).port or 0)

    def finish_request(self, request, _client_address) -> None:
        with contextlib.suppress(OSError), socket.create_connection(self.target) as server:
            other = {request: server, server: request}
            while data := (ready := select.select(list(other), [], [])[0][0]).recv(1 << 16):
                other[ready].sendall(data)


@pytest.fixture
def start_late(cluster: Cluster) -> Iterator[Callable[[Member], None]]:
    """Starts a member whose peer URL opens only after its announcement, so that no entry follows its snapshot."""

    def start(member: Member) -> None:
        leader, elsewhere = cluster.leader, cluster.spare().peer_url
        index = leader.status()["index"]
        (member.restart if member.was_started else member.start)(wait=False, listen_peer_urls=elsewhere)
        waiting.until("the announcement", lambda: None if leader.status()["applied"] > index else "no new entry")
        relay = stack.enter_context(Relay(member.peer_url, elsewhere))
        threading.Thread(target=relay.serve_forever, daemon=True).start()
        stack.callback(relay.shutdown)
        waiting.until("the snapshot", lambda: None if RESTORED.search(member.log.read_text()) else "none")

    with contextlib.ExitStack() as stack:
        yield start


@pytest.mark.slow
@pytest.mark.expensive
@pytest.mark.etcd(size=1, unstarted_learners=1, flags=COMPACTING)
def test_a_learner_is_promoted(cluster: Cluster, start_late):
    learner = cluster.members[-1]
    outrun_the_log(cluster)
    revision = cluster.revision()
    start_late(learner)

    assert ensure(cluster, learner, state="promoted", stall_timeout=30).done == ["promote"]
    assert (listed(cluster)[learner.name], cluster.revision()) == ("voter", revision)


@pytest.mark.slow
@pytest.mark.expensive
@pytest.mark.etcd(size=3, unstarted=1, flags=COMPACTING)
def test_a_new_voter_passes_the_gate(cluster: Cluster, start_late):
    voter = cluster.members[-1]
    outrun_the_log(cluster)
    start_late(voter)

    run = run_main("etcd_gate", {**PATIENCE, **cluster.connection, "state": "running"})

    assert run.changed is False
    assert voter.follows_a_leader()


@pytest.mark.slow
@pytest.mark.expensive
@pytest.mark.etcd(size=3, flags=COMPACTING)
def test_a_restarted_member_becomes_ready_while_systemd_waits(cluster: Cluster, start_late, monkeypatch):
    member = cluster.followers[0]
    member.stop()
    outrun_the_log(cluster)

    def restart_unit(*_arguments: object) -> None:
        start_late(member)
        member.wait_ready(waiting.DEADLINE_SECONDS)

    monkeypatch.setattr(supervisor, "restart_unit", restart_unit)
    with untouched(cluster):
        assert run_main("etcd_restart", {**PATIENCE, **cluster.connection, "name": member.name}).done == ["restart"]


@pytest.mark.parametrize("transport", ["gateway", "grpc"])
@pytest.mark.etcd(size=1, unstarted_learners=1, auth=True)
def test_a_wait_creates_entries_with_authentication_and_an_alarm(cluster: Cluster, transport: str):
    leader = cluster.leader
    leader.gateway.call("/maintenance/alarm", {"action": "ACTIVATE", "memberID": leader.member_id, "alarm": "NOSPACE"})
    index = leader.status()["index"]

    with untouched(cluster), calls_of("alarms") as calls:
        options = {"wait_timeout": 3, "transport": transport, "accept": ["would_lose_quorum"]}
        run = ensure(cluster, cluster.members[-1], state="promoted", **options)

    assert run.refusal == "learner_not_started"
    assert {call.error for call in calls} == {None}
    assert leader.status()["index"] > index + len(calls)


@pytest.mark.etcd(size=1, learners=1)
def test_check_mode_creates_no_entry(cluster: Cluster):
    (learner,) = cluster.learners
    index = cluster.leader.status()["index"]

    assert ensure(cluster, learner, check_mode=True, state="promoted").planned == ["promote"]
    learner.kill()
    assert ensure(cluster, learner, check_mode=True, state="promoted", wait_timeout=1).refusal == "learner_not_live"
    assert cluster.leader.status()["index"] == index
