# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The reports of `status` and `check`, and the diagnosis of a step that has failed."""

from __future__ import annotations

import contextlib
import typing as t
from dataclasses import replace

from ansible.errors import AnsibleConnectionFailure, AnsibleError

from ...module_utils._core.backup.later_writes.state import KnownState
from ...module_utils._core.diagnosis import failures
from ...module_utils._core.diagnosis.copies import hosts_to_compare
from ...module_utils._core.diagnosis.diagnose import Diagnosis
from ...module_utils._core.diagnosis.observation import Observation
from ...module_utils._core.output.status_text import check_text, status_text
from ...module_utils._core.records.hosts import Observed
from ...module_utils._core.refusals.advice import render_advice
from ...module_utils._core.role.clients.client_checks import client_findings
from ...module_utils._core.role.clients.root_password import with_login_step
from ...module_utils._core.role.data.later_states import wal_states
from ...module_utils._core.role.identity.identity_report import clusters_text, context_of, identity_findings
from ...module_utils._core.role.report import offers, repetition
from ...module_utils._core.role.report.drift_findings import drift_findings, plaintext_findings
from ...module_utils._core.role.report.evidence import build_observation, wider_connection
from ...module_utils._core.role.report.start_findings import start_findings
from ...module_utils._core.role.run.group import connection, query_host
from ...module_utils._core.role.run.host_prerequisites import credential_findings, dependent_findings
from ...module_utils._core.role.run.state import Run
from ...module_utils._core.state.finding import FAILURE, Finding
from ...module_utils._functions import cluster_plan, etcd_alarm, etcd_member, recovery_plan
from .._call import Call
from .._observation import all_backups
from .._scope import CONTROLLER, QUERY_HOST, reads
from .._step import End, Result, Step, without_failure
from . import copies, later_writes, lease, recover
from .cluster import status_call
from .hosts import brief_inspection, inspect_with_evidence

# The steps that start, await or query members.
_STEPS_USING_MEMBERS = ("members.", "reboot.", "plan.", "change.finish", "identity.verify")
# The steps whose refusal the same command would meet again.
_STEPS_THAT_PLAN = ("plan.", "removal.check", "removal.remove", "recover.plan_recovery")


def _query_cluster(step: Step, host: str = "") -> Result:
    """Returns the cluster's status, or the failure, from `host` or else from the step's host."""
    return step.call(status_call(wider_connection(step.run, host or step.host)).optional().on(host))


def _diagnose(step: Step, observed: Observation) -> Diagnosis:
    """Returns the diagnosis of the cluster, after a dry run of the plan of each playbook that it recommends.

    Also compares the members' databases, for `check` or if etcd has reported a difference.
    """
    members = hosts_to_compare(observed)
    copies_by_host = copies.compare(step, {member.host: member.observed for member in members})
    observed = replace(observed, copies={member.name: copies_by_host[member.host] for member in members})
    return offers.verified_diagnosis(step.run, observed, _planners(step))


def _planners(step: Step) -> offers.Planners:
    """Returns the callbacks with which a diagnosis runs planners and reads data directories, in check mode."""
    run = step.run

    def ask(function: t.Callable[..., Result]) -> t.Callable[[Result], Result]:
        def plan(request: Result) -> Result:
            host = query_host(run)
            return step.probe(Call(function, connection=connection(run, host), **request).optional().on(host))

        return plan

    def plan_recovery(request: t.Mapping[str, t.Any]) -> Result:
        plan = ask(recovery_plan.plan_recovery)
        answer = plan(request)
        known = [KnownState(**fields) for fields in request["known_states"]]
        if not later_writes.may_be_overturned(run, answer, known):
            return answer
        return plan({**request, "known_states": [state._asdict() for state in later_writes.decrypted(step, known)]})

    def read_data(host: str) -> Result:
        calls = later_writes.describe_call(run.of(host)), recover.read_data_dir_call(run.of(host))
        described, data = (step.probe(call.optional().on(host)) for call in calls)
        if "states" not in described:
            return {**data, "states": []}
        logs = [state._asdict() for state in wal_states(host, described["logs"])]
        return {**data, "states": [*later_writes.states_in(run.of(host), described), *logs]}

    return offers.Planners(
        plan_cluster=ask(cluster_plan.plan_deployment),
        plan_removal=ask(etcd_member.ensure_member),
        plan_disarming=ask(etcd_alarm.disarm_alarms),
        plan_recovery=plan_recovery,
        read_data=read_data,
    )


