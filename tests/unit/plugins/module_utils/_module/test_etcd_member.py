# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options of etcd_member, and their effect on the cluster."""

import fcntl
from dataclasses import replace
from functools import partial

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import Alarm, Probe
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.bootstrap_files import WAL_NAME, new_wal
from ansible_collections.quorum.etcd.plugins.module_utils._functions.etcd_member import ensure_member
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster import liveness

from tests.support.accepted_codes import all_codes_but
from tests.unit.plugins.module_utils._module.scripted_tasks import about, among_unrelated, call_on, cluster_of, run_task
from tests.unit.plugins.module_utils._operations.scripted_cluster import (
    CLUSTER_ID,
    ScriptedCluster,
    client_url,
    peer_url,
)

etcd_member = partial(run_task, "etcd_member")

NEW_URL = peer_url(9)
ADD = {"name": "m9", "peer_urls": [NEW_URL]}
MOVE = {"name": "m3", "peer_urls": [NEW_URL]}
PROMOTE = {"name": "m4", "state": "promoted"}
REMOVE = {"name": "m3", "state": "absent"}
REMOVE_LEADER = {"name": "m1", "state": "absent"}


def with_lagging_learner():
    return cluster_of(3, 1, raft_indexes={1: 2000, 2: 2000, 3: 2000})


def with_learner_catching_up():
    cluster = with_lagging_learner()
    cluster.catching_up.add(4)
    return cluster


def with_reachable_new_url():
    return cluster_of(3, probes={NEW_URL: Probe(NEW_URL, True)})


def with_unstarted_voter(learners=0):
    cluster = ScriptedCluster(3, learners)
    cluster.add((peer_url(8),), is_learner=False)
    return cluster


# -- states and identities ---------------------------------------------------------------------------------------------


@pytest.mark.option("state", "name", "peer_urls", "learner")
def test_new_member_is_added_as_a_learner_by_default():
    cluster = ScriptedCluster(3)
    urls = [NEW_URL, peer_url(10)]
    run = etcd_member(cluster, name="m9", peer_urls=urls)
    assert run.changed
    assert (cluster.voters, cluster.learners) == ([1, 2, 3], [4])
    assert set(cluster.members[4].peer_urls) == set(urls)
    assert run["environment"]["ETCD_NAME"] == "m9"
    assert run["environment"]["ETCD_INITIAL_CLUSTER_STATE"] == "existing"
    assert set(run["environment"]["ETCD_INITIAL_CLUSTER"].split(",")) == {
        *(f"m{number}={peer_url(number)}" for number in (1, 2, 3)),
        *(f"m9={url}" for url in urls),
    }


@pytest.mark.option("learner")
def test_new_member_is_added_as_a_voter_without_learner():
    cluster = ScriptedCluster(3)
    assert etcd_member(cluster, **ADD, learner=False).changed
    assert (cluster.voters, cluster.learners) == ([1, 2, 3, 4], [])
    assert cluster.members[4].peer_urls == (NEW_URL,)


@pytest.mark.option("state")
@pytest.mark.parametrize("options", [{}, {"learner": False}])
def test_present_does_not_promote_a_learner(options):
    cluster = ScriptedCluster(3, 1)
    assert not etcd_member(cluster, name="m4", peer_urls=[peer_url(4)], **options).changed
    assert cluster.learners == [4]


@pytest.mark.option("state", "name", "peer_urls", "member_id")
@pytest.mark.parametrize("identity", [{"name": "m5"}, {"peer_urls": [peer_url(5)]}, {"member_id": "5"}], ids=str)
@pytest.mark.parametrize(("state", "voters"), [("promoted", [1, 2, 3, 5]), ("absent", [1, 2, 3])])
def test_each_identity_selects_the_member(identity, state, voters):
    cluster = ScriptedCluster(3, 2)
    assert etcd_member(cluster, state=state, **identity).changed
    assert (cluster.voters, cluster.learners) == (voters, [4])


@pytest.mark.option("name", "peer_urls", "member_id")
@pytest.mark.parametrize(
    "identity",
    [
        {"name": "m2", "member_id": "3"},
        {"name": "m2", "peer_urls": [peer_url(3)]},
        {"member_id": "2", "peer_urls": [peer_url(3)]},
        {"name": "m2", "member_id": "not an ID"},
        {"name": ""},
    ],
    ids=str,
)
def test_ambiguous_identity_removes_no_member(identity):
    cluster = ScriptedCluster(5)
    assert etcd_member(cluster, state="absent", **identity).refusal == "ambiguous_identity"
    assert cluster.voters == [1, 2, 3, 4, 5]


