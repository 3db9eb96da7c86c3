# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The test write on real file systems that are full or have failed. They need root, loop devices and xfsprogs."""

import contextlib
import os

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.disks import disk_findings
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.disks import find_and_test_disks
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.trial_write import write_error

from tests.support.failing_disk import FailingDisk, run

pytestmark = pytest.mark.skipif(os.geteuid() != 0, reason="only root can mount ext4 and XFS on loop devices")


@pytest.fixture(params=["ext4", "xfs"])
def disk(request, tmp_path):
    with contextlib.closing(FailingDisk(tmp_path / "image", tmp_path / "disk", request.param)) as made:
        (tmp_path / "disk/data/member/snap").mkdir(parents=True)
        (tmp_path / "disk/data/member/snap/db").touch()
        yield made


def codes(tmp_path):
    observed = {"disks": find_and_test_disks(str(tmp_path / "disk/data")), "host": {"running": True}}
    return [finding.code for finding in disk_findings("n1", observed)]


@pytest.mark.parametrize("disk", ["ext4"], indirect=True)
def test_ext4_after_an_error(disk, tmp_path):
    assert codes(tmp_path) == []
    disk.force_error()
    assert codes(tmp_path) == ["disk_read_only"]
    disk.repair()
    assert codes(tmp_path) == []


def test_a_file_system_that_has_shut_down(disk, tmp_path):
    disk.shut_down()
    assert codes(tmp_path) == ["disk_error"]


def test_a_write_that_hangs_ends_at_the_limit_and_leaves_no_file(disk, tmp_path):
    directory = tmp_path / "disk/data/member/snap"
    disk.freeze()
    assert write_error(str(directory), seconds=0.2) == "ETIMEDOUT"
    disk.thaw()
    os.waitpid(-1, 0)
    assert os.listdir(directory) == ["db"]


@pytest.mark.usefixtures("disk")
def test_a_full_disk_has_not_failed(tmp_path):
    with open(tmp_path / "disk/filler", "wb", buffering=0) as file:
        for size in (2**24, 2**20, 2**10):
            with contextlib.suppress(OSError):
                while True:
                    os.posix_fallocate(file.fileno(), os.fstat(file.fileno()).st_size, size)
    assert codes(tmp_path) == ["disk_full"]


@pytest.mark.usefixtures("disk")
def test_a_missing_permission_is_no_failure(tmp_path):
    run("chattr", "+i", tmp_path / "disk/data/member/snap")
    assert codes(tmp_path) == ["writes_unverified"]


def test_a_write_that_only_the_page_cache_accepts(tmp_path):
    """The storage below the file system is full, like a thin pool."""
    with contextlib.ExitStack() as stack:
        (tmp_path / "pool").mkdir()
        run("mount", "-t", "tmpfs", "-o", "size=64m", "pool", tmp_path / "pool")
        stack.callback(run, "umount", "--lazy", tmp_path / "pool")
        stack.enter_context(contextlib.closing(FailingDisk(tmp_path / "pool/image", tmp_path / "disk")))
        with contextlib.suppress(OSError):
            (tmp_path / "pool/filler").write_bytes(bytes(2**26))
        assert codes(tmp_path) in (["disk_full"], ["disk_error"], ["disk_read_only"])
