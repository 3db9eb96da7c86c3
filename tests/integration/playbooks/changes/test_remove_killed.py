# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbook `remove`, killed after it has stopped the member and before it has removed it."""

from __future__ import annotations

import json

import pytest

from etcd_testbed import waiting
from etcd_testbed.writer import Writer
from tests.integration.playbooks.deployment import NAMES, deployed

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(900)]

STATE = "systemctl show --property=ActiveState --property=UnitFileState --value etcd"


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    with deployed(tmp_path_factory.mktemp("remove"), tls=False) as made:
        yield made


def listed(site):
    return sorted(member["name"] for member in site.cluster.member_list())


def interrupt_removal(site):
    site.kill_after("Stop the member before its removal", "remove", member="n3")
    assert (listed(site), site.on_all(STATE)["n3"].split()) == (list(NAMES), ["inactive", "disabled"])


def test_deploy_brings_the_member_back(site):
    with site.survives():
        interrupt_removal(site)
        assert site.failures("deploy") == []


def test_a_second_run_completes_the_removal(site):
    with Writer(site.cluster, rate=5, deadline=waiting.DEADLINE_SECONDS) as writer:
        writer.wait_acknowledged()
        interrupt_removal(site)
        assert site.failures("remove", member="n3") == []
        report = writer.stop()
    assert (listed(site), site.on_all(STATE)["n3"].split()) == (["n1", "n2"], ["inactive", "disabled"])
    assert (report.lost, list(report.violations)) == (0, [])
    assert len(json.loads(site.shell("n2", "etcdctl.sh endpoint health -w json"))) == 2
