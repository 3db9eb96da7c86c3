# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Members that cannot be reached at their peer URLs: none is promoted, and those that vote are no quorum together."""

from __future__ import annotations

import math
import re
import socket
import time

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client.endpoint import Connection
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.endpoint_pool import EndpointPool
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.observe import observe

from etcd_testbed import Cluster, Member, certificates, waiting
from etcd_testbed.backend import CUT
from tests.support.differences import on_releases, one_of_each_minor
from tests.support.next_steps import options_in, step_of
from tests.support.slow_link import SlowLink, StallingLink

from .driver import ensure, join, listed, peer_urls, run_main, untouched, voters, writable

REFUSED = {"state": "promoted", "wait_timeout": 1}
"""The wait for etcd's own evidence does not count towards the timeout."""


def register_and_start(cluster: Cluster, url: str, host: Member, wait: bool = True) -> None:
    registered = ensure(cluster, name=host.name, peer_urls=[url])
    assert registered.done == ["add_learner"], registered
    host.start(environment=registered["environment"], wait=wait)


def join_with_client_port(cluster: Cluster) -> Member:
    """Adds a member with its client URL as peer URL, and promotes it without the module's checks."""
    host = cluster.spare()
    register_and_start(cluster, host.client_url, host)
    waiting.for_change(
        "the promotion", lambda: cluster.leader.gateway.member_promote(host.member_id), waiting.ALREADY_PROMOTED
    )
    return host


def info(cluster: Cluster):
    return run_main("etcd_cluster_info", cluster.connection)


def findings(run, code: str) -> dict[str, dict]:
    return {finding["member"]: finding for finding in run["findings"] if finding["code"] == code}


def may_stop(cluster: Cluster, member: Member):
    return run_main("etcd_gate", {**cluster.connection, "state": "stoppable", "name": member.name, "wait_timeout": 1})


def assert_survives_the_loss_of_each(cluster: Cluster) -> None:
    for member in cluster.live:
        member.kill()
        assert cluster.leader is not member
        assert writable(cluster)
        member.restart()


# -- promotion ---------------------------------------------------------------------------------------------------------


def refuse_the_client_port_and_follow_the_next_step(cluster: Cluster) -> None:
    host = cluster.spare()
    register_and_start(cluster, host.client_url, host)

    with untouched(cluster):
        run = ensure(cluster, name=host.name, peer_urls=[host.client_url], state="promoted")

    assert run.refusal == "peer_url_unreachable", run
    assert "etcd1" in run["refusal"]["message"]
    assert host.client_url in run["refusal"]["message"]
    assert ensure(cluster, **options_in(step_of(run.json), "state")).done == ["remove"]
    host.kill()
    host.wipe()
    join(cluster, host)
    join(cluster)
    assert info(cluster)["quorum"]["fault_tolerance"] == 1
    assert_survives_the_loss_of_each(cluster)


@pytest.mark.follows("peer_url_unreachable")
@pytest.mark.slow
@pytest.mark.etcd(size=1, strict=False, timing="default")
def test_a_learner_with_its_client_port_as_peer_url_is_not_promoted(cluster: Cluster):
    refuse_the_client_port_and_follow_the_next_step(cluster)


@pytest.mark.expensive
@pytest.mark.slow
@pytest.mark.parametrize("version", on_releases(one_of_each_minor("3.4")))
@pytest.mark.parametrize("tls", [False, True])
def test_the_client_port_is_refused_on_each_minor_version(version: str, tls: bool):
    with Cluster(size=1, version=version, tls=tls, timing="default") as cluster:
        refuse_the_client_port_and_follow_the_next_step(cluster)


@pytest.mark.follows("peer_url_unreachable")
@pytest.mark.expensive
@pytest.mark.slow
@pytest.mark.parametrize("version", on_releases(one_of_each_minor("3.4")))
def test_a_learner_behind_a_proxy_is_told_of_the_source_address_check(version: str):
    with Cluster(size=1, version=version, tls=True, timing="default") as cluster:
        host = cluster.spare()
        # The certificates list only 127.0.0.1.
        with SlowLink(host.peer_url, math.inf, source_address="127.0.0.2") as proxy:
            register_and_start(cluster, proxy.url, host)

            run = ensure(cluster, name=host.name, peer_urls=[proxy.url], **REFUSED)

            assert run.refusal == "peer_url_unreachable", run
            flag, old_flag = re.findall(r"[a-z-]+-san-verification", run["refusal"]["next_step"])
            is_old = version.startswith(("3.4", "3.5"))
            host.restart(**{(old_flag if is_old else flag).replace("-", "_"): "true"})
            assert ensure(cluster, name=host.name, peer_urls=[proxy.url], state="promoted").done == ["promote"]


