# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The identification of the cluster in a run without a plan."""

import pytest

from tests.support.module_results import error
from tests.unit.plugins.module_utils._core.role.runs import Run, member
from tests.unit.plugins.module_utils._core.role.situations import place
from tests.unit.plugins.plugin_utils._steps.checked import play

FINDING = {"code": "even_size", "message": "4 voters", "severity": "warning", "member": None, "evidence": []}
EVEN_SIZE = {"concerns": [{"code": "even_size", "message": "4 voters"}], "findings": [{**FINDING, "next_step": ""}]}


@pytest.mark.parametrize(
    ("answer", "outcome", "warnings"),
    [
        (EVEN_SIZE, "ok", ["4 voters"]),
        ({"cluster_id": "c2"}, "cluster_id_mismatch", []),
        (error("auth_failed"), "auth_failed", []),
        (error("timeout"), "ok", []),
    ],
)
def test_the_cluster_that_responds_must_be_that_of_the_hosts(answer, outcome, warnings):
    step = play("identity.verify", Run("maintain").context(), etcd_cluster_info=answer)
    assert (step.outcome, step.warnings) == (outcome, warnings)


@pytest.mark.parametrize(
    ("entry_point", "running", "outcome", "warnings"),
    [("maintain", True, "cluster_id_mismatch", 0), ("maintain", False, "ok", 1), ("status", True, "ok", 0)],
)
def test_another_cluster_in_the_group_stops_only_the_runs_that_it_could_affect(entry_point, running, outcome, warnings):
    step = play("identity.verify", place(Run(entry_point), "h3", "c2", running=running).context(), {"queries": False})
    assert (step.outcome, len(step.warnings), step.calls) == (outcome, warnings, [])


@pytest.mark.parametrize(("entry_point", "warnings"), [("remove", []), ("uninstall", []), ("backup", ["4 voters"])])
def test_a_run_does_not_warn_of_what_it_resolves(entry_point, warnings):
    answer = {**EVEN_SIZE, "members": [member(number) for number in (1, 2, 3, 4)]}
    assert (
        play("identity.verify", Run(entry_point, member="n4").context(), etcd_cluster_info=answer).warnings == warnings
    )


@pytest.mark.parametrize(("entry_point", "warnings"), [("maintain", ["4 voters"]), ("reboot", [])])
def test_maintenance_ends_with_the_findings_that_remain(entry_point, warnings):
    assert play("reports.summarize", Run(entry_point).context(), etcd_cluster_info=EVEN_SIZE).warnings == warnings
