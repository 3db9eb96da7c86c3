# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which files of a backup directory are deleted or replaced."""

import os
import shutil
import time
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.snapshots import Retention
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup import backups
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.recorded_retention import RETENTION_FILE
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.verification import read_snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.exceptions import Refused

from tests.support.trees import read_tree
from tests.unit.plugins.plugin_utils._steps.states import SNAPSHOT

DAY = 86400


def store(directory, age_in_days, cluster_id="c1"):
    """Adds a backup with its record to the directory."""
    taken_at = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - age_in_days * DAY))
    snapshot = read_snapshot(str(shutil.copyfile(SNAPSHOT, directory / "arriving")))
    return backups.store_snapshot(snapshot._replace(taken_at=taken_at, cluster_id=cluster_id), str(directory))


def prune(newest, retention, check_mode=False):
    return backups.remove_outdated(newest.path, newest.cluster_id, newest.revision, retention, check_mode)


def names_of(*snapshots):
    """Returns the names of the snapshots and of their records."""
    return {Path(snapshot.path).name + suffix for snapshot in snapshots for suffix in ("", ".json")}


@pytest.mark.parametrize(
    ("retention", "kept"),
    [
        (Retention(), 3),
        (Retention(keep=3), 3),
        (Retention(keep=2), 2),
        (Retention(days=4), 2),
        (Retention(3, 2), 1),
        (Retention(days=0.5), 1),
    ],
)
def test_oldest_backups_are_deleted_with_their_records(tmp_path, retention, kept):
    stored = [store(tmp_path, age) for age in (1, 3, 5)]
    assert prune(stored[0], retention).removed == [snapshot.path for snapshot in stored[kept:]]
    assert set(os.listdir(tmp_path)) - {RETENTION_FILE} == names_of(*stored[:kept])


def test_check_mode_lists_the_outdated_backups_and_deletes_nothing(tmp_path):
    old = store(tmp_path, 2)
    newest = store(tmp_path, 1)
    before = read_tree(tmp_path)
    assert prune(newest, Retention(keep=1), check_mode=True).removed == [old.path]
    assert read_tree(tmp_path) == before


def test_backups_of_other_clusters_and_files_without_a_record_are_kept(tmp_path):
    other = store(tmp_path, 2, cluster_id="c2")
    shutil.copyfile(SNAPSHOT, tmp_path / "by-hand.db")
    newest = store(tmp_path, 1)
    assert prune(newest, Retention(keep=1)).removed == []
    assert set(os.listdir(tmp_path)) == {"by-hand.db", RETENTION_FILE, *names_of(other, newest)}


def test_file_that_differs_from_its_record_is_kept_with_a_warning(tmp_path):
    old = Path(store(tmp_path, 2).path)
    old.write_bytes(old.read_bytes()[:-4] + b"edit")
    pruned = prune(store(tmp_path, 1), Retention(keep=1))
    assert (pruned.removed, len(pruned.warnings), old.exists()) == ([], 1, True)


def test_file_is_replaced_only_after_a_complete_write(tmp_path):
    def write(content, error=None):
        with backups.staged_replacement(str(tmp_path / "latest.db")) as candidate:
            Path(candidate).write_bytes(content)
            if error:
                raise error

    write(b"complete")
    with pytest.raises(Refused):
        write(b"half", OSError(28, "No space left on device"))
    assert read_tree(tmp_path) == {"latest.db": b"complete"}
