# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""States in which every member responds normally, but the cluster tolerates less than its member list suggests."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.endpoint_pool import EndpointPool
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.database_file import read_database
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.raft_votes import read_votes

from etcd_testbed import Cluster, Member, waiting
from etcd_testbed.gateway import GatewayError
from tests.support.differences import on_releases, one_of_each_minor
from tests.support.next_steps import options_in, step_of
from tests.support.raft_log import CATCH_UP_BY_SNAPSHOT, fill_log
from tests.support.tested_releases import ETCD_3_6

from .driver import ensure, join, run_main, untouched, writable

pytestmark = pytest.mark.slow


def info(cluster: Cluster):
    return run_main("etcd_cluster_info", cluster.connection)


def findings(run) -> dict[str, dict]:
    return {finding["code"]: finding for finding in run["findings"]}


# -- a lost vote -------------------------------------------------------------------------------------------------------


def join_with_an_update(cluster: Cluster) -> Member:
    host = cluster.spare()
    host.join(learner=True)
    cluster.leader.gateway.member_update(host.member_id, [host.peer_url])
    assert ensure(cluster, host, state="promoted").done == ["promote"]
    return host


def restart_all(cluster: Cluster) -> None:
    members = cluster.live
    # The database must have the promotion, so that the restart replays it.
    for member in members:
        member.stop()
    for member in members:
        member.restart(wait=False)
    for member in members:
        member.wait_ready()


def rebuild(cluster: Cluster, member: Member) -> None:
    assert ensure(cluster, member, state="absent").done == ["remove"]
    member.kill()
    member.wipe()
    join(cluster, member)


def stored_votes(member: Member) -> tuple[int, ...]:
    return read_votes(str(member.data_dir), "", read_database(str(member.data_dir)).lost_votes).lost


def other_stored_votes(cluster: Cluster, expected: tuple[int, ...]) -> str | None:
    found = {member.name: stored_votes(member) for member in cluster.live}
    return None if set(found.values()) == {expected} else str(found)


@pytest.mark.expensive
@pytest.mark.parametrize("version", one_of_each_minor("3.5"))
def test_the_outdated_database_of_a_voter_that_returns_by_snapshot_costs_no_vote(version):
    catch_up = {"snapshot_count": 100, "experimental_snapshot_catchup_entries": 5}
    with Cluster(
        3, version=version, strict=False, flags=catch_up if version < "3.6" else CATCH_UP_BY_SNAPSHOT
    ) as cluster:
        returning, other = cluster.followers
        promoted = cluster.spare()
        promoted.join(learner=True)
        waiting.until("the learner", lambda: None if len(returning.own_list()) == 4 else "it is not listed")
        returning.stop()
        waiting.for_change(
            "the promotion", lambda: cluster.leader.gateway.member_promote(promoted.member_id), waiting.ALREADY_PROMOTED
        )
        fill_log(cluster)
        for _start in range(2):
            returning.restart()
            returning.stop()
            assert read_database(str(returning.data_dir)).lost_votes == (promoted.member_id,)
            assert stored_votes(returning) == ()

        returning.restart()
        cluster.leader.gateway.move_leader(returning.member_id)
        other.stop()
        returning.gateway.put("key", "value")


@pytest.mark.follows("not_a_voter")
@pytest.mark.parametrize("version", on_releases([ETCD_3_6]))
@pytest.mark.etcd(size=2, strict=False)
def test_a_member_that_has_lost_its_vote_does_not_count_until_it_is_rebuilt(cluster: Cluster):
    voters = list(cluster.members)
    member = join_with_an_update(cluster)
    assert info(cluster)["healthy"]
    restart_all(cluster)

    with untouched(cluster):
        state = info(cluster)
        promotion = ensure(cluster, member, state="promoted")
        transfer = run_main("etcd_leader", {**cluster.connection, "member": member.name})
        stop = run_main("etcd_gate", {**cluster.connection, "state": "stoppable", "name": voters[0].name})

    assert (state["healthy"], state["quorum"]) == (False, {"voters": 2, "size": 2, "healthy": 2, "fault_tolerance": 0})
    assert [concern["code"] for concern in state["concerns"]] == ["no_fault_tolerance", "vote_lost"]
    assert (promotion.refusal, transfer.refusal, stop.refusal) == ("not_a_voter", "not_a_voter", "would_lose_quorum")
    assert {step_of(run.json) for run in (promotion, transfer, stop)} == {findings(state)["vote_lost"]["next_step"]}
    # etcd commits its database in batches.
    waiting.until("every database to have the lost vote", lambda: other_stored_votes(cluster, (member.member_id,)))

    rebuild(cluster, member)
    restart_all(cluster)
    assert (info(cluster)["healthy"], info(cluster)["quorum"]["fault_tolerance"]) == (True, 1)
    assert {read_database(str(each.data_dir)).lost_votes for each in cluster.live} == {()}
    voters[0].kill()
    assert writable(cluster)


