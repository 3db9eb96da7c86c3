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
from .exits import exit_of
from .members import STOPPED
from .offers import Offer, is_waiting, offers_in

Result = t.Mapping[str, t.Any]

# The errors and refusals that say only that a member does not work.
_SYMPTOMS = frozenset(
    (
        *("connection_refused", "timeout", "tls_error", "restart_failed", "rollback_failed", "rollback_unsafe"),
        *("no_quorum", "would_lose_quorum", "member_unhealthy", "member_unstarted", "remove_unhealthy_first"),
        *("cluster_unsettled", "learner_not_started", "learner_not_live", "learner_stalled", "verification_failed"),
        # The files show more than the hashes: a stopped member's data, and which copies are independent.
        *("member_corrupt", "corruption_undecided"),
    )
)
# The next step of the failure itself deals with these.
_OBVIOUS = (STOPPED, "host_unreachable", "inspection_failed", "cause_unknown")


def needs_diagnosis(result: Result, uses_members: bool) -> bool:
    """A failure without a code needs one if its task starts, awaits or queries members."""
    kind = kind_of(result)
    return result[kind]["code"] in _SYMPTOMS if kind else uses_members and "module_stderr" not in result


def discarding_offer(result: Result, context: str) -> Offer | None:
    """Returns the first playbook in a refusal's next step, if it rebuilds or removes a member."""
    offers = offers_in(next_step_in(result.get("refusal") or {}), context)
    return offers[0] if offers and offers[0].playbook in ("replace", "remove") else None


def after_rollback(result: Result, member: str, context: str) -> Result:
    """The member runs again, so only the error has the evidence. Other results are returned as they are."""
    if kind_of(result) != "error" or result["error"]["code"] != "rolled_back":
        return result
    error = result["error"]
    known = exit_of(error["message"])
    message = f"{member} could not run with the change: {known.summary}."
    found = Finding(known.code, message, error["next_step"], member, (error["message"],))
    return {**result, "findings": [found.data(context)]}


def explained(result: Result, diagnosis: Diagnosis, context: str) -> Result:
    """The code stays. Known causes follow the message, and their next steps replace that of the symptom."""
    result = {**result, "findings": [one.data(context) for one in diagnosis.findings]}
    if all(one.code in _OBVIOUS for one in diagnosis.causes):
        return result
    causes = "".join(f"\nCause: {_text(cause)}" for cause in diagnosis.causes)
    step = _next_step(diagnosis, context)
    kind = kind_of(result)
    if not kind:
        return {**result, "msg": f"{result.get('msg', '')}{causes}\nNext: {wording(step, context)}"}
    return with_next_step(result, step, context, f"{result[kind]['message']}.{causes}".rstrip("."))


def _next_step(diagnosis: Diagnosis, context: str) -> Text:
    """Returns the steps of the causes, or that of the finding for which they all wait."""
    ready = [cause for cause in diagnosis.causes if not is_waiting(cause, context)]
    if ready:
        return in_order(*(cause.next_step for cause in ready))
    first = diagnosis.findings[0]
    return in_order(first.message, first.next_step)


def _text(cause: Finding) -> str:
    details = ": ".join(filter(None, (cause.code, "; ".join(cause.evidence))))
    return f"{cause.message.rstrip('.')} ({details})."
