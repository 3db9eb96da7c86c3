# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Endpoints that are down, hang, are stale, belong to another cluster or disagree."""

from __future__ import annotations

import contextlib
import socket
from collections.abc import Iterator
from typing import Any

import pytest

from etcd_testbed import Cluster, Member, waiting
from tests.support.timing import NEVER

from ..client import servers
from .driver import ensure, ensure_without_waiting, listed, untouched, voters, writable
from .spies import calls_of, timeouts_at


@pytest.fixture
def hanging() -> Iterator[str]:
    """Yields the URL of a server that accepts connections and never responds."""
    with socket.create_server(("127.0.0.1", 0)) as server:
        yield f"http://127.0.0.1:{server.getsockname()[1]}"


# -- dead and hanging --------------------------------------------------------------------------------------------------


@pytest.mark.parametrize("transport", ["gateway", "grpc"])
@pytest.mark.etcd(size=3)
def test_dead_endpoints_beside_a_live_one_do_not_matter(cluster: Cluster, transport: str):
    endpoints = [*(f"http://{servers.free_address()}" for _ in range(2)), cluster.endpoints[0]]
    run = ensure(
        cluster, name="nobody", state="absent", endpoints=endpoints, transport=transport, request_timeout=NEVER
    )
    assert run.ok, run
    assert run["quorum"]["healthy"] == 3


@pytest.mark.parametrize("transport", ["gateway", "grpc"])
@pytest.mark.etcd(size=3)
def test_hanging_endpoints_are_asked_concurrently_and_once(cluster: Cluster, transport: str):
    with servers.hanging_until_all_are_asked(2) as urls, calls_of("status") as calls:
        endpoints = [*urls, cluster.endpoints[0]]
        run = ensure(
            cluster, name="nobody", state="absent", endpoints=endpoints, transport=transport, request_timeout=NEVER
        )
    assert run.ok, run
    assert run["quorum"]["healthy"] == 3
    assert [timeouts_at(url, calls) for url in urls] == [[NEVER]] * 2


@pytest.mark.slow
@pytest.mark.etcd(size=3, strict=False)
def test_a_change_beside_a_hanging_endpoint_is_made(cluster: Cluster, hanging: str):
    host = cluster.spare()
    with calls_of("status") as calls:
        run = ensure(cluster, host, endpoints=[hanging, *cluster.endpoints], request_timeout=3)
    assert run.done == ["add_learner"], run
    assert timeouts_at(hanging, calls).count(3) == 1, "only the first request gets the full timeout"


@pytest.mark.etcd(size=3)
def test_paused_member_counts_as_down(cluster: Cluster):
    frozen = cluster.followers[0]
    frozen.pause()
    run = ensure(cluster, cluster.spare(), request_timeout=3, wait_timeout=NEVER)
    assert run.refusal == "would_lose_quorum", run
    assert frozen.name in run.message


@pytest.mark.slow
@pytest.mark.etcd(size=3)
def test_a_paused_leader_is_waited_for_until_another_is_elected(cluster: Cluster):
    frozen = cluster.leader
    frozen.pause()
    run = ensure(cluster, frozen, state="absent", request_timeout=3)
    assert run.done == ["remove"], run
    assert frozen.name not in listed(cluster)
    assert writable(cluster)


@pytest.mark.slow
@pytest.mark.parametrize("state", ["present", "promoted", "absent"])
@pytest.mark.etcd(size=3)
def test_paused_majority_is_refused_as_no_quorum_in_bounded_time(cluster: Cluster, state: str):
    first, second = cluster.followers
    first.pause()
    second.pause()
    run = ensure(
        cluster, cluster.spare() if state == "present" else first, state=state, request_timeout=3, wait_timeout=NEVER
    )
    assert run.refusal == "no_quorum", run
    assert run["members"]
    assert run["leader"] is None


# -- few endpoints -----------------------------------------------------------------------------------------------------


@pytest.mark.etcd(size=3, strict=False)
def test_one_endpoint_leads_to_all_members(cluster: Cluster):
    follower = cluster.followers[0]
    run = ensure(cluster, cluster.spare(), endpoints=[follower.client_url])
    assert run.done == ["add_learner"]
    assert run["quorum"]["healthy"] == 3


