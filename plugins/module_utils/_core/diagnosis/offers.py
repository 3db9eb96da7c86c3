# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the next step of a finding from suggesting a playbook that would refuse to run in the observed state."""

from __future__ import annotations

import typing as t

from ..refusals import refusal as codes
from ..refusals import remedy as actions
from ..refusals import terms
from ..refusals.advice import Advice, Text, commands_of, in_order, next_step_in, remedies_of
from ..refusals.remedy import Command, Remedy, drop_remedies
from ..state.finding import FAILURE, Finding

LATER = Advice(Command("Resolve the other findings first, then run quorum.etcd.status again.", actions.WAIT))
# These playbooks repair a cluster, and can be checked with the inspection and the cluster's state.
_PLANNED = ("deploy", "replace", "restart", "remove", "maintain", "recover", "restore")
# The actions that an operator may be unable to take.
_UNCERTAIN = (actions.BRING_BACK, actions.ADD_HOST, actions.FIRST_START)
# The findings whose next step removes the reason for a refusal before the playbook plans, by hand or in the playbook.
_PREPARED = frozenset(
    (
        *("version_incompatible", "address_changed", "unit_masked", "auth_failed", "limit_reached"),
        *("certificate_expired", "certificate_unusable", "tls_error", "tls_disabled"),
    )
)
# The refusals that a playbook waits out.
_TRANSIENT = (codes.CLUSTER_UNSETTLED, codes.LEARNER_NOT_READY)


class Offer(t.NamedTuple):
    """A playbook run that a next step suggests, with its variables without their prefix.

    `is_prepared` means that the playbook would run in another state than the observed one.
    """

    playbook: str
    variables: tuple[tuple[str, str], ...] = ()
    is_prepared: bool = False


class Objection(t.NamedTuple):
    """The refusal with which a suggested playbook would fail.

    `instead` is a restore that it has the evidence for, and `caveat` what it says after that command. `loss` is
    the recovery that gives up the writes which that restore would keep.
    """

    code: str
    message: str
    next_step: Text
    instead: Offer | None = None
    caveat: str = ""
    loss: Text = ""


Objections = t.Mapping[Offer, Objection]


def offer_in(remedy: Remedy, code: str = "") -> Offer | None:
    """Returns the first playbook in a remedy whose plan can be checked, or None. `code` is that of its finding."""
    for position, command in enumerate(remedy.commands):
        if command.action in _PLANNED:
            has_placeholder = terms.NAME in command.targets or terms.ID in command.targets
            # A later command acts on the state that the earlier ones leave.
            is_prepared = position > 0 or has_placeholder or code in _PREPARED
            return Offer(command.action, command.variables, is_prepared)
    return None


def offers_in(step: Text, context: str, code: str = "") -> list[Offer]:
    """Returns the playbook runs that a next step suggests: from each remedy, the first whose plan can be checked."""
    offers = (offer_in(remedy, code) for remedy in remedies_of(step, context))
    return [offer for offer in offers if offer]


def objection_in(result: t.Mapping[str, t.Any], context: str) -> Objection | None:
    """Returns the refusal in the result of a playbook's planner, or None if there is none or it is transient."""
    # An error shows only that the planner could not be asked.
    refusal = result.get("refusal")
    if not refusal or refusal["code"] in _TRANSIENT:
        return None
    # Only the diagnosis has the evidence for a remedy that discards data or a member.
    safe = drop_remedies(remedies_of(next_step_in(refusal), context), lambda remedy: remedy.discards)
    return Objection(refusal["code"], refusal["message"], Advice(safe))


def is_waiting(finding: Finding, context: str) -> bool:
    """Returns whether a finding's next step is to resolve another finding first."""
    return any(command.action == actions.WAIT for command in commands_of(finding.next_step, context))


def without_refused(findings: t.Sequence[Finding], objections: Objections, context: str) -> list[Finding]:
    """Returns the findings without the remedies whose playbooks would refuse, and with those refusals as evidence.

    A finding that is left without a way out waits for another finding, or else gets the remedies of the refusal.
    """
    refused = [_refused_offers(finding, objections, context) for finding in findings]
    has_other_step = any(
        finding.severity == FAILURE and finding.member and not offers and not is_waiting(finding, context)
        for finding, offers in zip(findings, refused)
    )
    checked = []
    for finding, offers in zip(findings, refused):
        if not offers:
            checked.append(finding)
            continue
        step = _accepted_remedies(finding.next_step, objections, context, finding.code)
        if all(command.action in _UNCERTAIN for command in commands_of(step, context)):
            if has_other_step:
                step = in_order(step, LATER)
            else:
                step = in_order(step, _objection_step(objections[offers[0]], objections, context))
        reasons = [_describe_objection(offer, objections[offer]) for offer in offers]
        checked.append(finding._replace(next_step=step, evidence=(*finding.evidence, *reasons)))
    return checked


def _refused_offers(finding: Finding, objections: Objections, context: str) -> list[Offer]:
    return [offer for offer in offers_in(finding.next_step, context, finding.code) if offer in objections]


def _accepted_remedies(step: Text, objections: Objections, context: str, code: str = "") -> Advice:
    """Returns a next step without the remedies whose playbooks would refuse."""
    return Advice(drop_remedies(remedies_of(step, context), lambda remedy: offer_in(remedy, code) in objections))


def _objection_step(objection: Objection, objections: Objections, context: str) -> Text:
    """Returns the remedies of a refusal that are not refused in turn, or else a link to its documentation."""
    step = _accepted_remedies(objection.next_step, objections, context)
    if remedies_of(step, context):
        return step
    return f"See docs/reference/refusals.md#{objection.code}."


def _describe_objection(offer: Offer, objection: Objection) -> str:
    return f"the playbook {offer.playbook} would refuse with {objection.code}: {objection.message}"
