# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of a restore with increments. The backup ends with entry 8, and the archive with entry 15."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.origin import Origin
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.data.later_states import (
    backup_state,
    successor_states,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.times import utc_text

from tests.support.module_results import ARCHIVE, BUNDLE, STAGING
from tests.support.next_steps import step_of
from tests.unit.plugins.module_utils._core.role.data.test_deletions import DELETION
from tests.unit.plugins.module_utils._core.role.data.test_key_restore import outcomes
from tests.unit.plugins.module_utils._core.role.runs import HOSTS
from tests.unit.plugins.plugin_utils._steps.checked import play
from tests.unit.plugins.plugin_utils._steps.host_backups import serving
from tests.unit.plugins.plugin_utils._steps.states import with_logs, with_state
from tests.unit.plugins.plugin_utils._steps.test_replay import APPLY, COMPARE, GAP, SEARCH, replaying
from tests.unit.plugins.plugin_utils._steps.test_restore_keys import selecting

WITH_GAP = {"gap": "a file is missing", "known_index": 18}
EMPTY = {"count": 0, "last_index": 8, "begins_at": 0, "ends_at": 0}
MOMENT = {"index": 12, "next_index": 15, "uncertain_since": 1490}
TIME = utc_text(1500)


def without_data(run):
    for host in HOSTS:
        run.of[host]["logs"]["logs"] = []
    return run


@pytest.fixture
def step_with(tmp_path):
    """Runs a step with these fields in the archive. The other keywords are the answers to the calls that read a WAL."""
    file = tmp_path / "bundle"
    file.touch()

    def run_step(run, fields=None, name="replay.apply", applied=None, searched=None, compared=None):
        archive = {**ARCHIVE, **(fields or {})}
        source = run.shared["snapshot"]
        if source["host"]:
            with_state(run, source["host"], "increment", archive["last_index"])
        else:
            bundle = {"archive": archive, "file": str(file), "copies": []}
            source["selection"] = {"bundle": bundle, "reason": "", "is_directory": False, "label": "", "states": []}
        run.shared["snapshot"]["snapshot"]["taken_at"] = utc_text(1000)
        answers = {APPLY: applied or {}, SEARCH: searched or {}, COMPARE: compared or {}, **serving()}
        planned = {"outcomes": outcomes(create=3)}
        return play(name, run.context(), increments={"archive": archive}, member_keys=planned, **answers)

    return run_step


def applied(step):
    args = step.args(APPLY)
    return args["last_index"], args["log"]["uses_wal"]


@pytest.mark.parametrize(
    ("until", "fields", "expected"),
    [("end", {}, 15), ("10", {}, 10), (TIME, {"moment": MOMENT}, 12), ("15", WITH_GAP, 15), ("end", EMPTY, 8)],
)
def test_increments_need_no_surviving_data(step_with, until, fields, expected):
    assert applied(step_with(without_data(replaying(until)), fields)) == (expected, False)


@pytest.mark.parametrize(
    ("until", "end", "fields", "expected"),
    [
        ("end", 20, {}, (20, True)),
        ("15", 20, {}, (15, False)),
        ("end", 12, {}, (15, False)),
        ("end", 20, WITH_GAP, (20, True)),
    ],
)
def test_wal_continues_the_archive_if_it_has_more(step_with, until, end, fields, expected):
    step = step_with(replaying(until, [end] * 3), fields)

    assert applied(step) == expected
    assert step.args(APPLY)["log"]["archived"] == {"path": BUNDLE, "last_index": 15, "last_digest": "d15"}


@pytest.mark.parametrize(("end", "expected"), [(20, (20, True)), (12, (15, False))])
def test_deletions_are_searched_in_the_archive_and_in_a_wal_that_has_more(step_with, end, expected):
    args = step_with(replaying("", [end] * 3, check_mode=True)).args(SEARCH)

    assert (args["last_index"], args["log"]["uses_wal"]) == expected
    assert args["log"]["archived"] == {"path": BUNDLE, "last_index": 15, "last_digest": "d15"}


@pytest.mark.parametrize(
    ("until", "end", "reachable"), [("end", 9, 15), ("16", 9, 15), ("end", 17, 17), (utc_text(3000), 9, 15)]
)
def test_gap_is_refused_with_the_last_reachable_entry(step_with, until, end, reachable):
    step = step_with(replaying(until, [end] * 3), WITH_GAP)

    assert (step.outcome, step.calls) == ("wal_incomplete", [])
    assert f"-e etcd_cluster_restore_until={reachable}" in step_of(step.result)


def test_later_database_without_a_wal_is_kept_by_a_recovery(step_with):
    run = with_state(without_data(replaying()), "h1", "database", 40, revision=30)

    step = step_with(run, WITH_GAP)

    assert (step.outcome, "quorum.etcd.recover" in step_of(step.result)) == ("wal_incomplete", True)


def test_undecided_fork_is_refused_without_an_entry_to_restore(step_with):
    step = step_with(without_data(replaying()), {**WITH_GAP, "is_ambiguous": True})

    assert (step.outcome, step.calls) == ("wal_incomplete", [])
    assert "restore_until" not in step_of(step.result)


@pytest.mark.parametrize(
    ("until", "accept", "outcome"),
    [("end", [], "later_writes_exist"), ("end", ["later_writes_exist"], "ok"), ("15", [], "ok")],
)
def test_abandoned_history_is_lost_only_by_choice(step_with, until, accept, outcome):
    step = step_with(without_data(replaying(until, options={"accept": accept})), {"fork": "monday.increment"})

    assert (step.outcome, "monday.increment" in str(step.result)) == (outcome, True)


def test_end_of_the_archive_is_offered_if_no_wal_continues_it(step_with):
    step = step_with(replaying(), applied=GAP)

    assert step.outcome == "wal_incomplete"
    assert "-e etcd_cluster_restore_until=15" in step_of(step.result)


@pytest.mark.parametrize(("until", "outcome"), [("end", "wal_mismatch"), ("16", "wal_mismatch"), ("15", "ok")])
def test_wal_that_a_restore_has_set_aside_is_not_left_out_silently(step_with, until, outcome):
    assert step_with(replaying(until, suffix="-before-restore-1")).outcome == outcome


@pytest.mark.parametrize("until", ["end", TIME])
def test_increments_of_another_cluster_are_no_archive(step_with, until):
    assert step_with(without_data(replaying(until)), {**EMPTY, "is_related": False}).outcome == "wal_incomplete"


@pytest.mark.parametrize("has_stepped", [False, True])
@pytest.mark.parametrize(("uncertain_since", "is_shown"), [(1490, True), (1510, False)])
def test_plan_has_the_entry_its_uncertainty_and_the_times_of_deletions(
    step_with, uncertain_since, is_shown, has_stepped
):
    fields = {"moment": {**MOMENT, "uncertain_since": uncertain_since}, "clock_stepped_back": has_stepped}
    found = {"found": {"deletions": [DELETION], "times": {"15": "PERIOD"}}}

    notes = step_with(replaying(TIME, check_mode=True), fields, searched=found).result["notes"]

    assert {"12", "PERIOD."} <= set(notes.split())
    assert ("10 s" in notes, "clock" in notes) == (is_shown, has_stepped)


def test_increments_on_a_host_are_not_transferred_for_its_own_replay(step_with):
    step = step_with(replaying(holder="h2", check_mode=True))

    assert step.labels == ["increments", SEARCH, APPLY]
    assert {call.host for call in step.calls} == {"h2"}
    assert not step.args("increments")["stops_at_target"]


def test_increments_stay_on_each_host_that_has_got_them(step_with):
    step = step_with(replaying(ends=(20, 9, 9), holder="h2"))

    kept = [staging.host for staging in step.stagings if staging.is_kept and staging.path == BUNDLE]
    assert (step.args("increments")["staging"], kept) == (STAGING, ["h2", "h1"])


def test_a_host_without_increments_of_the_cluster_keeps_no_file():
    run = with_state(replaying(holder="h2"), "h2", "increment", 15)

    step = play("replay.apply", run.context(), increments={"archive": None})

    assert (step.args(APPLY)["log"]["archived"], step.stagings[0].is_kept) == (None, False)


def test_increments_go_to_the_host_with_the_longest_wal(step_with):
    step = step_with(replaying(ends=(20, 9, 9), holder="h2"))

    (received,) = step.all("transfers verify_copy")
    (fetched,) = [call for call in step.all("transfers stage_for_fetch") if call.args["path"] == BUNDLE]
    assert (fetched.host, received.host) == ("h2", "h1")
    assert received.args["sha256"] == ARCHIVE["sha256"]
    assert received.upload == next(staging.fetched for staging in step.stagings if staging.fetched)


@pytest.mark.parametrize(("end", "outcome"), [(12, "later_writes_exist"), (20, "ok")])
def test_increments_beside_an_encrypted_backup_on_a_host_are_only_evidence(step_with, end, outcome):
    run = replaying(ends=[end] * 3)
    run.shared["snapshot"]["host"] = "h2"

    step = step_with(run)

    assert (step.outcome, step.all("increments")) == (outcome, [])


@pytest.mark.parametrize(("version", "outcome"), [("3.6.16", "ok"), (None, "binary_unavailable")])
def test_replay_on_new_hosts_waits_once_for_the_binary(step_with, version, outcome):
    run = without_data(replaying())
    for host in HOSTS:
        run.observed(host)["version"] = None
    first = step_with(run)
    assert first.calls == []

    run.shared["snapshot"] = first.result
    run.observed("h1")["version"] = version
    second = step_with(run)

    assert (second.outcome, "bundle" in second.result) == (outcome, False)


@pytest.mark.parametrize(
    ("logs", "difference", "expected"), [({}, "", False), ({}, "other writes", True), ({"cluster_id": "c2"}, "", False)]
)
def test_key_restore_from_increments_still_compares_the_histories(step_with, logs, difference, expected):
    run = selecting(logs=logs, restore_until="14")

    step = step_with(run, name="restore_keys.plan", compared={"difference": difference})

    assert applied(step) == (14, False)
    assert step.args("member_keys")["source"]["has_other_history"] is expected


@pytest.mark.parametrize(("replayed", "outcome"), [(6, "ok"), (5, "later_writes_exist")])
def test_only_the_replay_shows_whether_it_has_the_users_of_a_later_backup(step_with, replayed, outcome):
    run = without_data(replaying())
    with_state(run, "", "backup", 18, 4, auth_revision=6, restore_from="/later")
    step = step_with(run, {"revision": 4}, applied={"contents": {"auth_revision": replayed}})
    assert (step.outcome, APPLY in step.labels) == (outcome, True)


@pytest.mark.parametrize(("auth_revision", "outcome"), [(5, "ok"), (6, "later_writes_exist")])
def test_without_a_replay_only_the_users_of_the_backup_are_known(step_with, auth_revision, outcome):
    run = without_data(replaying(check_mode=True))
    run.shared["snapshot"]["auth_revision"] = 5
    for host in HOSTS:
        run.observed(host)["version"] = None
    with_state(run, "", "backup", 18, 4, auth_revision=auth_revision)
    assert step_with(run, {"revision": 4}).outcome == outcome


def test_the_refused_source_is_not_offered_again(step_with):
    run = without_data(replaying())
    with_state(run, "", "backup", 30, restore_from=run.of["h1"]["options"]["restore_from"])
    step = step_with(run, WITH_GAP)
    assert (step.outcome, "restore_from=" in step_of(step.result)) == ("wal_incomplete", False)


def test_a_gap_in_a_replaced_cluster_leads_to_its_successor_first(step_with):
    run = with_logs(replaying(), (10**9 + 9,) * 3, cluster_id="c2", member_id="b1", voters=["b1"])
    origin = Origin("c2", "etcd", "c1", {"c1": 30}).text
    with_state(run, "h1", "database", 10**9 + 9, 10**9 + 5, "c2", origin_text=origin)
    with_state(run, "", "backup", 10**9, 10**9, "c2", origin_text=origin, restore_from="/successor")
    advice = step_of(step_with(run, WITH_GAP).result)
    assert advice.index("restore_from=/successor") < advice.index("restore_until=15")


def test_the_consent_for_a_fork_is_not_asked_without_the_later_backup_that_it_would_cover(step_with):
    run = with_state(without_data(replaying()), "", "backup", 30, 30, restore_from="/later")
    step = step_with(run, {"fork": "two histories"})
    assert (step.outcome, "two histories" in step.result["msg"]) == ("later_writes_exist", True)
    assert "restore_from=/later" in step_of(step.result)


def test_the_consent_for_a_fork_is_not_asked_without_the_later_users_that_it_would_cover(step_with):
    run = with_state(without_data(replaying()), "", "backup", 18, 4, auth_revision=6, restore_from="/later")
    step = step_with(run, {"revision": 4, "fork": "two histories"})
    assert (step.outcome, "restore_from=/later" in step_of(step.result)) == ("later_writes_exist", True)


def test_another_tools_snapshot_leads_to_the_successor_that_has_recorded_its_cluster():
    run = with_logs(replaying(), (10**9 + 9,) * 3, cluster_id="c2", member_id="b1", voters=["b1"])
    snapshot = run.shared["snapshot"]["snapshot"]
    snapshot["cluster_id"] = None
    with_state(run, "", "backup", 8, 1, "c1", member_ids=[member["id"] for member in snapshot["members"]])
    origin = Origin("c2", "etcd", "c1", {"c1": 30}).text
    with_state(run, "", "backup", 10**9, 10**9, "c2", member_ids=["b1"], origin_text=origin, path="/successor")
    context = run.context()
    assert "/successor" in [state.path for state in successor_states(context, backup_state(context))]
