# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Steps with a follower that lags so far behind that its leader sends it a snapshot."""

from __future__ import annotations

import itertools
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from typing import TYPE_CHECKING

from etcd_testbed import waiting
from etcd_testbed.gateway import GatewayError, encoded

from .actions import scripted_action
from .traffic.watching import messages

if TYPE_CHECKING:
    from .model import Node
    from .run import Run

ENTRIES = 5600
"""The number of writes that forces a snapshot transfer. etcd keeps 5000 log entries for lagging followers."""
WRITERS = 16
SILENCE_SECONDS = 180.0
"""The watch timeout, which must cover the whole time for which the member is cut off."""
LAST = "watched/last"
LARGE = "x" * 700_000
LARGE_KEYS = 192
"""The number of large keys that makes a defragmentation take longer than a snapshot transfer."""
SECONDS_WITH_LARGE_KEYS = 60.0


@scripted_action("catch up while watched")
def catch_up_while_watched(run: Run, _number: int) -> None:
    """Checks that a watch on a follower neither skips nor repeats revisions when the follower gets a snapshot."""
    leader = run.leader
    node = run.follower(leader)
    before = run.cluster.put("watched/first", "")
    with ThreadPoolExecutor(WRITERS + 1) as pool:
        watched = pool.submit(_watch_revisions, node, before + 1)
        # These are the events that the watch might deliver a second time.
        _write_in_parallel(run, leader, pool, WRITERS)
        run.cut_off(node)
        _write_in_parallel(run, leader, pool, ENTRIES)
        run.heal(node)
        run.cluster.put(LAST, "")
        revisions = watched.result()
    jumps = [(previous, current) for previous, current in itertools.pairwise(revisions) if current != previous + 1]
    run.properties.always("P30", not jumps, f"the watch of {node.name} went from revision to revision: {jumps[:3]}")


@scripted_action("defragment while catching up")
def defragment_while_catching_up(run: Run, _number: int) -> None:
    """Defragments a follower repeatedly while it gets a snapshot, then restarts it and checks its revision."""
    leader = run.leader
    node = run.follower(leader)
    has_caught_up = threading.Event()

    def defragment() -> None:
        while not has_caught_up.is_set():
            with suppress(OSError, GatewayError):
                node.member.gateway.call("/maintenance/defragment", timeout=SECONDS_WITH_LARGE_KEYS)

    with ThreadPoolExecutor(WRITERS + 1) as pool:
        _write_in_parallel(run, leader, pool, LARGE_KEYS, LARGE)
        run.cut_off(node)
        _write_in_parallel(run, leader, pool, ENTRIES)
        pool.submit(defragment)
        try:
            run.heal(node)
            _wait_for_revision(node, run.cluster.put("written/last", ""))
        finally:
            has_caught_up.set()
    run.kill(node)
    run.start_again(node)
    revision = run.cluster.revision()
    member_revision = node.member.status()["revision"]
    run.properties.always(
        "P20", member_revision >= revision, f"{node.name} is at revision {member_revision} and not at {revision}"
    )
    # Drop the large keys, because the final check reads each member's whole history.
    everything = {"key": encoded("written/"), "range_end": encoded("written0")}
    run.leader.member.gateway.call("/kv/deleterange", everything, SECONDS_WITH_LARGE_KEYS)
    run.compact()


def _wait_for_revision(node: Node, revision: int) -> None:
    def poll() -> str | None:
        try:
            member_revision = node.member.status()["revision"]
        except (OSError, GatewayError) as error:
            return str(error)
        return None if member_revision >= revision else f"revision {member_revision}"

    waiting.until(f"{node.name} to be at revision {revision}", poll, SECONDS_WITH_LARGE_KEYS)


def _watch_revisions(node: Node, start: int) -> list[int]:
    """Returns the revisions that a watch on the member delivers, from `start` until the key LAST is written."""
    revisions: list[int] = []
    for transactions in messages(node.member.gateway, start, SILENCE_SECONDS):
        for transaction in transactions:
            revisions.append(transaction.revision)
            if any(change.key == LAST for change in transaction.changes):
                return revisions
    return revisions


def _write_in_parallel(run: Run, leader: Node, pool: ThreadPoolExecutor, entries: int, value: str = "") -> None:
    def write(writer: int) -> None:
        gateway = run.cluster.gateway_of(leader.member.client_url, keeps_alive=True)
        for number in range(entries // WRITERS):
            # The leader may change on a busy machine. There are enough entries for some writes to fail.
            with suppress(OSError, GatewayError):
                gateway.put(f"written/{writer}/{number if value else ''}", value, SECONDS_WITH_LARGE_KEYS)
        gateway.close()

    list(pool.map(write, range(WRITERS)))
