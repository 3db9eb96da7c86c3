# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How the rules get the results of tasks."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.state import MissingState

from tests.unit.plugins.module_utils._core.role.runs import Run, change


@pytest.mark.parametrize("plan", [None, {"skipped": True}, {"failed": True, "msg": "no quorum"}])
def test_a_missing_result_is_an_error_unless_it_is_optional(plan):
    state = Run().context(plan=plan)
    assert state.maybe_plan is None
    with pytest.raises(MissingState, match=r"\(plan\).* h1"):
        state.plan  # noqa: B018


def test_another_host_has_its_own_results_and_shares_those_of_the_cluster():
    run = Run()
    run.of["h2"]["change"] = change("/file")
    state = run.context(second_pass=True)
    other = state.of("h2")
    assert (state.change, other.change, other.member_name, other.second_pass) == (None, change("/file"), "n2", True)


def test_an_updated_result_is_seen_by_the_rules_about_the_group():
    run = Run()
    before = run.context()
    after = before.updated(observed={**run.observed(), "version": "3.7.3"})
    assert [state.reachable["h1"]["version"] for state in (before, after)] == ["3.6.16", "3.7.3"]


def test_an_update_does_not_render_the_timers_again():
    before = Run().context(job_program="packed once")
    program = before.job_program
    before._variables["etcd_cluster__job_program"] = "packed again"
    assert before.updated(checked={}).job_program == program
