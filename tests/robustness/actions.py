# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The actions that a step can perform, each with its precondition on the model.

A plan selects members by role and age, so that a step keeps its meaning when earlier steps are dropped.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from typing import TYPE_CHECKING

from .model import Model, Node

if TYPE_CHECKING:
    from .run import Run

MOST_MEMBERS = 5
MOST_KEYS = 20


class StepSkipped(Exception):
    """The step does not apply to the cluster's current state. The plan continues without it."""


@dataclass(frozen=True)
class Action:
    """A kind of step, with its precondition and its weight in random plans.

    `candidates` returns the members that the action can target, newest first. It is None for cluster-wide actions.
    """

    name: str
    weight: float
    is_possible: Callable[[Model], bool]
    candidates: Callable[[Model], list[Node]] | None
    act: Callable[..., None]
    most: int = 1
    """The upper limit of `Step.number` in random plans."""


ACTIONS: dict[str, Action] = {}


def member_action(name: str, weight: float, candidates: Callable[[Model], list[Node]]) -> Callable:
    """Returns a decorator that registers `act(run, node)` as an action on one member."""

    def register(act: Callable[[Run, Node], None]) -> Callable[[Run, Node], None]:
        ACTIONS[name] = Action(name, weight, lambda model: bool(candidates(model)), candidates, act, most=3)
        return act

    return register


def cluster_action(
    name: str, weight: float, is_possible: Callable[[Model], bool] = lambda model: model.has_quorum, most: int = 1
) -> Callable:
    """Returns a decorator that registers `act(run, number)` as an action on the whole cluster."""

    def register(act: Callable[[Run, int], None]) -> Callable[[Run, int], None]:
        ACTIONS[name] = Action(name, weight, is_possible, None, act, most)
        return act

    return register


def scripted_action(name: str) -> Callable:
    """Returns a decorator that registers an action that is too destructive or too slow for random plans."""
    return cluster_action(name, 0, lambda _model: True)


def with_quorum(fits: Callable[[Node], bool]) -> Callable[[Model], list[Node]]:
    """Returns a function that selects the matching members, or none if the cluster has no quorum."""
    return lambda model: model.members(fits) if model.has_quorum else []


def _up_voters(model: Model) -> list[Node]:
    return model.healthy_voters if model.has_quorum else []


# -- membership --------------------------------------------------------------------------------------------------------


def has_room(model: Model) -> bool:
    """Returns whether the cluster has a quorum and is below the size limit of these tests."""
    return model.has_quorum and len(model.members()) < MOST_MEMBERS


@cluster_action("add learner", 3, has_room)
def add_learner(run: Run, _number: int) -> None:
    run.add(learner=True)


@cluster_action("add voter", 2, has_room)
def add_voter(run: Run, _number: int) -> None:
    run.add(learner=False)


@member_action("start", 6, lambda model: model.members(lambda node: not node.is_started))
def start(run: Run, node: Node) -> None:
    run.start(node)


@member_action("promote", 5, with_quorum(lambda node: not node.is_voter))
def promote(run: Run, node: Node) -> None:
    run.promote(node)


@member_action("remove leader", 1, _up_voters)
def remove_leader(run: Run, _node: Node) -> None:
    run.remove(run.leader)


@member_action("remove follower", 1, _up_voters)
def remove_follower(run: Run, node: Node) -> None:
    run.remove(run.follower(node))


@member_action("remove learner", 1, with_quorum(lambda node: not node.is_voter))
def remove_learner(run: Run, node: Node) -> None:
    run.remove(node)


@member_action("remove dead", 3, with_quorum(lambda node: node.is_started and not node.is_up))
def remove_dead(run: Run, node: Node) -> None:
    run.remove(node)


@member_action("remove unstarted", 1, with_quorum(lambda node: not node.is_started))
def remove_unstarted(run: Run, node: Node) -> None:
    run.remove(node)


@member_action("update", 1, with_quorum(lambda node: node.is_up))
def update(run: Run, node: Node) -> None:
    run.update(node)


@member_action("replace dead", 2, with_quorum(lambda node: node.is_started and not node.is_up and node.is_voter))
def replace_dead(run: Run, node: Node) -> None:
    run.replace(node)


# -- upkeep ------------------------------------------------------------------------------------------------------------


@cluster_action("put", 6, most=MOST_KEYS)
def put(run: Run, number: int) -> None:
    run.clients.put(number)


@cluster_action("read", 3, lambda model: model.has_quorum, most=MOST_KEYS)
def read(run: Run, number: int) -> None:
    run.clients.read(number)


@member_action("restart", 1, _up_voters)
def restart(run: Run, node: Node) -> None:
    run.stop(node)
    run.start_again(node)


@member_action("defragment", 1, lambda model: model.members(lambda node: node.is_up))
def defragment(run: Run, node: Node) -> None:
    run.ask(node, "/maintenance/defragment")


@cluster_action("compact", 1)
def compact(run: Run, _number: int) -> None:
    run.compact()


# -- faults ------------------------------------------------------------------------------------------------------------


@member_action("kill leader", 1, _up_voters)
def kill_leader(run: Run, _node: Node) -> None:
    run.kill(run.leader)


@member_action("kill follower", 1, _up_voters)
def kill_follower(run: Run, node: Node) -> None:
    run.kill(run.follower(node))


@member_action("kill learner", 0.5, lambda model: [node for node in model.learners if node.is_up])
def kill_learner(run: Run, node: Node) -> None:
    run.kill(node)


@member_action("start again", 6, lambda model: model.members(lambda node: node.is_started and _is_down(node)))
def start_again(run: Run, node: Node) -> None:
    run.start_again(node)


@member_action("pause", 1, lambda model: model.members(lambda node: node.is_up))
def pause(run: Run, node: Node) -> None:
    run.pause(node)


@member_action("resume", 5, lambda model: model.members(lambda node: node.is_paused))
def resume(run: Run, node: Node) -> None:
    run.resume(node)


@member_action("cut off", 2, lambda model: model.members(lambda node: node.is_up) if model.is_partitionable else [])
def cut_off(run: Run, node: Node) -> None:
    run.cut_off(node)


@member_action("heal", 5, lambda model: model.members(lambda node: node.is_cut_off))
def heal(run: Run, node: Node) -> None:
    run.heal(node)


def _is_down(node: Node) -> bool:
    return node.condition == "down"
