# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The step that ends a run with its summary."""

import pytest

from tests.support.module_results import default_result, error
from tests.support.recorder import SUMMARY
from tests.unit.plugins.module_utils._core.role.runs import Run
from tests.unit.plugins.plugin_utils._steps.checked import play

INFO = "etcd_cluster_info"


def test_the_summary_is_shown_and_added_to_the_statistics_under_its_group():
    state = Run().context()
    step = play(SUMMARY, state)
    data = {"etcd_clusters": {state.options["group"]: step.result["summary"]}}
    assert step.result["ansible_stats"] == {"data": data, "per_host": False, "aggregate": True}
    assert (step.shown, step.result["changed"]) == ([step.result["text"]], False)


@pytest.mark.parametrize(("entry_point", "is_warned"), [("maintain", True), ("restart", False)])
def test_only_maintenance_warns_of_the_concerns_that_the_last_query_finds(entry_point, is_warned):
    concern = {"code": "no_fault_tolerance", "message": "One more failure loses the quorum."}
    status = {**default_result(INFO, ""), "concerns": [concern]}
    step = play(SUMMARY, Run(entry_point).context(), etcd_cluster_info=status)
    assert (step.labels, bool(step.warnings)) == ([INFO], is_warned)


def test_a_failed_query_does_not_fail_a_finished_run():
    step = play(SUMMARY, Run("restart").context(), etcd_cluster_info=error("timeout"))
    assert (step.outcome, step.labels, "summary" in step.result) == ("ok", [INFO], True)
