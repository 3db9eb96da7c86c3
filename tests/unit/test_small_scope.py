# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the core plans, held against etcd's own rules for every cluster of up to three members; `make exhaustive` takes
five. And the promises themselves: each is broken by a plan that breaks it.
"""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.identity import Identity
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.plan import (
    ABSENT,
    PRESENT,
    PROMOTED,
    Goal,
    Plan,
    Verdict,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import WOULD_LOSE_QUORUM, Refusal
from ansible_collections.quorum.etcd.plugins.module_utils._core.state import steps
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.steps import Step

from tests.small_scope import promises
from tests.small_scope.etcd import Cluster, Member, State, release_of
from tests.small_scope.search import search_part
from tests.small_scope.situations import Situation


def test_no_plan_costs_a_quorum_strands_a_member_or_is_turned_down():
    found = search_part(range(1, 4))
    assert found.broken == []
    assert found.situations > 10_000
    assert {"add_learner", "add_voter", "promote", "remove", "move_leader, remove", "update_peer_urls"} <= set(
        found.verdicts
    )


# -- the promises, held against plans that nobody should make ----------------------------------------------------------

NOTHING = Plan()
REFUSED = Refusal(WOULD_LOSE_QUORUM, "cannot", "wait")


def voters(*states: State) -> list[Member]:
    return [Member(number, state, True) for number, state in enumerate(states, 1)]


def learner(state: State) -> Member:
    return Member(9, state, False)


def broken_by(
    monkeypatch: pytest.MonkeyPatch,
    members: list[Member],
    goal: str,
    target_id: int,
    *verdicts: Verdict,
    release: str = "3.6.12",
    is_strict: bool = True,
    is_reachable: bool = True,
) -> set[str]:
    """The promises that a core breaks which says this of the cluster, one verdict after the other."""
    said = iter(verdicts)
    monkeypatch.setattr(promises, "plan", lambda _cluster, _goal: next(said))
    cluster = Cluster(tuple(members), 1, release_of(release), is_strict)
    found = promises.judge(Situation(cluster, Goal(goal, Identity()), target_id, is_reachable))
    return {broken.promise.split(" (")[0] for broken in found.broken}


def a_plan(action: str, member_id: int = 0) -> Plan:
    return Plan((Step(action, member_id),))


RUNNING, DOWN, BEHIND, UNSTARTED = State.RUNNING, State.DOWN, State.BEHIND, State.UNSTARTED


def test_a_plan_that_breaks_nothing_is_acquitted(monkeypatch):
    members = [*voters(RUNNING, RUNNING, RUNNING), learner(RUNNING)]
    assert broken_by(monkeypatch, members, PROMOTED, 9, a_plan(steps.PROMOTE, 9), NOTHING) == set()


def test_a_second_voter_beside_a_single_one_costs_the_quorum(monkeypatch):
    found = broken_by(monkeypatch, voters(RUNNING), PRESENT, 0, a_plan(steps.ADD_VOTER), NOTHING)
    assert found == {"keeps_the_quorum"}


def test_a_dead_learner_with_a_vote_costs_the_tolerance_of_a_fault(monkeypatch):
    members = [*voters(RUNNING, RUNNING, RUNNING), learner(DOWN)]
    found = broken_by(monkeypatch, members, PROMOTED, 9, a_plan(steps.PROMOTE, 9), NOTHING)
    assert "survives_one_more_fault" in found


def test_a_cluster_without_its_only_voter_is_none(monkeypatch):
    members = [*voters(RUNNING), learner(RUNNING)]
    found = broken_by(monkeypatch, members, ABSENT, 1, a_plan(steps.REMOVE, 1), NOTHING, is_strict=False)
    assert "keeps_a_voter" in found


def test_a_learner_that_gets_new_peer_urls_is_stranded_before_3_6_12(monkeypatch):
    members = [*voters(RUNNING, RUNNING, RUNNING), learner(RUNNING)]
    update = a_plan(steps.UPDATE_PEER_URLS, 9)
    assert broken_by(monkeypatch, members, PRESENT, 9, update, release="3.6.11") == {"strands_no_learner"}
    assert broken_by(monkeypatch, members, PRESENT, 9, update, release="3.6.12") == set()


def test_etcd_turns_the_promotion_of_a_learner_down_that_lacks_the_log(monkeypatch):
    members = [*voters(RUNNING, RUNNING, RUNNING), learner(BEHIND)]
    found = broken_by(monkeypatch, members, PROMOTED, 9, a_plan(steps.PROMOTE, 9), NOTHING)
    assert found == {"etcd_accepts_what_is_planned"}


def test_a_member_that_fails_right_before_another_is_sent_away_ends_the_writing(monkeypatch):
    members = voters(RUNNING, RUNNING, RUNNING)
    update = a_plan(steps.UPDATE_PEER_URLS, 2)
    found = broken_by(monkeypatch, members, PRESENT, 2, update, is_reachable=False)
    assert "survives_a_fault_right_before_the_request" in found


def test_a_plan_that_is_refused_half_way_does_not_come_to_its_end(monkeypatch):
    members = voters(RUNNING, RUNNING, RUNNING)
    found = broken_by(monkeypatch, members, ABSENT, 1, a_plan(steps.MOVE_LEADER, 2), REFUSED)
    assert found == {"a_plan_comes_to_its_end"}


@pytest.mark.parametrize(("goal", "target"), [(ABSENT, 1), (PROMOTED, 9), (PRESENT, 1)])
def test_a_goal_that_is_not_reached_is_not_called_so(monkeypatch, goal, target):
    members = [*voters(RUNNING, RUNNING, RUNNING), learner(RUNNING)]
    assert broken_by(monkeypatch, members, goal, target, NOTHING) == {"reached_means_reached"}


def test_what_does_no_harm_is_not_refused_for_the_quorum(monkeypatch):
    members = [*voters(RUNNING, RUNNING, RUNNING), learner(RUNNING)]
    assert broken_by(monkeypatch, members, PROMOTED, 9, REFUSED) == {"nothing_harmless_is_refused"}
    members = [*voters(RUNNING, RUNNING, DOWN), learner(DOWN)]
    assert broken_by(monkeypatch, members, PROMOTED, 9, REFUSED) == set()


@pytest.mark.parametrize("newcomer", [learner(RUNNING), learner(DOWN), Member(9, UNSTARTED, True)])
def test_a_newcomer_can_always_be_taken_out(monkeypatch, newcomer):
    found = broken_by(monkeypatch, [*voters(RUNNING, RUNNING, RUNNING), newcomer], ABSENT, 9, REFUSED)
    assert "a_newcomer_can_be_taken_out" in found
