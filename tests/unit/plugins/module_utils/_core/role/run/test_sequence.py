# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The order of the role's task files."""

from __future__ import annotations

import pytest
import yaml
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.data.removal import leaving_member
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.sequence import moves, planned_moves
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.tls.rotation import rotation_stages

from tests.unit.plugins.module_utils._core.role.runs import HOSTS, ROLE, Run, member, move

ACTIONS = (
    "downgrade", "enable_downgrade", "promote", "remove", "restart", "start", "take_snapshot", "update_peer_urls",
    "upgrade", "wipe",
)  # fmt: skip


def stages(run):
    return [name for name, is_due in rotation_stages(run.context())._asdict().items() if is_due]


def files(steps):
    return [step["file"] for step in steps]


def test_a_recovery_is_sequenced_without_the_hosts_that_it_could_not_reach():
    run = Run("recover")
    run.plan["restore"] = ["n1"]
    run.of["h3"] = {}
    assert files(moves(run.context()))[0] == "save_survivor"


def test_every_move_has_a_task_file_and_every_file_a_move():
    run = Run("recover")
    run.moves(*(move(action, 1) for action in ACTIONS))
    run.plan.update(bootstrap=["n1"], start=["n1"], restore=["n1"])
    run.certificates["rolling"] = ["n1"]
    run.certificates["hosts"][1]["renews"] = True
    found = moves(run.context())
    # The others have tests of their own.
    assert {
        *files(found + planned_moves(run.context())),
        "fence",
        "reboot",
        "renew_leases",
        "replay_again",
        "update_clients",
    } == {path.stem for path in (ROLE / "tasks" / "moves").iterdir()}
    assert [moves(run.context(host)) for host in HOSTS] == [found] * 3


@pytest.mark.parametrize(("entry_point", "before"), [("restore", []), ("recover", ["save_survivor"])])
def test_a_restore_starts_the_members_before_it_verifies_them(entry_point, before):
    run = Run(entry_point)
    run.plan["restore"] = ["n1", "n2", "n3"]
    assert files(moves(run.context())) == [*before, "restore", "activate_restore", "start", "verify_restore"]


def test_stopped_members_are_started_before_the_rest_is_planned():
    run = Run()
    run.plan.update(start=["n1", "n2"], complete=False)
    assert [step["action"] for step in moves(run.context())] == ["start_existing", "plan_again"]


def test_raft_snapshots_precede_all_upgrades():
    run = Run("upgrade", upgrade_to="3.7.3")
    run.moves(move("take_snapshot", 2), move("upgrade", 1))
    run.plan["snapshots"] = [{"name": "n2", "entry": 8}]
    first, second = moves(run.context())
    assert (first["host"], first["snapshot"]["entry"], second["action"]) == ("h2", 8, "plan_again")


def test_a_member_with_a_later_move_is_awaited_by_that_move():
    run = Run()
    run.moves(move("restart", 1), move("update_peer_urls", 1), move("promote", 3))
    run.plan.update(start=["n2", "n3"], restart=["n1"])
    _start, restart, update, _promote = moves(run.context())
    assert restart["has_new_peer_urls"]
    assert update["is_restarted"]


def test_a_first_start_is_awaited_with_or_without_a_promotion():
    run = Run()
    run.moves(move("start", 2), move("start", 3), move("promote", 3))
    assert [step["label"] for step in moves(run.context())] == ["start n2", "await_voter n2", "start n3", "promote n3"]


def test_an_unstarted_member_matches_no_host():
    run = Run()
    run.moves(move("remove", 4, name=None))
    (step,) = moves(run.context())
    assert (step["id"], step["host"]) == ("a4", "")


@pytest.mark.parametrize(("entry_point", "renewed"), [("main", ["n1"]), ("rotate_certificates", ["n1", "n2"])])
def test_only_connected_members_renew_in_turn(entry_point, renewed):
    run = Run(entry_point)
    run.certificates["rolling"] = ["n1", "n2"]
    run.plan["connected"] = ["n1"]
    assert [step["name"] for step in moves(run.context())] == renewed


