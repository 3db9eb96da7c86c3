# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The moves that start, stop, add and remove members."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.data import disposal
from ansible_collections.quorum.etcd.plugins.module_utils._module.arguments import CONNECTION
from ansible_collections.quorum.etcd.plugins.plugin_utils._role_values import VALUES

from tests.support.module_results import error, refused
from tests.support.recorder import RUN_ID
from tests.unit.plugins.module_utils._core.role.runs import Run, change, move
from tests.unit.plugins.plugin_utils._steps.checked import RENEWAL, play
from tests.unit.plugins.plugin_utils._steps.states import DATA, at_move, foreign, planned_disposal, upgrading

STARTED = {"staged": {}}
STOP, KEEP, GATE = "member_service stop", "member_data keep", "etcd_gate running"
UNREACHABLE = refused("peer_url_unreachable")


def starting(action, *names):
    run = Run()
    run.plan.update(start=list(names), initial_cluster="n1=url")
    return run, {"action": action}


def test_only_a_bootstrap_writes_the_settings_of_a_new_cluster():
    run, turn = starting("bootstrap")
    (file,) = play("members.start", run.context(move=turn)).args("member_change start")["live_files"]
    assert 'ETCD_INITIAL_CLUSTER="n1=url"\nETCD_INITIAL_CLUSTER_STATE="new"' in file["content"]
    assert play("members.start", run.context(move={"action": "start_all"})).calls[0].args["live_files"] == []


@pytest.mark.parametrize(
    ("stopped", "modes"), [(["n1"], ["if_changed"]), (["n1", "n2"], ["unless_ready"]), (["n2"], [])]
)
def test_several_members_that_may_still_vote_are_never_restarted_together(stopped, modes):
    run, turn = starting("start_existing", *stopped)
    assert [call.args["restart"] for call in play("members.start", run.context(move=turn)).calls] == modes


def test_another_tools_member_starts_with_its_own_files():
    step = play("members.start", foreign("restore").context(move={"action": "start_all"}))
    assert step.labels == ["member_service start"]


@pytest.mark.parametrize(("host", "labels"), [("h1", ["member_change start"]), ("h2", [])])
def test_only_members_with_an_expired_ca_restart_without_a_gate(host, labels):
    run = Run()
    run.certificates["restart_together"] = ["n1"]
    assert play("members.restart_together", run.context(host)).labels == labels


def test_a_started_member_is_reached_from_another_host():
    run = Run()
    assert play("members.check_reachable", at_move(run, "start", host="h1")).outcome == "idle"
    run.of["h3"]["started"] = STARTED
    (call,) = play("members.check_reachable", at_move(run, "start", host="h1")).calls
    assert (call.host, call.args["host"], call.args["port"]) == ("h1", "10.0.0.3", 2380)


@pytest.mark.parametrize(
    ("action", "host", "gates"),
    [("bootstrap", "h1", [("running", None)]), ("start_existing", "h1", [("started", "n2")]), ("bootstrap", "h3", [])],
)
def test_one_host_awaits_the_started_members_that_have_no_later_move(action, host, gates):
    run, turn = starting(action, "n2", "n3")
    run.moves(move("promote", 3))
    step = play("members.await_started", run.context(host, move=turn))
    assert [(call.args["state"], call.args.get("name")) for call in step.calls] == gates


def test_a_restart_activates_the_change_on_the_members_host_only():
    args = play("members.restart", at_move(Run(), "restart")).args("etcd_restart")
    assert (args["name"], args["run_id"], args["wait_for_return"]) == ("n3", RUN_ID, True)
    assert args["change_record"] == "/etc/etcd/change.json"
    other = play("members.restart", at_move(Run(), "restart", host="h1"))
    assert (other.outcome, other.calls) == ("idle", [])


def upgrade(source="package", staged=None, version="3.7.3", **more):
    state = at_move(upgrading(install_from=source), "upgrade", 1, change=change(staged=staged))
    return play("members.restart", state, etcd_restart={"version": version}, host_info={"version": "3.7.3"}, **more)


@pytest.mark.parametrize(
    ("source", "staged", "order"),
    [
        ("package", {"/usr/bin/etcd": "/new"}, ["etcd_restart", "apt"]),
        ("package", {}, ["apt", "etcd_restart"]),
        ("archive", {}, ["etcd_restart"]),
    ],
)
def test_packages_are_installed_after_the_restart_if_their_binary_is_staged(source, staged, order):
    assert [call.module for call in upgrade(source, staged).calls if call.module in ("apt", "etcd_restart")] == order


