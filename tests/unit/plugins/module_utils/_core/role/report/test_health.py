# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which findings of the identification change the health in the first line of `status`."""

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.status_text import status_text
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.evidence import build_observation
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.finding import Finding

from tests.unit.plugins.module_utils._core.diagnosis.incidents import Incident
from tests.unit.plugins.module_utils._core.role.runs import Run


def health_with(*codes):
    run = Run("status")
    cluster = {**run.plan, "members": [], "healthy": True, "has_quorum": True}
    findings = [Finding(code, "Message.", "Step.") for code in codes]
    seen = build_observation(run.context(), cluster, run.context().reachable, findings)
    seen = replace(seen, hosts=Incident().seen().hosts)
    return seen.cluster["healthy"], status_text(seen, findings).splitlines()[0]


@pytest.mark.parametrize("code", ["variables_not_loaded", "cluster_name_mismatch", "data_dir_changed"])
def test_a_problem_of_the_variables_does_not_change_the_health(code):
    assert health_with(code) == health_with()


@pytest.mark.parametrize(
    ("code", "is_healthy"), [("split_brain", False), ("cluster_id_mismatch", False), ("disk_full", True)]
)
def test_a_problem_of_the_variables_does_not_hide_one_of_the_cluster(code, is_healthy):
    healthy, first_line = health_with("variables_not_loaded", code)
    assert healthy == is_healthy
    assert first_line != health_with()[1]
