# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Several processes with one member ID, several URLs of one process, and several members with one name."""

from __future__ import annotations

import contextlib
import itertools
import select
import shutil
import socket
import subprocess
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import urlsplit

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._functions.cluster_plan import plan_deployment

from etcd_testbed import Cluster, Member, releases, waiting
from etcd_testbed.member import MemberExited
from etcd_testbed.writer import Writer

from ..client import servers
from .driver import call_function, ensure, join, listed, run_main, untouched, voters, wait_listening, writable

DEFAULT_PEER_URL = "http://localhost:2380"


def start_alone(host: Member, peer_url: str = DEFAULT_PEER_URL, client_url: str = "http://localhost:2379") -> Member:
    """Starts a single member with etcd's default identity. It only advertises these URLs, and listens on its own."""
    identity = {
        "ETCD_NAME": "default",
        "ETCD_INITIAL_ADVERTISE_PEER_URLS": peer_url,
        "ETCD_INITIAL_CLUSTER": f"default={peer_url}",
        "ETCD_INITIAL_CLUSTER_TOKEN": "etcd-cluster",
        "ETCD_ADVERTISE_CLIENT_URLS": client_url,
    }
    host.start(identity, wait=False)
    waiting.until(f"{host.name} to be ready", host.not_ready_because)
    return host


def start_copy(cluster: Cluster, original: Member) -> Member:
    """Starts a new host on a copy of a member's data, and waits until it has published its name."""
    copy = cluster.spare()

    def attempt() -> str | None:
        """The copy crashes if the original receives an entry first."""
        if not copy.is_running:
            copy.wipe()
            shutil.copytree(original.copy_data(), copy.data_dir, dirs_exist_ok=True)
            copy.start({"ETCD_NAME": copy.name, "ETCD_INITIAL_CLUSTER": f"{copy.name}={copy.peer_url}"}, wait=False)
        try:
            return copy.not_ready_because()
        except MemberExited:
            return "it has crashed"

    waiting.until("the copy to be ready", attempt)
    return copy


def info(endpoints: list[str], **options) -> tuple[bool, bool]:
    """Whether etcd_cluster_info reports the cluster as healthy, and as split."""
    run = run_main("etcd_cluster_info", {"endpoints": endpoints, **options})
    assert run.ok, run
    return run["healthy"], "split_brain" in [concern["code"] for concern in run["concerns"]]


def refusals(endpoints: list[str], member: Member, folder: Path) -> dict[str, str | None]:
    """The refusal code of each module that changes the cluster or stores a backup, and of the role's plan."""
    host = {"name": member.name, "peer_urls": [member.peer_url], "data_dir": {"state": "absent"}, "running": False}
    tasks = {
        "etcd_alarm": {"state": "absent"},
        "etcd_authentication": {"root_password": "a long secret"},
        "etcd_backup": {"dest": str(folder), "staging": str(folder / "staged.db")},
        "etcd_defrag": {},
        "etcd_downgrade": {"release": "3.6.16"},
        "etcd_gate": {"name": member.name, "state": "stoppable"},
        "etcd_leader": {"member": member.name},
        "etcd_member": {"name": member.name, "state": "absent"},
        "etcd_restart": {"name": member.name, "service": "etcd-identity-test"},
        "etcd_role": {"name": "reader"},
        "etcd_snapshot": {"dest": str(folder / "snapshot.db")},
        "etcd_user": {"name": "alice", "user_password": "another secret"},
    }
    connection = {"endpoints": endpoints, "request_timeout": 2}
    runs = {name: run_main(name, {**connection, **task}) for name, task in tasks.items()}
    runs["plan_deployment"] = call_function(plan_deployment, connection=connection, hosts=[host])
    return {name: run.refusal or repr(run) for name, run in runs.items()}


def raft_index(member: Member) -> int:
    return member.status()["applied"]


# -- hosts that were started with the same settings --------------------------------------------------------------------


@pytest.mark.parametrize("count", [2, 3])
@pytest.mark.etcd(size=1)
def test_hosts_with_default_settings_are_refused_by_every_module(cluster: Cluster, tmp_path: Path, count: int):
    hosts = [start_alone(cluster.spare()) for _ in range(count)]
    endpoints = [host.client_url for host in hosts]
    before = [raft_index(host) for host in hosts]
    assert {host.status()["member_id"] for host in hosts} == {0x8E9E05C52164694D}

    found = refusals(endpoints, hosts[0], tmp_path)

    assert found == dict.fromkeys(found, "split_brain")
    assert info(endpoints) == info(endpoints, transport="grpc") == (False, True)
    assert info(endpoints[:1]) == (True, False)
    assert [raft_index(host) for host in hosts] == before
    assert not list(tmp_path.glob("*.db"))


