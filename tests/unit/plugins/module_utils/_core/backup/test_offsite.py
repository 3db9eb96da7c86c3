# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files that an off-site command needs."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.offsite import required_files


@pytest.mark.parametrize(
    ("command", "expected"),
    [
        ("rclone --config /etc/r.conf copy {path} /mnt/new", ["rclone", "/etc/r.conf"]),
        ("/opt/s3cmd --config=/etc/s3cfg --secret_key=/secret put {path}", ["/opt/s3cmd", "/etc/s3cfg"]),
        ("upload --config-file /a --config={path}/b --config /{name} --config=c /d", ["upload", "/a"]),
        ("rclone --config /notfound copy {path} :s3:etcd", ["rclone"]),
        ("/usr/bin/podman run rclone --config /config/rclone.conf", ["/usr/bin/podman"]),
        ("mc --config-dir /new cp {path} --config", ["mc"]),
    ],
)
def test_only_the_program_and_its_configuration_are_required(command, expected):
    assert required_files(command.split()) == expected
