# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `Step` does for every step."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.failures import needs_diagnosis
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.failure_text import failure_text
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals import failure
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import Refusal, invalid_variables
from ansible_collections.quorum.etcd.plugins.plugin_utils._scope import EACH_HOST, STEPS, reads, writes
from ansible_collections.quorum.etcd.plugins.plugin_utils._step import Call

from tests.support.module_results import refused
from tests.support.recorder import Recorder
from tests.unit.plugins.module_utils._core.role.runs import Run

WRITES = writes(EACH_HOST)


@pytest.fixture
def run_step(monkeypatch):
    def run(function, state=None, scope=WRITES, check_mode=False, **answers):
        monkeypatch.setitem(STEPS, "test", (lambda step: function(step) or {}, scope))
        variables = (state or Run()).context()._variables
        return Recorder(variables, answers, check_mode=check_mode, ignore_errors=True).run("test")

    return run


@pytest.mark.parametrize(
    ("run", "scope", "check_mode", "may_write"),
    [
        (Run(), WRITES, False, True),
        (Run(), WRITES, True, False),
        (Run(check_mode=True), WRITES, False, False),
        (Run("plan"), WRITES, False, False),
        (Run("recover"), WRITES, False, False),
        (Run(), reads(EACH_HOST), False, False),
    ],
    ids=["writes", "task in check mode", "run in check mode", "plan", "no consent", "reads"],
)
def test_only_a_writing_step_of_a_writing_run_can_change_anything(run_step, run, scope, check_mode, may_write):
    def act(step):
        step.query("read")
        step.command("write")
        step.call(Call("ansible.legacy.copy", {}, check_mode=False))
        step.call(Call("ansible.legacy.file", {}, host="h2"))

    real = [call.label for call in run_step(act, run, scope, check_mode).calls if not call.check_mode]
    assert real == (["read", "write", "copy"] if may_write else ["read"])


@pytest.mark.parametrize("has_moves", [False, True])
def test_only_the_diff_of_a_plan_is_extended(run_step, has_moves):
    def act(step):
        step.calls(Call("ansible.legacy.file", {}), Call("ansible.legacy.copy", {}))
        step.extend_plan("b")

    other = {"before": "off", "after": "on"}
    result = run_step(act, file={"changed": has_moves, "diff": {"prepared": "a"}}, copy={"diff": other}).result
    assert result["diff"] == ([{"prepared": "ab"}, other] if has_moves else other)


def test_every_refusal_is_shown_under_the_first_code(run_step):
    refusals = [
        *invalid_variables(["x is wrong. Did you mean y?"]),
        Refusal("unit_masked", "n1 is masked", "Unmask."),
        Refusal("unit_masked", "n2 is masked", "Unmask."),
    ]
    result = run_step(lambda step: step.require(iter(refusals))).result
    refusal, text = result["refusal"], failure_text(result)
    assert (refusal["code"], refusal["next_step"]) == ("invalid_variable", f"{refusals[0].next_step} Unmask.")
    assert all(one.message in text for one in refusals)
    assert (text.count("(unit_masked)"), text.count("Next:"), text.count("?.")) == (2, 1, 0)


@pytest.mark.parametrize(
    ("code", "is_diagnosed"),
    [
        (failure.RESTART_FAILED, True),
        (failure.VERIFICATION_FAILED, True),
        (failure.CLIENT_FAILED, False),
        (failure.JOB_FAILED, False),
    ],
)
def test_a_failure_after_a_change_is_an_error(run_step, code, is_diagnosed):
    result = run_step(lambda step: step.verify(failure.Failure(code, "It failed", "Fix it."))).result
    assert result["error"] == {"code": code, "message": "It failed", "next_step": "Fix it."}
    assert needs_diagnosis(result, uses_members=False) is is_diagnosed


def test_an_optional_command_that_could_not_run_fails_with_the_cause(run_step):
    step = run_step(lambda step: step.query("ufw", required=False)["rc"], ufw=refused("too_little_room"))
    assert step.outcome == "too_little_room"