@pytest.mark.etcd(size=1)
@pytest.mark.follows("split_brain")
@pytest.mark.slow
def test_the_next_step_makes_one_cluster_with_the_chosen_data(cluster: Cluster):
    kept, other = cluster.spare(), cluster.spare()
    for host in (kept, other):
        start_alone(host, kept.peer_url, host.client_url)
        host.gateway.put("owner", host.name)
    endpoints = [kept.client_url, other.client_url]
    assert ensure(None, other, endpoints=endpoints).refusal == "split_brain"
    # With one endpoint, the other host shows only at its peer URL.
    assert ensure(None, other, endpoints=endpoints[:1]).refusal == "peer_url_in_use"
    assert ensure(None, other, name="default", endpoints=endpoints[:1]).refusal == "split_brain"

    other.stop()
    other.wipe()
    other.start(ensure(None, other, endpoints=endpoints)["environment"], wait=False)

    assert ensure(None, other, state="promoted", endpoints=endpoints).done == ["promote"]
    assert info(endpoints) == (True, False)
    assert other.gateway.range("owner")[1]["owner"][0] == kept.name


@pytest.mark.etcd(size=1)
def test_a_cluster_that_grew_from_one_of_the_hosts_is_told_from_the_other(cluster: Cluster):
    first, stray, second = cluster.spare(), cluster.spare(), cluster.spare()
    for host in (first, stray):
        start_alone(host, first.peer_url, host.client_url)
    second.start(ensure(None, second, endpoints=[first.client_url])["environment"], wait=False)
    assert ensure(None, second, state="promoted", endpoints=[first.client_url]).ok

    for endpoints in itertools.permutations((stray.client_url, second.client_url)):
        assert info(list(endpoints)) == (False, True)


@pytest.mark.follows("cluster_id_mismatch")
@pytest.mark.etcd(size=1)
def test_a_default_host_among_the_endpoints_is_left_out(cluster: Cluster):
    endpoints = cluster.endpoints
    stray, new = start_alone(cluster.spare()), cluster.spare()
    assert ensure(cluster, new, endpoints=[*endpoints, stray.client_url]).refusal == "cluster_id_mismatch"

    new.start(ensure(cluster, new, endpoints=endpoints)["environment"], wait=False)

    assert ensure(cluster, new, state="promoted", endpoints=endpoints).done == ["promote"]
    assert info(endpoints) == (True, False)


@pytest.mark.slow
@pytest.mark.etcd(size=1, auth=True)
def test_a_second_cluster_is_found_whichever_issues_the_token(cluster: Cluster):
    with Cluster(1, auth=True) as other:
        # The cluster with the shorter log waits for the entry of the other's token.
        for number in range(50):
            other.put(f"key{number}", "value")
        for endpoints in list(itertools.permutations([*cluster.endpoints, *other.endpoints])) * 4:
            run = ensure(cluster, cluster.members[0], endpoints=list(endpoints), request_timeout=2)
            assert run.refusal == "cluster_id_mismatch", run


# -- a copy of a member's data -----------------------------------------------------------------------------------------


@pytest.mark.etcd(size=3, strict=False)
def test_the_join_of_a_copy_is_refused_without_a_write(cluster: Cluster):
    """etcd may crash the original at any time after the copy has started, and then the other refusal applies."""
    leader, original, endpoints = cluster.leader, cluster.followers[0], cluster.endpoints
    copy = start_copy(cluster, original)
    members = leader.gateway.member_list()

    for state in ("present", "promoted"):
        before = raft_index(leader)
        run = ensure(cluster, copy, state=state, endpoints=endpoints, request_timeout=2)
        assert run.refusal == "split_brain" or (run.refusal, original.is_running) == ("ambiguous_identity", False), run
        # Once the original has crashed, the observation may write to check the remaining members.
        assert raft_index(leader) == before or not original.is_running

    assert leader.gateway.member_list() == members


@pytest.mark.etcd(size=3, strict=False)
@pytest.mark.follows("ambiguous_identity")
@pytest.mark.slow
def test_a_copy_does_not_replace_a_crashed_original_and_the_next_step_adds_both(cluster: Cluster):
    original, endpoints = cluster.followers[0], cluster.endpoints
    member_id = f"{original.member_id:x}"
    original.stop()
    copy = start_copy(cluster, original)

    assert ensure(cluster, copy, endpoints=endpoints).refusal == "ambiguous_identity"
    assert ensure(cluster, copy, True, endpoints=endpoints, member_id=member_id).planned == ["update_peer_urls"]

    copy.kill()
    assert ensure(cluster, member_id=member_id, state="absent").done == ["remove"]
    for host in (original, copy):
        host.wipe()
        join(cluster, host)
    assert listed(cluster) == voters(*cluster.members)


