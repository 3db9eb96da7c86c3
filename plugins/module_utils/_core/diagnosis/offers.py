# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Keeps a next step from offering a playbook whose planner would refuse in the observed state."""

from __future__ import annotations

import itertools
import re
import shlex
import typing as t

from ..refusals import refusal as codes
from ..refusals.advice import Text, wording
from ..state.finding import FAILURE, Finding

LATER = "Resolve the other findings first, then run quorum.etcd.status again."
_COMMAND = re.compile(r"quorum\.etcd\.(\w+)((?: -e etcd_cluster_\w+=(?:'[^']*'|[^\s'()]*[\w-]))*)")
_DISCARDING = re.compile(
    r"quorum\.etcd\.(replace|remove|recover|restore)|etcd_cluster_(wipe_stale_data|forget|accept=\S*data_lost)"
)
_SENTENCE_END = re.compile(r"(?<=\.) (?=[A-Z])")
# These plan with the inspection and the cluster's state alone.
_PLANNED = ("deploy", "replace", "restart", "remove", "maintain")
# The step first changes what the planner would object to, or the playbook repairs that before it plans.
_PREPARED = frozenset(
    (
        *("version_incompatible", "address_changed", "unit_masked", "auth_failed"),
        *("certificate_expired", "certificate_unusable", "tls_error", "tls_disabled"),
    )
)
# A playbook waits for these.
_PASSING = (codes.CLUSTER_UNSETTLED, codes.LEARNER_NOT_READY)


class Offer(t.NamedTuple):
    """A playbook, and its variables without their prefix. `is_prepared`: the step first changes the cluster's state."""

    playbook: str
    variables: tuple[tuple[str, str], ...] = ()
    is_prepared: bool = False


class Objection(t.NamedTuple):
    """A planner's refusal."""

    code: str
    message: str
    next_step: str


Objections = t.Mapping[Offer, Objection]


def offer_in(step: str) -> Offer | None:
    """The first command of a next step, if it is a planned playbook. Later ones act on another state."""
    found = _COMMAND.search(step)
    if not found or found[1] not in _PLANNED:
        return None
    pairs = (one.removeprefix("etcd_cluster_").partition("=") for one in shlex.split(found[2])[1::2])
    variables = tuple((name, value) for name, _equals, value in pairs)
    return Offer(found[1], variables, "Stop " in step[: found.start()] or ("member", "NAME") in variables)


def offer_of(finding: Finding, context: str) -> Offer | None:
    offer = offer_in(wording(finding.next_step, context))
    return offer._replace(is_prepared=True) if offer and finding.code in _PREPARED else offer


def objection_in(result: t.Mapping[str, t.Any]) -> Objection | None:
    """From the result of a planner. An error shows only that it could not be asked."""
    refusal = result.get("refusal")
    if not refusal or refusal["code"] in _PASSING:
        return None
    # Only the diagnosis has the evidence for a step that discards data or a member.
    sentences = itertools.takewhile(lambda one: not discards(one), _SENTENCE_END.split(refusal["next_step"]))
    step = " ".join(sentences) or f"See docs/reference/refusals.md#{refusal['code']}."
    return Objection(refusal["code"], refusal["message"], step)


def discards(step: str) -> bool:
    return bool(_DISCARDING.search(step))


def without_refused(findings: t.Sequence[Finding], objections: Objections, context: str) -> list[Finding]:
    """Each refused offer gives way to the finding that explains the refusal, or else to the refusal's next step."""
    offers = [offer_of(one, context) for one in findings]
    has_other_step = any(
        one.severity == FAILURE and one.member and offer not in objections and LATER not in one.text(context)
        for one, offer in zip(findings, offers)
    )
    return [
        _objected(one, offer, objections[offer], has_other_step, context) if offer and offer in objections else one
        for one, offer in zip(findings, offers)
    ]


def _objected(finding: Finding, offer: Offer, objection: Objection, has_other_step: bool, context: str) -> Finding:
    step = replaced(finding.next_step, LATER if has_other_step else objection.next_step, context)
    reason = f"the playbook {offer.playbook} would refuse with {objection.code}: {objection.message}"
    return finding._replace(next_step=step, evidence=(*finding.evidence, reason))


def replaced(step: Text, instead: str, context: str) -> str:
    """Keeps the sentences before the first playbook."""
    text = wording(step, context)
    return " ".join([*_SENTENCE_END.split(_COMMAND.split(text)[0])[:-1], instead])
