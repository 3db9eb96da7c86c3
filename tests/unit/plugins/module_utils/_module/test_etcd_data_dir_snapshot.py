# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_data_dir_snapshot, from its options to the snapshot."""

import shutil
from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.verification import read_snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.database_file import raft_index_of
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore import data_dir_snapshot

from tests.support.trees import locked, read_tree, write_tree
from tests.unit.plugins.module_utils._module.host_tasks import (
    BROKEN_ETCD,
    fake_function,
    fake_rehearsals,
    limit_disk_space,
    run_task,
)
from tests.unit.plugins.module_utils._operations.data.test_offline import CONFIGURATION_CHANGE, FIRST, Disk, removal
from tests.unit.plugins.plugin_utils._steps.states import SNAPSHOT

REVISION = 199


def stopped_member(monkeypatch, root):
    """Writes a member's data to `data`, and replaces the etcd that replays its WAL. Returns the list of the replays."""
    disk = Disk(root / "data")
    disk.log.entry(7)
    disk.read()
    return fake_function(monkeypatch, data_dir_snapshot, "apply_log")


@pytest.fixture(autouse=True)
def replays(monkeypatch, tmp_path):
    return stopped_member(monkeypatch, tmp_path)


def run(root, **options):
    return run_task("etcd_data_dir_snapshot", data_dir=root / "data", dest=root / "etcd.db", **options)


def revision_in(root):
    return read_snapshot(str(root / "etcd.db")).revision


@pytest.mark.option("data_dir", "dest", "program", "wait_timeout")
def test_whole_wal_is_replayed_on_a_copy(tmp_path, replays):
    before = read_tree(tmp_path / "data")
    assert run(tmp_path, program="/opt/etcd", wait_timeout=9).changed
    assert [(replay.binary, replay.last_index, replay.seconds) for replay in replays] == [("/opt/etcd", 7, 9)]
    assert (revision_in(tmp_path), read_tree(tmp_path / "data")) == (REVISION, before)


@pytest.mark.option("wal_dir")
def test_separate_wal_is_replayed(tmp_path, replays):
    wal = (tmp_path / "data/member/wal").rename(tmp_path / "wal")
    assert run(tmp_path, wal_dir=wal).changed
    assert [replay.last_index for replay in replays] == [7]


@pytest.mark.option("force")
def test_snapshot_of_the_same_data_is_replaced_only_with_force(tmp_path, monkeypatch, replays):
    run(tmp_path)
    assert "set_aside" not in run(tmp_path, force=True).json
    limit_disk_space(monkeypatch, 0)
    assert [run(tmp_path, check_mode=check_mode).changed for check_mode in (True, False)] == [False, False]
    assert len(replays) == 2


def another_entry(disk):
    disk.log.entry(8)


def another_last_entry(disk):
    disk.log.entry(7, b"other")


def another_database(disk):
    disk.database({3: [FIRST]})


@pytest.mark.parametrize("change", [another_entry, another_last_entry, another_database])
def test_snapshot_of_other_data_is_set_aside(tmp_path, change):
    root = tmp_path / "changing"
    disk = Disk(root / "data")
    disk.log.entry(7)
    disk.read()
    earlier = run(root)["snapshot"]
    change(disk)
    disk.read()
    before = read_tree(root)
    planned = run(root, check_mode=True)
    assert (planned.changed, read_tree(root)) == (True, before)
    assert run(root)["set_aside"] == planned["set_aside"]
    kept = read_snapshot(planned["set_aside"])
    assert (kept.sha256, kept.cluster_id, run(root).changed) == (earlier["sha256"], earlier["cluster_id"], False)


@pytest.mark.parametrize("record", [None, b"damaged", Path(f"{SNAPSHOT}.json").read_bytes()], ids=range(3))
def test_snapshot_of_an_unknown_source_is_set_aside(tmp_path, record):
    write_tree(tmp_path, {"etcd.db": SNAPSHOT.read_bytes(), **({"etcd.db.json": record} if record else {})})
    assert Path(run(tmp_path)["set_aside"]).read_bytes() == SNAPSHOT.read_bytes()
    assert revision_in(tmp_path) == REVISION


def test_existing_snapshot_does_not_stand_for_data_that_cannot_be_read(tmp_path):
    run(tmp_path)
    shutil.rmtree(tmp_path / "data")
    before = read_tree(tmp_path)
    assert (run(tmp_path).refusal, read_tree(tmp_path)) == ("data_damaged", before)


def test_snapshot_after_a_failed_replay_counts_only_while_the_replay_fails(tmp_path, monkeypatch):
    with monkeypatch.context() as patch:
        fake_function(patch, data_dir_snapshot, "apply_log", EtcdError("server_error", "etcd has exited"))
        assert [run(tmp_path, database_only=True).changed for _run in range(2)] == [True, False]
        assert not run(tmp_path).ok
    assert run(tmp_path, database_only=True)["set_aside"]


