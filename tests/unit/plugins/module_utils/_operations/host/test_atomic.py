# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A file has its old or its new content, whatever interrupts the writer."""

from __future__ import annotations

import errno
import os
import stat

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.atomic import (
    flush,
    flush_tree,
    remove,
    remove_tree,
    replace_file,
    replacing,
)


@pytest.fixture
def path(tmp_path):
    (tmp_path / "file").write_text("old")
    (tmp_path / "file").chmod(0o640)
    return tmp_path / "file"


def test_a_failed_write_leaves_only_the_old_file(path):
    def fail():
        with replacing(str(path), 0o600) as file:
            file.write(b"half")
            raise OSError("disk full")

    with pytest.raises(OSError, match="disk full"):
        fail()
    assert (os.listdir(path.parent), path.read_text()) == (["file"], "old")


@pytest.mark.parametrize(("keep_access", "mode"), [(False, 0o600), (True, 0o640)])
def test_permissions(path, keep_access, mode):
    os.utime(path, (0, 0))
    replace_file(str(path), "new", 0o600, keep_access=keep_access)
    assert (path.read_text(), stat.S_IMODE(path.stat().st_mode)) == ("new", mode)
    assert path.stat().st_mtime > 0


@pytest.mark.parametrize("name", ["link", "link.new"])
def test_links_are_not_followed(path, name):
    path.with_name(name).symlink_to(path)
    replace_file(str(path.with_name("link")), "new", 0o600)
    assert {one.name: one.read_text() for one in path.parent.iterdir()} == {"file": "old", "link": "new"}


def failing_fsync(monkeypatch, number):
    def fsync(_descriptor):
        raise OSError(number, os.strerror(number))

    monkeypatch.setattr(os, "fsync", fsync)


def test_content_that_cannot_be_flushed_replaces_nothing(path, monkeypatch):
    failing_fsync(monkeypatch, errno.EIO)
    with pytest.raises(OSError, match=r"file\.new"):
        replace_file(str(path), "new", 0o600)
    assert {entry.name: entry.read_text() for entry in path.parent.iterdir()} == {"file": "old"}


def test_a_file_system_without_fsync_can_be_written(path, monkeypatch):
    failing_fsync(monkeypatch, errno.EINVAL)
    replace_file(str(path), "new", 0o600)
    assert path.read_text() == "new"


def test_special_files_are_not_opened(tmp_path):
    """Opening a pipe would block."""
    os.mkfifo(tmp_path / "pipe")
    (tmp_path / "masked.service").symlink_to(os.devnull)
    flush(str(tmp_path / "pipe"), str(tmp_path / "masked.service"))
    flush_tree(str(tmp_path))
    assert sorted(os.listdir(tmp_path)) == ["masked.service", "pipe"]


def test_only_remove_tree_deletes_a_directory_and_it_follows_no_link(path):
    link = path.parent / "link"
    link.symlink_to(path.parent)
    with pytest.raises(IsADirectoryError):
        remove(str(path.parent))
    remove_tree(str(link))
    assert os.listdir(path.parent) == ["file"]
