# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each fault does to a member what it says, as the member itself and the others show it."""

from __future__ import annotations

import os
import signal
import threading
import time
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from email.utils import parsedate_to_datetime

import pytest

from etcd_testbed import Cluster, Conditions, Member, waiting
from etcd_testbed.backend import NotPartitionable
from etcd_testbed.gateway import GatewayError
from etcd_testbed.member import MemberExited, WrongFault
from etcd_testbed.network import RETRANSMISSION_SECONDS
from etcd_testbed.session import Session
from tests.support.raft_log import CATCH_UP_BY_SNAPSHOT, fill_log

NEWEST = pytest.mark.parametrize("version", [None], ids=["newest"])
"""What a state or a fault is does not differ by release."""
DAY = 86400
SECONDS_LATE = 0.3


@NEWEST
def test_a_killed_member_is_gone_and_returns_with_its_data(version):
    with Cluster(3, version=version) as cluster:
        member = cluster.followers[0]
        member_id, pid = member.member_id, member.pid
        member.kill()
        assert (member.pid, member.is_running, member.exit_code, member.condition) == (None, False, -9, "dead")
        assert member.member_id == member_id
        cluster.put("key", "value")
        member.restart()
        assert member.pid != pid
        assert member.status()["member_id"] == member_id
        assert member.gateway.range("key")[1]["key"][0] == "value"


@NEWEST
def test_a_stopped_leader_hands_over_first(version):
    with Cluster(3, version=version, timing="default") as cluster:
        leader = cluster.leader
        leader.stop()
        assert leader.exit_code in (0, -15)
        assert cluster.leader is not leader
        assert "leadership transfer" in leader.log.read_text()


@NEWEST
def test_a_paused_member_takes_connections_and_never_answers(version):
    with Cluster(3, version=version) as cluster:
        member = cluster.followers[0]
        member.pause()
        assert (member.is_running, member.is_paused, member in cluster.live) == (True, True, False)
        with pytest.raises(TimeoutError):
            member.gateway.status(timeout=0.2)
        cluster.put("key", "value")
        member.resume()
        cluster.wait_healthy()
        assert member.gateway.range("key")[1]["key"][0] == "value"


def test_a_paused_member_can_be_killed_and_stopped():
    with Cluster(3) as cluster:
        first, second = cluster.followers
        first.pause()
        first.kill()
        second.pause()
        second.stop()
        assert (first.condition, second.condition) == ("dead", "dead")


@NEWEST
def test_a_restart_takes_further_settings(version):
    with Cluster(3, version=version) as cluster:
        member = cluster.followers[0]
        member.restart(strict_reconfig_check=False)
        member.gateway.member_add([cluster.spare().peer_url])


@NEWEST
def test_a_restart_without_quorum_returns_when_the_member_talks_to_its_peers(version):
    with Cluster(3, dead=2, version=version) as cluster:
        (survivor,) = cluster.live
        survivor.restart()
        waiting.until("its list", lambda: None if len(survivor.own_list()) == 3 else "it is not there")
        with pytest.raises(TimeoutError):
            survivor.gateway.status(timeout=0.3)


@NEWEST
def test_a_wiped_member_has_an_empty_disk(version):
    with Cluster(3, dead=1, version=version) as cluster:
        (dead,) = [member for member in cluster.members if not member.is_running]
        assert (dead.data_dir / "member").is_dir()
        dead.wipe()
        assert not dead.data_dir.exists()
        with pytest.raises(MemberExited, match="already been bootstrapped"):
            dead.restart()


@NEWEST
def test_a_member_whose_data_were_rolled_back_ends_until_it_has_the_newer_ones_again(version):
    with Cluster(3, version=version, timing="default") as cluster:
        member = cluster.followers[0]
        older = member.copy_data()
        cluster.put("key", "value")
        for _ in range(2):
            # With the second one, the leader knows that this member has the write.
            member.gateway.range("key")
        member.kill()
        newer = member.copy_data()
        member.roll_back(older)
        member.restart(wait=False)
        member.wait_end()
        assert "Was the raft log corrupted, truncated, or lost?" in member.log.read_text()
        member.roll_back(newer)
        member.restart()
        assert value_at(member) == "value"