def test_the_lease_is_renewed_between_a_slow_installation_and_the_restart():
    assert upgrade(seconds=100).labels[-2:] == [RENEWAL, "etcd_restart"]


def test_a_member_that_returns_with_the_old_version_gets_no_packages():
    step = upgrade(staged={"/usr/bin/etcd": "/new"}, version="3.6.16")
    assert (step.outcome, step.all("apt")) == ("verification_failed", [])


@pytest.mark.parametrize(("indexes", "outcome", "reads"), [([6, 7], "ok", 2), ([6], "verification_failed", 31)])
def test_a_raft_snapshot_is_taken_with_the_old_binary_and_awaited(indexes, outcome, reads):
    run = upgrading()
    run.moves(move("take_snapshot", 1))
    run.plan["snapshots"] = [{"name": "n1", "entry": 7, "snapshot_count": 1}]
    found = [{"host": {"raft_files": {"snapshot_index": index}}} for index in indexes]
    step = play("members.restart", at_move(run, "take_snapshot", 1), host_info=found)
    assert (step.outcome, step.labels[:2]) == (outcome, ["host_files", "etcd_restart"])
    assert "change_record" not in step.args("etcd_restart")
    assert sum("raft_files" in call.args for call in step.calls) == reads


def test_a_downgrade_is_enabled_for_the_target_version():
    step = play("members.enable_downgrade", at_move(upgrading("downgrade", "3.5.30"), "downgrade", 1))
    assert step.args("etcd_downgrade")["release"] == "3.5.30"


def test_a_new_member_is_added_with_the_version_of_its_own_host():
    run = Run()
    run.observed("h3")["version"] = "3.7.3"
    args = play("members.add", at_move(run, "start", host="h1")).args("etcd_member")
    assert (args["name"], args["release"], args["accept"]) == ("n3", "3.7.3", ["raft_files_unread"])


def test_a_member_joins_with_the_live_member_list():
    added = {"environment": {"ETCD_INITIAL_CLUSTER": "live"}, "member": {"id": "b3"}, "cluster_id": "c1"}
    own = play("members.join", at_move(Run(), "start", joining=added)).args("member_change start")
    assert 'ETCD_INITIAL_CLUSTER="live"' in own["live_files"][0]["content"]
    other = play("members.join", at_move(foreign("replace"), "start", joining=added)).args("member_service join")
    assert (other["member_id"], other["cluster_id"]) == ("0xb3", "0xc1")


def behind(index, receiving=False):
    progress = {"raft_index": index, "leader_raft_index": 9, "percent": 50, "receiving_snapshot": receiving}
    return refused("learner_stalled", progress=progress)


@pytest.mark.parametrize(
    ("answers", "seconds", "timeouts", "outcome"),
    [
        ([behind(None), behind(4), {}], 10, [10, 10, 10], "ok"),
        ([*[behind(None, receiving=True)] * 3, {}], 10, [10, 10, 10, 10], "ok"),
        ([behind(4)], 10, [10, 10, 100], "learner_stalled"),
        ([refused("learner_not_started")], 55, [10, 10, 10], "learner_not_started"),
        ([UNREACHABLE], 11, [10, 109], "peer_url_unreachable"),
        ([error("auth_failed")], 1, [10], "auth_failed"),
    ],
    ids=["advances", "receives a snapshot", "stalls", "time is up", "unreachable", "fails at once"],
)
def test_a_learner_gets_short_attempts_while_it_advances_and_then_the_remaining_time(
    answers, seconds, timeouts, outcome
):
    step = play("members.promote", at_move(Run(), "promote", host="h1"), seconds=seconds, etcd_member=answers)
    assert ([call.args["wait_timeout"] for call in step.all("etcd_member")], step.outcome) == (timeouts, outcome)


def test_a_short_wait_for_a_learner_is_one_attempt():
    step = play("members.promote", at_move(Run(wait_timeout=15), "promote", host="h1"))
    assert [call.args["wait_timeout"] for call in step.all("etcd_member")] == [15]


@pytest.mark.parametrize(("is_running", "expected"), [(True, ["a3"]), (False, None)])
def test_a_gate_gets_the_lost_votes_in_the_databases_of_running_members(is_running, expected):
    run = Run()
    run.observed("h2")["history"]["lost_votes"] = ["a3"]
    run.host("h2")["running"] = is_running
    gate, _stop = play("members.stop", run.context("h3", move={"host": "h3"})).calls
    assert gate.args["connection"].get("lost_vote_ids") == expected


