# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The puts in later snapshots that a backup and the cluster lack, and the state that has them."""

import math

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.later_puts import checksum
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.patterns import Selection
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.sources import best_state, lost_values
from ansible_collections.quorum.etcd.plugins.module_utils._formats.spill import SpilledPartitions
from ansible_collections.quorum.etcd.plugins.module_utils._operations.keys.sources import read_history, read_leases

from tests.support.kubernetes_objects import built_in
from tests.support.stored_history import StoredHistory

SELECTION = Selection(["/app/*"])


class Cluster(StoredHistory):
    """Its first backup has /app/old. `sources` are the later ones."""

    def __init__(self, directory):
        super().__init__()
        self._file = directory / "db"
        self.put("/app/old", value=b"1")
        self._since = self.revision
        self._saved = self._read()
        self.sources = []

    def _read(self, since=0):
        return read_history(self.save(self._file), SELECTION, "backup", since)

    def back_up(self):
        self.sources.append(self._read(self._since))
        return self.sources[-1]

    def lost(self):
        return lost_values(self.sources, self._saved, self._read(), read_leases(str(self._file)))


def values_in(source):
    """Returns the checksums in the last state of a source."""
    return {key: put.checksum for puts in source.partitions() for key, put in puts.items() if put.deleted == math.inf}


@pytest.fixture
def cluster(tmp_path):
    return Cluster(tmp_path)


def test_changed_and_new_keys_are_lost_although_the_last_backup_lacks_them(cluster):
    cluster.put("/app/old", "/app/new", "/other", value=b"2")
    tuesday = cluster.back_up()
    revision = cluster.revision
    cluster.delete_prefix("/")
    cluster.compact()
    wednesday = cluster.back_up()
    assert best_state(tuesday, cluster.lost()) == (revision, {b"/app/old", b"/app/new"})
    assert (len(cluster.lost()), best_state(wednesday, cluster.lost())[1]) == (2, set())


@pytest.mark.parametrize("values", [[], [b"1"], [b"2", b"1"]], ids=["no put", "same value", "changed back"])
def test_the_value_of_the_backup_is_not_lost(cluster, values):
    for value in values:
        cluster.put("/app/old", value=value)
        cluster.back_up()
    cluster.delete("/app/old")
    cluster.back_up()
    assert cluster.lost() == {}


def test_a_key_that_exists_is_not_lost(cluster):
    cluster.put("/app/old", value=b"2")
    cluster.back_up()
    cluster.put("/app/old", value=b"3")
    assert cluster.lost() == {}


@pytest.mark.parametrize("lease", [7, -7])
@pytest.mark.parametrize("is_alive", [False, True])
def test_a_key_is_lost_only_while_its_lease_exists(cluster, lease, is_alive):
    cluster.put("/app/lock", lease=lease)
    cluster.back_up()
    cluster.delete("/app/lock")
    cluster.leases = {lease} if is_alive else set()
    assert bool(cluster.lost()) == is_alive


def test_the_best_state_of_a_history_precedes_the_deletion_of_the_most_lost_values(cluster):
    cluster.put("/app/job")
    cluster.delete("/app/job")
    cluster.put("/app/a", "/app/b")
    revision = cluster.revision
    cluster.delete("/app/old", "/app/a", "/app/b")
    source = cluster.back_up()
    assert len(cluster.lost()) == 3
    assert best_state(source, cluster.lost()) == (revision, {b"/app/a", b"/app/b"})


def test_a_mark_for_deletion_is_no_put(cluster):
    cluster.put("/app/new", value=built_in("new"))
    revision = cluster.revision
    cluster.put("/app/old", "/app/new", value=built_in("n", is_marked=True))
    cluster.delete_prefix("/app/")
    source = cluster.back_up()
    assert cluster.lost() == {b"/app/new": checksum(built_in("new"), 0)}
    assert best_state(source, cluster.lost()) == (revision, {b"/app/new"})


def test_no_stop_is_compacted(cluster):
    cluster.put("/app/new")
    cluster.delete("/app/new")
    cluster.compact(is_finished=False)
    assert set(cluster.back_up().stops()) == {cluster.revision}


@pytest.mark.parametrize(("range_end", "left"), [(b"/app/c", [b"/app/a", b"/app/c"]), (b"\0", [b"/app/a"])])
def test_increments_begin_with_the_keys_of_their_backup(cluster, range_end, left):
    cluster.put("/app/a", "/app/b", "/app/gone")
    cluster.delete("/app/gone")
    backup = cluster.back_up()
    source = backup.continued(100, 110, SpilledPartitions())
    source.put(101, b"/app/c", b"1", 0)
    source.put(102, b"/other", b"1", 0)
    source.delete(103, b"/other")
    lost = values_in(source)
    source.delete(104, b"/app/b", range_end)
    assert best_state(source, lost) == (103, {b"/app/a", b"/app/b", b"/app/c"})
    assert (sorted(values_in(source)), sorted(values_in(backup))) == (left, [b"/app/a", b"/app/b"])


def test_a_range_deletes_only_the_earlier_puts_of_its_entry(cluster):
    source = cluster.back_up().continued(100, 110, SpilledPartitions())
    source.put(101, b"/app/before", b"1", 0)
    source.delete(101, b"/app/", b"/app0")
    source.put(101, b"/app/after", b"1", 0)
    source.delete(102, b"/app/before")
    deleted = {key: put.deleted for puts in source.partitions() for key, put in puts.items()}
    assert deleted == {b"/app/before": 101, b"/app/after": math.inf}
