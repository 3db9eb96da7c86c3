# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Discovery on a host whose member stops at the same time."""

from __future__ import annotations

import os
import subprocess

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.discovery.units import Unit
from ansible_collections.quorum.etcd.plugins.module_utils._operations.discovery import observation
from ansible_collections.quorum.etcd.plugins.module_utils._operations.discovery.host_files import HostFiles


@pytest.mark.parametrize("state", ["running", "zombie", "gone"])
def test_a_process_that_exits_while_the_units_are_read_is_omitted(monkeypatch, state):
    def read_units(*_arguments):
        if state != "running":
            process.kill()
            os.waitid(os.P_PID, process.pid, os.WEXITED | os.WNOWAIT)
        if state == "gone":
            process.wait()
        return []

    monkeypatch.setattr(observation, "etcd_units", read_units)
    with subprocess.Popen(
        ["etcd", "-c", "echo; read _"], executable="bash", stdin=subprocess.PIPE, stdout=subprocess.PIPE
    ) as process:
        process.stdout.readline()
        host = observation.observe_host(lambda _command: (1, "", ""), HostFiles({}), "etcd")
    assert (process.pid in [one.pid for one in host.processes]) == (state == "running")


@pytest.mark.parametrize(("name", "program", "pid"), [("etcd", "sh", 0), ("kv", "/bin/etcd", 0), ("api", "sh", 7)])
def test_a_members_unit_has_no_process_during_a_restart_loop(monkeypatch, name, program, pid):
    monkeypatch.setattr(observation, "etcd_units", lambda *_arguments: [Unit(name, pid=7, command=program)])
    monkeypatch.setattr(observation, "state_and_age", lambda _pid: ("R", 0.1))
    (unit,) = observation.observe_host(lambda _command: (0, "MainPID=0", ""), HostFiles({}), "etcd").units
    assert unit.pid == pid
