# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The space that a snapshot needs on the disk of a running member."""

import os
from types import SimpleNamespace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.backups import staging_file
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.snapshot import require_snapshot_space
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.exceptions import Refused
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host import member_disks

MIB = 2**20
STAGED = "ansible-tmp-1/etcd-backup.db"


@pytest.fixture
def fits(tmp_path, monkeypatch):
    """Returns whether a snapshot of 100 MiB fits. This process counts as etcd."""
    monkeypatch.setattr(member_disks, "pids_matching", lambda _accepts: [os.getpid()])

    def fits(free, name="backup.db"):
        disk = SimpleNamespace(f_frsize=MIB, f_blocks=1000, f_bavail=free)
        monkeypatch.setattr(os, "statvfs", lambda _path: disk)
        (tmp_path / name).parent.mkdir(exist_ok=True)
        try:
            require_snapshot_space(str(tmp_path / name), 100 * MIB)
        except Refused as refused:
            return refused.refusal.code != "too_little_room"
        return True

    return fits


@pytest.mark.parametrize("file", ["member/snap/db", "wal/0-0.wal"])
def test_the_disk_of_an_open_database_or_wal_has_a_reserve(fits, tmp_path, file):
    (tmp_path / file).parent.mkdir(parents=True)
    with (tmp_path / file).open("w"):
        assert (fits(556), fits(555)) == (True, False)
        assert (fits(356, STAGED), fits(355, STAGED)) == (True, False)


def test_a_fetched_backup_keeps_the_reserve_if_the_controller_has_a_member(fits, tmp_path):
    with (tmp_path / "0-0.wal").open("w"):
        assert not fits(400)
        with pytest.raises(Refused), staging_file(str(tmp_path), 100 * MIB):
            pass
        with staging_file(str(tmp_path), 100 * MIB, keeps_reserve=False):
            pass


def test_a_disk_without_a_member_has_no_reserve(fits):
    assert (fits(100), fits(99)) == (True, False)


@pytest.mark.parametrize(("error", "expected"), [(PermissionError, False), (FileNotFoundError, True)])
def test_a_member_that_cannot_be_inspected_may_use_any_disk_unless_it_has_exited(fits, monkeypatch, error, expected):
    def fail(_pid):
        raise error

    monkeypatch.setattr(member_disks, "open_files", fail)
    assert fits(200) == expected
