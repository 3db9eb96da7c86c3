# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The data directories that settings and flags select."""

from __future__ import annotations

import subprocess
import sys

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.data_paths import (
    DataPaths,
    configured_data_paths,
    process_data_paths,
)

DATA_AND_LOG = {"ETCD_DATA_DIR": "/srv/etcd/", "ETCD_WAL_DIR": "/srv//log"}


@pytest.mark.parametrize(
    ("settings", "places"),
    [
        ({}, DataPaths()),
        ({"ETCD_DATA_DIR": "/srv/etcd/"}, DataPaths("/srv/etcd", "/srv/etcd/member/wal")),
        (DATA_AND_LOG, DataPaths("/srv/etcd", "/srv/log")),
        ({"ETCD_WAL_DIR": "/srv/log"}, DataPaths("", "/srv/log")),
    ],
)
def test_directories_are_derived_from_settings(settings, places):
    assert configured_data_paths(settings) == places


@pytest.mark.parametrize(
    ("flags", "places"),
    [
        ([], DataPaths("/srv/etcd", "/srv/log")),
        (["--name", "data-dir"], DataPaths("/srv/etcd", "/srv/log")),
        (["--wal-dir", "/other/log"], DataPaths("/srv/etcd", "/other/log")),
        (["-data-dir=/other", "--wal-dir="], DataPaths("/other", "/other/member/wal")),
    ],
)
def test_directory_flags_override_the_process_environment(flags, places):
    sleeping = [sys.executable, "-c", "print(flush=True); import time; time.sleep(60)", *flags]
    with subprocess.Popen(sleeping, env=DATA_AND_LOG, stdout=subprocess.PIPE) as running:
        running.stdout.readline()
        assert process_data_paths(running.pid) == places
        running.kill()
