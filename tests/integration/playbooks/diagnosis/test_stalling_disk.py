# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A disk that stalls is the first finding, on a cluster with TLS and authentication."""

from __future__ import annotations

import os
import shutil
from types import SimpleNamespace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.causes import FOLLOWS

from etcd_testbed.writer import Writer
from tests.integration.modules.test_slow_disk import slow_disk
from tests.integration.playbooks import incidents
from tests.support.findings import findings_in

pytestmark = [
    pytest.mark.slow,
    pytest.mark.expensive,
    pytest.mark.timeout(900),
    pytest.mark.skipif(os.geteuid() != 0 or not shutil.which("strace"), reason="needs root and strace"),
]
SETTINGS = {"unsafe-no-fsync": False, "heartbeat-interval": 250, "election-timeout": 5000}


@pytest.fixture(scope="module")
def shared(tmp_path_factory):
    with incidents.site_with_keys(tmp_path_factory.mktemp("disk"), **SETTINGS) as made:
        yield made


def process_on(site, name):
    """The process ID is that of the machine which runs the containers."""
    processes = site.containers[name].top(ps_args="-eo pid,comm")["Processes"]
    return SimpleNamespace(pid=next(pid for pid, command in processes if command == "etcd"))


@pytest.mark.parametrize(("role", "playbook"), [("voter", "check"), ("leader", "status")])
def test_the_disk_is_the_only_step(site, role, playbook):
    members = next(task.result["members"] for task in site.play("status") if "members" in task.result)
    name = next(member["name"] for member in members if member["role"] == role)
    with slow_disk(site.cluster.live[0].gateway, process_on(site, name)), Writer(site.cluster, rate=10):
        first, *others = findings_in(site.run(playbook))
    assert (first["code"], first["member"]) == ("slow_disk", name), [first, *others]
    assert first["evidence"] != ["slow fdatasync"], "only the log shows the slow disk, and no measurement"
    assert [finding for finding in others if finding["severity"] == "failure" and finding["next_step"] != FOLLOWS] == []
