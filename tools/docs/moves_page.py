# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`python -m tools.docs.moves_page` writes docs/reference/safety-model.md, and prints the same: what the collection does with each move from
each state.
"""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

from etcd_testbed.pictures import table
from tests.integration.modules.moves import MOVES, NOTHING_TO_DO, STATES

ROOT = Path(__file__).resolve().parents[2]
PAGE = ROOT / "docs/reference/safety-model.md"
HEAD = """\
# Which moves are possible, and when

A cluster has three members, and there is a fourth host. This is what `etcd_member` does with each move, by the state of
the cluster: the steps that it takes, or in italics the [code of its refusal](refusals.md). Where a cell is empty, there
is nothing to do.

Each cell is tested on a real cluster by `tests/integration/modules/test_moves.py`.
"""


def page() -> str:
    """The whole page, as it has to be in docs/."""
    return "\n".join((HEAD, *_table(), ""))


def picture() -> str:
    """The same for a terminal, state by state."""
    return "\n\n".join(
        f"{state}\n{table([cell for cell in zip(MOVES, outcomes, strict=True) if cell[1] != NOTHING_TO_DO])}"
        for state, (_options, outcomes) in STATES.items()
    )


def _table() -> Iterator[str]:
    yield f"| | {' | '.join(MOVES)} |"
    yield "|---" * (len(MOVES) + 1) + "|"
    for state, (_options, outcomes) in STATES.items():
        yield f"| **{state}** | {' | '.join(map(_cell, outcomes))} |"


def _cell(outcome: str) -> str:
    if outcome == NOTHING_TO_DO:
        return ""
    return outcome if is_done(outcome) else f"*{outcome}*"


def is_done(outcome: str) -> bool:
    """Steps are named by what they do, refusals by their reason."""
    return outcome.split(",")[0] in ("add_learner", "promote", "remove", "move_leader", "update_peer_urls")


if __name__ == "__main__":
    PAGE.write_text(page(), encoding="utf-8")
    print(picture())