@pytest.mark.etcd(size=3, strict=False, partitionable=True)
def test_a_copy_that_is_not_among_the_endpoints_is_refused_by_every_module(cluster: Cluster, tmp_path: Path):
    """The partition keeps the original from crashing."""
    leader, original, endpoints = cluster.leader, cluster.followers[0], cluster.endpoints
    waiting.until("the original to catch up", lambda: None if raft_index(original) == raft_index(leader) else "it lags")
    original.cut_off()
    copy = start_copy(cluster, original)
    before = raft_index(leader)

    found = refusals(endpoints, copy, tmp_path)

    assert found == dict.fromkeys(found, "split_brain")
    assert info(endpoints) == (False, True)
    assert (raft_index(leader), original.is_running) == (before, True)


# -- several URLs of one process ---------------------------------------------------------------------------------------


@contextlib.contextmanager
def tcp_balancer(urls: list[str]) -> Iterator[str]:
    """Forwards each connection to the next URL."""
    targets = itertools.cycle([(urlsplit(url).hostname, urlsplit(url).port) for url in urls])

    def forward(client: socket.socket) -> None:
        with socket.create_connection(next(targets)) as backend:
            while True:
                source = select.select([client, backend], [], [])[0][0]
                content = source.recv(65536)
                if not content:
                    return
                (backend if source is client else client).sendall(content)

    with servers.server(forward) as address:
        yield f"http://{address}"


@contextlib.contextmanager
def grpc_proxy(cluster: Cluster, folder: Path) -> Iterator[str]:
    address = servers.free_address()
    backends = ",".join(urlsplit(url).netloc for url in cluster.endpoints)
    command = [releases.find(cluster.version).etcd, "grpc-proxy", "start", "--endpoints", backends]
    with subprocess.Popen([*command, "--listen-addr", address], cwd=folder, stderr=subprocess.DEVNULL) as proxy:
        try:
            wait_listening(f"http://{address}")
            yield f"http://{address}"
        finally:
            proxy.kill()


@pytest.mark.etcd(size=3, strict=False)
@pytest.mark.expensive
def test_proxies_and_second_urls_are_no_split_during_writes_restarts_and_changes(cluster: Cluster, tmp_path: Path):
    follower = cluster.followers[0]
    aliases = [url.replace("127.0.0.1", "localhost") for url in cluster.endpoints]
    with tcp_balancer(cluster.endpoints) as balancer, grpc_proxy(cluster, tmp_path) as proxy:
        endpoints = [balancer, proxy, *cluster.endpoints, *aliases]
        assert info(endpoints) == info([balancer]) == (True, False)
        with Writer(cluster, rate=50):
            assert [info(endpoints)[1] for _ in range(3)] == [False] * 3
            follower.restart(wait=False)
            assert [info(endpoints)[1] for _ in range(3)] == [False] * 3
            follower.wait_ready()
            added = join(cluster, endpoints=endpoints)
            assert ensure(cluster, added, state="absent", endpoints=endpoints).done == ["remove"]


@pytest.mark.etcd(size=3, partitionable=True)
def test_two_urls_of_a_member_that_lags_are_no_split(cluster: Cluster):
    behind = cluster.followers[0]
    behind.cut_off()
    assert writable(cluster)
    endpoints = [*cluster.endpoints, behind.client_url.replace("127.0.0.1", "localhost")]
    assert info(endpoints, request_timeout=2) == (False, False)


# -- several members with one name -------------------------------------------------------------------------------------


@pytest.mark.parametrize("name", ["default", "etcd"])
@pytest.mark.etcd(size=3, strict=False)
def test_members_with_one_name_are_selected_by_their_peer_urls(cluster: Cluster, name: str):
    first, second, third = cluster.members
    for member in (first, second, third):
        member.restart(name=name, initial_cluster=f"{name}={member.peer_url}")
    new = cluster.spare()

    with untouched(cluster):
        assert ensure(cluster, first, name=name).changed is False
        assert ensure(cluster, first, name=name, state="promoted").changed is False
        assert ensure(cluster, new, name=name).refusal == "ambiguous_identity"
        assert ensure(cluster, new, name=name, state="promoted").refusal == "member_not_found"
    for member in (third, second):
        assert ensure(cluster, member, name=name, state="absent").done[-1] == "remove"
        assert ensure(cluster, member, name=name, state="absent").changed is False

    assert ensure(cluster, new, name=name).refusal == "peer_url_unreachable"
    join(cluster, new)
    assert listed(cluster) == voters(first, new)


# -- a learner's progress ----------------------------------------------------------------------------------------------


@pytest.mark.etcd(size=1, unstarted_learners=1)
def test_a_refused_promotion_returns_the_progress(cluster: Cluster):
    run = ensure(cluster, cluster.members[-1], state="promoted", wait_timeout=1)
    expected = {"raft_index": None, "leader_raft_index": raft_index(cluster.leader), "percent": None}
    assert (run.refusal, run["refusal"]["progress"]) == (
        "learner_not_started",
        {**expected, "receiving_snapshot": False},
    )
