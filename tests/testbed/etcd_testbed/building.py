# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the requested cluster state quickly.

Members that start simultaneously request each other's member lists and hang for seconds. The member whose peer URL
sorts first therefore starts alone, and the others follow once it responds.

The strict reconfiguration check would reject membership changes for five seconds. They are sent to one member that has
the check disabled, which is then restarted with it. A single voter has no peer connections, so it is strict from the
start.
"""

from __future__ import annotations

from contextlib import suppress
from functools import partial
from typing import TYPE_CHECKING

from . import waiting
from .gateway import GatewayError

if TYPE_CHECKING:
    from .cluster import Cluster
    from .member import Member

SECONDS = waiting.DEADLINE_SECONDS
TOKEN = "testbed"


def build(cluster: Cluster) -> None:
    """Builds the state. Each step waits until etcd reports its result."""
    voters = _start_voters(cluster)
    if cluster.state.auth:
        _enable_auth(cluster)
    if cluster.state.changes_membership:
        _change_membership(cluster, voters[-1])
    _kill_voters(cluster)
    _partition(cluster)


def _start_voters(cluster: Cluster) -> list[Member]:
    """Starts the initial members and returns them sorted by peer URL. The last may have the strict check off."""
    voters = sorted(cluster.spares(cluster.state.size), key=lambda member: member.peer_url)
    identity = {
        "ETCD_INITIAL_CLUSTER": ",".join(f"{member.name}={member.peer_url}" for member in voters),
        "ETCD_INITIAL_CLUSTER_STATE": "new",
        "ETCD_INITIAL_CLUSTER_TOKEN": TOKEN,
    }
    for member in voters:
        strict = cluster.state.strict and not (_needs_lenient_member(cluster) and member is voters[-1])
        member.start({"ETCD_NAME": member.name, **identity}, wait=False, strict_reconfig_check=strict)
        if member is voters[0] is not voters[-1]:
            member.wait_peer(SECONDS)
    try:
        cluster.wait_healthy(SECONDS)
    finally:
        # The wait ignores a member that has already exited, whose log has the cause.
        for member in voters:
            member.check_alive()
    waiting.until("every member to publish its name", lambda: _unnamed(cluster), SECONDS)
    return voters


def _needs_lenient_member(cluster: Cluster) -> bool:
    """Returns whether one member must run without the strict check while the state is built."""
    return cluster.state.strict and cluster.state.changes_membership and cluster.state.size > 1


def _unnamed(cluster: Cluster) -> str | None:
    """Describes the first member list in which a name or client URL is missing, or returns ``None``."""
    for member in cluster.live:
        records = member.gateway.member_list(linearizable=False)
        if not all(record["name"] and record["clientURLs"] for record in records):
            return f"the list of {member.name}: {records}"
    return None


def _enable_auth(cluster: Cluster) -> None:
    """Enables authentication on every member. One that loses its quorum before it learns of the change stays open."""
    cluster.enable_auth()
    for member in cluster.live:
        # A member serves a linearizable read only after it has applied all committed entries.
        waiting.for_answer(f"{member.name} to enable authentication", partial(member.gateway.range, "\0"), SECONDS)


def _change_membership(cluster: Cluster, via: Member) -> None:
    """Registers the learners and unstarted voters through the member ``via``, and starts ``state.learners``."""
    state = cluster.state
    learners = [_register_new_member(cluster, via, learner=True) for _ in range(state.learners)]
    for _ in range(state.unstarted_learners):
        _register_new_member(cluster, via, learner=True)
    if state.loses_quorum_when_registering:
        # Start the learners while there is still a quorum.
        _start_learners(cluster, learners)
    for _ in range(state.unstarted):
        _register_new_member(cluster, via, learner=False)
    for learner in learners:
        if not learner.was_started:
            learner.start(wait=False)
    if _needs_lenient_member(cluster):
        # A starting member queries its peers in URL order, and hangs on one that is also starting. The restarted member
        # sorts last, so it is not queried.
        via.restart(wait=False, strict_reconfig_check=True)
    if not state.loses_quorum_when_registering:
        for learner in learners:
            _wait_in_sync(cluster, learner)
    wait_settled_leadership(cluster)


def _register_new_member(cluster: Cluster, via: Member, learner: bool) -> Member:
    member = cluster.spare()
    via.gateway.member_add([member.peer_url], learner=learner)
    return member


def _start_learners(cluster: Cluster, learners: list[Member]) -> None:
    for learner in learners:
        learner.start(timeout=SECONDS)
        _wait_in_sync(cluster, learner)


def _wait_in_sync(cluster: Cluster, learner: Member) -> None:
    """Waits until the learner is ready and has reached the leader's Raft index."""
    learner.wait_ready(SECONDS)
    goal = cluster.leader.status()["index"]

    def check() -> str | None:
        try:
            index = learner.status()["index"]
        except (OSError, GatewayError) as problem:
            return str(problem)
        return None if index >= goal else f"raft index {index} of {goal}"

    waiting.until(f"{learner.name} to catch up", check, SECONDS)


