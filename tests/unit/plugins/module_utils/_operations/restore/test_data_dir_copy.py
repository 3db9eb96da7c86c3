# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The snapshot of a data directory may be saved on another disk."""

from __future__ import annotations

import errno
import os
import shutil
import typing as t

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore import data_dir_snapshot


def refuse(*_arguments: object) -> None:
    raise OSError(errno.EXDEV, os.strerror(errno.EXDEV))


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
    data_dir_snapshot.move_file(str(source), str(tmp_path / "place.db"))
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
    data_dir_snapshot.move_file(str(source), str(place))
    assert place.read_bytes() == b"all of it"
    assert place.stat().st_mode & 0o777 == 0o600
    monkeypatch.setattr(os, "rename", lambda *_paths: (_ for _ in ()).throw(PermissionError(errno.EACCES, "no")))
    with pytest.raises(PermissionError):
        data_dir_snapshot.move_file(str(source), str(place))
