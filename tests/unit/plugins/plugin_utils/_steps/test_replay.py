# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of a point-in-time restore."""

from __future__ import annotations

import re

import pytest

from tests.support.module_results import REPLAYED, STAGING, error, refused
from tests.support.next_steps import step_of
from tests.unit.plugins.module_utils._core.role.data.test_deletions import DELETION
from tests.unit.plugins.module_utils._core.role.runs import HOSTS
from tests.unit.plugins.plugin_utils._steps.checked import play
from tests.unit.plugins.plugin_utils._steps.host_backups import serving
from tests.unit.plugins.plugin_utils._steps.states import (
    ON_HOST,
    SHA256,
    SNAPSHOT,
    restoring,
    with_backup,
    with_logs,
    with_state,
)

WAL_READERS = ("member_replay", "member_replay_search")
APPLY, SEARCH, COMPARE = "member_replay", "member_replay_search search", "member_replay_search compare"
GAP = refused("wal_incomplete")
# A write that the sample snapshot lacks.
OTHER_HISTORY = {"history": {"creation": "another digest"}}
STORED = {"index": 12, "term": 3, "revision": 7, "compacted": 0, "leases": "l", "auth": "a"}


def replaying(until="end", ends=(20, 20, 20), check_mode=False, options=None, holder="", **fields):
    run = restoring(restore_from=ON_HOST, restore_until=until, check_mode=check_mode, **(options or {}))
    with_logs(with_backup(run, holder), ends, **fields)
    for host in HOSTS if not until else ():
        with_state(run, host, "database", 8, cluster_id=fields.get("cluster_id", "c1"))
    return run


def from_wals(answer):
    """Returns this answer for every replay, search and comparison of a WAL."""
    return dict.fromkeys(WAL_READERS, answer)


def replays(**by_host):
    """Returns the answers of these hosts' WALs. In any other WAL, a search finds a deletion."""

    def answer(call):
        return by_host.get(call.host, {"found": {"deletions": [DELETION]}} if call.matches(SEARCH) else {})

    return from_wals(answer)


def wal_calls(step):
    return [call for call in step.calls if call.module in WAL_READERS]


def apply(run, **by_host):
    return play("replay.apply", run.context(), **replays(**by_host), **serving())


@pytest.mark.parametrize(
    ("until", "state", "is_read"), [("", "data", False), ("end", "data", True), ("", "staged", True)]
)
def test_earlier_wals_are_read_only_for_a_replay_or_an_interrupted_restore(until, state, is_read):
    run = replaying(until)
    run.host("h1")["data_dir"]["state"] = state
    assert play("replay.read_logs", run.context()).args("member_logs")["with_earlier"] is is_read


def test_the_replay_describes_its_result_and_hides_the_hash_of_the_root_password():
    root_hash = b"$2a$04$hash".hex()
    step = apply(replaying(), h1={"contents": {"root_hash": root_hash}})
    assert (step.labels, step.result["key_count"] > 0) == ([APPLY], True)
    assert "root_hash" not in str(step.result)
    assert root_hash not in str(step.result)


def test_the_next_wal_is_tried_and_the_result_replaces_the_backup():
    step = apply(replaying("14"), h1=GAP)
    assert [(call.host, call.args["last_index"]) for call in wal_calls(step)] == [("h1", 14), ("h2", 14)]
    result = step.result
    assert (result["file"], result["on_host"]) == ("", {"host": "h2", "path": REPLAYED, "is_temporary": True})
    assert (result["snapshot"]["cluster_id"], result["snapshot"]["path"]) == ("c1", "/backups/monday.db")
    assert (result["replay"]["host"], result["replay"]["origin"]["until"]) == ("h2", "14")


@pytest.mark.parametrize(("until", "labels"), [("", [SEARCH]), ("18", [SEARCH, APPLY])])
def test_check_mode_prints_the_command_that_undoes_a_deletion(until, labels):
    step = apply(replaying(until, check_mode=True))
    assert step.labels == labels
    assert "-e etcd_cluster_restore_until=14" in step.result["notes"]


@pytest.mark.parametrize(
    ("taken_at", "expected"), [("2002-01-01T00:00:00Z", "2002-01-01T00:00:00Z"), (None, "2001-02-03T04:05:06Z")]
)
def test_the_result_has_the_time_of_the_backup(taken_at, expected):
    run = replaying()
    run.shared["snapshot"]["snapshot"]["taken_at"] = taken_at
    snapshot = apply(run).result["snapshot"]
    assert (snapshot["taken_at"], snapshot["is_stale"]) == (expected, taken_at is None)