@pytest.mark.parametrize(
    ("options", "code"),
    [({"name": "a,b"}, "ambiguous_identity"), ({"peer_urls": ["ftp://10.0.0.9:2380"]}, "invalid_peer_url")],
)
def test_invalid_identity_is_refused_before_any_request(options, code):
    cluster = ScriptedCluster(3)
    assert etcd_member(cluster, **{**ADD, **options}).refusal == code
    assert cluster.calls == []


def test_member_with_an_invalid_name_can_be_removed():
    cluster = ScriptedCluster(3)
    cluster.members[3] = replace(cluster.members[3], name="a,b")
    assert etcd_member(cluster, name="a,b", state="absent").changed
    assert cluster.voters == [1, 2]


@pytest.mark.option("peer_urls")
def test_peer_urls_of_an_existing_member_are_updated():
    urls = (peer_url(8), peer_url(9))
    cluster = cluster_of(3, probes={url: Probe(url, True) for url in urls})
    expected = {**cluster.members, 3: replace(cluster.members[3], peer_urls=urls)}
    assert etcd_member(cluster, name="m3", peer_urls=list(urls)).changed
    assert cluster.members == expected


# -- removals ----------------------------------------------------------------------------------------------------------


@pytest.mark.option("move_leader")
@pytest.mark.parametrize(("options", "leader"), [({}, 3), ({"move_leader": False}, 1)])
def test_leadership_moves_to_the_most_recent_voter_before_a_removal(options, leader):
    """The scripted cluster holds no election."""
    cluster = cluster_of(3, raft_indexes={2: 49})
    leaders = []
    cluster.script("remove", lambda: leaders.append(cluster.leader))
    assert etcd_member(cluster, **REMOVE_LEADER, **options).changed
    assert (leaders, cluster.voters) == ([leader], [2, 3])


def test_removal_of_a_follower_keeps_the_leader():
    cluster = ScriptedCluster(3)
    assert etcd_member(cluster, **REMOVE).changed
    assert (cluster.leader, cluster.voters) == (1, [1, 2])


@pytest.mark.option("min_fault_tolerance")
@pytest.mark.parametrize(("voters", "tolerance_after"), [(2, 0), (3, 0), (4, 1), (5, 1), (6, 2)])
def test_removal_keeps_the_minimum_fault_tolerance(voters, tolerance_after):
    cluster = ScriptedCluster(voters)
    remove = partial(etcd_member, cluster, name="m2", state="absent")
    assert remove(min_fault_tolerance=tolerance_after + 1).refusal == "below_min_fault_tolerance"
    assert 2 in cluster.voters
    assert remove(min_fault_tolerance=tolerance_after).changed
    assert 2 not in cluster.voters


# -- quorum ------------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("voters", "stopped", "options", "code", "size"),
    [
        (2, set(), {**ADD, "learner": False}, None, 3),
        (2, set(), {"name": "m2", "state": "absent"}, None, 1),
        (2, {2}, {"name": "m2", "state": "absent"}, "no_quorum", 2),
        (3, {2}, ADD, "would_lose_quorum", 3),
        (3, {2}, REMOVE, "would_lose_quorum", 3),
        (3, {3}, REMOVE, None, 2),
        (4, {4}, ADD, None, 5),
        (4, {4}, REMOVE, None, 3),
        (4, {3, 4}, REMOVE, "no_quorum", 4),
        (5, {4, 5}, ADD, "would_lose_quorum", 5),
        (5, {4, 5}, REMOVE, "would_lose_quorum", 5),
    ],
)
def test_half_of_the_voters_is_no_quorum(voters, stopped, options, code, size):
    cluster = cluster_of(voters, stopped=stopped)
    run = etcd_member(cluster, **options, wait_timeout=0)
    assert (run.ok, run.refusal, len(cluster.members)) == (code is None, code, size)


# -- release and passwords ---------------------------------------------------------------------------------------------


@pytest.mark.option("release")
@pytest.mark.parametrize(
    ("release", "code", "size"),
    [
        (None, None, 4),
        ("3.5.30", None, 4),
        ("3.4.40", "version_unsupported", 3),
        ("3.7.3", "version_unsupported", 3),
    ],
)
@pytest.mark.parametrize("learner", [True, False])
def test_release_must_be_able_to_join(release, code, size, learner):
    cluster = ScriptedCluster(3)
    assert etcd_member(cluster, **ADD, release=release, learner=learner).refusal == code
    assert len(cluster.members) == size


