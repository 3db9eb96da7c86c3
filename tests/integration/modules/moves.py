# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the collection does with each move, by the state of three members and a fourth host.

`test_moves` holds it against real clusters, and docs/reference/safety-model.md shows it.
"""

from __future__ import annotations

from typing import Any

MOVES = (
    "add a member",
    "promote the newcomer",
    "remove a follower",
    "remove the leader",
    "remove the dead one, or the newcomer",
    "change a peer URL",
)
NOTHING_TO_DO = ""
STATES: dict[str, tuple[dict[str, Any], tuple[str, ...]]] = {
    "all three are up": (
        {},
        ("add_learner", NOTHING_TO_DO, "remove", "move_leader, remove", NOTHING_TO_DO, "update_peer_urls"),
    ),
    "a follower is down": (
        {"dead": 1},
        (
            "would_lose_quorum", NOTHING_TO_DO, "would_lose_quorum", "would_lose_quorum", "remove", "update_peer_urls",
        ),
    ),
    "the leader died, another one leads": (
        {"leader_dead": True},
        (
            "would_lose_quorum", NOTHING_TO_DO, "would_lose_quorum", "would_lose_quorum", "remove", "update_peer_urls",
        ),
    ),
    "two are down": (
        {"dead": 2},
        ("no_quorum", NOTHING_TO_DO, "no_quorum", NOTHING_TO_DO, "no_quorum", "no_quorum"),
    ),
    "a learner follows": (
        {"learners": 1},
        ("another_learner", "promote", "another_learner", "another_learner", "remove", "another_learner"),
    ),
    "a learner has not started yet": (
        {"unstarted_learners": 1},
        ("another_learner", "learner_not_started", "another_learner", "another_learner", "remove", "another_learner"),
    ),
    "a voter has not started yet": (
        {"unstarted": 1},
        ("member_unstarted",) * 4 + ("remove", "member_unstarted"),
    ),
}  # fmt: skip
"""The steps that are taken, or the code of the refusal; for each state in the order of MOVES."""
