# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The reader of the kernel's mount tables."""

import os

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.mounts import Mount
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.mounts import parse_mount, read_mounts


@pytest.mark.parametrize(
    ("paths", "root", "point"),
    [
        (rb"/ /my\040disk\134040\012", "/", "/my disk\\040\n"),
        (b"/etcd//deleted /data", "/etcd", "/data"),
        (rb"/ /a\040-\040ext4", "/", "/a - ext4"),
        (b"/ /z\xfcrich\r\x0c", "/", os.fsdecode(b"/z\xfcrich\r\x0c")),
    ],
)
@pytest.mark.parametrize("optional_fields", [b"", b" shared:1 master:2"])
def test_paths_and_the_file_system_are_read(paths, root, point, optional_fields):
    line = b"5 4 8:2 %b rw%b - xfs /dev/sda2 rw\n" % (paths, optional_fields)
    assert parse_mount(line) == Mount("8:2", root, point, "xfs")


def test_the_own_table_is_read():
    assert ("/proc", "proc") in [(mount.point, mount.file_system) for mount in read_mounts()]
