# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Properties of the planner for arbitrary clusters and goals."""

from __future__ import annotations

import copy
import random
from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.decision import plan
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.identity import Identity, find
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import ACCEPTABLE, CODES, Refusal
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import Cluster, Member
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.peer_urls import (
    InvalidPeerURLError,
    comparable_urls,
    normalise,
    normalise_url,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.projection import project, without_nospace
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.quorum import Quorum, is_healthy, quorum_of
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.steps import (
    ADD_LEARNER,
    ADD_VOTER,
    MOVE_LEADER,
    PROMOTE,
    REMOVE,
    UPDATE_PEER_URLS,
    Step,
)
from hypothesis import event, example, given, settings
from hypothesis import strategies as st

from tests.unit.plugins.module_utils._core.anything import clusters, situations
from tests.unit.plugins.module_utils._core.clusters import (
    absent,
    alarmed,
    cluster,
    dead,
    healthy,
    learner,
    present,
    promoted,
    reached,
    unstarted,
    url,
    verdict,
    voters,
)

NEW_ID = 0xABCDEF


def steps_of(observed: Cluster, goal) -> tuple[Step, ...]:
    found = plan(observed, goal)
    if isinstance(found, Refusal):
        event(found.code)
        return ()
    event(", ".join(step.action for step in found.steps) or "nothing to do")
    return found.steps


def each_step(observed: Cluster, steps: tuple[Step, ...]):
    """Yields each step with the cluster before and after it; a new member gets NEW_ID."""
    for step in steps:
        before = observed
        observed = project(observed, step._replace(member_id=step.member_id or NEW_ID))
        yield step, before, observed


def projected_quorum(step: Step, after: Cluster) -> Quorum:
    """Returns the quorum after a step, counting a new learner as a voting member."""
    quorum = quorum_of(after)
    return Quorum(quorum.voters + 1, quorum.healthy) if step.action == ADD_LEARNER else quorum


def leaves_enough_healthy_voters(step: Step, before: Cluster, after: Cluster) -> bool:
    """Returns whether the healthy voting members are a quorum after the step.

    Exempts adding a learner to a single member, removing a learner and transferring leadership: no vote changes.

    When an unreachable member is removed, a member with a NOSPACE alarm counts as healthy because it still votes.
    """
    if step.action == REMOVE and before.status_of(step.member_id) is None:
        after = without_nospace(after)
    if step.action == MOVE_LEADER:
        return quorum_of(after) == quorum_of(before)
    is_second_member = step.action == ADD_LEARNER and quorum_of(before) == Quorum(1, 1)
    is_a_learners_removal = step.action == REMOVE and step.member_id in [member.member_id for member in before.learners]
    return is_second_member or is_a_learners_removal or projected_quorum(step, after).holds


def adds_one_member_at_a_time(step: Step, before: Cluster, after: Cluster) -> bool:
    waiting = [member for member in after.members if not member.is_started]
    if step.action in (ADD_LEARNER, ADD_VOTER):
        return waiting == [after.members[-1]] and not before.learners
    return len(waiting) <= len([member for member in before.members if not member.is_started])


def keeps_a_voter(step: Step, before: Cluster, after: Cluster) -> bool:
    return len(after.voters) > 0


def keeps_peer_urls_unique(step: Step, before: Cluster, after: Cluster) -> bool:
    urls = [url for member in after.members for url in comparable_urls(member.peer_urls)]
    return len(urls) == len(set(urls))


def transfers_to_a_healthy_voter(step: Step, before: Cluster, after: Cluster) -> bool:
    successor = before.member(step.member_id)
    return step.action != MOVE_LEADER or (
        successor is not None and successor.is_voter and is_healthy(before, successor)
    )


def updates_only_to_probed_urls(step: Step, before: Cluster, after: Cluster) -> bool:
    target = before.member(step.member_id)
    if step.action != UPDATE_PEER_URLS or target is None or not target.is_started:
        return True
    return all(any(probe.reachable and probe.url == url for probe in before.probes) for url in step.peer_urls)


def avoids_the_learner_update_bug(step: Step, before: Cluster, after: Cluster) -> bool:
    target = before.member(step.member_id)
    is_learner = target is not None and target.is_learner
    return step.action != UPDATE_PEER_URLS or not is_learner or before.statuses[0].version in ("3.5.33", "3.7.1")


SAFE = (
    leaves_enough_healthy_voters,
    adds_one_member_at_a_time,
    keeps_a_voter,
    keeps_peer_urls_unique,
    transfers_to_a_healthy_voter,
    updates_only_to_probed_urls,
    avoids_the_learner_update_bug,
)


# One explicit example per action, so that coverage does not depend on the random search.
SITUATIONS = {
    ADD_LEARNER: (cluster(*voters(3)), present("m4", [url(4)])),
    ADD_VOTER: (cluster(*voters(3)), present("m4", [url(4)], learner=False)),
    UPDATE_PEER_URLS: (cluster(*voters(3), probes=reached(url(9))), present("m1", [url(9)])),
    PROMOTE: (cluster(*voters(3), learner("m4")), promoted("m4")),
    MOVE_LEADER: (cluster(*voters(3), leader="m1"), absent("m1")),
    REMOVE: (cluster(*voters(3)), absent("m2")),
}


@settings(max_examples=2 * settings().max_examples)
@given(situations())
@example(SITUATIONS[ADD_LEARNER])
@example(SITUATIONS[ADD_VOTER])
@example(SITUATIONS[UPDATE_PEER_URLS])
@example(SITUATIONS[PROMOTE])
@example(SITUATIONS[MOVE_LEADER])
@example(SITUATIONS[REMOVE])
@example((cluster(healthy("m1"), healthy("m2"), alarmed("m3"), dead("m4"), dead("m5")), absent("m5")))
def test_every_step_of_every_plan_is_safe(situation):
    observed, goal = situation
    for step, before, after in each_step(observed, steps_of(observed, goal)):
        assert [rule.__name__ for rule in SAFE if not rule(step, before, after)] == []


@pytest.mark.parametrize("action", SITUATIONS)
def test_examples_cover_every_action(action):
    assert f"{action} " in verdict(*SITUATIONS[action])


@given(situations())
def test_leadership_moves_only_before_the_leader_leaves(situation):
    observed, goal = situation
    actions = [step.action for step in steps_of(observed, goal)]
    assert MOVE_LEADER not in actions or actions == [MOVE_LEADER, REMOVE]
    if actions == [MOVE_LEADER, REMOVE]:
        assert steps_of(observed, goal)[1].member_id == observed.leader_id


@settings(max_examples=2 * settings().max_examples)
@given(situations())
@example((cluster(*voters(3), dead("m4"), leader="m1"), absent("m2")))
def test_planning_again_after_a_plan_is_applied_finds_nothing_to_do(situation):
    """After a removal, the goal may seem to mean another member: one with the same name, or one that is down."""
    observed, goal = situation
    steps = steps_of(observed, goal)
    if not steps:
        return
    *_, (_step, _before, applied) = each_step(observed, steps)
    again = plan(applied, goal)
    if isinstance(again, Refusal) and again.code == "member_may_remain":
        assert steps[-1].action == REMOVE
        again = plan(applied, replace(goal, accept=goal.accept | {again.code}))
    if isinstance(again, Refusal):
        assert again.code == "ambiguous_identity"
        assert sum(1 for member in observed.members if member.name and member.name == goal.identity.name) > 1
    else:
        assert again.steps == ()


@given(situations(), st.randoms(use_true_random=False))
def test_plan_is_complete_deterministic_and_order_independent(situation, rng: random.Random):
    observed, goal = situation
    untouched = copy.deepcopy(observed)
    found = plan(observed, goal)
    shuffled = {
        name: tuple(rng.sample(value, len(value))) for name, value in vars(observed).items() if isinstance(value, tuple)
    }
    assert plan(replace(observed, **shuffled), goal) == found
    assert observed == untouched
    if isinstance(found, Refusal):
        assert found.code in CODES
        assert found.message
        assert found.next_step


@given(situations(), st.sets(st.sampled_from(sorted(CODES))))
@example((cluster(healthy("m1"), unstarted(2)), present("m2", [url(2)])), set())
def test_accept_overrides_only_acceptable_codes(situation, codes):
    observed, goal = situation
    found = plan(observed, replace(goal, accept=frozenset(codes)))
    if isinstance(found, Refusal):
        assert found.code not in codes & set(ACCEPTABLE)
    else:
        # The repeated addition of a member whose start restores quorum changes nothing.
        assert observed.has_quorum or (found.steps == () and not found.target.is_started)
        assert all(keeps_a_voter(*row) for row in each_step(observed, found.steps))


# Identity

ALIKE = st.text("a1-.", min_size=1, max_size=4)
HOSTS = st.sampled_from(
    ["10.0.0.2", "10.0.0.21", "110.0.0.2", "0.0.0.2", "h", "h.h", "hh", "[::1]", "[::11]", "[fd::1]"]
)
URLS = st.builds(
    "{}://{}:{}".format,
    st.sampled_from(["http", "https", "HTTP"]),
    HOSTS,
    st.sampled_from(["1", "11", "2380", "23800"]),
)


@st.composite
def look_alikes(draw: st.DrawFn) -> Cluster:
    names = draw(st.lists(ALIKE, min_size=1, max_size=6))
    ids = draw(st.lists(st.integers(1, 0x1111), min_size=len(names), max_size=len(names), unique=True))
    return cluster(
        *(
            healthy(name, draw(st.lists(URLS, min_size=1, max_size=2)), number)
            for name, number in zip(names, ids, strict=True)
        )
    )


def matches(member: Member, identity: Identity) -> bool:
    same_urls = {normalise_url(url) for url in member.peer_urls} == {normalise_url(url) for url in identity.peer_urls}
    return member.member_id in identity.member_ids or member.name == identity.name or same_urls


@given(
    look_alikes(),
    st.one_of(st.just(""), ALIKE),
    st.lists(URLS, max_size=2),
    st.sets(st.integers(1, 0x1111), max_size=2),
    st.booleans(),
)
@example(cluster(*(healthy("pg", [f"http://10.0.0.{number}:2380"], number) for number in (2, 3))), "pg", [], {1}, False)
def test_lookup_never_matches_partially(observed, name, urls, ids, updates_urls):
    identity = Identity(name, tuple(sorted({normalise_url(url) for url in urls})), tuple(sorted(ids)))
    found = find(observed, identity, updates_urls)
    exact = [member for member in observed.members if matches(member, identity)]
    if isinstance(found, Member):
        assert found in exact
        # The given ID and name do not belong to another member.
        assert not identity.member_ids or found.member_id in identity.member_ids
        assert not identity.name or not found.name or found.name == identity.name
    elif found is None and exact:
        # The ID or the URLs are those of a removed member, which may have shared its name with a remaining one.
        assert ids or (urls and not updates_urls)
        assert not any(matches(member, identity._replace(name="")) for member in exact)
        assert name == "default" or len(exact) > 1 or len(observed.members) == 1


@given(clusters())
def test_every_member_is_found_by_its_id(observed):
    for member in observed.members:
        assert find(observed, Identity(member_ids=(member.member_id,)), updates_urls=False) == member


# Peer URLs


@given(URLS)
def test_normalisation_is_idempotent(url):
    once = normalise_url(url)
    assert normalise_url(once) == once
    assert comparable_urls([url]) == comparable_urls([once])


@given(st.text(st.characters(codec="utf-8"), max_size=30), st.booleans())
def test_any_text_gives_a_valid_url_or_a_clear_error(text, with_scheme):
    given_text = f"http://{text}" if with_scheme else text
    try:
        (url,) = normalise([given_text])
    except InvalidPeerURLError as problem:
        message = str(problem)
    else:
        scheme, rest = url.split("://")
        host, port = rest.rsplit(":", 1)
        assert scheme in ("http", "https")
        assert 1 <= int(port) <= 65535
        assert host.isascii()
        assert not set(host) & set("/?#@ ,")
        return
    assert repr(given_text) in message
