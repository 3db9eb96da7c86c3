# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Discovery on a host whose member stops at the same time."""

from __future__ import annotations

import os
import subprocess

import pytest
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