def _observe(run: Run, cluster: t.Mapping[str, t.Any], other_findings: t.Iterable[Finding] = ()) -> Observation:
    """Returns the input of a diagnosis: the cluster's status, the inspected hosts and the backups."""
    observed = build_observation(run, with_login_step(run, cluster), run.reachable, identity_findings(run, cluster))
    backups = all_backups(observed.results, run.options.get("backup_dir", ""))
    archives = offers.archive_verdicts(run, observed, on_new_hosts=True)
    others = [*start_findings(run), *credential_findings(run), *dependent_findings(run), *other_findings]
    return replace(observed, backups=backups, archives=archives, others=others)


def _findings_result(run: Run, findings: t.Iterable[Finding]) -> Result:
    return {"findings": [finding.data(context_of(run)) for finding in findings]}


@reads(QUERY_HOST)
def status(step: Step) -> Result:
    """Shows the members and a diagnosis of their problems. Fails only if the cluster cannot be described at all."""
    run = step.run
    lease.warn(step)
    if clusters_text(run):
        return {**_findings_result(run, identity_findings(run, {})), **step.show(clusters_text(run))}
    cluster = with_login_step(run, _query_cluster(step))
    other_findings = () if "members" in cluster else plaintext_findings(run)
    observed = _observe(run, cluster, other_findings)
    diagnosis = _diagnose(step, observed)
    text = status_text(observed, diagnosis.findings)
    # If authentication is impossible, the result still describes the endpoints.
    if "members" in cluster or "endpoints" in cluster:
        return {**without_failure(cluster), **_findings_result(run, diagnosis.findings), **step.show(text)}
    return {**failures.with_diagnosis(cluster, diagnosis, observed.context), "msg": text, "text": text}


@reads(CONTROLLER)
def check(step: Step) -> Result:
    """Reports the cluster's problems and its differences from the inventory. Fails on any of severity FAILURE."""
    run = step.run
    if clusters_text(run):
        return {**_findings_result(run, identity_findings(run, {})), "failed": True, "msg": clusters_text(run)}
    observed = _observe(run, run.status, [*drift_findings(run), *client_findings(run)])
    handshakes = [host.handshakes for host in run.everywhere if host.handshakes]
    observed = replace(observed, handshakes=handshakes, compares_data=run.options["check_hashes"] is not False)
    findings = _diagnose(step, observed).findings
    text = check_text(observed, findings)
    if any(finding.severity == FAILURE for finding in findings):
        return {**_findings_result(run, findings), "failed": True, "msg": text}
    return {**_findings_result(run, findings), **step.show(text)}


def explain_failure(step: Step, name: str, result: Result) -> Result:
    """Returns the failed result of the step `name`, with a diagnosis where that helps.

    The diagnosis inspects the hosts again. If that fails too, the result gets none.
    """
    run = step.run
    if "findings" in result or not (run.maybe_options and run.reachable):
        return result
    context = context_of(run)
    result = with_login_step(run, render_advice(result, context, keeps_remedies=True))
    offer = failures.discarding_offer(result, context)
    with contextlib.suppress(AnsibleError, End):
        is_refused = offer and offers.objection_to(
            run, build_observation(run, {}, run.reachable), offer, _planners(step)
        )
        if is_refused or failures.needs_diagnosis(result, name.startswith(_STEPS_USING_MEMBERS)):
            observed = build_observation(run, _query_cluster(step, query_host(run)), dict(_inspect_all(step)))
            # After a plan, the run may have enabled TLS.
            if not run.maybe_plan:
                observed = replace(observed, others=plaintext_findings(run))
            if name.startswith(_STEPS_THAT_PLAN):
                observed = repetition.after_refusal(observed, result)
            leads_back = repetition.leads_back(run, observed, result)
            return dict(failures.with_diagnosis(result, _diagnose(step, observed), context, leads_back))
    return dict(failures.with_rollback_finding(result, run.member_name, context))


def _inspect_all(step: Step) -> t.Iterator[tuple[str, Observed]]:
    """Yields each host that is still reachable, with a new inspection that has the evidence for a diagnosis."""
    for host in step.run.reachable:
        with contextlib.suppress(AnsibleConnectionFailure):
            inspected = inspect_with_evidence(step, brief_inspection(step.run.of(host)), host)
            yield host, t.cast(Observed, inspected)
