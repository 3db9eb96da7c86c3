# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How a point-in-time restore recognizes what the same command has done before."""

from __future__ import annotations

import hashlib
import json
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.origin import Origin
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.install.files import recovery_marker
from ansible_collections.quorum.etcd.plugins.plugin_utils._steps.plan import restored_cluster_id

from tests.support.accepted_codes import all_codes_but
from tests.support.module_results import merged, refused
from tests.support.next_steps import step_of
from tests.unit.plugins.module_utils._core.role.runs import HOSTS
from tests.unit.plugins.plugin_utils._steps.checked import play
from tests.unit.plugins.plugin_utils._steps.host_backups import described
from tests.unit.plugins.plugin_utils._steps.states import SNAPSHOT, with_state
from tests.unit.plugins.plugin_utils._steps.test_replay import APPLY, replaying, replays, wal_calls
from tests.unit.plugins.plugin_utils._steps.test_restore import COPY, STAGED

RESULT = hashlib.sha256(SNAPSHOT.read_bytes()).hexdigest()
RESULT_REVISION = 4
ORIGIN = {"sha256": "backup", "until": "end"}
SAVED = "/var/backups/etcd/result.db"


def restored(evidence="records", origin=ORIGIN, unfinished=False, until="end", **options):
    """Returns a run whose hosts were restored from RESULT. Only h2 has `evidence` of that."""
    run = replaying(until, options={"restore_again": "label", **options}, holder="h1", suffix="-before-restore-1")
    run.shared["snapshot"]["snapshot"]["sha256"] = ORIGIN["sha256"] if until else RESULT
    cluster_id = restored_cluster_id(run.context(snapshot={"snapshot": {"sha256": RESULT}}))
    for host in HOSTS:
        run.host(host)["data_dir"]["cluster_id"] = cluster_id
        run.host(host).update(running=not unfinished, past={"unfinished": unfinished, "files": []})
    earlier(run)["initial_revision"] = 2 * 10**9 + RESULT_REVISION
    with_state(run, "h1", "database", 3 * 10**9, earlier(run)["initial_revision"], cluster_id)
    if evidence:
        earlier(run)[evidence] = [{"cluster_id": cluster_id, "path": SAVED, "sha256": RESULT, "replay": origin}]
        earlier(run)[evidence][0]["last_index"] = 0
    return run


def earlier(run):
    return run.of["h2"]["logs"]["earlier"]


def apply(run, intact=(), damaged=(), replaced=()):
    """The lists have the host and the path of each copy of the result."""

    def answer(call):
        place = (call.host, call.args["path"])
        if place in intact:
            return described()
        if place in replaced:
            return merged(described(), {"snapshot": {"sha256": "other"}})
        return refused("snapshot_damaged" if place in damaged else "path_unusable")

    return play("replay.apply", run.context(), member_backups=answer, **replays())


@pytest.mark.parametrize("evidence", ["records", "saved"])
def test_a_finished_restore_is_recognized_without_any_file(evidence):
    step = apply(restored(evidence))
    assert step.result["on_host"] is None
    assert (step.calls, step.result["snapshot"]["sha256"], step.result["file"]) == ([], RESULT, "")


@pytest.mark.parametrize(
    ("last_index", "accept", "outcome"),
    [(15, [], "ok"), (0, [], "later_writes_exist"), (14, [], "later_writes_exist"), (14, ["later_writes_exist"], "ok")],
)
def test_a_finished_restore_is_not_done_if_its_directory_has_grown(last_index, accept, outcome):
    run = restored(accept=accept)
    earlier(run)["records"][0]["last_index"] = last_index
    with_state(run, "", "increment", 15, restore_from="/download")
    step = apply(run)
    assert step.outcome == outcome
    assert ("etcd_cluster_restore_again=after-" in "".join(step.shown)) == (outcome != "ok")


@pytest.mark.parametrize("until", ["", "end", "15"])
@pytest.mark.parametrize(
    ("writes", "revoking", "is_marked", "is_refused"),
    [(0, 0, False, False), (1, 0, False, True), (2, 2, False, False), (3, 2, False, True), (1, 0, True, False)],
)
def test_a_finished_restore_is_refused_once_its_cluster_has_changed(until, writes, revoking, is_marked, is_refused):
    run = restored(origin={**ORIGIN, "until": until}, until=until, accept=["already_restored"])
    (database,) = [state for state in run.of["h1"]["logs"]["states"] if state["cluster_id"] != "c1"]
    database["revision"] += writes
    database["origin_text"] = Origin(database["cluster_id"], revoking_revisions=revoking).text
    run.observed("h3")["files"][recovery_marker(run.context())] = "checksum" if is_marked else None

    step = apply(run)

    assert (step.outcome == "already_restored", bool(step.result.get("failed"))) == (is_refused, is_refused)
    if is_refused:
        again = f"-e etcd_cluster_restore_again=after-{database['cluster_id']} -e etcd_cluster_forget=etcd"
        assert again in step_of(step.result)