def test_the_modules_in_a_reboot_hook_get_no_lost_votes_because_they_have_no_such_option():
    run = Run()
    run.observed("h2")["history"]["lost_votes"] = ["a3"]
    assert set(VALUES["connection"](run.context("h3"))) <= set(CONNECTION)


def test_a_gate_gets_no_lost_vote_that_another_member_contradicts():
    run = Run()
    run.observed("h2")["history"]["lost_votes"] = ["a3"]
    run.observed("h1")["history"]["snapshot_voters"] = ["a1", "a2", "a3"]
    gate, _stop = play("members.stop", run.context("h3", move={"host": "h3"})).calls
    assert "lost_vote_ids" not in gate.args["connection"]


@pytest.mark.parametrize(("entry_point", "disables"), [("main", False), ("remove", True)])
def test_a_member_is_stopped_only_after_the_gate(entry_point, disables):
    step = play("members.stop", Run(entry_point).context("h3", move={"host": "h3"}))
    assert (step.labels, step.calls[0].args["name"]) == (["etcd_gate stoppable", STOP], "n3")
    assert step.args(STOP)["disable"] == disables


def test_a_member_is_removed_by_its_id_because_its_successor_may_have_its_name():
    args = play("members.remove", at_move(Run(), "remove", host="h1")).args("etcd_member absent")
    assert (args["member_id"], args.get("name")) == ("0xa3", None)


@pytest.mark.parametrize(("fate", "keeps"), [(disposal.SET_ASIDE, [KEEP]), (disposal.REPLICA, [])])
def test_a_wipe_stops_the_member_and_sets_its_data_aside_before_it_deletes(fate, keeps):
    run = Run()
    run.plan["disposal"] = planned_disposal(fate)
    step = play("members.wipe", at_move(run, "wipe"), host_cleanup=lambda call: {"deleted": call.args["paths"]})
    assert step.labels == [STOP, "host_files", *keeps, "host_cleanup"]
    assert step.result["deleted"] == [f"{DATA}/member.new", f"{DATA}/member"]


def test_another_tools_data_is_set_aside_before_the_fence():
    run = foreign("replace")
    run.plan["disposal"] = planned_disposal(disposal.DIFFERENT)
    step = play("members.fence", run.context("h3", move={"host": "h3"}))
    assert (step.labels, step.calls[0].args["suffix"]) == ([KEEP, "member_service fence"], "-kept")


@pytest.mark.parametrize(
    ("restarted", "answer", "outcome", "labels"),
    [
        (["n3"], {}, "ok", [GATE, "member_change commit"]),
        (["n3"], UNREACHABLE, "ok", ["member_change roll_back"]),
        ([], {}, "ok", []),
        ([], UNREACHABLE, "peer_url_unreachable", []),
    ],
)
def test_new_peer_urls_are_committed_only_if_the_cluster_has_them(restarted, answer, outcome, labels):
    run = Run()
    run.plan["restart"] = restarted
    update = play("members.update_peer_urls", at_move(run, "update_peer_urls", host="h1"), etcd_member=answer)
    commit = play("members.commit_peer_urls", at_move(run, "update_peer_urls", update=update.result))
    assert (update.outcome, commit.labels) == (outcome, labels)


@pytest.mark.parametrize(
    ("moves", "is_interim"),
    [
        pytest.param([move("promote", 4), move("remove", 3), move("restart", 1)], False, id="last"),
        pytest.param([move("remove", 3), move("promote", 3)], True, id="rebuilt"),
        pytest.param([move("remove", 3), move("remove", 2)], True, id="another removal"),
    ],
)
def test_only_the_last_membership_change_may_warn_of_the_fault_tolerance(moves, is_interim):
    run = Run()
    state = at_move(run, "remove", host="h1")
    run.moves(*moves)
    (call,) = play("members.remove", state).all("etcd_member absent")
    assert call.args["is_interim"] == is_interim


def test_a_service_that_does_not_exist_is_not_stopped():
    run = Run()
    run.observed("h3")["service"]["known"] = False
    step = play("members.stop", run.context("h3", move={"host": "h3"}))
    assert (step.outcome, step.labels) == ("ok", ["etcd_gate stoppable"])
