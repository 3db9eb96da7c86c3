# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The data directory of a member that joins again, and the files of one that is running."""

from __future__ import annotations

import itertools
import os
import shutil

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.bootstrap_files import WAL_NAME, new_wal
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.data_dir import (
    inspect_data_dir,
    set_aside_directories,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.rejoin import Rejoin
from ansible_collections.quorum.etcd.plugins.module_utils._operations.discovery import open_data

LATER_LOG = f"{1:016x}-{9:016x}.wal"


class Killed(BaseException):
    pass


def with_data(data_dir, wal):
    for path in (data_dir / "member/snap/db", data_dir / "member/snap/1.snap", wal / WAL_NAME, wal / LATER_LOG):
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(new_wal(1, 7))
    return Rejoin(str(data_dir), str(wal))


def files(directory):
    return {str(path.relative_to(directory)) for path in directory.rglob("*") if path.is_file()}


def test_a_fence_counts_as_lost_data(tmp_path):
    data = Rejoin(str(tmp_path / "missing/data"))
    assert data.can_bootstrap
    data.fence()
    assert (data.can_bootstrap, inspect_data_dir(data.data_dir).state) == (False, "incomplete")
    data.join(2, 7)
    assert (data.belongs_to(2, 7), data.belongs_to(2, 8)) == (True, False)


@pytest.mark.parametrize("wal", ["data/member/wal", "disk/wal"])
def test_an_interrupted_join_never_allows_a_bootstrap_and_is_finished_by_the_next(tmp_path, monkeypatch, wal):
    for steps in itertools.count():
        root = tmp_path / str(steps)
        data, calls = with_data(root / "data", root / wal), itertools.count()
        (root / "data/other").touch()

        def dying(function, calls=calls, steps=steps):
            def call(*arguments):
                if next(calls) == steps:
                    raise Killed
                function(*arguments)

            return call

        with monkeypatch.context() as patch:
            for name in ("rename", "unlink"):
                patch.setattr(os, name, dying(getattr(os, name)))
            try:
                data.join(2, 7)
                break
            except Killed:
                assert not data.can_bootstrap
                assert not data.belongs_to(2, 7)
        data.join(2, 7)
        assert files(root) == {"data/other", f"{wal}/{WAL_NAME}"}
    assert (root / wal / WAL_NAME).read_bytes() == new_wal(2, 7)


def test_a_linked_wal_stays_where_it_is_and_earlier_data_is_kept(tmp_path):
    with_data(tmp_path / "d[a]ta", tmp_path / "wal")
    (tmp_path / "d[a]ta/member/wal").symlink_to(tmp_path / "wal")
    kept = [tmp_path / "d[a]ta/member-before-restore-1", tmp_path / "wal-before-restore-1"]
    for directory in (*kept, tmp_path / "d[a]ta/member.new"):
        directory.mkdir()
    Rejoin(str(tmp_path / "d[a]ta")).join(2, 7)
    assert (os.listdir(tmp_path / "wal"), (tmp_path / "d[a]ta/member.new").exists()) == ([WAL_NAME], False)
    assert set_aside_directories(str(tmp_path / "d[a]ta"), "") == list(map(str, kept))


def test_open_files_that_are_deleted_or_replaced(tmp_path, monkeypatch):
    monkeypatch.setattr(open_data, "_SETTLE_SECONDS", 0)
    member = tmp_path / "member"
    with_data(tmp_path, member / "wal")
    database, log = member / "snap/db", member / "wal" / LATER_LOG
    with database.open("rb"), log.open("rb"):
        assert open_data.detached_files(os.getpid(), str(tmp_path), "") == []
        log.unlink()
        assert open_data.detached_files(os.getpid(), str(tmp_path), "") == [str(log)]
        shutil.copytree(member.rename(tmp_path / "moved"), member)
        assert open_data.detached_files(os.getpid(), str(tmp_path), "") == [str(database), str(log)]
        with database.open("rb"):
            assert open_data.detached_files(os.getpid(), str(tmp_path), "") == [str(log)]
