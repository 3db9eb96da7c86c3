# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The table of membership changes by cluster state."""

from __future__ import annotations

from tests.integration.modules.moves import MOVES, NOTHING_TO_DO, STATES

from .sections import DOCS, table

PAGE = DOCS / "reference/safety-model.md"
STEPS = ("add_learner", "promote", "remove", "move_leader", "update_peer_urls")
HEADINGS = {
    "promote the newcomer": "promote the new member",
    "remove the dead one, or the newcomer": "remove the failed or new member",
}


def sections() -> dict[str, str]:
    rows = ((state, *map(_cell, outcomes)) for state, (_options, outcomes) in STATES.items())
    return {"moves": table(("State", *(HEADINGS.get(move, move) for move in MOVES)), rows)}


def _cell(outcome: str) -> str:
    is_refusal = outcome.split(",")[0] not in (NOTHING_TO_DO, *STEPS)
    return f"*{outcome}*" if is_refusal else outcome