def test_existing_snapshot_is_rehearsed(tmp_path, monkeypatch):
    fake_rehearsals(monkeypatch, tmp_path)
    run(tmp_path)
    before = read_tree(tmp_path)
    assert run(tmp_path, rehearse_with=BROKEN_ETCD).refusal == "rehearsal_failed"
    assert (run(tmp_path, rehearse_with="/opt/etcd").changed, read_tree(tmp_path)) == (False, before)


@pytest.mark.parametrize("commit", [6, 7])
def test_data_of_a_removed_member_is_saved_with_a_warning(tmp_path, commit):
    disk = Disk(tmp_path / "former/data")
    disk.log.entry(7, removal(FIRST), kind=CONFIGURATION_CHANGE)
    disk.log.state(commit)
    disk.read()
    result = run(tmp_path / "former")
    assert (result.changed, "removed" in result.warnings) == (True, True)
    assert revision_in(tmp_path / "former") == REVISION


def test_v2_keys_are_left_out_only_with_consent(tmp_path):
    disk = Disk(tmp_path / "old/data")
    disk.put_v2_key()
    disk.read()
    assert (run(tmp_path / "old").refusal, (tmp_path / "old/etcd.db").exists()) == ("v2_keys", False)
    assert run(tmp_path / "old", accept="v2_keys").changed


@pytest.mark.parametrize(("accept", "warns"), [(None, True), ("v2_keys", False)])
def test_v2_keys_in_a_missing_wal_are_reported_as_unknown(tmp_path, monkeypatch, accept, warns):
    monkeypatch.setattr(data_dir_snapshot, "may_have_v2_keys", lambda _version: True)
    shutil.rmtree(tmp_path / "data/member/wal")
    assert ("v2" in run(tmp_path, database_only=True, accept=accept).warnings) is warns


@pytest.mark.option("database_only")
def test_only_database_only_allows_a_snapshot_without_the_wal(tmp_path):
    shutil.rmtree(tmp_path / "data/member/wal")
    assert run(tmp_path, force=True).refusal == "data_damaged"
    assert not (tmp_path / "etcd.db").exists()
    assert run(tmp_path, database_only=True).warnings
    assert revision_in(tmp_path) == REVISION


@pytest.mark.parametrize("database_only", [None, True])
def test_only_database_only_allows_a_snapshot_after_a_failed_replay(tmp_path, monkeypatch, database_only):
    fake_function(monkeypatch, data_dir_snapshot, "apply_log", EtcdError("server_error", "etcd has exited"))
    result = run(tmp_path, database_only=database_only)
    assert {result.ok, bool(result.warnings), (tmp_path / "etcd.db").exists()} == {bool(database_only)}


def test_snapshot_ends_with_the_last_entry_of_the_member(tmp_path):
    run(tmp_path)
    assert raft_index_of(str(tmp_path / "etcd.db")) == 7


@pytest.mark.option("accept")
@pytest.mark.parametrize("accept", [None, "later_writes_exist"])
def test_snapshot_may_end_before_an_unusable_database_only_with_consent(tmp_path, monkeypatch, accept):
    read = data_dir_snapshot.read_with_replay

    def with_later_database(*arguments, **keywords):
        return replace(read(*arguments, **keywords), revision=REVISION + 1)

    monkeypatch.setattr(data_dir_snapshot, "read_with_replay", with_later_database)
    result = run(tmp_path, accept=accept)
    assert {result.ok, bool(result.warnings), (tmp_path / "etcd.db").exists()} == {bool(accept)}


def test_snapshot_names_the_cluster_and_its_newest_members(tmp_path):
    snapshot = run(tmp_path)["snapshot"]
    assert (snapshot["cluster_id"], snapshot["member"]) == ("2", "n1")
    assert [member["name"] for member in snapshot["members"]] == ["n1", "n3"]


@pytest.mark.option("rehearse_with")
def test_data_of_a_running_member_is_saved_only_after_a_rehearsal(tmp_path, monkeypatch):
    rehearsals = fake_rehearsals(monkeypatch, tmp_path)
    with locked(tmp_path / "data/member/snap/db"):
        assert run(tmp_path, force=True, database_only=True).refusal == "data_in_use"
        assert run(tmp_path, rehearse_with=BROKEN_ETCD).refusal == "rehearsal_failed"
        assert not (tmp_path / "etcd.db").exists()
        assert run(tmp_path, rehearse_with="/opt/etcd").changed
    assert rehearsals == [(BROKEN_ETCD, REVISION), ("/opt/etcd", REVISION)]


@pytest.mark.option("check_mode")
def test_check_mode_writes_nothing(tmp_path, replays):
    before = read_tree(tmp_path)
    assert run(tmp_path, check_mode=True).changed
    assert (read_tree(tmp_path), replays) == (before, [])
