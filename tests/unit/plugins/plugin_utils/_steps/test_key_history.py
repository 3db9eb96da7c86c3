# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps that save the history of the keys, and that list or restore from the history of a backup."""

import shlex
import shutil
import stat

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.data import key_restore
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup import catalog
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.snapshot_input import append_checksum
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.snapshot_records import snapshot_data
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.verification import read_snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._operations.keys import spool
from ansible_collections.quorum.etcd.plugins.plugin_utils._steps import key_history, protections

from tests.support.age_keys import new_key
from tests.support.checkouts import staged_files
from tests.support.module_results import EMPTY_HISTORY
from tests.support.recorder import Recorder
from tests.support.stored_history import StoredHistory
from tests.unit.plugins.module_utils._core.role.data.test_deletions import DELETION, commands_in
from tests.unit.plugins.module_utils._core.role.data.test_key_restore import outcomes
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, Run
from tests.unit.plugins.plugin_utils._steps.checked import play
from tests.unit.plugins.plugin_utils._steps.host_backups import serving
from tests.unit.plugins.plugin_utils._steps.states import ON_HOST, SHA256, SNAPSHOT
from tests.unit.plugins.plugin_utils._steps.test_protections import backup
from tests.unit.plugins.plugin_utils._steps.test_replay import APPLY, GAP, from_wals, replays
from tests.unit.plugins.plugin_utils._steps.test_restore_keys import selecting

HISTORY = {**EMPTY_HISTORY, "deletions": [DELETION], "first_revision": 9, "last_revision": 20, "begins_at": 1000}


def sending(file=SNAPSHOT):
    """Returns the answer of member_keys.save, which describes the sample snapshot and stages this file."""
    return {"snapshot": snapshot_data(read_snapshot(str(SNAPSHOT))), "staged_file": str(file)}


def save(directory, answer=None, **options):
    """Runs the step once, because each run stores a file."""
    state = Run("restore_keys", backup_dir=str(directory), **options).context()
    assert state.desired["saves_history"]
    answers = {"member_keys save": answer or sending()}
    return Recorder(state._variables, answers, {}, 0, ignore_errors=True).run("key_history.save")


def files_in(directory):
    return sorted(path for path in directory.rglob("*") if path.is_file() and path.name != ".gitignore")


@pytest.mark.parametrize("name", ["restore_from", "restore_until", "restore_revision", "restore_keys"])
def test_any_variable_of_a_restore_prevents_the_snapshot(name):
    assert not Run("restore_keys", **{name: "7"}).context().desired["saves_history"]


def test_the_snapshot_comes_first_and_retention_does_not_count_it(tmp_path, monkeypatch):
    monkeypatch.setattr(key_history, "search_history", lambda _path: HISTORY)
    directory = tmp_path / "backups"
    step = save(directory)
    (saved,) = catalog.all_backups(str(directory / "history"))
    undo, _overwritten = (shlex.split(command) for command in commands_in("\n".join(step.shown)))
    assert step.labels == ["member_keys save", *["member_backups list_backups"] * len(HOSTS)]
    assert (step.result["changed"], step.result["path"]) == (True, saved.path)
    assert undo[-5::2] == [
        f"etcd_cluster_restore_from={saved.path}",
        "etcd_cluster_restore_revision=14",
        "etcd_cluster_restore_keys=/orders/*",
    ]
    assert catalog.all_backups(str(directory)) == []
    assert {stat.S_IMODE(path.stat().st_mode) for path in (directory, *directory.rglob("[!.]*"))} == {0o600, 0o700}
    assert staged_files(directory) == []


def test_a_later_run_lists_the_earlier_snapshot_and_the_backups(tmp_path):
    for path in SNAPSHOT.parent.glob(f"{SNAPSHOT.name}*"):
        shutil.copy(path, tmp_path)
    first = save(tmp_path).result["path"]
    second = save(tmp_path)
    assert {first, str(tmp_path / SNAPSHOT.name)} <= set(second.shown[-1].split())
    assert second.result["path"] not in second.shown[-1].split()


@pytest.mark.parametrize("has_identity", [False, True])
def test_with_recipients_only_an_encrypted_file_remains(tmp_path, has_identity):
    key = new_key(tmp_path / "identity.txt")
    identity = str(key.identity) if has_identity else ""
    step = save(tmp_path / "backups", backup_recipients=[key.recipient], backup_identity=identity)
    assert [path.suffix for path in files_in(tmp_path / "backups")] == [".age", ".json"]
    assert ("etcd_cluster_backup_identity" in "".join(step.shown)) != has_identity
    assert step.result["history"]["last_revision"] == read_snapshot(str(SNAPSHOT)).revision


def with_deletion(value=b"value"):
    """Returns a history whose revision 2 has the key that revision 3 has deleted."""
    history = StoredHistory()
    history.put("/orders/1", value=value)
    history.delete("/orders/1")
    return history