@pytest.mark.parametrize("option", ["password", "previous_password"])
@pytest.mark.parametrize(("name", "code", "learners"), [("m9", None, [4]), ("kestrel-9", "masked_result", [])])
def test_member_whose_settings_would_be_masked_is_not_added(option, name, code, learners):
    cluster = ScriptedCluster(3)
    login = {"username": "root", "password": "unrelated-password", option: "kestrel"}
    assert etcd_member(cluster, name=name, peer_urls=[NEW_URL], **login).refusal == code
    assert cluster.learners == learners


# -- timeouts ----------------------------------------------------------------------------------------------------------


@pytest.mark.option("wait_timeout")
def test_wait_timeout_limits_the_wait_for_the_lock():
    cluster = cluster_of(1, lease_ends=float("inf"))
    assert etcd_member(cluster, **ADD, wait_timeout=7, stall_timeout=3).refusal == "cluster_unsettled"
    assert cluster.clock.elapsed == about(7)
    assert (cluster.learners, cluster.is_locked) == ([], True)


@pytest.mark.option("wait_timeout", "stall_timeout")
@pytest.mark.parametrize(
    ("options", "code", "seconds"),
    [
        ({"wait_timeout": 9, "stall_timeout": 4}, "learner_stalled", 4),
        ({"wait_timeout": 4, "stall_timeout": 9}, "learner_not_ready", 4),
    ],
)
def test_promotion_ends_at_the_earlier_timeout(options, code, seconds):
    cluster = with_lagging_learner()
    assert etcd_member(cluster, **PROMOTE, **options).refusal == code
    assert cluster.clock.elapsed == about(seconds)
    assert cluster.learners == [4]


def test_learner_is_promoted_once_it_has_caught_up():
    cluster = with_lagging_learner()
    cluster.clock.on_sleep.append(cluster.raft_indexes.clear)
    assert etcd_member(cluster, **PROMOTE).changed
    assert cluster.voters == [1, 2, 3, 4]


@pytest.mark.parametrize("option", ["wait_timeout", "stall_timeout", "min_fault_tolerance"])
def test_negative_number_is_rejected_before_any_request(option):
    cluster = ScriptedCluster(3)
    assert not etcd_member(cluster, **REMOVE, **{option: -1}).ok
    assert cluster.calls == []


# -- check mode and idempotence ----------------------------------------------------------------------------------------

CHANGES = pytest.mark.parametrize(
    ("build", "options"),
    [
        pytest.param(lambda: cluster_of(3), ADD, id="add a learner"),
        pytest.param(lambda: cluster_of(3), {**ADD, "learner": False}, id="add a voter"),
        pytest.param(with_reachable_new_url, MOVE, id="update"),
        pytest.param(lambda: cluster_of(3, 1), PROMOTE, id="promote"),
        pytest.param(lambda: cluster_of(3), REMOVE, id="remove"),
        pytest.param(lambda: cluster_of(3), {**REMOVE_LEADER, "endpoints": [client_url(2)]}, id="remove the leader"),
    ],
)


@pytest.mark.option("check_mode")
@CHANGES
def test_check_mode_predicts_the_steps_and_writes_nothing(build, options):
    cluster = build()
    before = cluster.state()
    run = etcd_member(cluster, check_mode=True, **options)
    assert (run.changed, run.done) == (True, [])
    assert (cluster.state(), cluster.request_urls, cluster.alarm_listings) == (before, [], 0)
    assert run.planned == etcd_member(cluster, **options).done


@CHANGES
def test_second_run_changes_nothing(build, options):
    cluster = build()
    first = etcd_member(cluster, **options)
    assert first.changed
    assert first["diff"]["before"] != first["diff"]["after"]
    assert not cluster.is_locked
    after = cluster.state()
    assert not etcd_member(cluster, check_mode=True, **options).changed
    assert not etcd_member(cluster, **options).changed
    assert cluster.state() == after


@pytest.mark.option("check_mode")
@pytest.mark.parametrize(("check_mode", "code"), [(True, None), (False, "member_not_found")])
def test_only_check_mode_assumes_that_earlier_tasks_added_the_member(check_mode, code):
    cluster = ScriptedCluster(3)
    run = etcd_member(cluster, check_mode=check_mode, state="promoted", **ADD)
    assert (run.ok, run.refusal, list(cluster.members)) == (check_mode, code, [1, 2, 3])


@pytest.mark.parametrize("check_mode", [False, True])
def test_result_describes_the_cluster_after_the_change(check_mode):
    run = etcd_member(cluster_of(3), check_mode=check_mode, **REMOVE_LEADER)
    assert (run["member"], run["leader"]["name"], run["quorum"]["voters"]) == (None, "m2", 2)
    assert [member["name"] for member in run["members"]] == ["m2", "m3"]


