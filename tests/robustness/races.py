# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Steps that provoke races by sending requests while a change is being applied."""

from __future__ import annotations

import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from typing import TYPE_CHECKING

from etcd_testbed import Member, waiting
from etcd_testbed.gateway import Gateway, GatewayError

from .actions import scripted_action
from .inspections import WRITE_SECONDS, require_eventually

if TYPE_CHECKING:
    from .run import Run

ANSWER_SECONDS = 1.0
CONCURRENT_CLIENTS = 6
"""The number of clients that keeps at least one request in flight at all times."""
REMOVED_SECONDS = 5.0
"""The time allowed for a removed member to exit, which normally takes a second."""


def _persistent_connection(run: Run, member: Member) -> Gateway:
    return run.cluster.gateway_of(member.client_url, keeps_alive=True)


def _unused_peer_url(attempt: int) -> str:
    """Returns a closed URL for each attempt. etcd derives member IDs from the URL and the second, and reuses none."""
    return f"http://127.0.0.1:{attempt}"


@scripted_action("promote at once")
def promote_at_once(run: Run, number: int) -> None:
    """Adds an unstarted learner through a follower, and asks the leader to promote it before applying the addition."""
    leader = _persistent_connection(run, run.leader.member)
    follower = _persistent_connection(run, run.follower(run.model.voters[0]).member)
    for attempt in range(1, number + 1):
        member_id = follower.member_add([_unused_peer_url(attempt)], learner=True)
        with suppress(GatewayError):
            leader.member_promote(member_id)
            run.properties.always("P8", False, f"it was promoted at attempt {attempt}")
        run.properties.always("P8", True)
        follower.member_remove(member_id)


@scripted_action("remove at once")
def remove_at_once(run: Run, number: int) -> None:
    """Adds and immediately removes a learner `number` times, and checks that the leader responds in time."""
    leader = _persistent_connection(run, run.leader.member)
    for attempt in range(1, number + 1):
        try:
            leader.member_remove(leader.member_add([_unused_peer_url(attempt)], True, ANSWER_SECONDS), ANSWER_SECONDS)
        except OSError as error:
            run.properties.always("P27", False, f"attempt {attempt}: {error}")
        run.properties.always("P27", True)


@scripted_action("remove and ask")
def remove_and_ask(run: Run, _number: int) -> None:
    """Removes a follower while polling its status, and checks that it exits cleanly."""
    node = run.follower(run.model.voters[0])

    def request_statuses() -> None:
        gateway = _persistent_connection(run, node.member)
        with suppress(OSError, GatewayError):
            while True:
                gateway.status()

    def poll() -> str | None:
        return "it runs" if node.member.is_running else None

    with ThreadPoolExecutor(CONCURRENT_CLIENTS) as pool:
        for _ in range(CONCURRENT_CLIENTS):
            pool.submit(request_statuses)
        run.leader.member.gateway.member_remove(node.member_id)
        waiting.until(f"{node.name} to end after its removal", poll, REMOVED_SECONDS)
    code = node.member.exit_code
    run.properties.always("P25", code == 0, f"{node.name} ended with {code}: {node.member.log_tail(3)}")
    run.forget(node)


@scripted_action("start and write")
def start_and_write(run: Run, _number: int) -> None:
    """Checks that a write is acknowledged while the newest member starts for the first time."""
    node = run.model.members()[0]
    (first,) = run.model.healthy_voters
    node.member.start(run.operator.environment(node, run.model), wait=False)
    began = time.monotonic()

    def poll() -> str | None:
        try:
            first.member.gateway.put("written", "", WRITE_SECONDS)
            return None
        except (OSError, GatewayError) as refusal:
            return str(refusal)

    require_eventually(run, "P12", "a write to be acknowledged", poll, WRITE_SECONDS - (time.monotonic() - began))
    node.member.wait_ready()
    node.is_started = node.is_up = True
    node.is_clean = False


@scripted_action("defragment and kill")
def defragment_and_kill(run: Run, number: int) -> None:
    """Defragments a follower before it has committed the latest write, then kills and restarts it, `number` times."""
    node = run.follower(run.leader)
    for attempt in range(number):
        gateway = _persistent_connection(run, node.member)
        gateway.put(f"defragmented/{attempt}", "")
        gateway.call("/maintenance/defragment")
        gateway.close()
        run.kill(node)
        run.start_again(node)
