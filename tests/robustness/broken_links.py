# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Steps that break and repair the incoming peer connections of a member. Its outgoing connections keep working."""

from __future__ import annotations

from functools import partial
from itertools import permutations
from typing import TYPE_CHECKING

from .actions import MOST_MEMBERS, cluster_action, has_room, member_action, with_quorum
from .model import CLIENT_PORT, CLOSED_PORT, EVERYBODY, Model, Node

if TYPE_CHECKING:
    from .run import Run

MOST_PAIRS = MOST_MEMBERS * (MOST_MEMBERS - 1)


def _can_add(model: Model) -> bool:
    return model.can_break_links and has_room(model)


def _can_join(model: Model) -> bool:
    """Returns whether a learner can join: no other learner exists, and no member hangs that it would wait for."""
    return _can_add(model) and not model.learners and not model.hanging


def _can_block(model: Model) -> bool:
    return model.can_break_links and model.has_quorum and len(model.members()) > 1


def _blockable_members(model: Model) -> list[Node]:
    return model.members(lambda node: EVERYBODY not in node.blocked_callers) if _can_block(model) else []


# -- wrong peer URLs ---------------------------------------------------------------------------------------------------


def join(run: Run, _number: int, wrong_url: str = "", is_blocked: bool = False) -> None:
    """Adds, starts and promotes a learner, which catches up over its outgoing connections."""
    if node := run.add(learner=True, wrong_url=wrong_url):
        if is_blocked:
            run.block(node)
        run.start(node)
        run.promote(node)


def join_as_voter(run: Run, _number: int, wrong_url: str) -> None:
    """Adds and starts a voter with a wrong peer URL, so that there is no promotion that could be refused."""
    if node := run.add(learner=False, wrong_url=wrong_url):
        run.start(node)


for _port in (CLIENT_PORT, CLOSED_PORT):
    cluster_action(f"join at {_port}", 3, _can_join)(partial(join, wrong_url=_port))
    cluster_action(f"join as voter at {_port}", 1, _can_add)(partial(join_as_voter, wrong_url=_port))
cluster_action("join at blocked port", 3, _can_join)(partial(join, is_blocked=True))


@member_action("correct peer url", 2, with_quorum(lambda node: bool(node.wrong_url)))
def correct_peer_url(run: Run, node: Node) -> None:
    run.update(node)


@member_action("remove unreachable learner", 12, with_quorum(lambda node: bool(node.peer_fault) and not node.is_voter))
def remove_unreachable_learner(run: Run, node: Node) -> None:
    """Removes the learner. The weight is high because most other changes are refused while a learner exists."""
    run.remove(node)


# -- blocked peer ports ------------------------------------------------------------------------------------------------


@member_action("block peer port", 3, _blockable_members)
def block_peer_port(run: Run, node: Node) -> None:
    run.block(node)


@cluster_action("block one caller", 3, _can_block, MOST_PAIRS)
def block_one_caller(run: Run, number: int) -> None:
    """Blocks one member's connections to another. `number` selects the pair, starting with the newest members."""
    pairs = list(permutations(run.model.members(), 2))
    run.block(*pairs[(number - 1) % len(pairs)])


@member_action("unblock peer port", 2, lambda model: model.members(lambda node: bool(node.blocked_callers)))
def unblock_peer_port(run: Run, node: Node) -> None:
    run.unblock(node)
