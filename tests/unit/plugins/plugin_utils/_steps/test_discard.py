# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What happens to the data that a run discards, with copies.py."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.data import disposal

from tests.support.module_results import error
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, Run
from tests.unit.plugins.plugin_utils._steps.checked import play

LOST = error("server_error")


def wiping(**options):
    return Run("remove", member="n3", wipe_stale_data=True, **options).context()


@pytest.mark.parametrize(
    ("digests", "fate"),
    [
        ("aaa", disposal.REPLICA),
        ("baa", disposal.DIFFERENT),
        ([LOST, LOST, "a"], disposal.UNVERIFIED),
        (["a", "a", LOST], disposal.UNVERIFIED),
    ],
)
def test_a_wipe_compares_the_replica_with_every_member_that_remains(digests, fate):
    def digest(call):
        found = digests[HOSTS.index(call.host)]
        return found if found is LOST else {"digests": {"1": found}}

    step = play("removal.plan_wipe", wiping(), **{"member_data digest": digest})
    assert step.result["fates"] == {"h3": fate}


@pytest.mark.parametrize("status", [{"has_quorum": False}, error("timeout")])
def test_without_quorum_the_data_may_be_the_only_copy(status):
    step = play("removal.plan_wipe", wiping(), etcd_cluster_info=status)
    assert step.result["fates"] == {"h3": disposal.SET_ASIDE}


def test_the_wiped_host_is_read_before_the_cluster_so_that_no_replica_is_ahead_of_it():
    calls = play("removal.plan_wipe", wiping()).calls[:2]
    assert [(call.label, call.host) for call in calls] == [("member_data describe", "h3"), ("etcd_cluster_info", "h1")]


def test_no_wipe_is_planned_for_data_that_cannot_be_read():
    assert play("removal.plan_wipe", wiping(), member_data=[LOST, {}]).outcome == "server_error"
