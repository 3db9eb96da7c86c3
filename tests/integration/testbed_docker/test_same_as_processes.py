# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The tests of clusters that are processes, on clusters of containers."""

from __future__ import annotations

import functools

import pytest

from etcd_testbed import Cluster
from etcd_testbed.backend import VersionFixed
from tests.integration.testbed import test_faults, test_states
from tests.integration.testbed.test_faults import (  # noqa: F401
    test_a_killed_member_is_gone_and_returns_with_its_data,
    test_a_member_that_is_cut_off_loses_the_leader_and_still_serves_its_clients,
    test_a_partition_holds_with_tls_too,
    test_a_paused_member_can_be_killed_and_stopped,
    test_a_paused_member_takes_connections_and_never_answers,
    test_a_restart_takes_further_settings,
    test_a_spare_is_a_host_that_joins_once_it_is_registered,
    test_a_spare_starts_with_the_environment_it_is_given,
    test_a_stopped_leader_hands_over_first,
)
from tests.integration.testbed.test_states import *  # noqa: F403

OF_ANY_BACKEND = (
    "test_a_settled_cluster_accepts_what_a_fresh_one_refuses",
    "test_a_single_voter_with_an_unstarted_one_has_no_quorum_and_still_answers",
    "test_an_impossible_state_is_refused_with_its_reason",
    "test_an_unstarted_learner_is_registered_as_one",
    "test_auth_demands_a_user",
    "test_auth_reaches_a_learner_too",
    "test_the_strict_check_is_on_unless_asked_off",
    "test_without_quorum_no_member_has_a_leader_and_nothing_is_written",
)
"""What etcd or the test bed's own code answers, wherever a member runs: processes show it in a tenth of the time."""
for name in OF_ANY_BACKEND:
    del globals()[name]

pytestmark = pytest.mark.usefixtures("engine")


@pytest.fixture(autouse=True)
def _in_containers(monkeypatch: pytest.MonkeyPatch) -> None:
    for module in (test_faults, test_states):
        monkeypatch.setattr(module, "Cluster", functools.partial(Cluster, backend="docker"))


def test_a_container_keeps_the_etcd_it_was_made_with():
    with Cluster(1, backend="docker") as cluster, pytest.raises(
        VersionFixed, match="etcd version of etcd1 cannot be changed"
    ):
        cluster["etcd1"].install("3.5")