@pytest.mark.slow
@pytest.mark.parametrize("blocked", ["leader", "follower"])
@pytest.mark.etcd(size=2, learners=1, partitionable=True)
def test_a_learner_is_promoted_only_while_each_voter_can_connect(cluster: Cluster, blocked: str):
    """The link breaks after it has worked, and this host can still connect."""
    (learner,) = cluster.learners
    voter = cluster[blocked]
    assert ensure(cluster, learner, state="promoted", check_mode=True).planned == ["promote"]
    learner.block_peer_port(voter)

    with untouched(cluster):
        run = ensure(cluster, learner, **REFUSED)

    assert run.refusal == "peer_url_unreachable", run
    assert [member.name for member in cluster.members[:2] if member.name in run["refusal"]["message"]] == [voter.name]
    learner.unblock_peer_port()
    assert ensure(cluster, learner, state="promoted").done == ["promote"]


@pytest.mark.slow
@pytest.mark.parametrize("version", on_releases(one_of_each_minor("3.4")))
def test_the_leader_counts_the_heartbeats_of_a_learner_among_those_of_a_follower(version: str):
    with Cluster(size=2, learners=1, version=version, timing="default") as cluster:
        ends = (cluster.leader.member_id, cluster.learners[0].member_id)

        def look() -> str | None:
            # New readings begin before etcd's probe counts as current.
            with EndpointPool(Connection(endpoints=tuple(cluster.endpoints))) as pool:
                for _reading in range(40):
                    if any(link.has_heartbeats and link[:2] == ends for link in observe(pool).links):
                        return None
                    time.sleep(0.1)
            return "no heartbeats"

        waiting.until("the heartbeats", look)


@pytest.mark.slow
@pytest.mark.etcd(size=3, strict=False, timing="default")
def test_the_heartbeats_of_the_followers_do_not_confirm_the_link_from_the_leader(cluster: Cluster):
    """Only the leader's new connections get no response, so it shows the learner as active until they time out."""
    host = cluster.spare()
    leader_header = f"X-Server-From: {cluster.leader.member_id:x}".encode()
    with StallingLink(host.peer_url) as relay:
        register_and_start(cluster, relay.url, host)
        relay.ignored = (leader_header, b"/raft/probing")
        host.restart()

        with untouched(cluster):
            run = ensure(cluster, name=host.name, **REFUSED)

    assert run.refusal == "peer_url_unreachable", run


@pytest.mark.slow
@pytest.mark.parametrize("port", ["closed", "client"])
@pytest.mark.etcd(size=1, timing="default", flags={"snapshot_count": 5})
def test_a_learner_that_cannot_receive_its_snapshot_is_told_to_join_again(cluster: Cluster, port: str):
    for number in range(12):
        cluster.put(f"key{number}", "value")
    # After a restart, the leader has no entries from before its last snapshot.
    cluster.leader.restart()
    host = cluster.spare()
    wrong = host.client_url if port == "client" else cluster.spare().peer_url
    register_and_start(cluster, wrong, host, wait=False)

    run = ensure(cluster, peer_urls=[wrong], state="promoted", request_timeout=2, stall_timeout=12)

    assert run.refusal == "peer_url_unreachable", run
    assert run["refusal"]["progress"]["raft_index"] is None
    assert ensure(cluster, **options_in(step_of(run.json), "state")).done == ["remove"]
    host.kill()
    host.wipe()
    join(cluster, host)


@pytest.mark.slow
@pytest.mark.parametrize("restart", [False, True], ids=["running", "restarted"])
@pytest.mark.etcd(size=1, timing="default")
def test_a_peer_url_that_was_changed_after_the_learner_had_joined_is_not_trusted(cluster: Cluster, restart: bool):
    """The round-trip times of the old URL stay in the metrics, and the leader shows the learner as active.

    Without a restart, the old connection stays open. After one, the learner is active until the leader's next attempt
    fails, which takes 5 s at a port that does not respond.
    """
    if cluster.minor in ("3.3", "3.4"):
        pytest.skip("an update turns a learner into a voter")
    host = cluster.spare()
    register_and_start(cluster, host.peer_url, host)
    assert ensure(cluster, host, state="promoted", check_mode=True).planned == ["promote"]

    with socket.create_server(("127.0.0.1", 0)) as silent:
        cluster.leader.gateway.member_update(host.member_id, [f"http://127.0.0.1:{silent.getsockname()[1]}"])
        if restart:
            host.restart()
        run = ensure(cluster, name=host.name, **REFUSED)

    assert run.refusal == "peer_url_unreachable", run


