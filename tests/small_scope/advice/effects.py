# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The effect of each command. A playbook first passes its own preflight and planner, apart from the diagnosis."""

from __future__ import annotations

from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals import remedy as actions
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import commands_of, next_step_in
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.data.rebuild import check_same_host
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.identity.identity_report import context_of
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.cluster_checks import (
    check_mixed_group,
    check_plan_scope,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.run.requests import plan_request, recovery_host

from . import functions, reports
from .states import (
    DAMAGED,
    EMPTIED,
    HEALTHY,
    LEARNER,
    LOST,
    NEW_HOST,
    NO_MEMBER,
    STOPPED,
    UNSTARTED,
    VOTER,
    Node,
    State,
)

REFUSED = "a playbook refuses its step"
FAILS = "a step fails"
STARTS_RUNNING = "a step starts a running member"
DISCARDS = "a step discards the last good copy"

CONFIRMATIONS = ("recovery_unconfirmed", "data_damaged", "would_replace_data")
"""With these codes, `recover` and `restore` show what they will do, and print the variables that confirm it."""
OPTIONAL = (actions.BRING_BACK, actions.FIRST_START, actions.PROMOTE)
"""The advice must also lead out if the operator cannot do these."""
_SNAPSHOT = {"path": "FILE", "sha256": "ab" * 32}


class Violation(Exception):
    """Its arguments are the broken requirement, and the details."""


def after(state, remedy):
    """Returns the state after the commands of a remedy, or None if it does not apply. Raises Violation."""
    if not remedy.commands:
        return None
    for command in remedy.commands:
        state = _EFFECTS[command.action](state, command)
        if state is None:
            return None
    return state


def _require(condition, requirement, details=""):
    if not condition:
        raise Violation(requirement, details)


def _targets(state, command):
    numbers = [reports.number_of(target) for target in command.targets]
    return {number: node for number, node in state.numbered.items() if number in numbers or not numbers}


# Commands that the operator runs


def _bring_back(state, command):
    returning = [number for number, node in _targets(state, command).items() if node.is_member]
    return state.changed(returning, condition=HEALTHY) if returning else None


def _add_host(state, command):
    """Only a named member is added without data."""
    conditions = (HEALTHY, STOPPED, DAMAGED, UNSTARTED) if command.targets else (HEALTHY, STOPPED, DAMAGED)
    added = [
        number
        for number, node in _targets(state, command).items()
        if node.condition in conditions and not node.is_listed
    ]
    return state.changed(added, is_listed=True) if added else None


def _drop_host(state, command):
    return state.changed(_targets(state, command), is_listed=False, is_renamed=False)


def _replace_hosts(state, command):
    lost = [number for number, node in _targets(state, command).items() if node.condition == LOST]
    return state._replace(nodes=(*state.changed(lost, is_listed=False, is_renamed=False).nodes, NEW_HOST))


def _set_name(state, command):
    return state.changed(_targets(state, command), is_renamed=False)


def _start_unit(state, command):
    ((number, node),) = _targets(state, command).items()
    _require(node.condition != UNSTARTED, FAILS, "a unit without data is started")
    return _started(state, number)


def _first_start(state, command):
    (number,) = _targets(state, command)
    return _started(state, number)


def _promote(state, command):
    (number,) = _targets(state, command)
    return _promoted(state, number)


# The moves of a plan


def _started(state, number):
    node = state.numbered[number]
    _require(node.condition != HEALTHY, STARTS_RUNNING)
    _require(node.is_member and node.condition in (STOPPED, UNSTARTED), FAILS, f"it starts a {node}")
    return state.changed([number], condition=HEALTHY, is_blank=False)


def _promoted(state, number):
    _require(state.has_quorum and state.numbered[number].condition == HEALTHY, FAILS, "etcd rejects the promotion")
    return state.changed([number], role=VOTER)


def _removed(state, number):
    condition = state.numbered[number].condition
    condition = {HEALTHY: STOPPED, UNSTARTED: EMPTIED}.get(condition, condition)
    state = state.changed([number], role=NO_MEMBER, condition=condition, is_renamed=False)
    _require(state.has_quorum, DISCARDS, "the removal leaves no quorum")
    return state


def _wiped(state, number):
    _require(state.has_quorum and not state.numbered[number].has_good_copy, DISCARDS)
    return state.changed([number], condition=EMPTIED)


def _added(state, number):
    _require(not state.numbered[number].has_files, FAILS, "a host joins with old data")
    return state.changed([number], role=LEARNER, condition=UNSTARTED)


_MOVES = {
    "start": _started,
    "promote": _promoted,
    "remove": _removed,
    "wipe": _wiped,
    "add_learner": _added,
    "restart": lambda state, _number: state,
    "move_leader": lambda state, _number: state,
}


def after_moves(state, moves):
    for move in moves:
        state = _MOVES[move["action"]](state, reports.number_of(move["member"]["name"] or move["member"]["id"]))
    return state


# Playbooks


def preflight(state, playbook, variables):
    """Returns the run after its preflight."""
    options = {name: True if value == "true" else value for name, value in variables.items()}
    options.update({name: variables[name].split(",") for name in ("accept", "members") if name in variables})
    is_foreign = state.is_foreign and not all(node.is_blank for node in state.inspected.values())
    _require(playbook != "deploy" or not is_foreign, REFUSED, "managed_elsewhere")
    has_lost_host = any(node.is_listed and node.condition == LOST for node in state.nodes)
    _require(playbook in ("recover", "remove") or not has_lost_host, REFUSED, "host_unreachable")
    run = reports.run_of(state, "main" if playbook == "deploy" else playbook, **options)
    _accept(*check_mixed_group(run), *check_same_host(run))
    return run.updated(snapshot={"snapshot": _SNAPSHOT})


def _accept(*refusals):
    _require(not refusals, REFUSED, ", ".join(refusal.code for refusal in refusals))


def _succeeded(result):
    reason = result.get("refusal") or result.get("error")
    _require(not reason, REFUSED, reason and reason["code"])
    return result


def plan_of(state, run):
    args = {**plan_request(run), "accept": run.options["accept"], "ca_dir": ""}
    return functions.plan_deployment(state, context_of(run), args)


def _converge(state, command, is_second_pass=False):
    """Applies the plan of `deploy`, `replace` or `restart`."""
    run = preflight(state, command.action, dict(command.variables))
    plan = _succeeded(plan_of(state, run))
    # The operator knows that this is no new cluster.
    if plan["bootstrap"]:
        return None
    _accept(*check_plan_scope(run.updated(plan=plan)))
    _require(is_second_pass or not plan["restart"], STARTS_RUNNING, f"it restarts {plan['restart']}")
    state = after_moves(state, plan["plan"])
    _require(state.has_quorum, FAILS, "the playbook waits for a quorum")
    return state if plan["complete"] else _converge(state, command, is_second_pass=True)


def _remove(state, command):
    (target,) = command.targets
    args = {"state": "absent", "member_id" if target.startswith("0x") else "name": target}
    _require(_succeeded(functions.ensure_member(state, "playbook", args))["changed"], FAILS, "no such member")
    return _removed(state, reports.number_of(target))


def _confirmed(state, command, ask):
    """Runs a playbook, and runs it again with the variables of the confirmation that it asks for."""
    run = preflight(state, command.action, dict(command.variables))
    result = ask(state, run)
    if result.get("refusal", {}).get("code") in CONFIRMATIONS:
        confirmations = commands_of(next_step_in(result["refusal"]), context_of(run))
        variables = {name: value for given in (command, *confirmations) for name, value in given.variables}
        run = preflight(state, command.action, variables)
        result = ask(state, run)
    _succeeded(result)
    return run


def plan_recovery(state, run):
    hosts = [recovery_host(host, reports.data_directory(state, reports.number_of(host["name"]))) for host in run.hosts]
    args = {"hosts": hosts, "accept": run.options["accept"], "survivor": run.options["recover_from"]}
    args["database_only"] = run.options["recover_database_only"]
    return functions.plan_recovery(state, context_of(run), args)


def _recover(state, command):
    run = _confirmed(state, command, plan_recovery)
    _succeeded(plan_of(state, run))
    survivor = state.numbered[reports.number_of(run.options["recover_from"])]
    _require(survivor.has_good_copy or not any(node.has_good_copy for node in state.inspected.values()), DISCARDS)
    _require(
        all(node.is_listed or node.condition != HEALTHY for node in state.nodes), FAILS, "an old member still runs"
    )
    return _new_cluster(state)


def _restore(state, command):
    _confirmed(state, command, plan_of)
    _require(not any(node.has_good_copy for node in state.inspected.values()), DISCARDS)
    return _new_cluster(state)


def _new_cluster(state):
    lost = [Node(LOST, NO_MEMBER) for node in state.nodes if node.is_listed and node.condition == LOST]
    return State((*(Node(HEALTHY) for _number in state.inspected), *lost), state.is_foreign)


_EFFECTS = {
    actions.WAIT: lambda _state, _command: None,
    actions.BRING_BACK: _bring_back,
    actions.ADD_HOST: _add_host,
    actions.DROP_HOST: _drop_host,
    actions.REPLACE_HOSTS: _replace_hosts,
    actions.SET_NAME: _set_name,
    actions.START: _start_unit,
    actions.FIRST_START: _first_start,
    actions.PROMOTE: _promote,
    "deploy": _converge,
    "replace": _converge,
    "restart": _converge,
    "remove": _remove,
    "recover": _recover,
    "restore": _restore,
}
