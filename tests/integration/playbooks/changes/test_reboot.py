# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbook `reboot`. The tests share one cluster and run in order."""

from __future__ import annotations

import pytest
import yaml

from etcd_testbed import waiting
from etcd_testbed.writer import Writer
from tests.integration.playbooks.deployment import NAMES, deployed
from tests.support import reboots
from tests.support.site import codes

pytestmark = [pytest.mark.slow, pytest.mark.expensive, pytest.mark.timeout(600)]


@pytest.fixture(scope="module")
def deployment(tmp_path_factory):
    with deployed(tmp_path_factory.mktemp("reboot"), tls=True) as made:
        reboots.allow(made.containers.values())
        yield made


def boots(deployment):
    return deployment.on_all(reboots.OPTIONS["boot_time_command"])


def hooks(deployment, **commands):
    """The variables for hooks that run these commands. Each task is named after its hook."""
    for name, command in commands.items():
        (deployment.folder / f"{name}.yml").write_text(yaml.safe_dump([{"name": name, "command": command}]))
    files = {f"{name}_reboot_tasks": str(deployment.folder / f"{name}.yml") for name in commands}
    return {**files, "reboot_options": reboots.OPTIONS}


def test_each_host_reboots_between_its_hooks_and_the_leader_is_last(deployment):
    """The member on n2 returns although its unit is disabled."""
    before = boots(deployment)
    deployment.shell("n2", "systemctl disable etcd")
    variables = hooks(deployment, before="systemctl is-active etcd", after="test -e /run/quorum-etcd/etcd.lease")
    with Writer(deployment.cluster, rate=5, deadline=waiting.DEADLINE_SECONDS) as writer:
        tasks = deployment.run("reboot", **variables)
        report = writer.stop()
    assert [task for task in tasks if task.outcome not in ("ok", "skipped")] == []
    steps = [(task.name.split(" : ")[-1].split()[0], task.host) for task in tasks if task.changed]
    steps = [step for step in steps if step[0] in ("before", "Reboot", "after")]
    order = list(dict.fromkeys(host for _step, host in steps))
    assert steps == [(step, host) for host in order for step in ("before", "Reboot", "after")]
    leader = next(task.result["leader"]["name"] for task in tasks if task.name.endswith("Plan the cluster changes"))
    assert (sorted(order), order[-1]) == (list(NAMES), leader)
    assert all(boot != before[name] for name, boot in boots(deployment).items())
    assert (report.lost, list(report.violations)) == (0, [])
    deployment.shell("n2", "systemctl is-active etcd && systemctl enable etcd")


def test_a_failed_hook_stops_the_run(deployment):
    before = boots(deployment)
    assert [failure["rc"] for failure in deployment.failures("reboot", **hooks(deployment, before="false"))] == [1]
    assert boots(deployment) == before


def test_a_member_that_fails_during_the_hook_prevents_the_reboot(deployment):
    before = boots(deployment)
    hook = deployment.folder / "stop.yml"
    hook.write_text(yaml.safe_dump([{"command": "systemctl stop etcd", "delegate_to": "n3"}]))
    failures = deployment.failures("reboot", members="n1", before_reboot_tasks=str(hook), wait_timeout=3)
    assert (codes(failures), boots(deployment)) == ({"would_lose_quorum"}, before)
