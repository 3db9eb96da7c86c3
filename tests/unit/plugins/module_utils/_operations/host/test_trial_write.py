# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The test write, with each of its calls failing in turn. tests/integration/power_loss has real file systems."""

import errno
import os
import signal
import time

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host import disks
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.disks import find_and_test_disks
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.trial_write import write_error

from tests.support.trees import read_tree, write_tree

MEMBER = {"data/member/snap/db": b"database", "disk/wal/0.wal": b"log"}


def failing(number):
    def fail(*_arguments, **_keywords):
        raise OSError(number, os.strerror(number))

    return fail


def test_a_write_that_succeeds_leaves_no_file(tmp_path):
    assert (write_error(str(tmp_path)), os.listdir(tmp_path)) == (None, [])


def test_a_file_system_without_unnamed_files_is_tested_too(tmp_path, monkeypatch):
    open_file = os.open

    def open_named(path, flags, *arguments):
        if flags & os.O_TMPFILE == os.O_TMPFILE:
            raise OSError(errno.EOPNOTSUPP, "not supported")
        return open_file(path, flags, *arguments)

    monkeypatch.setattr(os, "open", open_named)
    assert (write_error(str(tmp_path)), os.listdir(tmp_path)) == (None, [])


@pytest.mark.parametrize(
    ("call", "name"), [("open", "EROFS"), ("open", "EACCES"), ("fsync", "EIO"), ("fsync", "ENOSPC")]
)
def test_the_error_has_its_name(tmp_path, monkeypatch, call, name):
    with monkeypatch.context() as patch:
        patch.setattr(os, call, failing(getattr(errno, name)))
        assert write_error(str(tmp_path)) == name
    assert os.listdir(tmp_path) == []


def test_a_flush_that_hangs_ends_at_the_limit(tmp_path, monkeypatch):
    monkeypatch.setattr(os, "fsync", lambda _descriptor: time.sleep(30))
    assert (write_error(str(tmp_path), seconds=0.05), os.listdir(tmp_path)) == ("ETIMEDOUT", [])


@pytest.mark.parametrize(
    ("call", "fault"), [("fork", failing(errno.EAGAIN)), ("fsync", lambda _fd: os.kill(os.getpid(), signal.SIGKILL))]
)
def test_a_process_that_cannot_start_or_is_killed_says_nothing_about_the_disk(tmp_path, monkeypatch, call, fault):
    monkeypatch.setattr(os, call, fault)
    assert write_error(str(tmp_path)) == "ECANCELED"


def test_a_mount_that_claims_to_be_writable_is_read_only_if_the_write_says_so(tmp_path, monkeypatch):
    monkeypatch.setattr(os, "fsync", failing(errno.EROFS))
    (disk,) = find_and_test_disks(str(tmp_path))
    assert (disk["read_only"], disk["write_error"]) == (True, "EROFS")


def test_each_file_system_is_tested_outside_the_directories_that_date_the_data(tmp_path, monkeypatch):
    write_tree(tmp_path, MEMBER)
    tested = []
    monkeypatch.setattr(disks, "write_error", tested.append)
    monkeypatch.setattr(disks, "_mount_of", lambda path: path.startswith(str(tmp_path / "disk")))
    find_and_test_disks(str(tmp_path / "data"), str(tmp_path / "disk/wal"))
    assert (tested, read_tree(tmp_path)) == ([str(tmp_path / "data/member/snap"), str(tmp_path / "disk")], MEMBER)