@pytest.mark.slow
@pytest.mark.etcd(size=1, timing="default")
def test_one_working_peer_url_is_enough(cluster: Cluster):
    host = cluster.spare()
    urls = [cluster.spare().peer_url, host.peer_url]
    host.start(environment=ensure(cluster, name=host.name, peer_urls=urls)["environment"])

    run = ensure(cluster, name=host.name, state="promoted")

    assert (run.done, run.warnings) == (["promote"], ""), run


@pytest.mark.etcd(size=1, learners=1)
def test_a_learner_is_promoted_with_a_warning_if_the_voters_serve_no_metrics(cluster: Cluster):
    if cluster.minor in ("3.3", "3.4"):
        pytest.skip("listen-client-http-urls needs a newer etcd")
    (learner,) = cluster.learners
    leader = cluster.leader
    leader.restart(wait=False, listen_client_http_urls=cluster.spare().client_url)

    waiting.until("the leader to serve", lambda: None if info(cluster).json.get("has_quorum") else "no quorum")
    run = ensure(cluster, learner, state="promoted")

    assert run.done == ["promote"], run
    assert learner.peer_url in run.warnings


# -- clusters that already have such members ---------------------------------------------------------------------------


@pytest.mark.slow
@pytest.mark.etcd(size=1, strict=False, timing="default")
def test_two_members_that_cannot_reach_each_other_are_no_quorum_until_their_urls_are_corrected(cluster: Cluster):
    first = cluster.leader
    second = join_with_client_port(cluster)
    third = join_with_client_port(cluster)

    with untouched(cluster):
        state = info(cluster)
        unchanged = ensure(cluster, first)
        removal = ensure(cluster, first, state="absent")
        stop = may_stop(cluster, first)
        transfer = run_main("etcd_leader", {**cluster.connection, "member": second.name, "wait_timeout": 1})

    assert (state["healthy"], state["quorum"]["fault_tolerance"]) == (False, 0)
    assert set(findings(state, "peer_url_unreachable")) == {second.name, third.name}
    assert unchanged["quorum"] == state["quorum"]
    assert (removal.refusal, stop.refusal) == ("would_lose_quorum", "would_lose_quorum")
    assert (transfer.refusal, cluster.leader) == ("member_unhealthy", first)
    assert may_stop(cluster, second).ok

    for member in (second, third):
        assert ensure(cluster, member).done == ["update_peer_urls"]
    state = info(cluster)
    assert (state["healthy"], state["quorum"]["fault_tolerance"], state["concerns"]) == (True, 1, [])
    assert_survives_the_loss_of_each(cluster)


@pytest.mark.slow
@pytest.mark.etcd(size=2, strict=False)
def test_one_unreachable_member_is_reported_but_still_counts(cluster: Cluster):
    member = join_with_client_port(cluster)

    state = info(cluster)

    assert set(findings(state, "peer_url_unreachable")) == {member.name}
    assert state["quorum"]["fault_tolerance"] == 1
    cluster.leader.kill()
    assert cluster.leader.is_running
    assert writable(cluster)


@pytest.mark.slow
@pytest.mark.parametrize("fault", ["reset", "dropped"])
@pytest.mark.etcd(size=3, partitionable=True)
def test_the_leader_is_not_stopped_after_the_link_between_the_followers_has_failed(cluster: Cluster, fault: str):
    leader = cluster.leader
    (first_follower, second_follower) = cluster.followers
    assert may_stop(cluster, first_follower)["quorum"]["fault_tolerance"] == 1
    if fault == "reset":
        first_follower.block_peer_port(second_follower)
        second_follower.block_peer_port(first_follower)
    else:
        cluster._set_link_faults({(first_follower.name, second_follower.name): CUT})

    def tolerance() -> str | None:
        return "a fault tolerance" if ensure(cluster, leader)["quorum"]["fault_tolerance"] else None

    waiting.until("the members to notice", tolerance)
    assert may_stop(cluster, leader).refusal == "would_lose_quorum"

    cluster.heal()
    first_follower.unblock_peer_port()
    second_follower.unblock_peer_port()
    waiting.until("the members to reconnect", lambda: None if tolerance() else "no fault tolerance")
    assert may_stop(cluster, leader).ok


