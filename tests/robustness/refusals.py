# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Detects refusals by the collection that the model does not justify."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import TYPE_CHECKING

from ansible_collections.quorum.etcd.plugins.module_utils._core.member.identity import Identity
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.plan import PRESENT, PROMOTED, Goal
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import PEER_URL_UNREACHABLE

from tests.small_scope import promises
from tests.small_scope.situations import Situation

from .checks import SETTLE_SECONDS
from .inspections import require_eventually
from .model import Model, Node
from .operator import Answer

if TYPE_CHECKING:
    from .run import Run


def is_harmless(model: Model, node: Node, state: str) -> bool:
    """Returns whether giving the member this state is harmless for one of the largest groups of connected voters."""
    return any(
        promises.is_harmless(Situation(model.as_etcd_has_it(group), Goal(state, Identity()), node.member_id))
        for group in model.largest_groups()
    )


def is_reachable(model: Model, node: Node, state: str) -> bool:
    """Returns whether the change is a promotion or an update after which all peers can connect to the member."""
    if not node.is_up or node.blocked_callers or model.hanging:
        return False
    return state == PRESENT or (state == PROMOTED and not node.wrong_url)


def with_refusal_checks(run: Run, node: Node, state: str, ask: Callable[[], Answer]) -> Callable[[], Answer]:
    """Wraps the request for a change, so that an unjustified refusal is a violation if it lasts.

    A member that has just come back counts as dead or unreachable for a moment.
    """
    if is_reachable(run.model, node, state):
        ask = partial(_retry, run, "P41", f"{node.name} to be {state}, which is reachable", _is_unreachable, ask)
    if is_harmless(run.model, node, state):
        is_refused = partial(is_quorum_refusal, run.model)
        ask = partial(_retry, run, "P37", f"{node.name} to be {state}, which does no harm", is_refused, ask)
    return ask


def _is_unreachable(answer: Answer) -> bool:
    return answer.words == PEER_URL_UNREACHABLE


def is_quorum_refusal(model: Model, answer: Answer) -> bool:
    """Returns whether the change was refused to protect the quorum.

    Returns False for a slow run in which a serving member counted as unhealthy, because that may have been a timeout.
    """
    has_seen_all = {node.member_id for node in model.serving} <= answer.healthy_ids
    return answer.words in promises.FOR_THE_QUORUM and (answer.is_quick or has_seen_all)


def _retry(run: Run, code: str, what: str, is_refused: Callable[[Answer], bool], ask: Callable[[], Answer]) -> Answer:
    """Repeats a request while it is refused, and returns the last answer. A lasting refusal violates `code`."""
    answers: list[Answer] = []

    def poll() -> str | None:
        answers.append(ask())
        return answers[-1].words if is_refused(answers[-1]) else None

    require_eventually(run, code, what, poll, SETTLE_SECONDS)
    return answers[-1]