@NEWEST
def test_etcd_ends_on_a_full_disk_and_runs_again_once_there_is_room(version):
    with Cluster(3, version=version) as cluster:
        member = cluster.followers[0]
        member.fill_disk()
        cluster.put("key", "value")
        member.wait_end()
        with pytest.raises(MemberExited, match="the disk is full"):
            member.restart()
        member.free_disk()
        member.restart()
        assert value_at(member) == "value"


@NEWEST
def test_the_address_of_a_removed_member_serves_a_new_one(version):
    with Cluster(3, version=version, strict=False) as cluster:
        removed, spare = cluster.followers[0], cluster.spare()
        url, gateway = removed.peer_url, cluster.leader.gateway
        removed.kill()
        gateway.member_remove(removed.member_id)
        spare.exchange_addresses(removed)
        gateway.member_add([url], learner=True)
        spare.start()
        assert {record["name"] for record in cluster.member_list() if record["peerURLs"] == [url]} == {spare.name}
        removed.restart(wait=False)
        removed.wait_end()
        assert "permanently removed from the cluster" in removed.log.read_text()


@NEWEST
def test_members_that_exchanged_their_addresses_do_not_hear_each_other(version):
    with Cluster(3, version=version) as cluster:
        witness, exchanged = cluster.leader, cluster.followers
        exchange_and_restart(exchanged)
        waiting.for_answer("a write by the witness and one of them", lambda: cluster.put("key", "value"))
        witness.kill()
        wait_leaderless(exchanged)
        exchange_and_restart(exchanged)
        assert waiting.for_answer("both to find each other", lambda: cluster.get("key")) == "value"


def exchange_and_restart(members: list[Member]) -> None:
    one, other = members
    one.kill()
    other.kill()
    one.exchange_addresses(other)
    for member in members:
        member.restart(wait=False)


def wait_leaderless(members: list[Member]) -> None:
    def look() -> str | None:
        return ", ".join(member.name for member in members if member.follows_a_leader()) or None

    waiting.until("none of them to have a leader", look)


@NEWEST
@pytest.mark.parametrize("recorded", [False, True], ids=["received", "recorded"])
def test_a_joiner_that_ends_before_it_uses_its_snapshot_joins_when_it_starts_again(version, recorded):
    with Cluster(1, version=version, flags=CATCH_UP_BY_SNAPSHOT) as cluster:
        fill_log(cluster)
        joiner = cluster.spare()
        cluster.leader.gateway.member_add([joiner.peer_url], learner=True)
        joiner.crash_while_joining(recorded)
        files = joiner.data_dir / "member" / "snap"
        assert len(list(files.glob("*.snap.db"))) == 1
        assert len(list(files.glob("*.snap"))) == recorded
        cluster.put("key", "value")
        joiner.restart()
        waiting.until("it to catch up", lambda: None if value_at(joiner) == "value" else "it has not")


@NEWEST
def test_a_leader_whose_clock_jumps_by_a_day_leads_on_and_no_lease_ends(version):
    with Cluster(3, version=version, timing="default") as cluster:
        leader = cluster.leader
        lease = leader.gateway.call("/lease/grant", {"TTL": 600})["ID"]
        leader.set_clock(ahead=DAY)
        assert DAY - 60 < clock_of(leader) - time.time() < DAY + 60
        cluster.put("key", "value")
        assert cluster.leader is leader
        assert int(leader.gateway.call("/lease/timetolive", {"ID": lease})["TTL"]) > 500
        leader.set_clock(ahead=0)
        assert abs(clock_of(leader) - time.time()) < 60


def clock_of(member: Member) -> float:
    """Every web server tells its time."""
    with urllib.request.urlopen(f"{member.client_url}/version") as answer:
        return parsedate_to_datetime(answer.headers["Date"]).timestamp()


