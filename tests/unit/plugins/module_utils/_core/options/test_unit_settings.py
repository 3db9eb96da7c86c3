# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validation of etcd_cluster_unit_settings."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.unit_settings import (
    RESERVED_SETTINGS,
    unit_problems,
)

UNIT = (Path(__file__).resolve().parents[6] / "roles" / "etcd_cluster" / "templates" / "etcd.service.j2").read_text()


@pytest.mark.parametrize(
    ("settings", "expected"),
    [
        ({}, ""),
        ({"WatchdogSec": 0, "RuntimeMaxSec": "infinity", "Service": {"WatchdogSec": ["0s", ""]}}, ""),
        ({"WatchdogSec": "0.5h"}, "WatchdogSec"),
        ({"Service": {"RuntimeMaxSec": "1d"}}, "RuntimeMaxSec"),
        ({"RuntimeMaxSec": 0}, "RuntimeMaxSec"),
        ({"LimitCPU": 3600}, "LimitCPU"),
        ({"Environment": "A=b\\\\"}, ""),
        ({"Environment": "A=b\\"}, "one line"),
        ({"Unit": {"After": ["a.target\\ "]}}, "one line"),
        ({"MemoryMax": "4G\rNice=1"}, "one line"),
        ({"MemoryMax": "4G", "CPUWeight": 500, "Environment": "GOGC=50"}, ""),
        ({"ExecStartPre": ["/bin/true", "/bin/sleep 1"]}, ""),
        ({"Unit": {"After": "zfs.target"}, "Service": {"MemoryMax": "4G"}}, ""),
        ({"User": "root"}, "sets User, which would override the role. Use etcd_cluster_system_user instead."),
        ({"Service": {"ExecStart": "/bin/etcd"}}, "etcd_cluster_program_dir"),
        ({"EnvironmentFile": "/etc/proxy", "ExecStartPost": "/bin/true"}, ""),
        ({"ExecStartPost": ["", "/bin/true"]}, "resets ExecStartPost"),
        ({"Environment": "ETCD_UNSUPPORTED_ARCH=arm64"}, ""),
        ({"Environment": "GOGC=50 ETCD_NAME=n9"}, "Put etcd settings in etcd_cluster_settings."),
        ({"Environment": ["ETCD_NAME=n9"]}, "Put etcd settings in etcd_cluster_settings."),
        ({"Memory Max": "4G"}, "Use the name of a systemd setting"),
        ({"MemoryMax": "4G\nUser=root"}, "It must be a plain value on one line."),
        ({"MemoryMax": None}, "It must be a plain value on one line."),
        ({"MemoryMax": {"a": 1}}, "under Unit, Service or Install"),
        ({"Install": {"WantedBy": "etcd.target"}}, ""),
        ({"Unit": "After=zfs.target"}, "under Unit, Service or Install"),
        ({"MemoryMax": [["4G"]]}, "It must be a plain value on one line."),
    ],
)
def test_unit_setting_messages(settings, expected):
    found = unit_problems(settings)
    assert len(found) == (1 if expected else 0), found
    assert all(expected in problem and "etcd_cluster_unit_settings" in problem for problem in found), found


@pytest.mark.parametrize("name", ["Type", "User", "Group", "ExecStart"])
def test_settings_that_the_role_needs_are_reserved(name):
    assert f"\n{name}=" in UNIT
    assert name in RESERVED_SETTINGS
