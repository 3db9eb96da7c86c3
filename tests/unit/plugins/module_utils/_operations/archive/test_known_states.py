# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A backup directory that cannot be listed may have later writes."""

import errno
import os
import shutil

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.later_writes.rule import later_states
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.later_writes.state import BACKUP, KnownState
from ansible_collections.quorum.etcd.plugins.module_utils._operations.archive import bucket_files, known_states
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.snapshot_records import write_record
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.verification import read_snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.exceptions import Refused

from tests.unit.plugins.plugin_utils._steps.states import SNAPSHOT

RESULT = KnownState(BACKUP, "/result", "c1", raft_index=9, time=2e9)


def deny_listing(monkeypatch, directory, number=errno.EACCES):
    """Permissions would not stop root."""
    scandir = os.scandir

    def denying(path="."):
        if str(path) == str(directory):
            raise OSError(number, os.strerror(number), path)
        return scandir(path)

    monkeypatch.setattr(os, "scandir", denying)


@pytest.mark.parametrize(("number", "count"), [(errno.EACCES, 1), (errno.EIO, 1), (errno.ENOENT, 0)])
def test_only_a_missing_directory_is_absent(tmp_path, monkeypatch, number, count):
    deny_listing(monkeypatch, tmp_path, number)
    on_host = known_states.states_on_host(str(tmp_path / "data"), [str(tmp_path)])
    on_controller = known_states.states_on_controller(str(tmp_path))
    assert [len(later_states(RESULT, states)) for states in (on_host, on_controller)] == [count, count]


@pytest.mark.parametrize("name", ["own", "own/below"])
def test_the_directory_of_a_named_backup_counts_but_not_one_beside_it(tmp_path, monkeypatch, name):
    for directory in ("own", "own/below", "beside"):
        (tmp_path / directory).mkdir()
    path = str(shutil.copy(SNAPSHOT, tmp_path / "own"))
    deny_listing(monkeypatch, tmp_path / "beside")
    known_states.require_latest(path, read_snapshot(path), str(tmp_path / "data"))
    deny_listing(monkeypatch, tmp_path / name)
    with pytest.raises(Refused) as raised:
        known_states.require_latest(path, read_snapshot(path), str(tmp_path / "data"))
    assert raised.value.refusal.code == "later_writes_exist"
    assert str(tmp_path / name) in raised.value.refusal.message


def test_a_private_directory_of_another_user_below_a_named_backup_does_not_count(tmp_path, monkeypatch):
    private = tmp_path / "systemd-private"
    private.mkdir()
    path = str(shutil.copy(SNAPSHOT, tmp_path))
    deny_listing(monkeypatch, private)
    monkeypatch.setattr(bucket_files, "_owner", lambda owned: int(owned == str(private)))
    assert bucket_files.BucketFiles().add_around(path).unreadable == {}


def test_the_result_of_a_replay_has_the_cluster_in_its_record(tmp_path):
    path = str(shutil.copy(SNAPSHOT, tmp_path / "replayed.db"))
    snapshot = read_snapshot(path)._replace(cluster_id="c7", taken_at="2026-12-18T02:00:00Z")
    write_record(snapshot, replay={"sha256": "backup", "until": "end"})
    assert [state.cluster_id for state in known_states.states_on_controller(str(tmp_path))] == ["c7"]
