# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans the changes for the whole group. Nothing here changes a host."""

from __future__ import annotations

import time
import typing as t

from ...module_utils._core.backup import leases
from ...module_utils._core.deploy.authentication import check_new_root_password
from ...module_utils._core.records.disposal import Disposal
from ...module_utils._core.records.steps import Planned
from ...module_utils._core.refusals.refusal import WOULD_REPLACE_DATA, Refusal
from ...module_utils._core.role.clients.clients import client_accounts, unreachable_clients
from ...module_utils._core.role.clients.root_password import limited_password_change_refusal
from ...module_utils._core.role.data import disposal, former_hosts, later_states, quota, restoration, revision
from ...module_utils._core.role.data.new_origin import new_origin
from ...module_utils._core.role.protection.encryption import backs_up_before_moves
from ...module_utils._core.role.report import differences
from ...module_utils._core.role.run import conditions
from ...module_utils._core.role.run.cluster_checks import check_plan_scope, unfinished_plan, verify_members_respond
from ...module_utils._core.role.run.pending import has_quorum
from ...module_utils._core.role.run.requests import plan_request
from ...module_utils._core.role.run.state import Run
from ...module_utils._core.role.tls.certificates import host_file_checks
from ...module_utils._core.rollout.limit import needs_all_hosts
from ...module_utils._core.state.model import hex_id
from ...module_utils._core.state.peer_urls import normalise
from ...module_utils._formats.raft.bootstrap_files import BUMP, restored_cluster
from ...module_utils._functions import cluster_plan, etcd_certificate_check, etcd_downgrade
from ...module_utils._operations.backup.past_revisions import past_revisions
from ...module_utils._operations.restore.cluster_token import restore_token
from .._call import Call
from .._compat import Data
from .._play import strategy_problems
from .._scope import CONTROLLER, EACH_HOST, QUERY_HOST, reads, writes
from .._step import End, Result, Step
from . import clients, discard, drift, identity, protections, restore_plan, root_password
from .change import handshakes_call
from .cluster import waiting

# The conditions of later tasks if the cluster cannot be queried for a plan.
_CUT_OFF = {"is_cut_off": True, "needs_review": False, "needs_completion": False}


def cluster_token(run: Run) -> str:
    """Returns the initial cluster token of the cluster that the run restores, or "" if it restores none."""
    if not run.operation.restores:
        return ""
    return restore_token(run.options["name"], run.options["restore_again"], run.hosts, run.snapshot["snapshot"])


def restored_cluster_id(run: Run) -> str:
    """Returns the ID that the cluster will have after the restore."""
    members = {host["name"]: normalise(host["peer_urls"]) for host in run.hosts}
    return hex_id(restored_cluster(members, cluster_token(run), run.snapshot["snapshot"]["sha256"]).cluster_id)


def initial_revision(run: Run, planned: Disposal) -> int:
    """Returns the revision at which the restored cluster starts."""
    return revision.initial_revision(planned, run.snapshot["snapshot"]["revision"], restored_cluster_id(run), BUMP)


def initial_raft_index(run: Run, planned: Disposal) -> int:
    """Returns the Raft index at which the restored cluster starts."""
    return revision.initial_raft_index(planned, initial_revision(run, planned), restored_cluster_id(run))


def _plan_data_losses(step: Step, run: Run) -> Result:
    """Describes in the plan which data it discards. Returns the fate of that data and the extended text.

    Only the hosts that lose data are read.
    """
    hosts = disposal.affected_hosts(run)
    restores = run.plan["restore"]
    responds = bool(run.plan["cluster_id"])
    new_cluster_id = restored_cluster_id(run) if restores else ""
    planned = discard.assess(step, hosts, responds, new_cluster_id)
    text = disposal.plan_text(planned) + former_hosts.plan_text(run)
    min_lease_ttl = 0
    if restores:
        contents = run.snapshot_contents
        min_lease_ttl = leases.min_lease_ttl(contents, time.time(), contents["database_size"])
        origin = new_origin(run, planned, new_cluster_id, min_lease_ttl)
        planned["revisions"] += past_revisions(run.options["backup_dir"], revision.controller_file(run))
        planned["revisions"] += later_states.known_revisions(run)
        text += revision.plan_text(planned, initial_revision(run, planned)) + restoration.access_text(run)
        text += leases.plan_text(contents["leases"], origin.min_lease_ttl)
        text += restore_plan.compare_with_snapshot(step, {host: planned["found"][host] for host in planned["fates"]})
    step.extend_plan(text)
    return {"disposal": planned, "min_lease_ttl": min_lease_ttl, "text": run.plan["text"] + text}


