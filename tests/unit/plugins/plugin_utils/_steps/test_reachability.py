# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs that need an unreachable host."""

import pytest

from tests.support.module_results import error
from tests.unit.plugins.module_utils._core.role.runs import HOSTS, Run
from tests.unit.plugins.plugin_utils._steps.checked import play


@pytest.mark.parametrize(("answers", "asked"), [([{}], ["h1"]), ([error("timeout")], ["h1", "h2"])])
def test_the_reachable_hosts_are_asked_for_the_members_until_one_knows(answers, asked):
    run = Run()
    assert play("controller.check", run.context()).outcome == "ok"
    run.of["h3"] = {"options": {"connection_error": "no route"}}
    step = play("controller.check", run.context(), etcd_cluster_info=answers)
    assert (step.outcome, [call.host for call in step.calls]) == ("host_unreachable", asked)


@pytest.mark.parametrize(("responding", "outcome"), [(["h1"], "ok"), ([], "host_unreachable")])
def test_a_recovery_needs_one_host(responding, outcome):
    state = Run("recover").context(unreachable=HOSTS[1:])
    assert play("reachability.require_any", state, {"responding": responding}).outcome == outcome
