# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restore to `end` reads the WALs again once the members have stopped. The first replay ends with entry 20."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.sequence import moves

from tests.support.next_steps import step_of
from tests.unit.plugins.module_utils._core.role.runs import HOSTS
from tests.unit.plugins.plugin_utils._steps.checked import play
from tests.unit.plugins.plugin_utils._steps.host_backups import serving
from tests.unit.plugins.plugin_utils._steps.states import SHA256, with_logs
from tests.unit.plugins.plugin_utils._steps.test_increments import ARCHIVE
from tests.unit.plugins.plugin_utils._steps.test_replay import GAP, apply, replaying, replays, wal_calls
from tests.unit.plugins.plugin_utils._steps.test_restore import STAGE, STAGED


def stopped(ends, term=3, **fields):
    run = replaying(holder="h1", in_use=True)
    first = apply(run).result
    run.shared["snapshot"] = {**first, "snapshot": {**first["snapshot"], "sha256": "first"}}
    run.shared["snapshot"].update(raft_index=20, term=term)
    return with_logs(run, ends, **fields)


def apply_again(run, **by_host):
    return play("replay.apply_again", run.context(), **replays(**by_host), **serving())


@pytest.mark.parametrize(
    ("until", "fields", "is_read_again"),
    [
        ("end", {"in_use": True}, True),
        ("end", {}, True),
        ("15", {"in_use": True}, False),
        ("end", {"suffix": "-before-restore-1"}, False),
    ],
)
def test_only_the_end_of_a_current_wal_can_move(until, fields, is_read_again):
    run = replaying(until, options={"restore_again": "label"}, **fields)
    assert ("backup" in apply(run).result) is is_read_again


@pytest.mark.parametrize(
    ("ends", "last_term", "term", "last_index"),
    [
        pytest.param((20, 20, 19), 3, 3, None, id="no new entry"),
        pytest.param((20, 23, 22), 3, 3, 23, id="new entries"),
        pytest.param((20, 20, 20), 4, 3, 20, id="overwritten entries"),
        pytest.param((25, 25, 25), 2, 3, None, id="the tail of a deposed leader"),
        pytest.param((20, 20, 20), 3, 0, None, id="an unknown term"),
    ],
)
def test_the_original_backup_is_replayed_again_if_the_wal_has_grown(ends, last_term, term, last_index):
    step = apply_again(stopped(ends, term, last_term=last_term))

    replayed = [(call.args["sha256"], call.args["last_index"]) for call in wal_calls(step)]
    assert replayed == ([(SHA256, last_index)] if last_index else [])
    assert step.result["replay"]["replaces"] == ("first" if last_index else "")


def test_only_a_moving_end_takes_the_tasks_that_read_it_again():
    files = [[move["file"] for move in moves(run.context())] for run in (stopped((20, 20, 20)), replaying("15"))]
    assert [names[1] for names in files] == ["replay_again", "activate_restore"]


def test_without_new_entries_the_staged_data_stays():
    step = play("restore.stage_again", stopped((20, 20, 20)).context(staged_data=STAGED))
    assert (step.calls, step.result["cluster_id"]) == ([], STAGED["cluster_id"])


def test_the_plan_says_whether_the_writes_of_running_members_are_kept():
    notes = [apply(replaying(until, in_use=True)).result["notes"] for until in ("end", "20")]
    assert ["are lost" in text for text in notes] == [False, True]


def test_a_failed_replay_says_how_to_start_the_stopped_members():
    step = apply_again(stopped((23, 23, 23)), **dict.fromkeys(HOSTS, GAP))
    assert (step.outcome, "quorum.etcd.deploy" in step_of(step.result)) == ("wal_incomplete", True)


def test_an_error_without_a_next_step_is_passed_on():
    step = apply_again(stopped((23, 23, 23)), **{host: {"failed": True, "msg": "lost"} for host in HOSTS})
    assert step.result["msg"] == "lost"


def test_a_wal_that_no_longer_continues_the_backup_is_refused():
    run = stopped((23, 23, 23))
    bundle = {"archive": {**ARCHIVE, "gap": "a file is missing", "known_index": 30}, "file": "", "copies": []}
    run.shared["snapshot"]["backup"]["selection"] = {"bundle": bundle, "reason": "", "label": "", "states": []}
    step = apply_again(run)
    assert (step.outcome, wal_calls(step)) == ("wal_incomplete", [])


@pytest.mark.parametrize("was_in_place", [False, True])
@pytest.mark.parametrize("host", ["h1", "h2"])
def test_the_final_result_replaces_the_staged_and_the_saved_one(host, was_in_place):
    run = stopped((23, 20, 20))
    run.shared["snapshot"] = {**apply_again(run).result, "file": __file__}

    step = play("restore.stage_again", run.context(host, staged_data={**STAGED, "was_in_place": was_in_place}))

    assert ("member_service stop" in step.labels, STAGE in step.labels) == (was_in_place, True)
    assert step.args("member_backups remove_replay")["sha256"] == "first"
    assert ("member_backups store_replay" in step.labels) == (host == "h1")