@pytest.mark.etcd(size=3)
def test_endpoint_without_a_scheme_is_accepted(cluster: Cluster):
    run = ensure(cluster, name="etcd1", endpoints=[url.removeprefix("http://") for url in cluster.endpoints])
    assert run.changed is False


@pytest.mark.etcd(size=1, learners=1)
def test_learner_as_the_only_endpoint_is_an_error(cluster: Cluster):
    (learner,) = cluster.learners
    with untouched(cluster):
        run = ensure(cluster, learner, state="promoted", endpoints=[learner.client_url], wait_timeout=NEVER)
    assert run.error == "server_error", run
    assert "learner" in run.message
    assert "voting member" in run.message


@pytest.mark.etcd(size=1, learners=1, auth=True)
def test_learner_as_the_only_endpoint_is_an_error_with_authentication(cluster: Cluster):
    (learner,) = cluster.learners
    with untouched(cluster):
        run = ensure(
            cluster, learner, state="promoted", endpoints=[learner.client_url], request_timeout=2, wait_timeout=NEVER
        )
    assert run.error == "server_error", run
    assert "learner" in run.message


@pytest.mark.etcd(size=3, learners=1)
def test_the_endpoint_of_a_learner_beside_a_voter_does_not_matter(cluster: Cluster):
    (learner,) = cluster.learners
    run = ensure(cluster, learner, state="promoted", endpoints=[learner.client_url, cluster.followers[0].client_url])
    assert run.done == ["promote"], run


# -- views that are stale or disagree ----------------------------------------------------------------------------------


@pytest.mark.slow
@pytest.mark.etcd(size=3, partitionable=True, timing="default", strict=False)
def test_partitioned_leader_is_not_trusted(cluster: Cluster):
    isolated = cluster.leader
    isolated.cut_off()
    host = cluster.spare()

    at_once = ensure(cluster, host, endpoints=[isolated.client_url], request_timeout=3, wait_timeout=1)

    assert not at_once["changed"]
    waiting.until("another to lead", lambda: None if cluster.leader is not isolated else "it still leads")
    for endpoints in ([isolated.client_url], cluster.endpoints):
        run = ensure(cluster, host, endpoints=endpoints, request_timeout=3)
        assert run.refusal == "would_lose_quorum", run
        assert isolated.name in run.message


@pytest.mark.parametrize("transport", ["gateway", "grpc"])
@pytest.mark.etcd(size=3, partitionable=True, timing="default", strict=False)
@pytest.mark.slow
def test_voter_in_a_one_way_partition_counts_as_down(cluster: Cluster, transport: str):
    """Its status is as good as any: it knows the leader and has every entry. But its vote counts for nothing."""
    mute, healthy = cluster.followers
    mute.cut_off("from")
    options: dict[str, Any] = {"request_timeout": 2, "transport": transport}

    added = ensure(cluster, cluster.spare(), **options, wait_timeout=5)
    removed = ensure(cluster, healthy, state="absent", **options, wait_timeout=5)

    for run in (added, removed):
        assert run.refusal == "would_lose_quorum", run
        assert f"{mute.name} follows the leader but cannot send requests to it" in run.message
    assert ensure(cluster, mute, state="absent", **options).done == ["remove"]
    assert writable(cluster)


@pytest.mark.etcd(size=3, partitionable=True, timing="default", strict=False)
def test_stale_member_list_of_a_removed_member_is_not_trusted(cluster: Cluster):
    """It serves the member list from before its removal, which still has the URLs of the other members."""
    removed = cluster.followers[0]
    removed_id = removed.member_id
    removed.cut_off()
    assert ensure(cluster, removed, state="absent", request_timeout=2).done == ["remove"]
    assert len(removed.gateway.member_list(linearizable=False)) == 3
    host = cluster.spare()

    run = ensure_without_waiting(cluster, host, endpoints=[removed.client_url], request_timeout=2)

    assert run.done == ["add_learner"], run
    assert removed.name not in run["initial_cluster"]
    assert removed_id not in [record["ID"] for record in cluster.member_list()]