@NEWEST
def test_a_member_whose_clock_is_decades_behind_takes_no_certificate(version):
    with Cluster(1, version=version, tls=True) as cluster:
        member = cluster.leader
        member.set_clock(ahead=-40 * 365 * DAY)
        with pytest.raises(OSError, match=r"certificate|EOF|reset|Broken pipe"):
            member.status()
        why = "certificate has expired or is not yet valid"
        waiting.until("the reason in its log", lambda: None if why in member.log.read_text() else "it is not there")


def test_who_learns_late_that_etcd_ended_does_not_take_it_for_the_end_of_the_next(monkeypatch):
    """Clients beside a test ask whether a member runs, while the test starts it again."""
    ask, has_learned, next_one_runs = Session.exit_code, threading.Event(), threading.Event()

    def ask_and_be_late(session: Session, pid: int) -> int | None:
        answer = ask(session, pid)
        if answer is not None and threading.current_thread() is not threading.main_thread():
            has_learned.set()
            next_one_runs.wait(SECONDS_LATE)
        return answer

    with Cluster(1) as cluster, ThreadPoolExecutor() as pool:
        (member,) = cluster.members
        monkeypatch.setattr(Session, "exit_code", ask_and_be_late)
        os.kill(member.pid or 0, signal.SIGKILL)
        client = pool.submit(lambda: waiting.until("its end", lambda: "it runs" if member.is_running else None))
        has_learned.wait()

        member.restart(wait=False)
        next_one_runs.set()

        client.result()
        assert member.is_running


@NEWEST
def test_a_member_that_is_cut_off_loses_the_leader_and_still_serves_its_clients(version):
    with Cluster(3, partitionable=True, version=version) as cluster:
        cluster.put("key", "old")
        leader = cluster.leader
        leader.cut_off()
        waiting.until("the old leader to step down", lambda: "it leads" if leader.status()["leader"] else None)
        cluster.put("key", "new")
        assert leader.gateway.range("key", serializable=True)[1]["key"][0] == "old"
        with pytest.raises((GatewayError, OSError)):
            # Of another key: etcd may still carry it out when the links have healed.
            leader.gateway.put("other key", "late", timeout=0.3)
        leader.heal()
        cluster.wait_healthy()
        assert {member.gateway.range("key")[1]["key"][0] for member in cluster.members} == {"new"}


def test_a_follower_to_which_nothing_gets_through_misses_its_leader():
    with Cluster(3, partitionable=True) as cluster:
        deaf = cluster.followers[0]
        deaf.cut_off("to")
        waiting.until("the deaf one to miss its leader", lambda: "it has one" if deaf.status()["leader"] else None)
        deaf.heal()
        cluster.wait_healthy()


def test_a_leader_from_which_nothing_gets_through_is_replaced_and_hears_of_it():
    with Cluster(3, partitionable=True) as cluster:
        mute = cluster.leader
        mute.cut_off("from")
        waiting.until("another leader", lambda: "the mute one leads" if cluster.leader is mute else None)
        heir = cluster.leader.member_id
        waiting.until("the mute one to follow it", lambda: None if mute.status()["leader"] == heir else "it does not")


@NEWEST
def test_clients_are_cut_off_from_a_leader_that_goes_on_leading(version):
    with Cluster(3, partitionable=True, version=version, timing="default") as cluster:
        leader, follower = cluster.leader, cluster.followers[0]
        leader.cut_off_clients()
        with pytest.raises(TimeoutError):
            leader.gateway.status(timeout=0.2)
        follower.gateway.put("key", "value")
        leader.heal()
        assert cluster.leader is leader
        assert leader.gateway.range("key")[1]["key"][0] == "value"


@NEWEST
def test_on_slow_links_a_write_takes_one_way_to_a_follower_and_back(version):
    with Cluster(3, partitionable=True, version=version) as cluster:
        cluster.degrade_links(Conditions(delay=0.06, jitter=0.01))
        assert seconds_of_a_put(cluster) >= 0.12
        cluster.heal()
        waiting.until("writes to be fast again", lambda: None if seconds_of_a_put(cluster) < 0.06 else "they are slow")


