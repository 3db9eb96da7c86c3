# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Steps that disturb the network, disks, clocks, addresses and module runs.

Most leave the model unchanged, because slow or lossy links, interrupted runs and typos must have no effect. A member
that cannot send or cannot receive counts as cut off, and one whose disk was full counts as dead.
"""

from __future__ import annotations

import contextlib
from typing import TYPE_CHECKING

from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.lock import LEASE_ID

from etcd_testbed import waiting
from etcd_testbed.catalogue import numbers
from etcd_testbed.gateway import GatewayError
from etcd_testbed.recording_proxy import Recorded, RecordingProxy
from tests.integration.modules.driver import arguments_of
from tests.integration.modules.module_process import ModuleProcess
from tests.integration.modules.recorded import Recording

from .actions import StepSkipped, cluster_action, has_room, member_action
from .model import Model, Node

if TYPE_CHECKING:
    from .run import Run

DAY = 86400
SECONDS = 15.0
"""The time allowed for an election and a restart on a busy machine."""
WRITES_AT_WRONG_ADDRESSES = 3
FIRST_WITH_LONG_LOGS = (3, 6)
"""The first etcd version that keeps 5000 log entries after a snapshot, regardless of its settings."""
MOST_REQUESTS = 20
"""The approximate number of requests that the module sends to add a member."""


# -- preconditions -----------------------------------------------------------------------------------------------------


def _can_degrade_links(model: Model) -> bool:
    return model.is_partitionable


def _running_members(model: Model) -> list[Node]:
    return model.members(lambda node: node.is_up)


def _up_with_quorum(model: Model) -> list[Node]:
    return model.serving if model.has_quorum else []


def _partitionable_members(model: Model) -> list[Node]:
    return _running_members(model) if model.is_partitionable else []


def _voters_to_spare(model: Model) -> list[Node]:
    return [node for node in model.healthy_voters if model.survives([node])]


def _voters_that_can_be_replaced(model: Model) -> list[Node]:
    """Returns the voters that the quorum does not need, or none while another member is joining or hangs."""
    is_busy = model.learners or model.hanging or model.members(lambda node: not node.is_started)
    return [] if is_busy else _voters_to_spare(model)


def _unstarted(model: Model) -> list[Node]:
    return model.members(lambda node: not node.is_started) if model.has_quorum and not model.has_broken_links else []


def _has_voter_to_spare(model: Model) -> bool:
    return model.spare > 0 and not model.has_broken_links


# -- the network -------------------------------------------------------------------------------------------------------


@cluster_action("slow links", 1, _can_degrade_links)
def slow_links(run: Run, _number: int) -> None:
    run.degrade_links("slow")


@cluster_action("lossy links", 1, _can_degrade_links)
def lossy_links(run: Run, _number: int) -> None:
    run.degrade_links("lossy")


@cluster_action("steady links", 2, _can_degrade_links)
def steady_links(run: Run, _number: int) -> None:
    """Removes delay and packet loss from all links. Members that are cut off stay cut off."""
    run.degrade_links("steady")


@member_action("deafen", 1, _partitionable_members)
def deafen(run: Run, node: Node) -> None:
    """Drops all peer traffic to the member."""
    run.cluster.cut_off(node.member, "to")
    node.is_up, node.is_cut_off = False, True


@member_action("mute", 1, _partitionable_members)
def mute(run: Run, node: Node) -> None:
    """Drops all peer traffic from the member."""
    run.cluster.cut_off(node.member, "from")
    node.is_up, node.is_cut_off = False, True


# -- hosts -------------------------------------------------------------------------------------------------------------


@member_action("fill disk", 1, _up_with_quorum)
def fill_disk(run: Run, node: Node) -> None:
    """Fills the member's disk, writes until the member exits, and frees the disk again."""
    node.member.fill_disk()

    def poll() -> str | None:
        run.clients.put(1)
        return "it runs" if node.member.is_running else None

    waiting.until(f"{node.name} to end on a full disk", poll, SECONDS)
    node.member.free_disk()
    run.kill(node)


@member_action("set clock", 1, _running_members)
def set_clock(run: Run, node: Node) -> None:
    """Sets the member's clock a day ahead until its next restart."""
    node.member.set_clock(ahead=DAY)
    node.pid_with_clock_ahead = node.member.pid