@contextlib.contextmanager
def split(cluster: Cluster) -> Iterator[tuple[Member, Member]]:
    """Yields two partitioned members, each restarted with --force-new-cluster: two quorums with one cluster ID."""
    first, second, third = cluster.live
    for member in (first, second, third):
        member.kill()
    cluster.partition([first], [second], [third])
    for member in (first, second):
        member.restart(force_new_cluster=True, wait=False)
        waiting.until(f"{member.name} to be a cluster of its own", member.not_ready_because)
    yield first, second


@pytest.mark.parametrize("state", ["present", "promoted", "absent"])
@pytest.mark.etcd(size=3, partitionable=True)
def test_two_forced_new_clusters_are_a_split_brain(cluster: Cluster, state: str):
    host = cluster.spare()
    with split(cluster) as (first, second):
        endpoints = [first.client_url, second.client_url]
        before = first.gateway.member_list(), second.gateway.member_list()
        run = ensure(cluster, host, state=state, endpoints=endpoints, accept=["would_lose_quorum"])
        assert run.refusal == "split_brain", run
        assert (first.gateway.member_list(), second.gateway.member_list()) == before


@pytest.mark.parametrize("state", ["present", "promoted", "absent"])
@pytest.mark.etcd(size=1)
def test_endpoints_of_two_clusters_are_refused(cluster: Cluster, version: str, state: str):
    with Cluster(size=1, version=version) as other_cluster, untouched(cluster), untouched(other_cluster):
        for endpoints in (cluster.endpoints + other_cluster.endpoints, other_cluster.endpoints + cluster.endpoints):
            run = ensure(cluster, name="etcd1", state=state, endpoints=endpoints)
            assert run.refusal == "cluster_id_mismatch", run


@pytest.mark.etcd(size=1)
def test_member_with_a_wrong_advertised_client_url_is_healthy(cluster: Cluster):
    """etcd does not validate advertised client URLs, so they may be wrong."""
    only = cluster.members[0]
    only.restart(advertise_client_urls="http://nowhere.invalid:1")
    run = ensure(cluster, name="etcd1", request_timeout=2)
    assert run.changed is False
    assert run["quorum"]["healthy"] == 1
    assert listed(cluster) == voters("etcd1")


# -- alarms ------------------------------------------------------------------------------------------------------------


def fill(cluster: Cluster) -> None:
    """Writes until the database is full and the cluster has raised NOSPACE."""
    gateway = cluster.leader.gateway

    def write_and_check() -> str | None:
        with contextlib.suppress(Exception):
            gateway.put("filler", "x" * 500_000)
        return None if gateway.status()["errors"] else "no alarm"

    waiting.until("the alarm NOSPACE", write_and_check)


@pytest.mark.etcd(size=3, strict=False, flags={"quota_backend_bytes": 3_000_000})
def test_a_full_cluster_is_changed_only_where_the_user_accepts_it(cluster: Cluster):
    """It grants no lease any more, so that the lock cannot be taken either."""
    fill(cluster)
    before = cluster.member_list()

    grown = ensure(cluster, cluster.spare())

    assert grown.refusal == "would_lose_quorum", grown
    assert "NOSPACE" in grown.message
    assert cluster.member_list() == before
    follower = cluster.followers[0]
    shrunk = ensure(cluster, follower, state="absent", accept=["would_lose_quorum"])
    assert shrunk.done == ["remove"], shrunk
    assert len(cluster.member_list()) == 2


@pytest.mark.etcd(size=3, strict=False)
def test_members_that_advertise_a_wildcard_must_all_be_listed(cluster: Cluster):
    first = cluster.leader
    host = cluster.spare()
    wildcard = f"http://0.0.0.0:{first.client_url.rpartition(':')[2]}"
    for member in cluster.followers:
        member.restart(advertise_client_urls=wildcard)

    run = ensure(cluster, host, endpoints=[first.client_url])

    assert run.refusal == "would_lose_quorum"
    assert wildcard in run["refusal"]["next_step"]
    assert ensure(cluster, host).done == ["add_learner"]