def test_on_lossy_links_some_writes_wait_until_tcp_sends_again():
    with Cluster(3, dead=1, partitionable=True, timing="default") as cluster:
        cluster.degrade_links(Conditions(loss=0.3, seed=1))
        waiting.until(
            "a write that waited", lambda: None if seconds_of_a_put(cluster) >= RETRANSMISSION_SECONDS else "none"
        )


def test_members_whose_connections_break_make_new_ones():
    with Cluster(3, partitionable=True, timing="default") as cluster:
        follower = cluster.followers[0]
        follower.degrade_links(Conditions(resets=0.2))
        waiting.until(
            "connections to break",
            lambda: None if "lost TCP streaming connection" in follower.log.read_text() else "none did",
        )
        cluster.put("key", "value")
        follower.heal()
        waiting.until("the write to arrive", lambda: None if value_at(follower) == "value" else "it has not")


def seconds_of_a_put(cluster: Cluster) -> float:
    gateway = cluster.leader.gateway
    began = time.monotonic()
    gateway.put("how", "long")
    return time.monotonic() - began


def value_at(member: Member) -> str | None:
    _revision, found = member.gateway.range("key", serializable=True)
    return found["key"][0] if found else None


def test_who_joins_finds_the_network_as_it_is_and_can_be_cut_off_like_the_others():
    with Cluster(1, partitionable=True) as cluster:
        voter = cluster.leader
        voter.cut_off()
        spare = cluster.spare()
        voter.gateway.member_add([spare.peer_url], learner=True)
        spare.start(wait=False)
        time.sleep(0.5)
        assert spare.own_list() == []
        voter.heal()
        spare.wait_ready()
        spare.cut_off()
        cluster.put("key", "value")
        time.sleep(0.1)
        assert value_at(spare) is None
        spare.heal()
        waiting.until("the newcomer to catch up", lambda: None if value_at(spare) == "value" else "it has not")


def test_a_dead_member_of_a_partitionable_cluster_refuses_connections():
    with Cluster(3, dead=1, partitionable=True) as cluster, pytest.raises(ConnectionRefusedError):
        cluster.members[-1].gateway.status()


def test_a_partition_holds_with_tls_too():
    with Cluster(3, partitioned=["follower"], tls=True) as cluster:
        assert sorted(bool(status["leader"]) for status in cluster.statuses().values()) == [False, True, True]


@NEWEST
def test_a_spare_is_a_host_that_joins_once_it_is_registered(version):
    with Cluster(1, version=version) as cluster:
        spare = cluster.spare("newcomer")
        assert (spare.is_running, spare.condition, spare.member_id) == (False, "not started", None)
        assert spare.client_url not in cluster.endpoints
        member_id = cluster.leader.gateway.member_add([spare.peer_url], learner=True)
        spare.start()
        assert spare.status()["is_learner"]
        assert spare.member_id == member_id
        assert spare.client_url in cluster.endpoints


def test_a_spare_starts_with_the_environment_it_is_given():
    with Cluster(1) as cluster:
        spare, voter = cluster.spare(), cluster.members[0]
        cluster.leader.gateway.member_add([spare.peer_url], learner=True)
        spare.start({
            "ETCD_NAME": "by-another-name",
            "ETCD_INITIAL_CLUSTER": f"{voter.name}={voter.peer_url},by-another-name={spare.peer_url}",
            "ETCD_INITIAL_CLUSTER_STATE": "existing",
            "ETCD_INITIAL_ADVERTISE_PEER_URLS": spare.peer_url,
        })  # fmt: skip
        waiting.until(
            "the name to be known",
            lambda: (
                None if "by-another-name" in {record["name"] for record in cluster.member_list()} else "not in the list"
            ),
        )


def test_members_of_one_cluster_can_be_of_two_versions():
    with Cluster(3, version="3.4") as cluster:
        follower = cluster.followers[0]
        follower.stop()
        follower.install("3.5")
        follower.restart()
        assert follower.status()["version"].startswith("3.5.")
        assert cluster.leader.status()["version"].startswith("3.4.")
        assert len(cluster.member_list()) == 3


