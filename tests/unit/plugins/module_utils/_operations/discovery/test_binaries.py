# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which files and links lead to a unit's binary."""

import shutil
import subprocess

from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery.units import Unit
from ansible_collections.quorum.etcd.plugins.module_utils._operations.discovery import binaries
from ansible_collections.quorum.etcd.plugins.module_utils._operations.discovery.host_files import HostFiles
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.proc import is_executed


def test_only_the_links_on_the_way_to_a_binary_count(tmp_path):
    for link, target in {"first": "dir/second", "dir": ".", "second": "etcd", "beside": "etcd", "loop": "loop"}.items():
        (tmp_path / link).symlink_to(target)
    found = binaries.binary_paths([f"{tmp_path}/first"], [f"{tmp_path}/dir//etcd", f"{tmp_path}/beside"])
    assert found == [f"{tmp_path}/{name}" for name in ("dir/etcd", "etcd", "first", "second")]
    assert binaries.binary_paths([f"{tmp_path}/loop"], []) == [f"{tmp_path}/loop"]


def test_a_script_names_its_binary_outside_comments(tmp_path):
    for name in ("etcd", "etcd-3.4", "run"):
        (tmp_path / name).touch(0o755)
    (tmp_path / "run").write_text(f'#!/bin/sh\n# {tmp_path}/etcd-3.4\nX="{tmp_path}/etcd"\n$X --data-dir /srv/etcd\n')
    assert binaries.unit_programs(Unit("kv", command=f"{tmp_path}/run"), HostFiles({})) == [f"{tmp_path}/etcd"]


def test_a_replaced_binary_is_not_executed(tmp_path):
    path = shutil.copy(shutil.which("cat"), tmp_path)
    with subprocess.Popen([path], stdin=subprocess.PIPE):
        assert is_executed(path)
        shutil.move(shutil.copy(path, f"{path}.new"), path)
        assert not is_executed(path)
