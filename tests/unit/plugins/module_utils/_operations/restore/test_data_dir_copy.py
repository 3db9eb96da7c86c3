# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A data directory copy never shares mutable files with the original, on the same disk or across disks."""

from __future__ import annotations

import errno
import os
import shutil
import typing as t
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore import data_dir_snapshot
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore.data_dir_copy import (
    LogEnd,
    copy_data_dir,
    max_copy_size,
)

SNAP, WAL = "member/snap", "member/wal"
SHARED = {f"{SNAP}/0000000000000002-0000000000000009.snap", f"{WAL}/0.wal"}
WRITTEN = {f"{SNAP}/db", f"{SNAP}/0000000000000009.snap.db"}
LAST = f"{WAL}/1.wal"
END = LogEnd(4, b"more")


@pytest.fixture
def data_dir(tmp_path):
    for name in (*SHARED, *WRITTEN, LAST):
        path = tmp_path / "data" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(f"of {name}".encode())
    (tmp_path / "data" / WAL / "0.tmp").write_bytes(bytes(100))
    return tmp_path / "data"


def files(directory: Path) -> dict[str, bytes]:
    return {str(path.relative_to(directory)): path.read_bytes() for path in directory.rglob("*") if path.is_file()}


def refuse(*_arguments: object) -> None:
    raise OSError(errno.EXDEV, os.strerror(errno.EXDEV))


@pytest.mark.parametrize("is_on_one_disk", [True, False])
def test_only_immutable_files_are_shared(data_dir, tmp_path, monkeypatch, is_on_one_disk):
    if not is_on_one_disk:
        monkeypatch.setattr(os, "link", refuse)
    copy = tmp_path / "copy"
    copy_data_dir(str(data_dir), "", str(copy), END)
    assert files(copy) == {**{name: f"of {name}".encode() for name in SHARED | WRITTEN}, LAST: b"of mmore"}
    shared = {name for name in files(copy) if (copy / name).samefile(data_dir / name)}
    assert shared == (SHARED if is_on_one_disk else set())


def test_separate_wal_is_copied_into_the_data_directory(data_dir, tmp_path):
    (data_dir / WAL).rename(tmp_path / "wal")
    copy_data_dir(str(data_dir), str(tmp_path / "wal"), str(tmp_path / "copy"), END)
    assert LAST in files(tmp_path / "copy")
    assert max_copy_size(str(data_dir), str(tmp_path / "wal"), END) > 64_000_000


def test_snapshot_stays_private_while_moved_across_disks(tmp_path, monkeypatch):
    source = tmp_path / "db"
    modes: list[int] = []
    source.write_bytes(b"keys and the hashes of passwords")
    copied = shutil.copyfileobj

    def copy(original: t.BinaryIO, target: t.BinaryIO, *more: int) -> None:
        modes.append(os.fstat(target.fileno()).st_mode & 0o777)
        copied(original, target, *more)

    monkeypatch.setattr(shutil, "copyfileobj", copy)
    monkeypatch.setattr(os, "rename", lambda path, _target: refuse() if path == str(source) else None)
    data_dir_snapshot.move(str(source), str(tmp_path / "place.db"))
    assert modes == [0o600]


def test_snapshot_is_moved_across_disks(tmp_path, monkeypatch):
    source, place = tmp_path / "db", tmp_path / "place.db"
    source.write_bytes(b"all of it")
    renamed = os.rename

    def rename(path: str, target: str) -> None:
        if path == str(source):
            refuse()
        renamed(path, target)

    monkeypatch.setattr(os, "rename", rename)
    (tmp_path / "place.db.partial").write_bytes(b"longer leftover from a killed run")
    data_dir_snapshot.move(str(source), str(place))
    assert place.read_bytes() == b"all of it"
    assert place.stat().st_mode & 0o777 == 0o600
    monkeypatch.setattr(os, "rename", lambda *_paths: (_ for _ in ()).throw(PermissionError(errno.EACCES, "no")))
    with pytest.raises(PermissionError):
        data_dir_snapshot.move(str(source), str(place))