def test_check_mode_and_renewals_make_no_planned_move():
    for run, private in ((Run(check_mode=True), {}), (Run(), {"certificates_only": True})):
        run.moves(move("remove", 3))
        assert moves(run.context(**private)) == []


@pytest.mark.parametrize(
    ("options", "stage", "steps"),
    [
        ({"check_mode": True}, "settled", ""),
        ({}, "settled", "renew"),
        ({"certificates": "given"}, "settled", "roll_out"),
        ({"rotate_ca": True}, "settled", "create_ca roll_out switch_ca renew replace_ca"),
        ({"rotate_ca": True, "keep_old_ca": True}, "settled", "create_ca roll_out switch_ca renew"),
        ({"rotate_ca": True}, "new_ca_trusted", "roll_out switch_ca renew replace_ca"),
        ({"rotate_ca": True, "pause_rotation": True}, "settled", "create_ca roll_out"),
        ({"rotate_ca": True, "pause_rotation": True, "keep_old_ca": True}, "new_ca_trusted", "roll_out"),
        ({"rotate_ca": True, "keep_old_ca": True}, "new_ca_trusted", "roll_out switch_ca renew"),
        ({"rotate_ca": True, "pause_rotation": True}, "new_ca_signs", "roll_out"),
        ({"rotate_ca": True, "pause_rotation": True}, "new_ca_takes_over", "replace_ca"),
        ({"rotate_ca": True}, "new_ca_signs", "roll_out replace_ca"),
        ({"rotate_ca": True, "keep_old_ca": True}, "new_ca_signs", "roll_out"),
        ({"rotate_ca": True, "keep_old_ca": True}, "new_ca_takes_over", "replace_ca"),
    ],
)
def test_a_rotation_resumes_at_its_stage(options, stage, steps):
    run = Run("rotate_certificates", **options)
    run.ca["stage"] = stage
    assert stages(run) == steps.split()
    assert set(steps.split()) <= {path.stem for path in (ROLE / "tasks" / "rotation").iterdir()}


@pytest.mark.parametrize(
    ("members", "stops_first"),
    [
        ([member(1), member(2), member(3)], True),
        ([member(1), member(2), member(3), member(4, is_learner=True, healthy=False)], True),
        ([member(1), member(2), member(3), member(4)], False),
        ([member(1, healthy=False), member(2), member(3)], False),
        ([member(3)], False),
        ([member(3), member(4), member(5)], False),
        ([member(1), member(2), member(4), member(3, is_learner=True)], False),
        ([member(1), member(2), member(3, id="another")], False),
        ([], False),
    ],
)
def test_a_member_stops_before_its_removal_if_that_costs_no_fault_tolerance(members, stops_first):
    run = Run("remove", member="n3")
    assert leaving_member(run.context(status={"members": members}))["stops_first"] is stops_first
    run.plan["members"] = members
    run.moves(move("remove", 3))
    assert [one["action"] for one in moves(run.context())] == (["stop", "remove"] if stops_first else ["remove"])


def test_a_reboot_takes_the_place_of_each_restart():
    run = Run("reboot")
    run.moves(move("restart", 2), move("restart", 1))
    assert [(step["file"], step["host"]) for step in moves(run.context())] == [
        ("reboot", "h2"),
        ("reboot", "h1"),
    ]


def test_an_unfinished_rollout_creates_no_further_cas():
    run = Run("rotate_certificates", rotate_ca=True)
    run.certificates["has_arrived"] = False
    assert stages(run) == ["roll_out"]


@pytest.mark.parametrize(("given", "name", "number"), [("n3", "n3", ""), ("0x1F", "", "0x1F"), ("beef", "beef", "")])
def test_remove_selects_by_id_only_with_the_prefix(given, name, number):
    found = leaving_member(Run("remove", member=given).context(status={"members": []}))
    assert (found["name"], found["id"]) == (name, number)


def test_clients_complete_each_stage_before_the_next():
    for stage in ("roll_out", "renew"):
        *_earlier, last = yaml.safe_load((ROLE / "tasks" / "rotation" / f"{stage}.yml").read_text())
        assert last["ansible.builtin.include_tasks"] == "moves/update_clients.yml"
