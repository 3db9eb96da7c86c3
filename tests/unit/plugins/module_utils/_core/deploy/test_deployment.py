# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Deployment plans and refusals for given host and cluster states."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.deploy.deployment import (
    Deployment,
    deploy,
    deploy_dual_scheme,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.deployment_text import DueCertificate, plan_text
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import FINAL, Refusal
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.hosts import (
    ABSENT,
    DATA,
    EMPTY,
    UNREADABLE,
    DataDir,
    Host,
    InitialClusterConfig,
    Overrides,
    SettingChange,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import Cluster

from tests.support.accepted_codes import all_codes_but
from tests.support.next_steps import arguments_in, playbook_step
from tests.unit.plugins.module_utils._core.clusters import (
    CLUSTER_ID,
    cluster,
    dead,
    dead_learner,
    healthy,
    id_of,
    lagging,
    leaderless,
    learner,
    unstarted,
    unstarted_learner,
    url,
    voters,
)

ANOTHER_CLUSTER = 0xC2
A_BEGINNING = InitialClusterConfig("m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380,m3=http://10.0.0.3:2380", "new")
NONE = Overrides()


def fresh(name: str, state: str = ABSENT, **facts) -> Host:
    """A host without data, and without a running etcd."""
    return replace(Host(name, (url(name),), DataDir(state)), **facts)


def running(name: str, **facts) -> Host:
    """A host whose etcd runs with its member's data."""
    return replace(Host(name, (url(name),), DataDir(DATA, id_of(name), CLUSTER_ID), is_running=True), **facts)


def stopped(name: str, **facts) -> Host:
    return running(name, is_running=False, **facts)


def with_data_of(name: str, member: str = "", cluster_id: int = CLUSTER_ID, **facts) -> Host:
    """A host with another member's data."""
    return stopped(name, data_dir=DataDir(DATA, id_of(member or name), cluster_id), **facts)


def verdict(observed: Cluster | None, *hosts: Host, consents: Overrides = NONE) -> str:
    """The moves as text, or the code of the refusal."""
    found = deploy(observed, hosts, consents)
    if isinstance(found, Refusal):
        return found.code
    return ", ".join(f"{move.action} {move.name}" for move in found.moves) or "nothing to do"


def deployment(observed: Cluster | None, *hosts: Host, consents: Overrides = NONE) -> Deployment:
    found = deploy(observed, hosts, consents)
    assert isinstance(found, Deployment), found
    return found


def refusal(observed: Cluster | None, *hosts: Host, consents: Overrides = NONE) -> Refusal:
    found = deploy(observed, hosts, consents)
    assert isinstance(found, Refusal), found
    return found


# A new cluster


def test_bootstrap_without_data_or_responding_members():
    assert verdict(None, fresh("m1"), fresh("m2", EMPTY), fresh("m3")) == "bootstrap m1, bootstrap m2, bootstrap m3"


def test_data_on_one_host_prevents_bootstrap():
    found = deployment(None, fresh("m1"), fresh("m2"), stopped("m3"))
    assert [(move.action, move.name) for move in found.moves] == [("start", "m3")]
    assert not found.is_complete


def test_etcd_running_with_other_data_is_refused():
    assert verdict(None, fresh("m1", is_running=True), fresh("m2")) == "stale_data"


def test_configured_but_unstarted_bootstrap_is_repeated():
    assert verdict(None, fresh("m1", first_start=A_BEGINNING), fresh("m2")) == "bootstrap m1, bootstrap m2"


def test_interrupted_bootstrap_resumes():
    """One host has started and waits for the others, which are configured but stopped."""
    begun = running("m1", first_start=A_BEGINNING)
    told = (fresh("m2", first_start=A_BEGINNING), fresh("m3", first_start=A_BEGINNING))
    assert verdict(None, begun, *told) == "start m2, start m3"


def test_bootstrap_does_not_resume_after_a_member_was_ready():
    """The host with data was a member, so the others have lost their data and must not bootstrap."""
    assert (
        verdict(None, stopped("m1"), fresh("m2", first_start=A_BEGINNING), fresh("m3", first_start=A_BEGINNING))
        == "start m1"
    )


def test_only_hosts_of_the_same_bootstrap_resume_it():
    another = InitialClusterConfig("m4=http://10.0.0.4:2380", "new")
    assert (
        verdict(
            None,
            running("m1", first_start=A_BEGINNING),
            fresh("m2", first_start=A_BEGINNING),
            fresh("m4", first_start=another),
        )
        == "start m2"
    )


# A stopped cluster


def test_members_that_are_all_stopped_are_started_together():
    found = deployment(None, stopped("m1"), stopped("m2"), stopped("m3"))
    assert found.starts == ("m1", "m2", "m3")
    assert not found.is_complete


def test_unresponsive_running_members_prevent_bootstrap():
    found = refusal(None, running("m1"), fresh("m2"), fresh("m3"))
    assert found.code == "no_quorum"
    assert "m1" in found.message


def test_hosts_of_two_clusters_are_refused():
    others = (with_data_of("m3", cluster_id=ANOTHER_CLUSTER), fresh("m4"))
    found = refusal(None, stopped("m1"), stopped("m2"), *others)
    assert found.code == "cluster_id_mismatch"
    assert all(word in found.message for word in ("c1", "m1, m2", "c2", "m3"))


@pytest.mark.parametrize("consents", [NONE, Overrides(wipe_stale_data=True)])
def test_nothing_is_wiped_while_no_member_responds(consents):
    odd = fresh("m3", UNREADABLE, data_dir=DataDir(UNREADABLE, reason="/var/lib/etcd holds a database"))
    assert verdict(None, fresh("m1"), fresh("m2"), odd, consents=consents) == "stale_data"
    assert (
        verdict(None, stopped("m1"), with_data_of("m2", cluster_id=ANOTHER_CLUSTER), consents=consents)
        == "cluster_id_mismatch"
    )


ODD = fresh("m3", data_dir=DataDir(UNREADABLE, reason="its log is damaged"))


@pytest.mark.parametrize("consents", [NONE, Overrides(wipe_stale_data=True)])
@pytest.mark.parametrize("observed", [None, cluster(healthy("m1"), dead("m2"), dead("m3"))])
def test_other_members_start_before_a_damaged_disk_is_checked(observed, consents):
    one = running("m1") if observed else stopped("m1")
    found = deployment(observed, one, stopped("m2"), ODD, consents=consents)
    assert found.starts == (("m2",) if observed else ("m1", "m2"))
    assert not found.is_complete


def test_damaged_disk_is_kept_while_no_member_responds():
    found = refusal(None, running("m1"), running("m2"), ODD)
    assert found.code == "stale_data"
    assert playbook_step(found).startswith("Keep the directory.")


# m1 was cut off while m5 was replaced by another m5, so it still lists the first.
OLD_LIST = cluster(healthy("m1"), *(dead(f"m{number}") for number in (2, 3, 4, 5)))
JOINED_SINCE = with_data_of("m5", "the second m5")


@pytest.mark.parametrize("consents", [NONE, Overrides(wipe_stale_data=True)])
def test_no_member_is_considered_removed_without_quorum(consents):
    others = [stopped(name) for name in ("m2", "m3", "m4")]
    found = deployment(OLD_LIST, running("m1"), *others, JOINED_SINCE, consents=consents)
    assert (found.starts, found.is_complete) == (("m2", "m3", "m4"), False)
    found = deployment(OLD_LIST, running("m1"), JOINED_SINCE, consents=consents)
    assert (found.starts, found.is_complete) == (("m5",), False)
    still_down = refusal(OLD_LIST, running("m1"), replace(JOINED_SINCE, is_running=True), consents=consents)
    assert still_down.code == "no_quorum"


def test_addresses_are_not_blamed_when_too_much_data_is_lost():
    by_name = running("m1", peer_urls=("http://m1.example:2380",))
    lost = cluster(leaderless("m1"), dead("m2"), dead("m3"))
    assert "quorum.etcd.recover" in playbook_step(refusal(lost, by_name, fresh("m4")))
    assert "old addresses" not in playbook_step(refusal(lost, by_name, fresh("m4")))


def test_a_member_at_etcd_s_default_address_moves_before_others_join():
    """Joining members could not reach it there."""
    alone = cluster(healthy("m1"))
    (only,) = alone.members
    alone = replace(alone, members=(replace(only, peer_urls=("http://localhost:2380",)),))
    moves = verdict(alone, running("m1", outdated=("listen-peer-urls",)), fresh("m2"), fresh("m3"))
    assert moves.startswith("restart m1, update_peer_urls m1, add_learner m2, start m2, promote m2")


CORRECTED = ("http://10.9.9.4:2380",)
JOIN_AGAIN = "remove m4, wipe m4, add_learner m4, start m4, promote m4"


@pytest.mark.parametrize("stuck", [learner("m4"), dead_learner("m4"), learner("m4", live=False)])
def test_a_started_learner_joins_again_at_a_corrected_address(stuck):
    observed = cluster(*map(healthy, ("m1", "m2", "m3")), stuck)
    assert verdict(observed, *THREE, running("m4", peer_urls=CORRECTED, outdated=("listen-peer-urls",))) == JOIN_AGAIN


def test_an_unstarted_learner_is_removed_only_for_the_host_that_began_to_join_as_it():
    observed = cluster(*map(healthy, ("m1", "m2", "m3")), unstarted_learner("m4"))
    joining = InitialClusterConfig(f"m1={url('m1')},m4={url('m4')}", "existing")
    corrected = fresh("m4", EMPTY, peer_urls=CORRECTED, first_start=joining)
    assert verdict(observed, *THREE, corrected) == JOIN_AGAIN
    assert deployment(observed, *THREE, corrected).unlisted == ()
    assert verdict(observed, *THREE, replace(corrected, peer_urls=(url("m4"),))) == "start m4, promote m4"
    assert isinstance(deploy(observed, (*THREE, replace(corrected, first_start=None)), NONE), Refusal)
    assert "remove" not in verdict(observed, *THREE, corrected, fresh("m5", peer_urls=(url("m4"),)))


def test_an_election_does_not_start_a_member_that_was_removed():
    electing = cluster(*map(leaderless, ("m1", "m2", "m3")))
    removed = with_data_of("m4", "somebody removed")
    found = refusal(electing, *THREE, removed, consents=Overrides(wipe_stale_data=True))
    assert (found.code, found.retry_policy == FINAL) == ("no_quorum", False)


def test_refusal_explains_changed_addresses():
    moved = [running(name, peer_urls=(url(f"m2{number}"),)) for number, name in enumerate(("m1", "m2", "m3"))]
    found = refusal(cluster(*map(leaderless, ("m1", "m2", "m3"))), *moved)
    assert found.code == "no_quorum"
    assert playbook_step(found).startswith(f"The members expect m1 at {url('m1')}, but it is at {url('m20')}.")


def test_a_copied_disk_is_refused():
    assert verdict(None, stopped("m1"), with_data_of("m2", "m1")) == "ambiguous_identity"
    assert verdict(cluster(*voters(3)), running("m1"), running("m2"), with_data_of("m3", "m1")) == "ambiguous_identity"


# A running cluster

THREE = (running("m1"), running("m2"), running("m3"))


def test_converged_cluster_is_unchanged():
    assert verdict(cluster(*voters(3)), *THREE) == "nothing to do"


def test_a_new_host_joins():
    assert verdict(cluster(healthy("m1")), running("m1"), fresh("m2")) == "add_learner m2, start m2, promote m2"


def test_a_stopped_member_is_started():
    found = deployment(cluster(*voters(3, dead_ones=1)), running("m1"), running("m2"), stopped("m3"))
    assert found.starts == ("m3",)
    assert [move.action for move in found.moves] == ["start"]


def test_a_stopped_member_is_started_although_the_quorum_is_lost():
    assert (
        verdict(cluster(*voters(3, dead_ones=2)), running("m1"), stopped("m2"), stopped("m3")) == "start m2, start m3"
    )


def test_host_that_lost_its_disk_rejoins():
    moves = "remove m3, add_learner m3, start m3, promote m3"
    assert verdict(cluster(*voters(3, dead_ones=1)), running("m1"), running("m2"), fresh("m3")) == moves


def test_deploy_does_not_offer_itself_for_a_dead_member_outside_the_group():
    found = refusal(cluster(*voters(3, dead_ones=1)), running("m1"), running("m2"), fresh("m4"))
    assert "quorum.etcd.deploy" not in playbook_step(found)
    assert arguments_in(playbook_step(found), "remove") == ["-e", "etcd_cluster_member=m3"]


def test_removal_is_not_offered_for_an_unreachable_member_outside_the_group_that_may_vote():
    observed = cluster(healthy("m1"), dead("m2"), dead("m3"), has_quorum=True, leader_id=id_of("m2"))
    found = refusal(observed, running("m1"), fresh("m4"))
    assert found.code == "would_lose_quorum"
    assert "quorum.etcd.remove" not in playbook_step(found)


@pytest.mark.parametrize(("release", "code"), [("3.6.16", "raft_files_unread"), ("3.5.1", "version_bug")])
def test_version_of_a_new_member_is_accepted_only_by_its_own_code(release, code):
    observed = cluster(*voters(3), version="3.5.30")
    hosts = (running("m1"), running("m2"), running("m3"), fresh("m4", release=release))
    assert verdict(observed, *hosts, consents=Overrides(accept=frozenset(all_codes_but(code)))) == code
    assert verdict(observed, *hosts, consents=Overrides(accept=frozenset({code}))).startswith("add_learner m4")


def test_no_code_lets_a_join_risk_the_quorum():
    hosts = (running("m1"), running("m2"), fresh("m4"))
    consents = Overrides(accept=frozenset(all_codes_but("data_lost")))
    assert verdict(cluster(*voters(3, dead_ones=1)), *hosts, consents=consents) == "would_lose_quorum"


def test_a_dead_host_is_replaced_by_another():
    observed = cluster(*voters(3, dead_ones=1))
    hosts = (running("m1"), running("m2"), fresh("m4"))
    assert verdict(observed, *hosts) == "would_lose_quorum"
    assert (
        verdict(observed, *hosts, consents=Overrides(remove_unlisted=True))
        == "remove m3, add_learner m4, start m4, promote m4"
    )


def test_members_without_a_host_stay_and_are_reported():
    found = deployment(cluster(*voters(3)), running("m1"), running("m2"))
    assert found.moves == ()
    assert [member.name for member in found.unlisted] == ["m3"]


def test_a_join_that_was_interrupted_is_finished():
    assert verdict(cluster(healthy("m1"), learner("m2")), running("m1"), running("m2")) == "promote m2"
    never = replace(unstarted("m2"), record=replace(unstarted("m2").record, is_learner=True))
    assert verdict(cluster(healthy("m1"), never), running("m1"), fresh("m2")) == "start m2, promote m2"


def test_a_member_with_another_members_data_is_refused():
    assert (
        verdict(cluster(*voters(3, dead_ones=1)), running("m1"), running("m2"), with_data_of("m4", "m3"))
        == "ambiguous_identity"
    )


def test_a_renamed_host_gets_the_variable_and_its_value():
    found = refusal(cluster(*voters(3, dead_ones=1)), running("m1"), running("m2"), with_data_of("m4", "m3"))
    assert {"etcd_cluster_member_name", "m3"} <= set(playbook_step(found).split())


# One run


def sequence(observed: Cluster, *hosts: Host, consents: Overrides = NONE) -> tuple[tuple[str, ...], str]:
    """The members that start first in parallel, and the sequential moves that follow."""
    found = deployment(observed, *hosts, consents=consents)
    return found.starts, ", ".join(f"{move.action} {move.name}" for move in found.sequence)


def readdressed(name: str, place: int, **facts) -> Host:
    """A stopped host with a new peer address."""
    return stopped(name, peer_urls=(url(place),), **facts)


@pytest.mark.parametrize(
    ("observed", "hosts", "starts", "moves"),
    [
        pytest.param(
            cluster(*voters(2), dead_learner("m3")),
            (running("m1"), running("m2"), stopped("m3")),
            ("m3",),
            "promote m3",
            id="a learner that was stopped is started and promoted",
        ),
        pytest.param(
            cluster(*voters(3, dead_ones=1)),
            (running("m1"), running("m2"), readdressed("m3", 33)),
            ("m3",),
            "update_peer_urls m3",
            id="a stopped member with a new address is started and made known there",
        ),
        pytest.param(
            cluster(*voters(3, dead_ones=2)),
            (running("m1"), readdressed("m2", 22), readdressed("m3", 33)),
            ("m2", "m3"),
            "update_peer_urls m3, update_peer_urls m2",
            id="also where the quorum was lost",
        ),
        pytest.param(
            cluster(healthy("m1"), dead("m2"), dead_learner("m3")),
            (running("m1"), stopped("m2"), stopped("m3")),
            ("m2", "m3"),
            "promote m3",
            id="a voter that brings the quorum back is started before a learner is promoted",
        ),
        pytest.param(
            cluster(*voters(3, dead_ones=1), dead_learner("m4")),
            (running("m1", outdated=("ETCD_DEBUG",)), running("m2"), readdressed("m3", 33), stopped("m4")),
            ("m4", "m3"),
            "promote m4, update_peer_urls m3, restart m1",
            id="all of it at once",
        ),
        pytest.param(
            cluster(*voters(3), leader="m3"),
            (running("m1"), running("m2"), fresh("m4")),
            (),
            "start m4, promote m4, remove m3",
            id="what is part of another move is left out",
        ),
    ],
)
def test_one_run_makes_all_moves(observed, hosts, starts, moves):
    consents = Overrides(remove_unlisted=True)
    assert sequence(observed, *hosts, consents=consents) == (starts, moves)


# Stale data

STALE = [
    with_data_of("m4", "somebody removed"),
    fresh("m4", data_dir=DataDir(UNREADABLE, reason="it holds a database and no log")),
]


@pytest.mark.parametrize("host", STALE)
def test_stale_data_is_wiped_with_consent_only(host):
    assert verdict(cluster(*voters(3)), *THREE, host) == "stale_data"
    assert (
        verdict(cluster(*voters(3)), *THREE, host, consents=Overrides(wipe_stale_data=True))
        == "wipe m4, add_learner m4, start m4, promote m4"
    )


def test_data_of_another_cluster_is_wiped_with_consent_unless_its_etcd_runs():
    foreign = with_data_of("m4", cluster_id=ANOTHER_CLUSTER)
    consents = Overrides(wipe_stale_data=True)
    assert verdict(cluster(*voters(3)), *THREE, foreign) == "cluster_id_mismatch"
    assert verdict(cluster(*voters(3)), *THREE, foreign, consents=consents).startswith("wipe m4")
    assert (
        verdict(cluster(*voters(3)), *THREE, replace(foreign, is_running=True), consents=consents)
        == "cluster_id_mismatch"
    )


def test_wipe_follows_its_prerequisite_moves():
    """The data of a member that was removed, on a host whose successor is dead too."""
    host = with_data_of("m3", "an earlier m3")
    consents = Overrides(wipe_stale_data=True)
    moves = "remove m3, wipe m3, add_learner m3, start m3, promote m3"
    assert (
        verdict(
            cluster(healthy("m1"), healthy("m2"), dead("m3")), running("m1"), running("m2"), host, consents=consents
        )
        == moves
    )


# Rebuilding

REBUILD_M3 = Overrides(rebuild="m3")
REBUILT = "remove m3, wipe m3, add_learner m3, start m3, promote m3"


def test_a_healthy_member_is_rebuilt_on_its_own_host():
    assert verdict(cluster(*voters(3)), *THREE, consents=REBUILD_M3) == REBUILT
    assert verdict(cluster(*voters(3), leader="m3"), *THREE, consents=REBUILD_M3) == REBUILT
    assert (
        verdict(cluster(*voters(3), leader="m3", version="3.5.16", authenticated=True), *THREE, consents=REBUILD_M3)
        == REBUILT
    )


@pytest.mark.parametrize(
    ("observed", "host", "expected"),
    [
        (cluster(*voters(2)), running("m3"), "wipe m3, add_learner m3, start m3, promote m3"),
        (cluster(*voters(2)), fresh("m3"), "add_learner m3, start m3, promote m3"),
        (cluster(*voters(2), learner("m3")), running("m3"), "promote m3"),
    ],
)
def test_interrupted_rebuild_resumes(observed, host, expected):
    assert verdict(observed, running("m1"), running("m2"), host, consents=REBUILD_M3) == expected


def test_rebuild_applies_only_to_the_named_host():
    stale = with_data_of("m4", "somebody removed")
    assert verdict(cluster(*voters(3)), *THREE, stale, consents=REBUILD_M3) == "stale_data"


def test_rebuild_never_loses_quorum():
    hosts = (running("m1"), stopped("m2"), running("m3"))
    observed = cluster(healthy("m1"), dead("m2"), healthy("m3"))
    assert verdict(observed, *hosts, consents=REBUILD_M3).startswith("start m2, remove m3")
    assert verdict(cluster(healthy("m1")), running("m1"), consents=Overrides(rebuild="m1")) == "last_member"


# Restarts


def test_outdated_members_restart_with_the_leader_last():
    hosts = [replace(host, outdated=("ETCD_QUOTA_BACKEND_BYTES",)) for host in THREE]
    assert verdict(cluster(*voters(3), leader="m2"), *hosts) == "restart m1, restart m3, restart m2"


def moved(name: str, **facts) -> Host:
    """A host whose peer URL changes to HTTPS."""
    return running(name, peer_urls=(url(name).replace("http:", "https:"),), **facts)


def test_each_restart_precedes_its_peer_url_update():
    hosts = [moved(name, outdated=("ETCD_LISTEN_PEER_URLS",)) for name in ("m1", "m2", "m3")]
    expected = "restart m2, update_peer_urls m2, restart m3, update_peer_urls m3, restart m1, update_peer_urls m1"
    assert verdict(cluster(*voters(3)), *hosts) == expected


def test_member_moves_before_a_new_member_takes_its_address():
    goes = running("m3", peer_urls=(url("m9"),), outdated=("ETCD_LISTEN_PEER_URLS",))
    comes = fresh("m4", peer_urls=(url("m3"),))
    others = running("m1", outdated=("ETCD_DEBUG",)), running("m2")
    expected = "restart m3, update_peer_urls m3, add_learner m4, start m4, promote m4, restart m1"
    assert verdict(cluster(*voters(3)), *others, goes, comes) == expected


def test_interrupted_peer_url_update_precedes_other_restarts():
    hosts = (moved("m1", outdated=("ETCD_LISTEN_PEER_URLS",)), moved("m2"), running("m3", outdated=("ETCD_DEBUG",)))
    assert verdict(cluster(*voters(3)), *hosts) == "update_peer_urls m2, restart m3, restart m1, update_peer_urls m1"


def test_started_member_is_not_also_restarted():
    observed = cluster(*voters(3, dead_ones=1))
    assert verdict(observed, running("m1"), running("m2"), stopped("m3", outdated=("ETCD_NAME",))) == "start m3"


def test_one_of_two_is_not_restarted_without_consent():
    hosts = (running("m1", outdated=("ETCD_DEBUG",)), running("m2"))
    observed = cluster(*voters(2))
    assert verdict(observed, *hosts) == "would_lose_quorum"
    other_codes = Overrides(accept=frozenset(all_codes_but("would_lose_quorum")))
    assert verdict(observed, *hosts, consents=other_codes) == "would_lose_quorum"
    assert verdict(observed, *hosts, consents=Overrides(accept=frozenset({"would_lose_quorum"}))) == "restart m1"


def test_a_dead_member_without_a_host_is_removed_before_anybody_is_restarted():
    """Otherwise the run would write the new settings and then time out."""
    hosts = (running("m1", outdated=("ETCD_DEBUG",)), running("m2"))
    observed = cluster(*voters(3, dead_ones=1))
    for accepted in (frozenset(), frozenset({"would_lose_quorum"})):
        found = refusal(observed, *hosts, consents=Overrides(accept=accepted))
        assert found.message.endswith("not responding: m3")
        assert "1 of 3 voting members would be healthy, and quorum requires 2" in found.message
    # A lagging member is waited for during the restart.
    assert verdict(cluster(healthy("m1"), healthy("m2"), lagging("m3")), *hosts) == "restart m1"
    both = Overrides(remove_unlisted=True, accept=frozenset({"would_lose_quorum"}))
    assert verdict(observed, *hosts, consents=both) == "remove m3, restart m1"


def test_members_without_a_host_count_among_the_voters():
    outdated = running("m1", outdated=("ETCD_DEBUG",))
    assert verdict(cluster(*voters(3)), outdated, running("m2")) == "restart m1"
    assert verdict(cluster(*voters(2)), outdated) == "would_lose_quorum"


def test_member_running_outside_its_service_is_refused():
    found = refusal(cluster(*voters(3)), running("m1"), running("m2"), stopped("m3", outdated=("requested",)))
    assert "m3: it responds, but its service is not running" in found.message


def test_a_single_member_is_restarted():
    assert verdict(cluster(healthy("m1")), running("m1", outdated=("ETCD_DEBUG",))) == "restart m1"


# http and https at one address


@pytest.mark.parametrize(
    ("release", "accept", "outcome"),
    [
        ("3.4.23", (), "version_bug"),
        ("3.5.7", (), "version_bug"),
        ("3.5.7", all_codes_but("version_bug"), "version_bug"),
        ("3.5.8", (), "restart m1"),
        ("3.7.3", (), "restart m1"),
        ("3.5.7", ("version_bug",), "restart m1"),
    ],
)
def test_dual_scheme_requires_a_supporting_version(release, accept, outcome):
    observed = cluster(*voters(3), version=release)
    hosts = (running("m1", outdated=("ETCD_LISTEN_CLIENT_URLS",)), running("m2"), running("m3"))
    found = deploy_dual_scheme(observed, hosts, Overrides(accept=frozenset(accept)))
    if isinstance(found, Refusal):
        assert found.code == outcome
        assert "on etcd " + release + " a member that serves http and https" in found.message
        assert playbook_step(found).startswith("Upgrade to 3.5.8 or newer first (quorum.etcd.upgrade ")
    else:
        assert [f"{move.action} {move.name}" for move in found.moves] == [outcome]
        assert ["Accepted version_bug" in warning for warning in found.warnings[:1]] == [True] * len(accept)


def test_dual_scheme_keeps_the_refusals_of_a_deployment():
    hosts = (running("m1"), running("m2"), with_data_of("m3", member="m1"))
    assert deploy_dual_scheme(cluster(*voters(3), version="3.5.34"), hosts, NONE).code == "ambiguous_identity"


def test_a_stopped_member_is_not_started_during_a_split_brain():
    observed = cluster(healthy("m1"), healthy("m2"), dead("m3"))
    hosts = (running("m1"), running("m2"), stopped("m3"))
    assert verdict(observed, *hosts) == "start m3"
    assert verdict(replace(observed, rival_leader_ids=(id_of("m1"), id_of("m2"))), *hosts) == "split_brain"


def test_dual_scheme_check_needs_responding_members():
    hosts = (stopped("m1"), stopped("m2"), stopped("m3"))
    assert deploy_dual_scheme(None, hosts, NONE) == deploy(None, hosts, NONE)


# Plan text


def text(observed: Cluster | None, *hosts: Host, consents: Overrides = NONE) -> str:
    return plan_text(observed, hosts, deployment(observed, *hosts, consents=consents))


def test_plan_fits_80_columns():
    observed = cluster(*voters(3, dead_ones=1))
    found = text(
        observed,
        running("m1", outdated=("ETCD_A", "ETCD_B", "ETCD_C")),
        running("m2"),
        fresh("m4"),
        consents=Overrides(remove_unlisted=True),
    )
    assert found == (
        "The etcd cluster c1:\n"
        "    m1: leader, healthy, http://10.0.0.1:2380\n"
        "    m2: voter, healthy, http://10.0.0.2:2380\n"
        "    m3: voter, unhealthy, http://10.0.0.3:2380\n"
        "    quorum: 2 of 3 voters healthy, quorum 2, tolerates 0\n"
        "\n"
        "The plan has 5 moves:\n"
        "    - m3  remove\n"
        "    + m4  add as a learner      http://10.0.0.4:2380\n"
        "    + m4  start etcd\n"
        "    + m4  promote to a voter\n"
        "    ~ m1  restart etcd          (ETCD_A, ETCD_B, ETCD_C)\n"
        "\n"
        "Afterwards: 3 voters, quorum 2, tolerates 1\n"
    )
    assert max(map(len, found.splitlines())) <= 80


def test_the_plan_lists_every_changed_setting_with_both_values():
    quota, level = SettingChange("quota-backend-bytes", "8589934592", None), SettingChange("log-level", None, "warn")
    outdated = ("ETCD_A", "ETCD_B", "ETCD_C", "QUORUM_ETCD_UNIT")
    hosts = [
        replace(running("m1"), outdated=outdated, changes=(quota, level)),
        replace(running("m2"), outdated=outdated, changes=(quota,)),
        replace(running("m3"), outdated=outdated, changes=(quota,)),
    ]
    lines = text(cluster(*voters(3)), *hosts).splitlines()
    assert "    ~ quota-backend-bytes: 8589934592 -> (not set)" in lines
    assert "    ~ log-level: (not set) -> warn  (m1)" in lines
    assert "log-level" not in text(cluster(*voters(3)), replace(hosts[0], outdated=()), *hosts[1:])


def test_due_certificates_appear_in_the_plan():
    observed, due = cluster(*voters(3)), [DueCertificate("m10", "ca.crt", "x"), DueCertificate("m1", "server.crt", "y")]
    found = plan_text(observed, THREE, deployment(observed, *THREE), due)
    assert found.endswith(
        "tolerates 1\n\nCertificates to renew, without a restart:\n"
        "    ~ m10  ca.crt      x\n    ~ m1   server.crt  y\n\nAfterwards: 3 voters, quorum 2, tolerates 1\n"
    )
    assert "nothing to do" not in found


@pytest.mark.parametrize(
    ("observed", "hosts", "line"),
    [
        (None, [fresh("m1")], "    + m1  bootstrap             http://10.0.0.1:2380"),
        (None, [stopped("m1"), fresh("m2")], "Further moves are planned once the members respond."),
        (None, [stopped("m1"), fresh("m2")], "No member responds. Hosts with data of cluster c1: m1"),
        (cluster(*voters(3)), THREE, "The plan has no moves."),
        (cluster(*voters(3)), THREE[:2], "Not in the group, left unchanged: m3 (http://10.0.0.3:2380)"),
    ],
)
def test_plan_text(observed, hosts, line):
    assert line in text(observed, *hosts).splitlines()