def test_result_describes_the_member_after_the_change():
    cluster = cluster_of(3, 1)
    cluster.script("promote", lambda: setattr(cluster, "leader", 4))
    run = etcd_member(cluster, **PROMOTE)
    assert (run["member"]["id"], run["member"]["is_learner"], run["member"]["role"]) == ("4", False, "leader")
    assert run.waited_for == ["cluster_unsettled"]


def test_failure_reports_the_steps_that_were_done():
    cluster = ScriptedCluster(3, remove=["permission_denied"])
    run = etcd_member(cluster, **REMOVE_LEADER)
    assert (run.error, run["changed"]) == ("permission_denied", True)
    assert [step["action"] for step in run["done"]] == ["move_leader"]
    assert (cluster.leader, cluster.voters, cluster.is_locked) == (2, [1, 2, 3], False)


# -- consent -----------------------------------------------------------------------------------------------------------

# A code, a cluster and a task that only this code refuses, and the voters and learners after the accepted change.
OVERRIDABLE = [
    ("would_lose_quorum", lambda: cluster_of(1), {**ADD, "learner": False}, [1, 2], []),
    ("would_lose_quorum", lambda: cluster_of(3, stopped={2}), ADD, [1, 2, 3], [4]),
    ("would_lose_quorum", lambda: cluster_of(3, stopped={2}), REMOVE, [1, 2], []),
    ("below_min_fault_tolerance", lambda: cluster_of(3), {**REMOVE, "min_fault_tolerance": 1}, [1, 2], []),
    ("remove_unhealthy_first", lambda: cluster_of(4, stopped={4}, version="3.5.29"), ADD, [1, 2, 3, 4], [5]),
    ("remove_unhealthy_first", lambda: cluster_of(4, alarms={Alarm(4, "CORRUPT")}), ADD, [1, 2, 3, 4], [5]),
    ("another_learner", lambda: cluster_of(3, 1), ADD, [1, 2, 3], [4, 5]),
    ("another_learner", lambda: cluster_of(3, 1), REMOVE, [1, 2], [4]),
    ("member_unstarted", with_unstarted_voter, ADD, [1, 2, 3, 4], [5]),
    ("member_unstarted", with_unstarted_voter, REMOVE, [1, 2, 4], []),
    ("member_unstarted", lambda: with_unstarted_voter(learners=1), PROMOTE, [1, 2, 3, 4, 5], []),
    ("learner_not_live", lambda: cluster_of(3, 1, stopped={4}), PROMOTE, [1, 2, 3, 4], []),
    ("learner_not_ready", with_learner_catching_up, PROMOTE, [1, 2, 3, 4], []),
    ("peer_url_unreachable", lambda: cluster_of(3, 1, up_at={(2, 4): float("inf")}), PROMOTE, [1, 2, 3, 4], []),
    ("peer_url_unreachable", lambda: cluster_of(3), MOVE, [1, 2, 3], []),
    ("version_bug", lambda: cluster_of(3), {**ADD, "release": "3.5.1"}, [1, 2, 3], [4]),
    ("raft_files_unread", lambda: cluster_of(3, version="3.6.18"), {**ADD, "release": "3.7.3"}, [1, 2, 3], [4]),
]


@pytest.mark.option("accept")
@pytest.mark.parametrize(("code", "build", "options", "voters", "learners"), OVERRIDABLE)
def test_refusal_is_overridden_only_by_its_own_code(code, build, options, voters, learners):
    cluster = build()
    before = cluster.state()
    assert etcd_member(cluster, **options, accept=all_codes_but(code), wait_timeout=0).refusal == code
    assert cluster.state() == before

    run = etcd_member(cluster, **options, accept=among_unrelated(code))
    assert (run.changed, code in run.warnings) == (True, True)
    assert (cluster.voters, cluster.learners) == (voters, learners)
    assert cluster.state() != before


@pytest.mark.parametrize("options", [ADD, REMOVE], ids=["add", "remove"])
def test_accepting_a_learner_does_not_accept_an_unstarted_voter(options):
    cluster = with_unstarted_voter(learners=1)
    before = cluster.state()
    assert etcd_member(cluster, **options, accept=["another_learner"], wait_timeout=0).refusal == "member_unstarted"
    assert cluster.state() == before


def test_accepting_the_lag_does_not_accept_a_learner_that_receives_nothing(monkeypatch):
    monkeypatch.setattr(liveness, "REPLICATION_TIMEOUT_SECONDS", 0)
    cluster = with_lagging_learner()
    run = etcd_member(cluster, **PROMOTE, accept=all_codes_but("learner_not_live"), wait_timeout=0)
    assert (run.refusal, cluster.learners) == ("learner_not_live", [4])

    assert etcd_member(cluster, **PROMOTE, accept=["learner_not_ready", "learner_not_live"]).changed
    assert cluster.voters == [1, 2, 3, 4]


