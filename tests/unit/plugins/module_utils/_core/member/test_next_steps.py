# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A refusal or warning names the options that its own task lacks, and no step that the play has taken."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.plan import RUNNING, Goal
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.preview import with_check_mode_advice
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals import terms
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import (
    FOREIGN,
    MODULE,
    PLAYBOOK,
    wording,
)

from tests.support.next_steps import module_step

from ..clusters import (
    absent,
    alarmed,
    cluster,
    dead,
    dead_learner,
    healthy,
    identity,
    lagging,
    leaderless,
    learner,
    present,
    promoted,
    refusal,
    unstarted,
    unstarted_learner,
    url,
    verdict,
    voters,
    warnings,
)

SKIP_IN_CHECK_MODE = "when: not ansible_check_mode"


def next_step(observed, goal, context=MODULE):
    return wording(refusal(observed, goal).next_step, context)


def removal_of(host):
    return wording(terms.removal(host.record), MODULE)


def check_mode_advice(observed, goal):
    """What check mode puts before the next step of a real run."""
    found = refusal(observed, goal)
    advised = with_check_mode_advice(observed, goal, found)
    assert advised._replace(next_step="") == found._replace(next_step="")
    for context in (PLAYBOOK, FOREIGN):
        assert wording(advised.next_step, context) == wording(found.next_step, context)
    text = wording(advised.next_step, MODULE)
    assert text.endswith(wording(found.next_step, MODULE))
    return text.removesuffix(wording(found.next_step, MODULE))


def previewed(*selection):
    return replace(promoted(*selection), assumes_join=True)


@pytest.mark.parametrize("goal", [absent("server-2"), absent(peer_urls=["http://server-2:2380"])])
@pytest.mark.parametrize(
    "down",
    [dead("server-2-0b7e44aa", [url(5)]), dead_learner("m5"), unstarted(5), unstarted_learner(5), leaderless("m5")],
)
def test_removal_without_a_match_names_the_member_that_is_down(goal, down):
    observed = cluster(*voters(3), down)
    found = refusal(observed, goal)
    assert (found.code, down.record.label in found.message) == ("member_may_remain", True)
    assert removal_of(down) in module_step(found)


def test_removal_without_a_match_names_every_member_that_is_down():
    assert module_step(refusal(cluster(*voters(5, 2)), absent("server-2"))).count("member_id") == 2


@pytest.mark.parametrize("running", [healthy("m5"), learner("m5"), lagging("m5"), alarmed("m5")])
def test_removal_without_a_match_names_no_member_that_runs(running):
    found = warnings(cluster(*voters(3), running), absent("server-2"))
    assert [warning for warning in found if removal_of(running) in warning] == []


@pytest.mark.parametrize("joiner", [unstarted_learner(4), learner("m4"), unstarted(4)])
@pytest.mark.parametrize("as_learner", [True, False])
def test_concurrent_join_hears_of_serial(joiner, as_learner):
    observed = cluster(*voters(3), joiner)
    join = present("m5", [url(5)], learner=as_learner)
    assert "serial: 1" in next_step(observed, join)
    assert "serial" not in next_step(observed, join, PLAYBOOK)
    assert "serial" not in next_step(observed, absent("m2"))


def test_running_learner_is_not_told_to_start():
    assert "start" not in next_step(cluster(*voters(3), learner("m4")), absent("m2")).lower()
    assert "start" in next_step(cluster(*voters(3), dead_learner("m4")), absent("m2")).lower()


@pytest.mark.parametrize(
    ("goal", "lacking"),
    [
        (present("m4"), {"peer_urls"}),
        (present("m4", [url(4)], "4444"), {"member_id"}),
        (present(member_id="4444"), {"peer_urls", "member_id"}),
    ],
)
def test_addition_names_only_the_options_to_correct(goal, lacking):
    advice = next_step(cluster(*voters(3)), goal)
    assert {option for option in ("peer_urls", "member_id") if option in advice} == lacking


@pytest.mark.parametrize("joiner", [unstarted_learner(4), unstarted(4)])
def test_promotion_by_name_before_the_first_start_lacks_peer_urls(joiner):
    observed = cluster(*voters(3), joiner)
    assert verdict(observed, promoted("m4")) == "member_not_found"
    advice = next_step(observed, promoted("m4"))
    assert f"peer_urls: [{url(4)}]" in advice
    assert "state: present" not in advice
    assert "state: promoted" in next_step(observed, Goal(RUNNING, identity("m4")))


def test_promotion_of_a_missing_member_needs_its_registration():
    assert "state: present" in next_step(cluster(*voters(3)), promoted("m4"))
    assert "state: present" in next_step(cluster(*voters(3), unstarted_learner(5)), promoted("m4", [url(4)]))


@pytest.mark.parametrize(
    "observed",
    [cluster(*voters(3), unstarted_learner(4)), cluster(*voters(3), unstarted(4)), cluster(*voters(1), unstarted(4))],
    ids=["learner", "voter", "without quorum"],
)
def test_wait_for_a_first_start_points_to_the_log_before_the_start(observed):
    assert wording(terms.CHECK_FIRST_START, MODULE).rstrip(".") in next_step(observed, promoted("m4", [url(4)]))


@pytest.mark.parametrize(("member", "is_named"), [(dead("m3"), True), (lagging("m3"), False), (learner("m3"), False)])
def test_gate_names_the_removal_only_for_a_member_that_is_down(member, is_named):
    advice = next_step(cluster(*voters(2), member), Goal(RUNNING, identity("m3")))
    assert (removal_of(member) in advice) == is_named


@pytest.mark.parametrize(
    ("observed", "goal"),
    [
        pytest.param(cluster(*voters(3, 1)), present("m4", [url(4)]), id="join after a removal"),
        pytest.param(cluster(*voters(3), learner("m4")), present("m5", [url(5)]), id="join after a promotion"),
        pytest.param(cluster(*voters(3)), absent("m3", min_fault_tolerance=1), id="removal after a join"),
        pytest.param(cluster(*voters(1)), absent("m1"), id="removal of the first member after a join"),
        pytest.param(cluster(*voters(3)), Goal(RUNNING, identity("m4")), id="gate after a join"),
        pytest.param(cluster(*voters(3, 1)), Goal(RUNNING, identity("m3")), id="gate after a start"),
        pytest.param(cluster(*voters(3), dead_learner("m4")), previewed("m4", [url(4)]), id="promotion after a start"),
        pytest.param(cluster(*voters(3)), previewed("M-3", [url(4)]), id="promotion with a similar name"),
    ],
)
def test_task_that_depends_on_an_earlier_one_lacks_a_condition_in_check_mode(observed, goal):
    assert SKIP_IN_CHECK_MODE in check_mode_advice(observed, goal)


@pytest.mark.parametrize("goal", [previewed("m4"), previewed("m4", [url(4)], "4444")])
def test_previewed_promotion_lacks_peer_urls(goal):
    assert "peer_urls" in check_mode_advice(cluster(*voters(3)), goal)


def test_previewed_promotion_lacks_the_options_of_the_registration():
    advice = check_mode_advice(cluster(*voters(3), learner("m5")), previewed("m4", [url(4)]))
    assert "accept" in advice
    assert SKIP_IN_CHECK_MODE not in advice


def test_mistake_in_the_task_itself_gets_no_advice_for_check_mode():
    assert check_mode_advice(cluster(*voters(3)), absent("m1", [url(2)])) == ""
