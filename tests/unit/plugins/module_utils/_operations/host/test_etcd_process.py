# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The settings of the etcd process of a service."""

from __future__ import annotations

import contextlib
import subprocess

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host import etcd_process
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.etcd_process import running_settings


@contextlib.contextmanager
def running(name, directory, script="", **variables):
    """Yields the ID of a process with this program name. It reads its script from stdin, and so has no arguments."""
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "bufsize": 0}
    with subprocess.Popen([name], executable="/bin/sh", cwd=directory, env=variables, **pipes) as process:
        process.stdin.write(f"{script}\necho\n".encode())
        process.stdout.readline()
        yield process.pid


@pytest.mark.parametrize(
    ("variables", "data_dir"),
    [
        ({"ETCD_DATA_DIR": "relative//data/"}, "relative/data"),
        ({"ETCD_NAME": "n1"}, "n1.etcd"),
        ({"ETCD_DATA_DIR": "ignored", "ETCD_CONFIG_FILE": "etcd.yml"}, None),
    ],
)
def test_the_data_directory_is_that_of_etcd_or_unknown(tmp_path, variables, data_dir):
    with running("etcd", tmp_path, **variables) as pid:
        assert running_settings(pid).get("data-dir") == (data_dir and str(tmp_path / data_dir))


@pytest.mark.parametrize(("servers", "expected"), [(0, None), (1, "/own"), (2, None)])
def test_the_variables_of_a_script_are_not_those_of_its_etcd(tmp_path, monkeypatch, servers, expected):
    wrapper = running("start.sh", tmp_path, ETCD_DATA_DIR="/other")
    with wrapper as script, running("etcd", tmp_path, ETCD_DATA_DIR="/own") as server:
        monkeypatch.setattr(etcd_process, "main_and_etcd_pids", lambda main: [main, *[server] * servers])
        assert running_settings(script).get("data-dir") == expected


def test_an_etcd_with_another_name_is_recognized_by_its_database(tmp_path):
    (tmp_path / "member" / "snap").mkdir(parents=True)
    with running("store", tmp_path, "exec 3> member/snap/db", ETCD_DATA_DIR=".") as pid:
        assert running_settings(pid) == {"data-dir": str(tmp_path)}