def serving_history(history, path):
    append_checksum(history.save(path))
    return {"snapshot": snapshot_data(read_snapshot(str(path))), "staged_file": str(path)}


@pytest.fixture
def undo(tmp_path):
    """Saves an encrypted history, and verifies the source of its printed command against a later cluster."""
    recipients = [new_key(tmp_path / "identity.txt").recipient]
    saved = save(
        tmp_path / "backups", serving_history(with_deletion(), tmp_path / "1.db"), backup_recipients=recipients
    )
    command, _overwritten = commands_in("\n".join(saved.shown))
    variables = dict(word.removeprefix("etcd_cluster_").split("=") for word in shlex.split(command) if "=" in word)

    def verify(live, **options):
        run = Run("restore_keys", **{**variables, "restore_keys": [variables["restore_keys"]], **options})
        answers = {"member_keys save": serving_history(live, tmp_path / "2.db")}
        return Recorder(run.context()._variables, answers, {}, 0, ignore_errors=True).run("restore_source.verify")

    return verify


@pytest.mark.parametrize("identity", ["", "/kept/elsewhere"])
def test_without_the_identity_the_printed_command_reads_the_cluster(undo, identity):
    live = with_deletion()
    live.put("/later")
    step = undo(live, backup_identity=identity)
    assert (step.outcome, step.result["is_live"], [call.host for call in step.calls]) == ("ok", True, ["h1"])


def compacted():
    history = with_deletion()
    history.compact()
    return history


@pytest.mark.parametrize("live", [compacted(), with_deletion(b"of a cluster with the same ID"), StoredHistory()])
@pytest.mark.parametrize("check_mode", [False, True])
def test_if_the_cluster_lacks_that_history_the_command_includes_the_identity(undo, live, check_mode):
    step = undo(live, check_mode=check_mode)
    (command,) = commands_in(step.shown[-1])
    assert (step.outcome, "--check" in command) == ("identity_unusable", check_mode)
    assert {"etcd_cluster_backup_identity=FILE", "etcd_cluster_restore_revision=2"} <= set(shlex.split(command))


def test_the_cluster_stands_in_only_for_a_revision(undo):
    step = undo(with_deletion(), restore_revision="")
    assert (step.outcome, step.calls) == ("identity_unusable", [])


def test_an_encrypting_cluster_needs_its_recipients(tmp_path, monkeypatch):
    listing = {"backups": [backup()], "file": None, "problem": ""}
    monkeypatch.setattr(protections.catalog, "build_listing", lambda _directory: listing)
    step = save(tmp_path)
    assert (step.outcome, step.calls) == ("recipients_missing", [])


@pytest.mark.parametrize(("directory", "code"), [("", "invalid_variable"), ("/proc/none", "path_unusable")])
def test_an_unusable_directory_is_refused_before_the_snapshot(directory, code):
    step = save(directory)
    assert (step.outcome, step.calls) == (code, [])


def test_a_password_in_the_checksum_does_not_cost_the_history(tmp_path):
    answer = sending()
    answer["snapshot"]["sha256"] = "********" + SHA256[3:]

    assert read_snapshot(save(tmp_path, answer).result["path"]).sha256 == SHA256


def test_a_damaged_transfer_leaves_no_file(tmp_path):
    damaged, directory = tmp_path / "damaged.db", tmp_path / "backups"
    damaged.write_bytes(SNAPSHOT.read_bytes()[:-32] + bytes(32))
    assert (save(directory, sending(damaged)).outcome, files_in(directory)) == ("snapshot_damaged", [])


def test_check_mode_takes_no_snapshot_and_urges_a_real_run(tmp_path):
    state = Run("restore_keys", backup_dir=str(tmp_path / "backups"), check_mode=True).context()
    step = Recorder(state._variables, {}, {}, 0, check_mode=True).run("key_history.save")
    assert (step.result["changed"], step.all("member_keys"), list(tmp_path.iterdir())) == (True, [], [])
    assert ["--check" in note for note in key_restore.planned_notes(state)] == [True]


def test_a_selection_without_a_source_is_told_to_save_the_history(tmp_path):
    step = play("restore_source.verify", Run("restore_keys", restore_keys=["*"], backup_dir=str(tmp_path)).context())
    assert (step.outcome, "quorum.etcd.restore_keys" in step.result["msg"]) == ("invalid_variable", True)


def plan(run, planned=None, history=None, **answers):
    answers = {
        **replays(),
        **serving(),
        "member_keys plan": {"outcomes": outcomes(create=1), **(planned or {})},
        "member_keys search": {"found": history or EMPTY_HISTORY},
        **answers,
    }
    return play("restore_keys.plan", run.context(), **answers)


