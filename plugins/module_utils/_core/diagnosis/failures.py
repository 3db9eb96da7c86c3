# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Adds the diagnosis to the result of a start, a wait or a query that has failed."""

from __future__ import annotations

import typing as t

from ..output.failed_result import kind_of, with_next_step
from ..refusals.advice import Text, in_order, next_step_in, wording
from ..state.finding import Finding
from .diagnose import Diagnosis
from .exits import classify_exit
from .members import STOPPED
from .offers import Offer, is_waiting, offers_in

Result = t.Mapping[str, t.Any]

# The errors and refusals that say only that a member does not work.
_SYMPTOMS = frozenset(
    (
        *("connection_refused", "timeout", "tls_error", "restart_failed", "rollback_failed", "rollback_unsafe"),
        *("no_quorum", "would_lose_quorum", "member_unhealthy", "member_unstarted", "remove_unhealthy_first"),
        *("cluster_unsettled", "learner_not_started", "learner_not_live", "learner_stalled", "verification_failed"),
        "another_learner",
        # This includes a cluster in which no member has a TCP client URL.
        "not_etcd",
        # The files show more than the hashes: a stopped member's data, and which copies are independent.
        *("member_corrupt", "corruption_undecided"),
    )
)
# The causes that the failure's own next step already deals with.
_OBVIOUS = (STOPPED, "host_unreachable", "inspection_failed", "cause_unknown")


def needs_diagnosis(result: Result, uses_members: bool) -> bool:
    """Returns whether a task's failure is only a symptom, whose cause should be looked for on the hosts.

    `uses_members` says whether the task starts, awaits or queries members, and decides for a failure without a code.
    """
    kind = kind_of(result)
    if kind:
        return result[kind]["code"] in _SYMPTOMS
    return uses_members and "module_stderr" not in result


def discarding_offer(result: Result, context: str) -> Offer | None:
    """Returns the first playbook in a refusal's next step, if it rebuilds or removes a member."""
    offers = offers_in(next_step_in(result.get("refusal") or {}), context)
    if offers and offers[0].playbook in ("replace", "remove"):
        return offers[0]
    return None


def with_rollback_finding(result: Result, member: str, context: str) -> Result:
    """Returns the result of a rolled-back change with a finding about its cause, and any other result unchanged."""
    if kind_of(result) != "error" or result["error"]["code"] != "rolled_back":
        return result
    error = result["error"]
    # The member runs again, so only the error has the evidence.
    reason = classify_exit(error["message"])
    message = f"{member} could not run with the change: {reason.summary}."
    finding = Finding(reason.code, message, error["next_step"], member, (error["message"],))
    return {**result, "findings": [finding.data(context)]}


def with_diagnosis(result: Result, diagnosis: Diagnosis, context: str, leads_back: bool = False) -> Result:
    """Returns a failed result with the findings of the diagnosis added.

    Its code stays. Known causes follow the message, and their next steps replace that of the symptom. With
    `leads_back`, that step is the command that has just failed, so any finding has a better one.
    """
    result = {**result, "findings": [finding.data(context) for finding in diagnosis.findings]}
    has_new_cause = any(finding.code not in _OBVIOUS for finding in diagnosis.causes)
    if not (has_new_cause or (leads_back and diagnosis.findings)):
        return result
    causes = "".join(f"\nCause: {_describe_cause(cause)}" for cause in diagnosis.causes)
    step = _next_step(diagnosis, context)
    kind = kind_of(result)
    if not kind:
        return {**result, "msg": f"{result.get('msg', '')}{causes}\nNext: {wording(step, context)}"}
    return with_next_step(result, step, context, f"{result[kind]['message']}.{causes}".rstrip("."))


def _next_step(diagnosis: Diagnosis, context: str) -> Text:
    """Returns the next steps of the causes that can be repaired now, or else the finding for which they all wait."""
    ready = [cause for cause in diagnosis.causes if not is_waiting(cause, context)]
    if ready:
        return in_order(*(cause.next_step for cause in ready))
    first = diagnosis.findings[0]
    return in_order(first.message, first.next_step)


def _describe_cause(cause: Finding) -> str:
    """Returns a finding's message, followed by its code and evidence in parentheses."""
    details = ": ".join(filter(None, (cause.code, "; ".join(cause.evidence))))
    return f"{cause.message.rstrip('.')} ({details})."