def test_a_difference_is_refused_without_trying_another_wal():
    step = apply(replaying(), h1=refused("replay_differs"))
    assert (step.outcome, [call.host for call in wal_calls(step)]) == ("replay_differs", ["h1"])


def test_the_accepted_codes_reach_the_replay():
    step = apply(replaying(options={"accept": ["replay_differs"]}))
    assert step.args(APPLY)["accept"] == ["replay_differs"]


@pytest.mark.parametrize(("verified_index", "entries"), [(20, ["20"]), (14, ["14", "15", "20"]), (8, ["9", "20"])])
def test_the_plan_and_the_result_name_the_verified_and_the_unverified_entries(verified_index, entries):
    result = apply(replaying(), h1={"verified_index": verified_index}).result
    verification = result["replay"]["verification"]
    assert (re.findall(r"\d+", verification), verification in " ".join(result["notes"].split())) == (entries, True)


def test_the_replay_is_compared_with_every_member_of_the_same_term():
    run = replaying(ends=(20, 12, 12), checkpoint=STORED)
    run.of["h3"]["logs"]["logs"][0]["last_term"] = 2
    step = apply(run)
    assert step.args(APPLY)["checkpoints"] == {"h1": STORED, "h2": STORED}
    assert not step.all("etcd_cluster_info")


@pytest.mark.parametrize(
    ("status", "expected"),
    [
        ({"raft_applied_index": 25, "revision": 7}, {"index": 20, "term": 0, "leases": "", "auth": ""}),
        ({"raft_applied_index": 25, "revision": 8}, {}),
        ({"raft_applied_index": None, "revision": None}, {}),
    ],
)
def test_the_status_of_a_running_member_covers_the_entries_that_changed_no_key(status, expected):
    run = replaying(in_use=True, checkpoint=STORED)
    info = {"members": [{"id": "a2", **status}]}
    step = play("replay.apply", run.context(), **serving(), etcd_cluster_info=info)
    assert step.args(APPLY)["checkpoints"] == {"h1": STORED, "h2": {**STORED, **expected}, "h3": STORED}


def test_a_damaged_result_is_replayed_on_another_host_or_refused():
    damaged = refused("snapshot_damaged")
    assert apply(replaying(), h1=damaged).result["on_host"]["host"] == "h2"
    assert apply(replaying(), **dict.fromkeys(HOSTS, damaged)).outcome == "snapshot_damaged"


@pytest.mark.parametrize(
    ("answer", "outcome"),
    [
        ({"gap": "a segment is missing", "found": None}, "wal_incomplete"),
        ({"difference": "another term", "found": None}, "wal_mismatch"),
        (OTHER_HISTORY, "wal_mismatch"),
        ({**OTHER_HISTORY, "gap": "a segment is missing", "found": None}, "wal_mismatch"),
    ],
)
def test_a_search_refuses_what_a_replay_would(answer, outcome):
    step = apply(replaying(check_mode=True), **dict.fromkeys(HOSTS, answer))
    assert (step.outcome, step.labels) == (outcome, [SEARCH] * 3)


@pytest.mark.parametrize(
    ("until", "fields", "host"),
    [
        ("", {"in_use": True}, "h3"),
        ("", {"in_use": False}, "h1"),
        ("", {"in_use": True, "last_term": 2}, "h1"),
        ("18", {}, "h3"),
        ("end", {"in_use": True}, "h1"),
    ],
)
def test_the_host_of_the_backup_comes_first_unless_its_wal_lacks_entries(until, fields, host):
    run = replaying(until, (20, 20, 18), check_mode=True, holder="h3")
    run.of["h3"]["logs"]["logs"][0].update(fields)
    assert {call.host for call in wal_calls(apply(run))} == {host}


def test_the_backup_of_a_host_is_fetched_once_for_the_other_wals():
    step = apply(replaying(holder="h2"), h2=GAP, h1=GAP)
    (fetched,) = [staging.fetched for staging in step.stagings if staging.fetched]
    sources = [(call.host, call.args.get("path"), call.upload) for call in wal_calls(step)]
    assert (step.outcome, sources) == ("ok", [("h2", ON_HOST, ""), ("h1", None, fetched), ("h3", None, fetched)])