@pytest.mark.parametrize(
    ("compacted", "revision", "outcome"),
    [(0, "1", "ok"), (2, "1", "invalid_variable"), (2, "2", "ok"), (2, "4", "ok"), (2, "5", "invalid_variable")],
)
def test_the_revision_must_be_in_the_snapshot(compacted, revision, outcome):
    run = selecting("h3", restore_revision=revision)
    run.shared["snapshot"]["snapshot"]["compacted_revision"] = compacted
    step = plan(run)
    assert (step.outcome, bool(step.calls)) == (outcome, outcome == "ok")


@pytest.mark.parametrize("check_mode", [False, True])
def test_a_revision_needs_neither_a_wal_nor_a_replay(check_mode):
    step = plan(selecting("h3", restore_revision="3", check_mode=check_mode), **from_wals(GAP))
    assert (step.outcome, step.all(APPLY), step.all("member_keys search")) == ("ok", [], [])
    assert (step.args("member_keys")["path"], step.args("member_keys")["revision"]) == (ON_HOST, 3)


def test_the_controller_selects_the_keys_of_the_revision(tmp_path):
    history = StoredHistory()
    history.put("/sample/deleted")
    history.delete("/sample/deleted")
    run = selecting(logs={"cluster_id": "c2"}, restore_revision="2")
    run.shared["snapshot"]["file"] = history.save(tmp_path / "db")
    sent = []

    def answer(call):
        with open(call.upload, "rb") as file:
            sent.extend(record.key for record in spool.read_records(file))
        return {}

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(key_history.snapshot_files, "is_plain", lambda _path: True)
        assert plan(run, **{"member_keys plan": answer}).outcome == "ok"
    assert set(sent) == {b"/sample/deleted"}


@pytest.mark.parametrize(
    ("in_history", "in_wal", "expected"),
    [
        (["first"], [], ("ok", 0)),
        (["second"], [], ("would_be_garbage_collected", 0)),
        (["first"], ["second"], ("would_be_garbage_collected", 0)),
        ([], [], ("ok", 1)),
    ],
)
def test_the_collectors_of_the_history_and_of_the_wal_count(in_history, in_wal, expected):
    owned = {"keys": {"count": 1, "names": ["/registry/pods/a/b"]}, "holder": "second", "source_holder": "first"}
    step = plan(
        selecting("h3", restore_revision="3"),
        {"owned": [owned]},
        {**EMPTY_HISTORY, "collectors": in_history},
        member_replay_search={"found": {"collectors": in_wal}},
    )
    assert ((step.outcome, len(step.warnings)), step.args("member_keys search")["revision"]) == (expected, 3)


@pytest.mark.parametrize(("revision", "is_live"), [("", False), ("4", False), ("3", True)])
def test_check_mode_lists_the_deletions_and_writes_in_the_history(revision, is_live):
    writes = [{"index": 12, "action": "put", "user": "", "target": "/sample/a"}]
    run = selecting("h3", check_mode=True, restore_revision=revision)
    run.shared["snapshot"]["is_live"] = is_live
    step = plan(run, history={**HISTORY, "writes": writes, "write_count": 1})
    (command,) = commands_in(step.shown[1])
    assert "etcd_cluster_restore_revision=14" in command.split()
    assert ["12", "put", "-", "/sample/a"] in map(str.split, step.shown[1].splitlines())


def listing(wal, history=HISTORY):
    answers = {**wal, **serving(), "member_keys": {"found": history}}
    return play("restore_keys.list_deletions", selecting("h3", restore_keys=[]).context(), **answers)


@pytest.mark.parametrize(("wal", "warnings"), [(replays(), 0), (from_wals(GAP), 1)])
def test_the_history_of_a_backup_is_listed_with_or_without_a_wal(wal, warnings):
    step = listing(wal)
    (command,) = commands_in(step.shown[-1])
    assert (step.outcome, len(step.warnings)) == ("ok", warnings)
    assert {f"etcd_cluster_restore_from={ON_HOST}", "etcd_cluster_restore_revision=14"} <= set(command.split())


def test_the_list_still_fails_if_the_members_have_another_history():
    assert listing(from_wals({"difference": "another term"})).outcome == "wal_mismatch"


@pytest.mark.parametrize(
    ("first_revision", "until", "last_index", "has_note"),
    [(9, 9, 90, True), (9, 9, 10, False), (9, 50, 90, False), (1, 5, 90, False)],
)
def test_a_series_that_begins_with_the_history_may_have_begun_earlier(first_revision, until, last_index, has_note):
    group = {**DELETION, "until": until, "last_index": last_index}
    step = listing(from_wals(GAP), {**HISTORY, "first_revision": first_revision, "deletions": [group]})
    comments = [line for line in step.shown[-1].splitlines() if line.startswith("    # ") and "Keys" not in line]
    assert (len(comments) > 1) == has_note
