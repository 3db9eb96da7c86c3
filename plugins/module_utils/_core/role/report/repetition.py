# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the next step of a refused plan from being the command that was refused."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ...diagnosis.observation import Observation, Result
from ...diagnosis.offers import Offer, objection_in, offer_in
from ...refusals.advice import next_step_in, remedies_of
from ..run.state import Run


def after_refusal(observation: Observation, result: Result) -> Observation:
    """Returns the observation for the diagnosis of a failed plan. A run that is repeated would meet a refusal again."""
    refusal = objection_in(result, observation.context)
    if not refusal:
        return observation
    return replace(observation, refusal=refusal, is_resumable=False)


def leads_back(run: Run, observation: Observation, result: Result) -> bool:
    """Returns whether a refused plan's own next step begins with the command that was refused."""
    if not observation.refusal:
        return False
    remedies = remedies_of(next_step_in(result["refusal"]), observation.context)
    return any(offer and repeats_run(run, offer) for offer in map(offer_in, remedies[:1]))


def repeats_run(run: Run, offer: Offer) -> bool:
    """Returns whether a suggested playbook is the present run: on the same hosts and members, with no new variable."""
    if offer.is_prepared or offer.playbook != run.operation.playbook or run.excluded:
        return False
    options: t.Mapping[str, t.Any] = run.options
    variables = dict(offer.variables)
    if run.operation.selects_members and options["members"] and "members" not in variables:
        return False
    return all(_has_value(options.get(name), text) for name, text in variables.items())


def _has_value(option: object, text: str) -> bool:
    """Returns whether a parsed role variable already has the value that a command line gives it as text."""
    if isinstance(option, list):
        return set(text.split(",")) <= set(option)
    if isinstance(option, bool):
        return str(option).lower() == text
    return option == text
