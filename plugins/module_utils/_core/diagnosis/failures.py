# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Adds the diagnosis to the result of a start, a wait or a query that has failed."""

from __future__ import annotations

import typing as t

from ..refusals.advice import joined
from ..state.finding import Finding
from .diagnose import Diagnosis
from .exits import exit_of
from .members import STOPPED
from .offers import Offer, offer_in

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


def _kind(result: Result) -> str:
    return next((kind for kind in ("refusal", "error") if isinstance(result.get(kind), dict)), "")


def needs_diagnosis(result: Result, uses_members: bool) -> bool:
    """A failure without a code needs one if its task starts, awaits or queries members."""
    kind = _kind(result)
    return result[kind]["code"] in _SYMPTOMS if kind else uses_members and "module_stderr" not in result


def discarding_offer(result: Result) -> Offer | None:
    """The command in a refusal's next step, if it rebuilds or removes a member."""
    offer = offer_in(result["refusal"].get("next_step", "")) if _kind(result) == "refusal" else None
    return offer if offer and offer.playbook in ("replace", "remove") else None


def after_rollback(result: Result, member: str, context: str) -> Result:
    """The member runs again, so only the error has the evidence. Other results are returned as they are."""
    if _kind(result) != "error" or result["error"]["code"] != "rolled_back":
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
    kind, message = _kind(result), str(result.get("msg", ""))
    causes = "".join(f"\nCause: {_text(one, message)}" for one in diagnosis.causes)
    step = joined(" ", dict.fromkeys(one.next_step for one in diagnosis.causes)).wordings[context]
    if not kind:
        return {**result, "msg": f"{message}{causes}\nNext: {step}"}
    reason = {**result[kind], "message": f"{result[kind]['message']}.{causes}".rstrip("."), "next_step": step}
    prefix = message.partition(result[kind]["message"])[0]
    return {**result, kind: reason, "msg": f"{prefix}{reason['message']}. {step}"}


def _text(cause: Finding, shown: str) -> str:
    evidence = "; ".join(line for line in cause.evidence if line.rstrip(".") not in shown)
    return f"{cause.message.rstrip('.')} ({': '.join(filter(None, (cause.code, evidence)))})."
