# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps a next step from offering a playbook whose planner would refuse in the observed state."""

from __future__ import annotations

import typing as t

from ..refusals import refusal as codes
from ..refusals import remedy as actions
from ..refusals import terms
from ..refusals.advice import Advice, Text, commands_of, in_order, next_step_in, remedies_of
from ..refusals.remedy import Command, Remedy, without
from ..state.finding import FAILURE, Finding

LATER = Advice(Command("Resolve the other findings first, then run quorum.etcd.status again.", actions.WAIT))
# These playbooks repair a cluster, and can be checked with the inspection and the cluster's state.
_PLANNED = ("deploy", "replace", "restart", "remove", "maintain", "recover", "restore")
# An operator may be unable to do these.
_UNCERTAIN = (actions.BRING_BACK, actions.ADD_HOST, actions.FIRST_START)
# The step first changes what the planner would object to, or the playbook repairs that before it plans.
_PREPARED = frozenset(
    (
        *("version_incompatible", "address_changed", "unit_masked", "auth_failed", "limit_reached"),
        *("certificate_expired", "certificate_unusable", "tls_error", "tls_disabled"),
    )
)
# A playbook waits for these.
_PASSING = (codes.CLUSTER_UNSETTLED, codes.LEARNER_NOT_READY)


class Offer(t.NamedTuple):
    """A playbook, and its variables without their prefix. `is_prepared`: it runs in another state than the observed."""

    playbook: str
    variables: tuple[tuple[str, str], ...] = ()
    is_prepared: bool = False


class Objection(t.NamedTuple):
    """A planner's refusal."""

    code: str
    message: str
    next_step: Text


Objections = t.Mapping[Offer, Objection]


def offer_in(remedy: Remedy, code: str = "") -> Offer | None:
    """Returns the first planned playbook of a remedy for the finding `code`. Later ones act on another state."""
    for position, command in enumerate(remedy.commands):
        if command.action in _PLANNED:
            has_placeholder = terms.NAME in command.targets or terms.ID in command.targets
            return Offer(command.action, command.variables, position > 0 or has_placeholder or code in _PREPARED)
    return None


def offers_in(step: Text, context: str, code: str = "") -> list[Offer]:
    offers = (offer_in(remedy, code) for remedy in remedies_of(step, context))
    return [offer for offer in offers if offer]


def objection_in(result: t.Mapping[str, t.Any], context: str) -> Objection | None:
    """Reads the result of a planner. An error shows only that it could not be asked."""
    refusal = result.get("refusal")
    if not refusal or refusal["code"] in _PASSING:
        return None
    # Only the diagnosis has the evidence for a remedy that discards data or a member.
    safe = without(remedies_of(next_step_in(refusal), context), lambda remedy: remedy.discards)
    return Objection(refusal["code"], refusal["message"], Advice(safe))


def is_waiting(finding: Finding, context: str) -> bool:
    """Returns whether another finding must be resolved first."""
    return any(command.action == actions.WAIT for command in commands_of(finding.next_step, context))


def without_refused(findings: t.Sequence[Finding], objections: Objections, context: str) -> list[Finding]:
    """Drops each refused remedy, and adds the refusal to the evidence.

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
        step = _accepted(finding.next_step, objections, context, finding.code)
        if all(command.action in _UNCERTAIN for command in commands_of(step, context)):
            step = in_order(step, LATER if has_other_step else _instead(objections[offers[0]], objections, context))
        reasons = [_reason(offer, objections[offer]) for offer in offers]
        checked.append(finding._replace(next_step=step, evidence=(*finding.evidence, *reasons)))
    return checked


def _refused_offers(finding: Finding, objections: Objections, context: str) -> list[Offer]:
    return [offer for offer in offers_in(finding.next_step, context, finding.code) if offer in objections]


def _accepted(step: Text, objections: Objections, context: str, code: str = "") -> Advice:
    return Advice(without(remedies_of(step, context), lambda remedy: offer_in(remedy, code) in objections))


def _instead(objection: Objection, objections: Objections, context: str) -> Text:
    """Returns the remedies of a refusal, unless they are refused in turn."""
    step = _accepted(objection.next_step, objections, context)
    return step if remedies_of(step, context) else f"See docs/reference/refusals.md#{objection.code}."


def _reason(offer: Offer, objection: Objection) -> str:
    return f"the playbook {offer.playbook} would refuse with {objection.code}: {objection.message}"