def test_an_interrupted_restore_without_a_target_is_finished_whatever_it_lacks():
    run = with_state(restored(until="", unfinished=True), "", "increment", 15)
    assert apply(run).outcome == "idle"


def test_a_result_that_has_taken_the_place_of_its_backup_is_not_replayed():
    run = restored("saved")
    run.shared["snapshot"]["snapshot"]["sha256"] = RESULT
    assert apply(run).calls == []


@pytest.mark.parametrize("origin", [None, {**ORIGIN, "until": "9"}, {**ORIGIN, "sha256": "other"}])
def test_another_backup_or_target_is_replayed(origin):
    step = apply(restored(origin=origin))
    assert (step.outcome, step.labels) == ("ok", [APPLY])


@pytest.mark.parametrize("evidence", ["records", "saved"])
def test_a_new_label_is_replayed(evidence):
    run = restored(evidence)
    for host in HOSTS:
        run.of[host]["options"]["restore_again"] = "new"
    step = apply(run)
    assert (step.outcome, step.labels) == ("ok", [APPLY])


@pytest.mark.parametrize(
    ("intact", "damaged"), [(("h2", SAVED), []), (("h3", COPY), []), (("h3", COPY), [("h2", SAVED), ("h1", COPY)])]
)
def test_an_interrupted_restore_continues_with_any_intact_copy(intact, damaged):
    run = restored("saved", unfinished=True)
    earlier(run)["saved"].insert(0, {"path": "/other.db", "sha256": "other", "replay": ORIGIN})
    step = apply(run, [intact], damaged)
    assert (wal_calls(step), step.result["snapshot"]["sha256"]) == ([], RESULT)
    assert (step.result["replay"]["host"], step.result["replay"]["origin"]) == (intact[0], ORIGIN)
    assert step.result["on_host"] == {"host": intact[0], "path": intact[1], "is_temporary": False}


def test_an_interrupted_restore_without_a_copy_is_refused():
    step = apply(restored(unfinished=True), damaged=[("h1", COPY)], replaced=[("h2", COPY)])
    assert step.outcome == "snapshot_missing"


@pytest.mark.parametrize(
    ("state", "suffix", "running", "is_resumed"),
    [
        ("staged", "-before-restore-1", False, True),
        ("staged", "-before-restore-1", True, False),
        ("staged", "", False, False),
        ("data", "-before-restore-1", False, False),
    ],
)
def test_a_restore_has_begun_once_old_data_is_renamed(state, suffix, running, is_resumed):
    run = restored(unfinished=True)
    for host in HOSTS:
        run.host(host)["data_dir"]["cluster_id"] = "c1"
    run.host("h1")["running"] = running
    run.host("h2")["data_dir"]["state"] = state
    run.of["h2"]["logs"]["logs"][0]["suffix"] = suffix
    step = apply(run, [("h2", COPY)])
    assert (step.outcome, not wal_calls(step)) == ("ok", is_resumed)


@pytest.mark.parametrize(
    ("keywords", "revision", "outcome"),
    [
        ({}, RESULT_REVISION, "already_restored"),
        ({}, RESULT_REVISION + 1, "ok"),
        ({"accept": ["already_restored"]}, RESULT_REVISION, "ok"),
        ({"accept": all_codes_but("already_restored")}, RESULT_REVISION, "already_restored"),
        ({"unfinished": True}, RESULT_REVISION, "ok"),
    ],
)
def test_without_any_record_the_revision_shows_a_repeated_restore(keywords, revision, outcome):
    run = restored(evidence=None, **keywords)
    earlier(run)["initial_revision"] = 10**9 + revision
    assert apply(run).outcome == outcome


def test_the_result_is_saved_on_one_host_and_recorded_on_each():
    run = replaying(options={"backup_host_dir": "/saved", "backup_dir": ""})
    run.shared["snapshot"]["replay"] = {"host": "h2", "origin": ORIGIN, "last_index": 9, "replaces": ""}
    snapshot = run.shared["snapshot"]["snapshot"]
    record = {
        name: snapshot[name] for name in ("size", "sha256", "revision", "cluster_id", "taken_at", "is_stale", "members")
    }
    saving = play("restore.stage", run.context("h2")).args("member_backups store_replay")
    source = {"path": COPY, "is_temporary": True}
    assert saving == {**source, "directory": "/saved", "record": {**record, "replay": ORIGIN}}

    recording = play("restore.record_revision", run.context("h3", staged_data={**STAGED, "cluster_id": "c2"}))
    file = recording.args("host_files")["files"][1]
    assert file["path"] == "/var/lib/quorum-etcd/etcd.restores/c2.json"
    assert {"path": str(Path(file["path"]).parent)} in recording.args("host_files")["directories"]
    expected = {"format_version": 1, "cluster_id": "c2", "sha256": snapshot["sha256"], "replay": ORIGIN}
    assert json.loads(file["content"]) == {**expected, "last_index": 9}


def test_a_finished_restore_without_a_readable_database_is_not_reported_as_unchanged():
    run = restored()
    run.of["h1"]["logs"]["states"] = []
    assert apply(run).outcome == "already_restored"
