# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The puts in later snapshots that a backup and the cluster lack, and the state that has them."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.later_puts import (
    Present,
    best_state,
    missing_keys,
    released_keys,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.patterns import Selection
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.sources import Extent, Source
from ansible_collections.quorum.etcd.plugins.module_utils._core.keys.writes import Write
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

    def missing(self):
        present = Present(self._read(), read_leases(str(self._file)).__contains__)
        return dict(missing_keys(self._saved, self.sources, present))

    def lost(self):
        return {key for key, missing in self.missing().items() if missing.is_lost}

    def best(self, *sources):
        """Returns the position of the best state in these sources, and the missing keys that it has."""
        return best_state(sources, self.missing())[1:]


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
    assert cluster.best(wednesday, tuesday) == (revision, {b"/app/old", b"/app/new"})
    assert (len(cluster.lost()), cluster.best(wednesday)[1]) == (2, set())


@pytest.mark.parametrize("values", [[], [b"1"], [b"2", b"1"]], ids=["no put", "same value", "changed back"])
def test_the_value_of_the_backup_is_not_lost(cluster, values):
    for value in values:
        cluster.put("/app/old", value=value)
        cluster.back_up()
    cluster.delete("/app/old")
    cluster.back_up()
    assert cluster.lost() == set()


def test_a_key_that_exists_is_not_lost(cluster):
    cluster.put("/app/old", value=b"2")
    cluster.back_up()
    cluster.put("/app/old", value=b"3")
    assert cluster.lost() == set()


@pytest.mark.parametrize("lease", [7, -7])
@pytest.mark.parametrize("is_alive", [False, True])
def test_a_key_is_lost_only_while_its_lease_exists(cluster, lease, is_alive):
    cluster.put("/app/lock", lease=lease)
    cluster.back_up()
    cluster.delete_prefix("/app/")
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
    assert cluster.best(source) == (revision, {b"/app/old", b"/app/a", b"/app/b"})


def test_a_mark_for_deletion_is_no_put(cluster):
    cluster.put("/app/new", value=built_in("new"))
    revision = cluster.revision
    cluster.put("/app/old", "/app/new", value=built_in("n", is_marked=True))
    cluster.delete_prefix("/app/")
    source = cluster.back_up()
    assert cluster.lost() == {b"/app/new"}
    assert cluster.best(source) == (revision, {b"/app/old", b"/app/new"})


def test_no_stop_is_compacted(cluster):
    cluster.put("/app/new")
    cluster.delete("/app/new")
    cluster.compact(is_finished=False)
    assert cluster.best(cluster.back_up())[0] == cluster.revision


def test_increments_begin_with_the_keys_of_their_backup(cluster):
    cluster.put("/app/a", "/app/gone")
    cluster.delete("/app/gone")
    source = Source(SELECTION, Extent("backup", "restore_until", 100, 0), SpilledPartitions(), cluster.back_up())
    cluster.sources.append(source)
    source.add(Write(101, "", b"/app/b", is_put=True, checksum=1))
    source.add(Write(104, "", b"/app/", b"/app0"))
    cluster.delete_prefix("/app/")
    assert cluster.best(source) == (103, {b"/app/old", b"/app/a", b"/app/b"})


def test_in_a_history_only_a_revision_with_one_deletion_releases_a_lock(cluster):
    cluster.put("/app/held", "/app/released", lease=7)
    cluster.delete("/app/released")
    cluster.delete_prefix("/app/")
    assert list(released_keys([cluster.back_up()], {b"/app/held", b"/app/released"})) == [b"/app/released"]


def test_an_older_history_shows_neither_a_release_nor_a_lost_put(cluster, tmp_path):
    cluster.put("/app/lock", lease=7)
    cluster.put("/app/job")
    cluster.delete("/app/lock", "/app/job")
    older = read_history(cluster.save(tmp_path / "older"), SELECTION, since=cluster.revision + 1)
    cluster.put("/app/lock", lease=7)
    backup = read_history(cluster.save(tmp_path / "backup"), SELECTION)
    assert list(released_keys([backup, older], {b"/app/lock"})) == []
    assert dict(missing_keys(backup, [older], Present(backup, bool))) == {}
