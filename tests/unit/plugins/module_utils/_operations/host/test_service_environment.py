# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Environment files, and processes with outdated settings."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.etcd_process import running_settings
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.service_environment import (
    marker_variables,
    read_environment_file,
    settings_needing_restart,
)

from tests.unit.plugins.module_utils._operations.host.conftest import SETTINGS


@pytest.mark.parametrize(
    ("wanted", "names"),
    [
        ({}, []),
        ({"ETCD_QUOTA_BACKEND_BYTES": "2"}, ["ETCD_QUOTA_BACKEND_BYTES"]),
        ({"ETCD_QUOTA_BACKEND_BYTES": None}, ["ETCD_QUOTA_BACKEND_BYTES"]),
        ({"ETCD_SNAPSHOT_COUNT": "5"}, ["ETCD_SNAPSHOT_COUNT"]),
        ({"QUORUM_ETCD_UNIT": "def"}, ["QUORUM_ETCD_UNIT"]),
        ({"ETCD_INITIAL_CLUSTER_STATE": "existing"}, []),
    ],
)
def test_process_is_outdated_if_its_environment_differs(process, wanted, names):
    assert (
        settings_needing_restart(
            process.pid, {name: value for name, value in {**SETTINGS, **wanted}.items() if value is not None}
        )
        == names
    )


def test_process_is_outdated_if_its_binary_was_replaced(process, tmp_path):
    shutil.copy(sys.executable, tmp_path / "new")
    os.replace(tmp_path / "new", tmp_path / "etcd")
    assert settings_needing_restart(process.pid, SETTINGS) == ["etcd"]


def test_markers_are_read_from_the_process_environment(process):
    assert marker_variables(process.pid) == {"QUORUM_ETCD_UNIT": "abc"}


def test_exited_process_is_not_outdated():
    with subprocess.Popen(["true"]) as ended:
        ended.wait()
    assert settings_needing_restart(ended.pid, {"ETCD_NAME": "n1"}) == []
    assert marker_variables(ended.pid) == {}
    assert running_settings(ended.pid) == {}


def test_environment_file_is_parsed_like_systemd(tmp_path):
    (tmp_path / "first_start.env").write_text(
        '# for the first start\nETCD_INITIAL_CLUSTER="n1=http://a:2380,n2=http://b:2380"\n\nETCD_INITIAL_CLUSTER_STATE=new\n'
    )
    assert read_environment_file(str(tmp_path / "first_start.env")) == {
        "ETCD_INITIAL_CLUSTER": "n1=http://a:2380,n2=http://b:2380",
        "ETCD_INITIAL_CLUSTER_STATE": "new",
    }
    assert read_environment_file(str(tmp_path / "nothing")) == {}


def test_escapes_in_an_environment_file_are_undone(tmp_path):
    (tmp_path / "env").write_text(r'A="x\\y \"z\""')
    assert read_environment_file(str(tmp_path / "env")) == {"A": r'x\y "z"'}
