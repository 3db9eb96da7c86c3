# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The space that backups and temporary snapshots leave on the disk of a database."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.limits import reserved_bytes
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup import reserve
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.reserve import Deletable, Space

MIB = 2**20
GIB = 2**30
# Its reserve is 4 GiB.
FULL = Space(free=2 * GIB, disk_size=20 * GIB, database_size=GIB, backups=5 * GIB)


def test_backups_keep_the_reserve_of_the_archive_and_use_their_share_of_it_only_briefly():
    assert reserve.backup_reserve(FULL) == reserved_bytes(GIB, 20 * GIB) == reserve.rotation_reserve(FULL) + GIB


@pytest.mark.parametrize(
    ("free", "increments", "deleted"), [(4, 0, []), (3, 0, ["a"]), (1, 0, ["a", "b", "c"]), (2, 1, ["a"]), (0, 0, None)]
)
def test_no_more_backups_are_deleted_than_needed_and_none_in_vain(free, increments, deleted):
    deletable = [Deletable(path, GIB, increments * GIB) for path in "abc"]
    assert reserve.deletions_for(reserve.backup_reserve, FULL._replace(free=free * GIB), deletable) == deleted


@pytest.mark.parametrize(("stored", "fits"), [(0, True), (8, True), (9, False)])
def test_small_backups_may_use_the_reserve_but_cannot_add_up_to_fill_it(stored, fits):
    space = Space(free=100 * MIB, disk_size=250 * MIB, database_size=MIB, backups=stored * MIB)
    assert (reserve.check_backup("/b", MIB, space) is None) == fits


@pytest.mark.parametrize(("free", "replaced", "fits"), [(5, 0, True), (4, 0, False), (2, 1, True)])
def test_a_backup_needs_the_reserve_unless_it_replaces_one_of_its_size(free, replaced, fits):
    assert (reserve.check_backup("/b", GIB, FULL._replace(free=free * GIB), replaced * GIB) is None) == fits


@pytest.mark.parametrize(
    ("size", "free", "fits"), [(1024, 1280, True), (1024, 1279, False), (1, 11, True), (1, 10, False)]
)
def test_a_temporary_file_leaves_room_for_the_writes_meanwhile(size, free, fits):
    assert (reserve.check_temporary_file("/b", size * MIB, free * MIB) is None) == fits
