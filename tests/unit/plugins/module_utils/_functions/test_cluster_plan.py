# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each consent in the arguments of cluster_plan reaches the planner as itself, and as no other."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import ACCEPTABLE, Refusal
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.hosts import Overrides
from ansible_collections.quorum.etcd.plugins.module_utils._functions import cluster_plan

from tests.integration.modules.driver import call_function
from tests.unit.plugins.module_utils._module.host_tasks import ENDPOINTS, fake_cluster, fake_function


@pytest.mark.parametrize(
    "consent",
    [
        {},
        {"remove_unlisted": True},
        {"wipe_stale_data": True},
        {"rebuild": "m2"},
        {"forget": "orders"},
        {"cluster_name": "orders"},
        {"accept": ACCEPTABLE},
        {"accept": ["data_lost"]},
    ],
    ids=" ".join,
)
def test_consent_grants_no_other(monkeypatch, consent):
    fake_cluster(monkeypatch, cluster_plan)
    plans = fake_function(monkeypatch, cluster_plan, "deploy", Refusal("stale_data", "a test", "Stop."))
    call_function(
        cluster_plan.plan_deployment, connection={"endpoints": ENDPOINTS}, hosts=[], wait_timeout=0, **consent
    )
    expected = Overrides(**{**consent, "accept": frozenset(consent.get("accept", ()))})
    assert {plan.overrides for plan in plans} == {expected}
