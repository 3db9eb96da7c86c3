# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a playbook that the operator has chosen, and checks the next step of its refusal."""

from __future__ import annotations

from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis import failures
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.report import refusal_result
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals import remedy as actions
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import (
    next_step_in,
    remedies_of,
    wording,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.identity.identity_report import context_of
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report import offers, repetition
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.evidence import build_observation
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.cluster_checks import check_plan_scope
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.group import desired_members

from . import effects, functions
from .effects import Violation

SAME_COMMAND = "a refusal leads back to the refused command"


def commands(state):
    """Yields each playbook that plans a change to the members, with the variables that it needs."""
    for playbook in ("deploy", "restart", "recover"):
        yield playbook, {}
    # The members in the same condition are alike.
    for number in {node: number for number, node in state.members.items()}.values():
        yield "replace", {"member": f"n{number}"}
        yield "remove", {"member": f"n{number}"}


def check_refusal(state, playbook, variables):
    """Raises Violation if the playbook is refused, and the first step of the refusal or of a finding repeats it."""
    try:
        state, run, result = _run_until_refused(state, playbook, variables)
    except Violation:
        # The preflight has refused, or a start has failed.
        return
    if not result.get("refusal"):
        return
    context = context_of(run)
    steps = [next_step_in(result["refusal"])]
    if failures.needs_diagnosis(result, uses_members=True):
        cluster = functions.describe_cluster(state, context, {"desired_members": desired_members(run)})
        observation = repetition.after_refusal(build_observation(run, cluster, run.reachable), result)
        diagnosis = offers.verified_diagnosis(run, observation, functions.planners(state, context))
        result = failures.with_diagnosis(result, diagnosis, context, repetition.leads_back(run, observation, result))
        steps = [next_step_in(result["refusal"]), *(finding.next_step for finding in diagnosis.findings)]
    for step in steps:
        if any(_repeats(command, playbook, variables) for command in _first_command(step, context)):
            raise Violation(SAME_COMMAND, f"{playbook}: {result['refusal']['code']}: {wording(step, context)}")


def _run_until_refused(state, playbook, variables):
    """Returns the state, the run and the result of its last plan. A plan that only starts members has a second."""
    run = effects.preflight(state, playbook, variables)
    if playbook == "recover":
        return state, run, effects.plan_recovery(state, run)
    if playbook == "remove":
        args = {"state": "absent", "name": variables["member"]}
        return state, run, functions.ensure_member(state, context_of(run), args)
    result = _checked_plan(state, run)
    if result.get("refusal") or result.get("error") or result["complete"]:
        return state, run, result
    state = effects.after_moves(state, result["plan"])
    run = effects.preflight(state, playbook, variables).updated(move={"action": "plan_again"}, second_pass=True)
    return state, run, _checked_plan(state, run)


def _checked_plan(state, run):
    result = effects.plan_of(state, run)
    if "plan" not in result or result.get("refusal"):
        return result
    refusal = next(check_plan_scope(run.updated(plan=result)), None)
    return refusal_result(refusal) if refusal else result


def _first_command(step, context):
    """Returns the first command of the first remedy, if it has one. A later command follows a change."""
    return [remedy.commands[0] for remedy in remedies_of(step, context)[:1] if remedy.commands]


def _repeats(command, playbook, variables):
    return command.action in (playbook, actions.RERUN) and set(command.variables) <= variables.items()
