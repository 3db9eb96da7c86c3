# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps around a reboot."""

import pytest

from tests.support.module_results import output
from tests.unit.plugins.module_utils._core.role.existing.test_startable import BROKEN
from tests.unit.plugins.module_utils._core.role.instances import instance
from tests.unit.plugins.module_utils._core.role.runs import Run
from tests.unit.plugins.plugin_utils._steps.checked import RENEWAL, play

TURN = {"host": "h1"}
GATE = "etcd_gate stoppable"
INSPECTION = "host_info"


@pytest.mark.parametrize(("tasks", "labels"), [("patch.yml", [GATE, INSPECTION]), ("", [])])
def test_a_hook_waits_for_the_gate(tasks, labels):
    assert play("reboot.before_hook", Run("reboot", before_reboot_tasks=tasks).context(move=TURN)).labels == labels


def test_a_reboot_waits_for_the_gate_and_ends_with_a_lease_and_a_running_member():
    state = Run("reboot").context(move=TURN)
    assert play("reboot.before", state).labels == [GATE, INSPECTION]
    assert play("reboot.after", state).labels == [RENEWAL, "etcd_gate running"]


@pytest.mark.parametrize("name", ["reboot.before_hook", "reboot.before"])
@pytest.mark.parametrize(("accept", "outcome"), [([], "disk_error"), (["disk_error"], "ok")])
def test_a_disk_that_has_failed_since_the_plan_stops_the_reboot(name, accept, outcome):
    state = Run("reboot", before_reboot_tasks="patch.yml", accept=accept).context(move=TURN)
    assert play(name, state, host_info={"disks": [BROKEN]}).outcome == outcome


@pytest.mark.parametrize("name", ["reboot.before_hook", "reboot.before"])
def test_a_snapshot_gap_that_has_opened_since_the_plan_stops_the_reboot(name):
    state = Run("reboot", before_reboot_tasks="patch.yml").context(move=TURN)
    host = {"running": True, "data_dir": {"snapshot_gap": "a gap"}}
    assert play(name, state, host_info={"host": host}).outcome == "would_not_start"


def test_a_disabled_member_is_started_before_its_dependents():
    run = Run("reboot")
    run.observed()["service"].update(enabled=False, dependents=["app.service"])
    assert play("reboot.before", run.context(move=TURN)).labels[2:] == ["member_service record_dependents"]
    after = play("reboot.after", run.context(move=TURN)).labels
    assert after[1:] == ["member_service start", "etcd_gate running", "member_service start_dependents"]


@pytest.mark.parametrize(("rc", "outcome"), [(0, "ok"), (124, "restart_failed")])
def test_another_etcd_on_the_host_must_return(rc, outcome):
    step = play("reboot.after", Run("reboot", neighbors=[instance("events")]).context(move=TURN), timeout=output(rc=rc))
    assert (step.outcome, step.args("timeout")["argv"][-2:]) == (outcome, ["start", "events.service"])