def _request_plan(step: Step) -> Data:
    """Returns the plan for the cluster. For a restore, also checks the snapshot."""
    run = step.run
    step.require(strategy_problems(step.task))
    call = Call(cluster_plan.plan_deployment, **waiting(step), **plan_request(run), restore_token=cluster_token(run))
    try:
        plan = identity.query(step, call)
    except End as end:
        # The user needs a comparison with the snapshot to decide whether to replace the data.
        if (end.result.get("refusal") or {}).get("code") == WOULD_REPLACE_DATA and run.operation.restores:
            stored_data = {host: discard.read_stored_data(step, host) for host in run.reachable}
            end.result["text"] = restore_plan.compare_with_snapshot(step, stored_data)
            step.show(end.result["text"])
        raise
    if plan["restore"]:
        _check_snapshot(step)
    # Otherwise the new cluster would be left running without authentication.
    if plan["bootstrap"] and conditions.ensures_authentication(run):
        _require_for_plan(step, [check_new_root_password(run.root_password)])
    return plan


def _check_snapshot(step: Step) -> None:
    """Refuses a snapshot that gives a cluster without a known root password, or without room for a write."""
    run = step.run
    verdicts: list[Refusal | bool | None] = [restoration.replaces_password(run), restoration.check_api_servers(run)]
    if not quota.may_exceed(run, restored_cluster_id(run)):
        verdicts.append(quota.check_snapshot(run))
    _require_for_plan(step, verdicts)
    if quota.exceeded_text(run):
        step.warn(quota.exceeded_text(run))


def _require_for_plan(step: Step, verdicts: t.Iterable[Refusal | bool | None]) -> None:
    """Discards the planned changes and refuses, if any of the verdicts is a refusal."""
    refusals = [verdict for verdict in verdicts if isinstance(verdict, Refusal)]
    if refusals:
        step.discard_changes()
        step.require(refusals)


@reads(QUERY_HOST)
def cluster(step: Step, may_defer_checks: bool = True, may_reset: bool = False) -> Result:
    """Plans and checks the changes to the cluster. Returns the plan with the conditions of the later tasks.

    `may_defer_checks` lets the checks wait until certificates that stay on the hosts are verified. `may_reset` allows
    planning a reset of the root password instead.
    """
    run = step.run
    if run.operation.reconciles and run.certificate_plan["cut_off"]:
        step.changed = True
        return {**step.show(run.certificate_plan["cut_off"]), **protections.review(step), **_CUT_OFF}
    if may_reset and root_password.plan_reset(step):
        return {"resets_password": True, **protections.review(step), **_CUT_OFF}
    plan = _request_plan(step)
    run = run.updated(plan=plan)
    # A member with an unusable certificate looks as if it had to be started, so the certificates are checked first.
    is_deferred = may_defer_checks and conditions.checks_host_certificates(run)
    if not is_deferred:
        try:
            _check_plan(step, run)
        except End as end:
            # The plan is the cause, and Ansible shows no diff for a failure.
            step.changed = False
            raise End({**end.result, **step.show(plan["text"])}) from None
    plan.update(_plan_data_losses(step, run))
    run = run.updated(plan={**plan, "changed": step.changed})
    plan.update(protections.review(step, backs_up_before_moves(run)))
    return {**plan, **conditions.conditions(run), "is_cut_off": False, "is_checked": not is_deferred}


@reads(QUERY_HOST)
def first(step: Step) -> Result:
    """Plans a deployment before locking the hosts, if possible, because most deployments have nothing to do."""
    step.when(
        conditions.can_plan_first(step.run),
        "the hosts need no preparation, and there is no limit",
        keep={"has_work": True},
    )
    return cluster(step)


