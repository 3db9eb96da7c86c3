# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The identification of the cluster in a run without a plan."""

import pytest

from tests.support.module_results import error
from tests.unit.plugins.module_utils._core.role.runs import Run
from tests.unit.plugins.module_utils._core.role.situations import place
from tests.unit.plugins.plugin_utils._steps.checked import play


@pytest.mark.parametrize(
    ("answer", "outcome", "warnings"),
    [
        ({"concerns": [{"code": "even_size", "message": "4 voters"}]}, "ok", ["4 voters"]),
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