def active_peers(member: Member) -> int:
    _status, metrics = member.gateway.get("/metrics", timeout=5)
    return len(re.findall(r"(?m)^etcd_network_active_peers\{.*\} 1$", metrics))


def mark_each_other_inactive(cluster: Cluster, links: list[StallingLink]) -> None:
    """Fails a message of each member after the streams have reconnected."""

    def wait_for_gauges(count: int) -> None:
        waiting.until("the gauges", lambda: None if sum(map(active_peers, cluster.live)) == count else "other values")

    for member, link in zip(cluster.members, links, strict=True):
        cluster.leader.gateway.member_update(member.member_id, [link.url])
    for member in cluster.members:
        member.restart()
    for link in links:
        link.stall()
    waiting.until("both members to post", lambda: None if all(link.stalled for link in links) else "no message")
    for link in links:
        link.is_stalling = False
    wait_for_gauges(2)
    waiting.for_answer("a write", lambda: cluster.put("key", "value"))
    for link in links:
        link.fail_stalled()
    wait_for_gauges(0)


@pytest.mark.follows("cluster_unsettled")
@pytest.mark.slow
@pytest.mark.etcd(size=2, timing="default")
def test_two_members_that_wrongly_mark_each_other_inactive_are_told_to_restart_one(cluster: Cluster):
    first, second = cluster.members
    with StallingLink(first.peer_url) as to_first, StallingLink(second.peer_url) as to_second:
        mark_each_other_inactive(cluster, [to_first, to_second])
        host = cluster.spare()

        run = ensure(cluster, host, wait_timeout=2)

        assert (run.refusal, writable(cluster)) == ("cluster_unsettled", True), run
        (named,) = [member for member in (first, second) if member.name in run["refusal"]["next_step"]]
        assert named is not cluster.leader
        named.restart()
        assert ensure(cluster, host).done == ["add_learner"]


# -- what responds at the URL ------------------------------------------------------------------------------------------


@pytest.mark.follows("learner_not_started")
@pytest.mark.etcd(size=1, timing="default")
def test_a_host_that_runs_its_own_cluster_is_told_to_stop_it(cluster: Cluster):
    host = cluster.spare()
    host.start(environment={"ETCD_NAME": "own", "ETCD_INITIAL_CLUSTER": f"own={host.peer_url}"})
    other_id = f"{host.status()['cluster_id']:x}"
    options = {"endpoints": [cluster.members[0].client_url]}
    registered = ensure(cluster, host, **options)

    run = ensure(cluster, host, **REFUSED, **options)

    assert run.refusal == "learner_not_started"
    assert other_id in run["refusal"]["next_step"]
    host.stop()
    host.wipe()
    host.start(environment=registered["environment"])
    assert ensure(cluster, host, state="promoted").done == ["promote"]
    assert listed(cluster) == voters("etcd1", host)


@pytest.mark.slow
@pytest.mark.etcd(size=3)
def test_the_peer_urls_change_to_https_on_the_same_ports(cluster: Cluster, tmp_path):
    files = certificates.write(tmp_path, ("127.0.0.1",))
    tls = {"peer_cert_file": files.server, "peer_key_file": files.server_key, "peer_trusted_ca_file": files.ca}
    wanted = {member.name: [member.peer_url.replace("http:", "https:")] for member in cluster.members}

    with untouched(cluster):
        run = ensure(cluster, name="etcd1", peer_urls=wanted["etcd1"])

    assert run.refusal == "peer_url_unreachable"
    assert all(flag.replace("_", "-") in run["refusal"]["next_step"] for flag in tls)
    for member in cluster.members:
        member.restart(**tls)
    for member in cluster.members:
        assert may_stop(cluster, member).ok
        member.restart(wait=False, listen_peer_urls=wanted[member.name][0])
        assert run_main("etcd_gate", {**cluster.connection, "state": "running", "wait_timeout": 60}).ok
        assert ensure(cluster, name=member.name, peer_urls=wanted[member.name]).done == ["update_peer_urls"]
    assert peer_urls(cluster) == wanted
    assert info(cluster)["concerns"] == []


@pytest.mark.follows("not_etcd")
@pytest.mark.parametrize("transport", ["auto", "gateway", "grpc"])
@pytest.mark.etcd(size=1, tls=True)
def test_a_peer_port_in_the_endpoints_is_recognized(cluster: Cluster, transport: str):
    (member,) = cluster.members

    run = ensure(cluster, member, endpoints=[member.peer_url], transport=transport)

    assert run.error == "not_etcd"
    assert "peer port" in run.message
    assert ensure(cluster, member, endpoints=[member.client_url], transport=transport).ok
