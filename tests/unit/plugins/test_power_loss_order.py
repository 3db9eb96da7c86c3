# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A power loss in the middle of a task leaves nothing that depends on a write that it has lost."""

import contextlib

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._functions.host_cleanup import clean_up
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore import restore, writer

from tests.integration.modules.driver import call_function
from tests.support.disks import StrictDisk, entries_below
from tests.support.trees import write_tree
from tests.unit.plugins.module_utils._operations.restore.test_replacement import SEPARATE_WAL, over_old_data
from tests.unit.plugins.test_power_loss import staged_change


@pytest.fixture
def disk(tmp_path, monkeypatch):
    with contextlib.closing(StrictDisk(tmp_path, monkeypatch)) as made:
        yield made


def surviving_when(strict, has_happened):
    """Returns what was durable at the first moment at which the condition held for the live entries."""
    return next(surviving for live, surviving in strict.moments if has_happened(live))


def test_previous_file_is_durable_before_the_record_relies_on_it(disk):
    change = staged_change(disk.root)
    disk.settle()
    change.activate()
    assert "units/.kv.service.previous" in surviving_when(disk, lambda live: "etc/change.json.new" in live)


def test_database_is_durable_before_the_wal_marks_a_restore_as_staged(disk, monkeypatch):
    monkeypatch.setattr(writer, "WAL_SEGMENT_BYTES", 4096)
    restore.stage(over_old_data(disk.root, SEPARATE_WAL))
    surviving = surviving_when(disk, lambda live: f"disk/wal.new/{writer.WAL_NAME}" in live)
    assert surviving["data/member.new/snap/db"] == entries_below(disk.root)["data/member.new/snap/db"]


def test_earlier_staged_wal_is_gone_before_its_database(disk, monkeypatch):
    monkeypatch.setattr(writer, "WAL_SEGMENT_BYTES", 4096)
    write_tree(disk.root, {"disk/wal.new/earlier.wal": b"", "data/member.new/earlier": b""})
    request = over_old_data(disk.root, SEPARATE_WAL)
    disk.settle()
    restore.stage(request)
    assert "disk/wal.new/earlier.wal" not in surviving_when(disk, lambda live: "data/member.new/earlier" not in live)


def test_paths_are_deleted_in_their_order(disk):
    for name in ("data", "units"):
        (disk.root / name / "file").mkdir(parents=True)
    disk.settle()
    call_function(clean_up, paths=[disk.root / "data/file", disk.root / "units/file"])
    assert "data/file" not in surviving_when(disk, lambda live: "units/file" not in live)