def test_a_host_without_a_binary_is_passed_over():
    run = replaying()
    run.observed("h1")["version"] = None
    assert [call.host for call in wal_calls(apply(run))] == ["h2"]


def test_the_backup_is_not_the_end_of_wals_that_cannot_be_read():
    step = apply(replaying(ends=(0, 0, 0), last_term=0))
    assert (step.outcome, wal_calls(step)) == ("wal_incomplete", [])


def test_a_wal_that_ends_earlier_is_offered_but_not_used():
    step = apply(replaying(ends=(20, 20, 12)), h1=GAP, h2=refused("wal_mismatch"))
    assert (step.outcome, len(step.calls)) == ("wal_incomplete", 2)
    assert "-e etcd_cluster_restore_until=12" in step_of(step.result)


@pytest.mark.parametrize(("until", "outcome"), [("end", "server_error"), ("", "ok")])
def test_an_error_is_not_reported_as_a_gap(until, outcome):
    step = apply(replaying(until, check_mode=not until), h1=GAP, h2=error("server_error"), h3=GAP)
    text = step.result["msg" if until else "notes"]
    assert (step.outcome, "server_error" in text, "wal_incomplete" in text) == (outcome, True, False)


@pytest.mark.parametrize(("until", "outcome"), [("end", "wal_mismatch"), ("", "idle")])
def test_the_wal_of_another_cluster_is_not_read(until, outcome):
    step = apply(replaying(until, cluster_id="c2"))
    assert (step.outcome, step.calls, "snapshot" in step.result) == (outcome, [], not until)


@pytest.mark.parametrize(
    ("end", "failures", "words"), [(20, {}, "9 to 20"), (8, {}, "/orders/*"), (20, dict.fromkeys(HOSTS, GAP), "cannot")]
)
def test_without_a_target_the_plan_only_says_what_a_replay_could_keep(end, failures, words):
    step = apply(replaying("", [end] * 3, check_mode=True), **failures)
    assert (step.result["file"], step.result["replay"], words in step.result["notes"]) == (str(SNAPSHOT), None, True)
    assert set(step.labels) == {SEARCH}


@pytest.mark.parametrize(("check_mode", "outcome"), [(True, "ok"), (False, "binary_unavailable")])
def test_only_check_mode_can_do_without_a_binary(check_mode, outcome):
    run = replaying(check_mode=check_mode)
    for host in HOSTS:
        run.observed(host)["version"] = None
    assert apply(run).outcome == outcome


@pytest.mark.parametrize(
    ("fields", "words"), [({"in_use": True}, "running"), ({"commit": 18}, "entry 20."), ({}, "entry 20.")]
)
def test_the_plan_says_what_end_can_lose(fields, words):
    step = apply(replaying(**fields))
    assert words in " ".join(step.result["notes"].split())


def test_the_logs_and_the_earlier_restores_are_read_from_the_paths_of_the_member():
    options = {"data_dir": "/data", "wal_dir": "/logs", "backup_host_dir": "/saved", "service": "events"}
    step = play("replay.read_logs", replaying(options=options).context())
    assert step.args("member_logs") == {
        "data_dir": "/data",
        "wal_dir": "/logs/wal",
        "backup_dirs": ["/saved"],
        "with_earlier": True,
        "restores": {
            "backup_dir": "/saved",
            "records_dir": "/var/lib/quorum-etcd/events.restores",
            "revision_file": "/var/lib/quorum-etcd/events.revision",
        },
    }


def test_the_chosen_wal_is_replayed_with_the_paths_and_the_binary_of_its_host():
    run = replaying("14", ends=(12, 20, 12), options={"restore_again": "label"}, suffix="-before-restore-1")
    options = run.of["h2"]["options"]
    options["data_dir"] = "/data2"
    options["desired"].update(custom_wal_dir="/logs2/wal", binary="/opt2/etcd")
    step = apply(run)
    (call,) = step.calls
    assert (call.label, call.host, call.upload) == (APPLY, "h2", str(SNAPSHOT))
    assert call.args == {
        "log": {
            "data_dir": "/data2",
            "wal_dir": "/logs2/wal",
            "suffix": "-before-restore-1",
            "uses_wal": True,
            "archived": None,
        },
        "staging": STAGING,
        "last_index": 14,
        "sha256": SHA256,
        "program": "/opt2/etcd",
        "only_keys": False,
        "harmless_size": 3 * 2**29,
        "checkpoints": {},
        "accept": [],
    }