@pytest.mark.expensive
@pytest.mark.parametrize("version", on_releases([ETCD_3_6]))
@pytest.mark.etcd(size=1, strict=False, timing="default")
def test_two_members_that_have_lost_their_votes_are_rebuilt_in_turn(cluster: Cluster):
    (founder,) = cluster.members
    members = [join_with_an_update(cluster), join_with_an_update(cluster)]
    restart_all(cluster)

    assert info(cluster)["quorum"] == {"voters": 1, "size": 1, "healthy": 1, "fault_tolerance": 0}
    assert ensure(cluster, founder, state="absent", accept=["would_lose_quorum"]).refusal == "last_member"
    for member in members:
        rebuild(cluster, member)
    assert info(cluster)["quorum"]["fault_tolerance"] == 1


# -- an alarm without a member -----------------------------------------------------------------------------------------


def raise_alarm(cluster: Cluster, kind: str, member_id: int) -> None:
    cluster.leader.gateway.call("/maintenance/alarm", {"action": "ACTIVATE", "memberID": member_id, "alarm": kind})


def assert_unhealthy_until_disarmed(cluster: Cluster, options: dict) -> None:
    with pytest.raises(GatewayError):
        cluster.leader.gateway.put("key", "value")
    state = info(cluster)
    assert (state["healthy"], "alarm" in findings(state)) == (False, True)
    assert run_main("etcd_alarm", {**cluster.connection, **options}).changed
    assert info(cluster)["healthy"]
    assert writable(cluster)


@pytest.mark.parametrize("kind", ["CORRUPT", "NOSPACE"])
@pytest.mark.etcd(size=4, strict=False)
def test_an_alarm_outlives_its_member(cluster: Cluster, kind: str):
    member = cluster.followers[0]
    raise_alarm(cluster, kind, member.member_id)

    removal = ensure(cluster, member, state="absent")
    repeated = ensure(cluster, member, state="absent")

    assert (removal.done, repeated.done) == (["remove"], [])
    options = options_in(findings(info(cluster))["alarm"]["next_step"], "state")
    assert options_in(removal.warnings, "state") == options_in(repeated.warnings, "state") == options
    assert_unhealthy_until_disarmed(cluster, options)


@pytest.mark.etcd(size=3)
def test_an_alarm_without_a_member_id(cluster: Cluster):
    """etcd raises one if its corruption check finds no majority."""
    raise_alarm(cluster, "CORRUPT", 0)

    assert_unhealthy_until_disarmed(cluster, {"state": "absent", "accept": ["corruption_passed"]})


# -- no metrics at the client URL --------------------------------------------------------------------------------------


def hide_metrics(cluster: Cluster, member: Member) -> None:
    if cluster.minor in ("3.3", "3.4"):
        pytest.skip("listen-client-http-urls needs a newer etcd")
    member.restart(wait=False, listen_client_http_urls=cluster.spare().client_url)
    waiting.until("all members to serve", lambda: None if info(cluster).json.get("healthy") else "not healthy")


@pytest.mark.etcd(size=1, timing="default")
def test_without_metrics_a_learner_with_a_closed_peer_port_is_not_promoted(cluster: Cluster):
    leader, host = cluster.leader, cluster.spare()
    member = {"name": host.name, "peer_urls": [cluster.spare().peer_url]}
    host.start(environment=ensure(cluster, **member)["environment"])
    hide_metrics(cluster, leader)

    refused = ensure(cluster, **member, state="promoted", stall_timeout=1)
    accepted = ensure(cluster, **member, state="promoted", **options_in(step_of(refused.json), "accept"))

    assert refused.refusal == "peer_url_unreachable", refused
    assert accepted.done == ["promote"]


@pytest.mark.etcd(size=3)
def test_without_metrics_the_links_are_reported_as_unverified(cluster: Cluster):
    assert "links_unverified" not in findings(info(cluster))
    for member in cluster.followers:
        hide_metrics(cluster, member)

    state = info(cluster)

    assert (state["healthy"], state["concerns"]) == (True, [])
    assert findings(state)["links_unverified"]["message"] in state.warnings


# -- a gauge that stays at 0 -------------------------------------------------------------------------------------------


@pytest.mark.parametrize("version", on_releases(one_of_each_minor("3.4")))
@pytest.mark.etcd(size=3, partitionable=True)
def test_received_heartbeats_outweigh_an_inactive_peer(cluster: Cluster, monkeypatch: pytest.MonkeyPatch):
    """etcd's race is rare, so the gauge of one follower is set to 0. All other metrics are real."""
    follower, other = cluster.followers
    follower_id = follower.member_id
    read = EndpointPool.raft_metrics

    def with_inactive_peers(pool: EndpointPool, url: str, member_id: int):
        metrics = read(pool, url, member_id)
        if metrics is None or member_id != follower_id:
            return metrics
        return metrics._replace(peers={peer: found._replace(is_active=False) for peer, found in metrics.peers.items()})

    monkeypatch.setattr(EndpointPool, "raft_metrics", with_inactive_peers)
    state = info(cluster)
    assert (state["healthy"], state["quorum"]["fault_tolerance"], state["concerns"]) == (True, 1, [])

    other.block_peer_port(follower)
    waiting.until("a finding", lambda: None if "peer_url_unreachable" in findings(info(cluster)) else "none")