@reads(CONTROLLER)
def update_conditions(step: Step) -> Result:
    """Returns the plan with the same actions, and with recomputed flags for which of the later tasks must run."""
    return {**step.run.plan, **conditions.conditions(step.run)}


@reads(QUERY_HOST)
def check(step: Step) -> Result:
    """Runs the checks of the plan if the planning step has deferred them."""
    step.when(not step.run.plan["is_checked"], "the plan is not checked yet")
    _check_plan(step, step.run)
    return {}


def _check_plan(step: Step, run: Run) -> None:
    """Refuses a plan that exceeds the playbook's purpose or --limit, or that would lock out clients."""
    step.require([*former_hosts.check_former(run), *check_plan_scope(run)])
    step.verify(verify_members_respond(run))
    # Detects a lockout before any change. A cluster that does not respond is new, or is checked once it has started.
    if conditions.ensures_authentication(run) and has_quorum(run.plan):
        result = step.call(clients.authentication_call(step))
        if result["password_changed"] and run.excluded:
            step.require([limited_password_change_refusal()])
        if result["changed"] and run.excluded:
            step.require([needs_all_hosts("authentication is enabled on all members at once")])


@reads(EACH_HOST)
def check_host_certificates(step: Step) -> Result:
    """Verifies the certificates that another tool maintains on this host, before any member is changed."""
    run = step.run
    is_due = run.desired["host_certificates"] and run.plan["plan"]
    step.when(is_due, "the plan has moves, and something else maintains this host's certificates")
    checks = host_file_checks(run)
    calls: list[Call[Result]] = [Call(etcd_certificate_check.check_certificates, certificates=checks["certificates"])]
    if checks["handshakes"][0]["accepted_by"]:
        calls.append(handshakes_call(run, checks["handshakes"]))
    step.calls(*calls)
    return {}


@reads(QUERY_HOST)
def show_other_changes(step: Step) -> Result:
    """Shows what a deployment would change besides the members, such as files, timers, users and clients."""
    run = step.run
    plan = run.maybe_plan
    access = _access_changes(step)
    changes = [*differences.differences_on_hosts(run), *(("", difference) for difference in access["differences"])]
    unknown = []
    if access["unknown"]:
        unknown.append(f"authentication and users: {access['unknown']}")
    if plan and plan["plans_clients"]:
        changes += differences.client_differences(run)
        unknown += [f"the client {label}, which cannot be reached" for label in unreachable_clients(run)]
    lines = differences.difference_lines(changes)
    step.changed = bool(lines)
    return {**step.show(differences.closing_text(run, lines, unknown)), "changes": lines}


def _access_changes(step: Step) -> Result:
    """Returns the changes to authentication and users as `differences`, and as `unknown` why some cannot be told."""
    run = step.run
    plan = run.maybe_plan
    if run.planned_reset:
        return {"differences": [differences.difference("~ reset the root password")], "unknown": "they need a login"}
    if plan and plan["bootstrap"]:
        return {"differences": differences.initial_access(run), "unknown": ""}
    if not (plan and plan["has_quorum"]):
        is_wanted = run.root_password or client_accounts(run)
        reason = "the cluster has no quorum" if is_wanted else ""
        return {"differences": [], "unknown": reason}
    # The checks of the plan have run the same calls.
    may_differ = plan["changed"] or (run.client_plan and run.client_plan["changed"])
    if may_differ:
        return drift.access_differences(step)
    return {"differences": [], "unknown": ""}


@writes(QUERY_HOST)
def verify_version(step: Step) -> Result:
    """Verifies that all members run the target version, and finishes a downgrade. Returns the state of the cluster."""
    run = step.run
    plan = run.plan
    if plan["has_moves"]:
        plan = t.cast(Planned, _request_plan(step))
        if plan["plan"]:
            step.fail(unfinished_plan(f"\n{plan['text']}"))
    # Even if no member changed: an earlier run may have been interrupted here.
    if run.operation.downgrades and not run.check_mode:
        call = Call(
            etcd_downgrade.ensure_downgrade,
            connection=step.connection,
            state="finished",
            release=run.desired["version"],
            wait_timeout=run.options["wait_timeout"],
        )
        step.call(call)
    if not plan["changed"]:
        step.show(plan["text"])
    return dict(plan)
