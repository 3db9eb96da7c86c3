# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Diagnoses one state, tries every remedy, and returns the states to which the first finding leads."""

from __future__ import annotations

import typing as t
from functools import cache, partial

from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import remedies_of, wording
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.identity.identity_report import (
    context_of,
    identity_findings,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.evidence import build_observation
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report.offers import verified_diagnosis
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.cluster_checks import check_reachable_hosts
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.group import desired_members
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.finding import FAILURE, Finding

from . import effects, functions, refusals, reports
from .effects import Violation
from .states import State

UNREPORTED = "an unhealthy cluster has no failure"
DEAD_END = "the first finding has no step that can be taken"


class Broken(t.NamedTuple):
    requirement: str
    state: State
    details: str


def judge(state):
    """Returns the next states, and the broken requirements."""
    successors = set()
    broken = []
    after = cache(partial(effects.after, state))
    context, outputs = diagnoses(state)
    for findings in outputs:
        try:
            successors |= _follow(state, context, findings, after)
        except Violation as violation:
            requirement, details = violation.args
            steps = [f"{finding.code} {finding.member}: {wording(finding.next_step, context)}" for finding in findings]
            broken.append(Broken(requirement, state, "\n      ".join([details, *steps])))
    for playbook, variables in refusals.commands(state):
        try:
            refusals.check_refusal(state, playbook, variables)
        except Violation as violation:
            broken.append(Broken(violation.args[0], state, violation.args[1]))
    return successors, broken[:1]


def diagnoses(state):
    """Returns the context, and the findings of `status` and, if the group differs from the cluster, of `check`."""
    run = reports.run_of(state, "status")
    context = context_of(run)
    for refusal in check_reachable_hosts(run):
        return context, [[Finding(refusal.code, refusal.message, refusal.next_step)]]
    planners = functions.planners(state, context)
    compared = functions.describe_cluster(state, context, {"desired_members": desired_members(run)})
    responses = [{key: value for key, value in compared.items() if key not in ("plan", "refusal")}]
    if compared.get("plan") or compared.get("refusal"):
        responses.append(compared)
    identity = identity_findings(run, compared)
    observations = [build_observation(run, response, run.reachable, identity) for response in responses]
    return context, [verified_diagnosis(run, seen, planners).findings for seen in observations]


def _follow(state, context, findings, after):
    # The operator may pick any printed remedy, so each must be safe and work.
    for finding in findings:
        for remedy in remedies_of(finding.next_step, context):
            if all(command.action != "upgrade" for command in remedy.commands):
                after(remedy)
    if all(finding.severity != FAILURE for finding in findings):
        if not state.is_healthy:
            raise Violation(UNREPORTED, "")
        return set()
    applicable = [remedy for remedy in remedies_of(findings[0].next_step, context) if after(remedy)]
    certain = [remedy for remedy in applicable if remedy.commands[0].action not in effects.OPTIONAL]
    if not certain:
        raise Violation(DEAD_END, "")
    _check_outside_copies(state, certain[0])
    return {after(remedy).canonical() for remedy in applicable}


def _check_outside_copies(state, remedy):
    """The first remedy that applies must not give up data, even if that is on a host outside the group."""
    playbooks = {command.action for command in remedy.commands}
    is_outside = any(node.has_good_copy and not node.is_listed for node in state.nodes)
    if ("restore" in playbooks and state.has_usable_data) or ("recover" in playbooks and is_outside):
        raise Violation(effects.DISCARDS, "")
