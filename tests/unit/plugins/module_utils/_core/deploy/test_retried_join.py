# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""systemd retries a failed first start, which can succeed between the inspection of the host and the plan."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.deploy.deployment import deploy
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.hosts import (
    EMPTY,
    DataDir,
    InitialClusterConfig,
    Overrides,
)
from ansible_collections.quorum.etcd.plugins.module_utils._functions.cluster_plan import host_of

from tests.small_scope.advice import reports
from tests.small_scope.advice.states import HEALTHY, LEARNER, STOPPED, UNSTARTED, Node, State


@pytest.mark.parametrize(
    ("condition", "actions"),
    [
        (UNSTARTED, ["start", "promote"]),
        (HEALTHY, ["promote"]),
        (STOPPED, ["remove", "wipe", "add_learner", "start", "promote"]),
    ],
)
def test_a_host_that_looked_empty_is_wiped_before_it_gets_another_member(condition, actions):
    state = State((Node(HEALTHY), Node(HEALTHY), Node(condition, LEARNER)))
    *others, joining = map(host_of, reports.run_of(state, "main").hosts)
    joining = replace(joining, data_dir=DataDir(EMPTY), first_start=InitialClusterConfig("", "existing"))
    planned = deploy(reports.query(state), [*others, joining], Overrides())
    assert [move.action for move in planned.moves] == actions
