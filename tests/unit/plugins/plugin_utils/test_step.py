# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `Step` does for every step."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.failures import needs_diagnosis
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.failure_text import failure_text
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals import failure
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import Refusal, invalid_variables
from ansible_collections.quorum.etcd.plugins.module_utils._functions import host_cleanup, host_files, probes
from ansible_collections.quorum.etcd.plugins.plugin_utils._call import Call
from ansible_collections.quorum.etcd.plugins.plugin_utils._scope import EACH_HOST, STEPS, reads, writes

from tests.support.module_results import refused
from tests.support.recorder import Recorder
from tests.unit.plugins.module_utils._core.role.runs import Run

WRITES = writes(EACH_HOST)
WRITE = Call(host_files.ensure, files=[])
DELETE = Call(host_cleanup.clean_up, paths=["/a"])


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
        step.module("ansible.builtin.copy", {})
        step.module("ansible.builtin.file", {}, host="h2")
        step.call(WRITE)
        step.call(DELETE.on("h2"))
        step.call(DELETE.in_check_mode())

    query, *others = run_step(act, run, scope, check_mode).calls
    assert (query.function, query.label) == ("query", "read")
    real = [call.module for call in others if not call.check_mode]
    assert real == (["commands", "copy", "host_files"] if may_write else [])


def test_successive_calls_on_a_host_share_a_start(run_step):
    step = run_step(lambda step: {"results": step.calls(WRITE, DELETE, DELETE.on("h2"), WRITE)})
    assert [(call.host, call.start) for call in step.calls] == [("h1", 1), ("h1", 1), ("h2", 2), ("h1", 3)]


@pytest.mark.parametrize(("is_optional", "calls", "outcome"), [(False, 1, "too_little_room"), (True, 3, "ok")])
def test_only_the_failure_of_a_required_call_stops_the_later_ones(run_step, is_optional, calls, outcome):
    def act(step):
        step.calls(WRITE.optional(is_optional), DELETE, DELETE.on("h2"))

    step = run_step(act, host_files=refused("too_little_room"))
    assert (len(step.calls), step.outcome) == (calls, outcome)


@pytest.mark.parametrize(("methods", "count"), [(["call"], 1), (["probe"], 0), (["probe", "call"], 1)])
def test_a_probe_reports_neither_changes_nor_warnings(run_step, methods, count):
    def act(step):
        for method in methods:
            getattr(step, method)(WRITE)

    step = run_step(act, host_files={"changed": True, "warnings": ["The change would leave two members."]})
    assert (len(step.warnings), step.result["changed"]) == (count, bool(count))
    assert [call.check_mode for call in step.calls] == [method == "probe" for method in methods]


def test_a_call_takes_no_positional_arguments():
    with pytest.raises(TypeError):
        Call(probes.read_file, "/a")


@pytest.mark.parametrize("has_moves", [False, True])
def test_only_the_diff_of_a_plan_is_extended(run_step, has_moves):
    def act(step):
        step.calls(WRITE, DELETE)
        step.extend_plan("b")

    other = {"before": "off", "after": "on"}
    plan = {"changed": has_moves, "diff": {"prepared": "a"}}
    result = run_step(act, host_files=plan, host_cleanup={"changed": True, "diff": other}).result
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