@member_action("wipe disk", 1, _voters_that_can_be_replaced)
def wipe_disk(run: Run, node: Node) -> None:
    """Deletes a voter's data and replaces the voter. Having lost acknowledged writes, it must not keep its ID."""
    run.kill(node)
    disk = node.member.copy_data()
    node.member.wipe()
    run.remove(node)
    if node.member_id:
        # The removal was refused. Without its data, the voter could elect a leader that lacks a write.
        node.member.roll_back(disk)
    else:
        run.join()


@cluster_action("exchange addresses", 0.5, _has_voter_to_spare)
def exchange_addresses(run: Run, _number: int) -> None:
    """Restarts two followers at each other's address, and then at their own.

    Writes in between may succeed or fail: a member at a wrong address still reaches the others, and may lead them.
    """
    leader = run.leader
    first, second = [node for node in run.model.healthy_voters if node is not leader][:2]
    _exchange(first, second)
    run.clients.put(WRITES_AT_WRONG_ADDRESSES)
    for node in (first, second):
        run.checks.require_running(node, "at a wrong address")
    _exchange(first, second)
    for node in (first, second):
        node.member.wait_ready()


def _exchange(first: Node, second: Node) -> None:
    first.member.kill()
    second.member.kill()
    first.member.exchange_addresses(second.member)
    first.member.restart(wait=False)
    second.member.restart(wait=False)


@member_action("crash while joining", 2, _unstarted)
def crash_while_joining(run: Run, node: Node) -> None:
    """Crashes a joining member after it has received a snapshot and before it applies the snapshot."""
    if run.setting.snapshot_count is None or numbers(run.model.release) >= FIRST_WITH_LONG_LOGS:
        raise StepSkipped("the log is never so short that a joiner gets a snapshot")
    if run.setting.drivers:
        raise StepSkipped("clients write, so nobody knows up to which entry the snapshot goes")
    if run.model.hanging:
        raise StepSkipped("another one hangs")
    run.clients.put(run.setting.snapshot_count + 1)
    node.member.crash_while_joining()
    node.is_started, node.is_clean = True, False


# -- runs of the module ------------------------------------------------------------------------------------------------


@cluster_action("add after a killed run", 0.5, has_room, most=MOST_REQUESTS)
def add_after_a_killed_run(run: Run, number: int) -> None:
    """Kills a module run that adds a learner at request `number`, and lets a second run finish the addition."""
    _skip_without_collection(run)
    host = _next_host(run)
    with contextlib.ExitStack() as stack:
        proxies = {
            node.name: stack.enter_context(RecordingProxy(node.member.client_url)) for node in run.model.healthy_voters
        }
        recording = Recording(proxies)

        def kill(request_count: int, _request: Recorded) -> None:
            if request_count == number:
                process.kill()

        recording.at_each(kill, path="", forwarded=False)
        process = ModuleProcess("etcd_member", arguments_of(run.cluster, host.member, **recording.connection))
        process.wait()
    # A killed run cannot release its lock, and the next run would wait for the lock to expire.
    with contextlib.suppress(GatewayError):
        run.leader.member.gateway.call("/kv/lease/revoke", {"ID": str(LEASE_ID)})
    run.add(learner=True)


@cluster_action("add by two runs", 0.5, has_room)
def add_by_two_runs(run: Run, _number: int) -> None:
    """Adds the same learner from two concurrent module runs."""
    _skip_without_collection(run)
    arguments = arguments_of(run.cluster, _next_host(run).member, wait_timeout=3)
    for process in [ModuleProcess("etcd_member", arguments) for _ in range(2)]:
        process.wait()
    run.add(learner=True)


def _skip_without_collection(run: Run) -> None:
    if run.setting.through == "etcd":
        raise StepSkipped("only the collection can be asked for this")


def _next_host(run: Run) -> Node:
    """Returns the host that `Run.add` will use next, and creates it if necessary."""
    for node in run.model.nodes:
        if not node.member_id:
            return node
    run.model.nodes.append(Node(run.cluster.spare()))
    return run.model.nodes[-1]


@member_action("mistype peer url", 0.5, _up_with_quorum)
def mistype_peer_url(run: Run, node: Node) -> None:
    """Requests a peer URL on which nothing listens. etcd itself would accept it, and fail at the next fault."""
    _skip_without_collection(run)
    run.outcome = run.operator.update(node, [run.closed_url()]).words