def _kill_voters(cluster: Cluster) -> None:
    """Kills the voters that are dead in the requested state, and waits for the leadership to settle."""
    state = cluster.state
    if not state.killed:
        return
    learners = cluster.learners
    voters = [member for member in cluster.live if member not in learners]
    if state.leader_dead:
        leader = cluster.leader
        victims = [leader, *(member for member in reversed(voters) if member is not leader)]
    else:
        # Always kill the last members, so that tests know which are dead.
        victims = voters[::-1]
        if cluster.leader in victims[: state.killed]:
            _move_leadership(cluster, victims[-1])
    for victim in victims[: state.killed]:
        victim.kill()
    wait_settled_leadership(cluster)


def _move_leadership(cluster: Cluster, transferee: Member) -> None:
    if transferee.member_id is None:
        raise LookupError(f"{transferee.name} is not registered")
    transferee_id = transferee.member_id

    def check() -> str | None:
        leader = cluster.leader
        if leader is transferee:
            return None
        # Raft aborts a transfer after an election timeout, and etcd then does not respond.
        with suppress(OSError, GatewayError):
            leader.gateway.move_leader(transferee_id, timeout=2)
        return f"{leader.name} leads"

    waiting.until(f"{transferee.name} to lead", check, SECONDS)


def _partition(cluster: Cluster) -> None:
    if not cluster.state.partitioned:
        return
    cluster.partition(*[[cluster[name] for name in group] for group in cluster.state.partitioned])
    wait_settled_leadership(cluster)


def wait_settled_leadership(cluster: Cluster) -> None:
    """Waits until each live member reports a live leader, or none if its partition has no quorum."""

    def check() -> str | None:
        leaders = {
            status["member_id"] for status in cluster.statuses().values() if status["leader"] == status["member_id"]
        }
        for member in cluster.live:
            try:
                if reason := _why_leader_unsettled(cluster, member, leaders):
                    return f"{member.name}: {reason}"
            except (OSError, GatewayError) as problem:
                return f"{member.name}: {problem}"
        return None

    waiting.until("the members to agree on a leader", check, SECONDS)


def _why_leader_unsettled(cluster: Cluster, member: Member, leaders: set[int]) -> str | None:
    """Returns why the member's view of the leader has not settled, or ``None`` if it has.

    ``leaders`` holds the IDs of the live members that report themselves as the leader.
    """
    if cluster.has_quorum_around(member) is False:
        if not _responds_to_status(member):
            return None
        status = member.status()
        # A learner never calls an election, so it never forgets its leader.
        return "it still has a leader" if status["leader"] and not status["is_learner"] else None
    if member.status()["leader"] not in leaders:
        return "it has no running leader"
    return member.not_ready_because()


def _responds_to_status(member: Member) -> bool:
    try:
        member.gateway.status(timeout=0.2)
    except OSError:
        return False
    return True