def test_who_starts_with_a_stale_initial_cluster_ends_and_says_so():
    with Cluster(1) as cluster:
        spare = cluster.spare()
        with pytest.raises(
            MemberExited, match=r"(?s)etcd2 \(etcd .*\) exited with code 1; last log lines:.*member count is unequal"
        ):
            spare.start({
                "ETCD_NAME": "etcd2",
                "ETCD_INITIAL_CLUSTER": f"etcd1={cluster.members[0].peer_url},etcd2={spare.peer_url}",
                "ETCD_INITIAL_CLUSTER_STATE": "existing",
            })  # fmt: skip


@NEWEST
def test_who_was_registered_with_a_typo_in_its_peer_url_does_not_start(version):
    with Cluster(1, version=version) as cluster:
        spare = cluster.spare()
        cluster.leader.gateway.member_add([f"{spare.peer_url}0"[:-2]], learner=True)
        with pytest.raises(MemberExited, match="PeerURLs: no match found for existing member"):
            spare.start({
                "ETCD_NAME": spare.name,
                "ETCD_INITIAL_CLUSTER": f"etcd1={cluster.members[0].peer_url},{spare.name}={spare.peer_url}",
                "ETCD_INITIAL_CLUSTER_STATE": "existing",
            })  # fmt: skip


@NEWEST
def test_peer_urls_that_lead_nowhere_are_noticed_when_the_leader_dies(version):
    with Cluster(3, version=version, strict=False, timing="default") as cluster:
        leader, followers = cluster.leader, cluster.followers
        for number, follower in enumerate(followers, 1):
            leader.gateway.member_update(follower.member_id, [f"http://127.0.0.1:{number}"])
        for follower in followers:
            follower.restart()
            assert cluster.has_quorum_around(follower)
            assert follower.follows_a_leader()
            assert cluster.registered(follower)["name"] == follower.name
        cluster.put("key", "value")
        leader.kill()
        wait_leaderless(followers)


@NEWEST
def test_two_members_can_have_one_name(version):
    with Cluster(1, version=version) as cluster:
        spare, voter = cluster.spare(), cluster.members[0]
        cluster.leader.gateway.member_add([spare.peer_url], learner=True)
        spare.start({
            "ETCD_NAME": voter.name,
            "ETCD_INITIAL_CLUSTER": f"any-other={voter.peer_url},{voter.name}={spare.peer_url}",
            "ETCD_INITIAL_CLUSTER_STATE": "existing",
        })  # fmt: skip
        waiting.until("both to have told it", lambda: named_once(cluster, voter.name))


def named_once(cluster: Cluster, name: str) -> str | None:
    names = [record["name"] for record in cluster.member_list()]
    return None if names == [name, name] else str(names)


def test_faults_that_make_no_sense_are_refused():
    with Cluster(1) as cluster:
        member, spare = cluster.members[0], cluster.spare()
        with pytest.raises(WrongFault, match="etcd1 is running; kill or stop it"):
            member.wipe()
        with pytest.raises(WrongFault, match="etcd1 is running; kill or stop it"):
            member.roll_back(member.copy_data())
        with pytest.raises(WrongFault, match="etcd1 is running; kill or stop it"):
            spare.exchange_addresses(member)
        with pytest.raises(WrongFault, match="etcd2 is not running"):
            spare.set_clock(ahead=1)
        with pytest.raises(WrongFault, match="etcd1 is already running"):
            member.start()
        with pytest.raises(WrongFault, match="etcd2 was never started"):
            spare.restart()
        with pytest.raises(WrongFault, match="etcd2 is not running"):
            spare.pause()
        with pytest.raises(NotPartitionable, match="partitionable=True"):
            member.cut_off()
        spare.kill()
        spare.stop()


def test_waiting_ends_in_time_and_tells_what_it_saw():
    with Cluster(3) as cluster:
        cluster.leader.pause()
        cluster.followers[0].pause()
        with pytest.raises(waiting.NotInTime, match=r"waited (1|0[.0-9]*) s for .* to be ready; last saw"):
            cluster.wait_healthy(timeout=1)
