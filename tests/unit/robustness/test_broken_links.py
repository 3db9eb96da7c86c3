# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the model concludes from wrong peer URLs and blocked peer ports, without a cluster."""

from __future__ import annotations

from random import Random
from types import SimpleNamespace

import pytest

from tests.robustness.carry_out import random_steps
from tests.robustness.model import CLIENT_PORT, CLOSED_PORT, EVERYBODY, Model, Node
from tests.robustness.operator import Answer
from tests.robustness.refusals import is_harmless, is_quorum_refusal, is_reachable
from tests.robustness.tolerance import MOST_TRIALS, trials

WHOLE: dict[str, object] = {}
WRONG = {"wrong_url": CLIENT_PORT}
BLOCKED = {"blocked_callers": {EVERYBODY}}
LEARNER = {"is_voter": False}


def model_of(**members: dict) -> Model:
    """Running voters that are in sync, except where their fields say otherwise."""
    model = Model("3.7.0", is_strict=False, can_break_links=True)
    for number, (name, fields) in enumerate(members.items(), 1):
        usual = {"is_voter": True, "is_started": True, "is_up": True, "is_in_sync": True}
        model.nodes.append(Node(SimpleNamespace(name=name), number, **{**usual, **fields}))  # type: ignore[arg-type]
    return model


def names(sets) -> list[str]:
    return sorted("".join(sorted(node.name for node in nodes)) for nodes in sets)


@pytest.mark.parametrize(
    ("b", "c", "groups"),
    [
        (WHOLE, WHOLE, ["abc"]),
        (WHOLE, WRONG, ["abc"]),
        (WRONG, {"wrong_url": CLOSED_PORT}, ["ab", "ac"]),
        (BLOCKED, WRONG, ["ab", "ac"]),
        (BLOCKED, {"blocked_callers": {"a"}}, ["abc"]),
        ({"blocked_callers": {"c"}}, {"blocked_callers": {"b"}}, ["ab", "ac"]),
        (WHOLE, {**WRONG, "is_in_sync": False}, ["ab"]),
        (WHOLE, {"is_in_sync": None}, ["abc"]),
        (WRONG, {"is_up": False}, ["ab"]),
    ],
)
def test_one_direction_connects_two_voters_that_are_in_sync(b, c, groups):
    model = model_of(a=WHOLE, b=b, c=c)
    assert names(model.largest_groups()) == groups
    assert model.spare == len(groups[0]) - 2


def test_a_majority_that_is_connected_through_one_voter_is_not_a_certain_quorum():
    assert not model_of(a=WHOLE, b=WRONG, c=WRONG, d=WRONG).has_quorum


def test_a_member_serves_if_it_is_in_sync_or_connected_with_every_voter_in_both_directions():
    model = model_of(
        a={"is_in_sync": None}, b=WHOLE, c={**LEARNER, **WRONG}, d={**LEARNER, **WRONG, "is_in_sync": False}
    )
    assert names([model.serving]) == ["abc"]


@pytest.mark.parametrize(
    ("name", "state", "expected"), [("a", "absent", False), ("b", "absent", True), ("b", "present", True)]
)
def test_of_two_unreachable_voters_each_can_be_removed_or_corrected_but_not_the_one_between_them(name, state, expected):
    model = model_of(a=WHOLE, b=WRONG, c=WRONG)
    assert is_harmless(model, next(node for node in model.nodes if node.name == name), state) is expected


@pytest.mark.parametrize(("c", "expected"), [(WHOLE, True), (WRONG, False)])
def test_an_addition_is_harmless_only_if_the_connected_voters_remain_a_majority(c, expected):
    newcomer = Node(SimpleNamespace(name="d"))  # type: ignore[arg-type]
    assert is_harmless(model_of(a=WHOLE, b=WRONG, c=c), newcomer, "present") is expected


@pytest.mark.parametrize(("learner", "expected"), [(WHOLE, True), (BLOCKED, False)])
def test_a_promotion_is_harmless_only_if_the_learner_is_linked_with_the_voters(learner, expected):
    model = model_of(a=WHOLE, b=WHOLE, c=WRONG, d={**LEARNER, **learner})
    assert is_harmless(model, model.learners[0], "promoted") is expected


@pytest.mark.parametrize(
    ("fields", "state", "expected"),
    [
        (WHOLE, "promoted", True),
        (WRONG, "promoted", False),
        (WRONG, "present", True),
        ({"blocked_callers": {"a"}}, "promoted", False),
        ({"is_up": False}, "present", False),
        (WHOLE, "absent", False),
    ],
)
def test_a_running_member_is_reachable_at_its_unblocked_peer_port(fields, state, expected):
    model = model_of(a=WHOLE, b={**LEARNER, **fields})
    assert is_reachable(model, model.learners[0], state) is expected


@pytest.mark.parametrize(("healthy_ids", "expected"), [({1, 2, 3}, True), ({1, 2}, False)])
def test_a_slow_refusal_is_excused_only_if_a_serving_member_counted_as_unhealthy(healthy_ids, expected):
    """Reading the state of a broken link takes seconds."""
    answer = Answer(False, "would_lose_quorum", is_quick=False, healthy_ids=frozenset(healthy_ids))
    assert is_quorum_refusal(model_of(a=WHOLE, b=WRONG, c=WRONG), answer) is expected


@pytest.mark.parametrize("seed", range(5))
def test_the_voters_are_stopped_whose_loss_is_doubtful(seed):
    assert names(trials(model_of(a=WHOLE, b=WRONG, c=BLOCKED), 1, Random(seed))) == ["a"]


def test_without_doubt_one_random_set_of_running_voters_is_stopped():
    model = model_of(a=WHOLE, b=WHOLE, c=WHOLE, d=WHOLE, e={"is_up": False}, f=LEARNER)
    assert {",".join(names(trials(model, 1, Random(seed)))) for seed in range(40)} == {"a", "b", "c", "d"}


def test_the_number_of_trials_is_limited():
    model = model_of(a=WRONG, b=WRONG, c=WRONG, d=WRONG, e=WHOLE)
    assert [len(stopped) for stopped in trials(model, 2, Random(0))] == [2] * MOST_TRIALS


def test_a_tolerance_of_zero_is_one_trial_that_stops_nobody():
    assert trials(model_of(a=WHOLE, b=WRONG), 0, Random(0)) == [()]


@pytest.mark.parametrize("can_break_links", [True, False])
def test_links_break_only_in_histories_whose_setting_allows_it(can_break_links):
    model = model_of(a=WHOLE, b=WHOLE, c=WHOLE)
    model.can_break_links = can_break_links
    source = random_steps(Random(0), most=2000)
    drawn = {step.action for step in iter(lambda: source(model), None)}
    faults = {
        "join at client port",
        "join at closed port",
        "join at blocked port",
        "block peer port",
        "block one caller",
    }
    assert drawn & faults == (faults if can_break_links else set())
