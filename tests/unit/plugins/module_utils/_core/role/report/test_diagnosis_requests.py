# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a diagnosis asks of the hosts and of the planners."""

from unittest.mock import Mock

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.observation import Observation
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.offers import Offer
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.evidence import evidence_request
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.offers import objection_to

from tests.support.module_results import refused
from tests.unit.plugins.module_utils._core.diagnosis.incidents import planners_answering
from tests.unit.plugins.module_utils._core.role.instances import instance
from tests.unit.plugins.module_utils._core.role.runs import Run, member


def test_an_unfinished_adoption_examines_only_the_previous_tools_certificates():
    request = evidence_request(Run("adopt").discover(instance()).context())
    assert request["certificates"] == {"/ssl/member.cert": "/ssl/member.key"}
    assert request["probe_files"] == {}


@pytest.mark.parametrize(("alarm", "plans"), [("NOSPACE", 1), ("CORRUPT", 0)])
def test_maintenance_is_not_planned_in_advance_under_a_corrupt_alarm(alarm, plans):
    observation = Observation({"members": [member(1, alarms=[alarm])]})
    plan_disarming = Mock(return_value={})
    planners = planners_answering(refused("no_quorum"), plan_disarming=plan_disarming)
    assert objection_to(Run("status").context(), observation, Offer("maintain"), planners) is None
    assert plan_disarming.call_count == plans