def test_accepting_the_lag_does_not_count_the_learner_towards_quorum():
    cluster = with_learner_catching_up()
    cluster.stopped.add(3)
    run = etcd_member(cluster, **PROMOTE, accept=all_codes_but("would_lose_quorum"), wait_timeout=0)
    assert (run.refusal, cluster.learners) == ("would_lose_quorum", [4])


def test_accepted_quorum_loss_does_not_hide_an_earlier_loss():
    cluster = cluster_of(3, stopped={2, 3})
    assert etcd_member(cluster, **REMOVE, accept=["would_lose_quorum"], wait_timeout=0).refusal == "no_quorum"
    assert cluster.voters == [1, 2, 3]


def test_quorum_loss_after_a_change_is_reported_unless_it_was_accepted():
    cluster = ScriptedCluster(3)
    cluster.script("remove", lambda: cluster.stopped.add(2))
    run = etcd_member(cluster, **REMOVE, accept=all_codes_but("would_lose_quorum"), wait_timeout=0)
    assert (run.refusal, run["changed"], cluster.voters) == ("no_quorum", True, [1, 2])


def test_no_code_allows_the_removal_of_the_last_voter():
    cluster = ScriptedCluster(1)
    accept = ["would_lose_quorum", *all_codes_but("would_lose_quorum")]
    assert etcd_member(cluster, **REMOVE_LEADER, accept=accept).refusal == "last_member"
    assert cluster.voters == [1]


@pytest.mark.parametrize("is_interim", [False, True])
def test_only_the_last_change_warns_of_the_fault_tolerance(is_interim):
    run = call_on(cluster_of(3), ensure_member, name="m3", state="absent", is_interim=is_interim)
    assert (run.done, bool(run.warnings)) == (["remove"], not is_interim)


# -- the member's host -------------------------------------------------------------------------------------------------


def with_data_of(member_id, data_dir, wal_dir=None):
    for path in (data_dir / "member/snap/db", (wal_dir or data_dir / "member/wal") / WAL_NAME):
        path.parent.mkdir(parents=True)
        path.write_bytes(new_wal(member_id, CLUSTER_ID))
    return str(data_dir)


@pytest.mark.option("data_dir")
@pytest.mark.parametrize("check_mode", [False, True])
def test_new_member_with_old_data_is_refused_before_its_registration(tmp_path, check_mode):
    cluster = ScriptedCluster(3)
    before = cluster.state()
    run = etcd_member(cluster, **ADD, data_dir=with_data_of(8, tmp_path), check_mode=check_mode)
    assert (run.refusal, cluster.state(), cluster.clock.elapsed) == ("stale_data", before, 0)
    assert etcd_member(cluster, **ADD, data_dir=str(tmp_path / "empty"), check_mode=check_mode)["needs_start"]


@pytest.mark.option("wal_dir")
def test_stopped_member_is_started_only_with_its_wal(tmp_path):
    cluster = cluster_of(3, stopped={3})
    data_dir = with_data_of(3, tmp_path / "data", tmp_path / "wal")
    assert etcd_member(cluster, name="m3", data_dir=data_dir).refusal == "data_lost"
    assert etcd_member(cluster, name="m3", data_dir=data_dir, wal_dir=str(tmp_path / "wal"))["needs_start"]
    assert not etcd_member(cluster, name="m3", wal_dir=str(tmp_path / "wal")).ok


def test_member_that_has_its_database_open_needs_no_start(tmp_path):
    data_dir = with_data_of(3, tmp_path)
    with (tmp_path / "member/snap/db").open() as database:
        fcntl.flock(database, fcntl.LOCK_EX)
        assert etcd_member(cluster_of(3, stopped={3}), name="m3", data_dir=data_dir)["needs_start"] is False


def test_data_dir_that_cannot_be_read_is_not_taken_for_an_empty_one(tmp_path):
    (tmp_path / "file").touch()
    assert etcd_member(ScriptedCluster(3), **ADD, data_dir=str(tmp_path / "file")).refusal == "stale_data"


def test_only_a_join_with_data_dir_says_whether_to_start(tmp_path):
    assert "needs_start" not in etcd_member(ScriptedCluster(3), **ADD).json
    run = etcd_member(ScriptedCluster(3), **REMOVE, data_dir=str(tmp_path))
    assert (run.done, "needs_start" in run.json) == (["remove"], False)
