# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The next steps lead out of every state of up to three members, and the check notices if they do not."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis import manual, outage, repairs
from ansible_collections.quorum.etcd.plugins.module_utils._core.diagnosis.offers import LATER
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals import terms
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import Advice
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.report import repetition

from tests.small_scope.advice import effects
from tests.small_scope.advice.judge import DEAD_END, judge
from tests.small_scope.advice.refusals import SAME_COMMAND
from tests.small_scope.advice.search import CIRCLE, search
from tests.small_scope.advice.states import (
    DAMAGED,
    EMPTIED,
    HEALTHY,
    LEARNER,
    LOST,
    NEW_HOST,
    STOPPED,
    UNSTARTED,
    Node,
    State,
    states,
)


@pytest.mark.slow
@pytest.mark.parametrize("is_foreign", [False, True])
def test_the_next_steps_lead_to_a_healthy_cluster(is_foreign):
    found = search([state for state in states(3) if state.is_foreign == is_foreign])
    assert not found.broken, str(found)
    assert found.initial > 2000
    assert all(successors or state.is_healthy for state, successors in found.successors.items())


@pytest.mark.parametrize(
    "state",
    [
        State((Node(HEALTHY), Node(UNSTARTED, is_listed=False))),
        State((Node(STOPPED), Node(UNSTARTED, is_listed=False))),
        State((Node(HEALTHY, is_renamed=True), Node(UNSTARTED))),
        State((Node(HEALTHY, LEARNER, is_listed=False), Node(HEALTHY), Node(UNSTARTED)), is_mute=True),
        State((Node(HEALTHY, LEARNER, is_listed=False), Node(STOPPED))),
        State((Node(EMPTIED, is_blank=True),)),
        State((Node(DAMAGED, LEARNER), NEW_HOST, Node(HEALTHY)), is_foreign=True),
        State((Node(EMPTIED, LEARNER, is_blank=True), Node(HEALTHY)), is_foreign=True),
    ],
    ids=str,
)
def test_the_next_steps_lead_out_of_an_unusual_state(state):
    """These states reach the branches that no other fast test does. The coverage check omits the slow search."""
    found = search([state])
    assert not found.broken, str(found)
    assert any(reached.is_healthy for reached in found.successors)


def start_the_first_host(roster, *_arguments):
    return Advice(manual.start(roster.seen.hosts[0], has_quorum=True))


def drop_the_host(_roster, host, *_arguments):
    return Advice(manual.drop_hosts([host.host]))


def always(step):
    return lambda *_arguments, **_keywords: step


@pytest.mark.parametrize(
    ("module", "name", "fault", "conditions", "requirement"),
    [
        (outage, "_last_resort_step", always(LATER), [HEALTHY, UNSTARTED], DEAD_END),
        (outage, "_last_resort_step", always(""), [HEALTHY, UNSTARTED], DEAD_END),
        (repairs, "_retire_step", always(""), [HEALTHY, HEALTHY, LOST], DEAD_END),
        (outage, "_last_resort_step", always(terms.RESTORE), [EMPTIED, HEALTHY], effects.DISCARDS),
        (outage, "_restore_step", always(terms.RESTORE), [EMPTIED, LOST], DEAD_END),
        (repairs, "start_step", always(terms.playbook("deploy")), [HEALTHY, HEALTHY, STOPPED], effects.REFUSED),
        (repairs, "start_step", start_the_first_host, [HEALTHY, HEALTHY, STOPPED], effects.STARTS_RUNNING),
        (repairs, "rebuild_step", start_the_first_host, [DAMAGED, HEALTHY, HEALTHY], effects.FAILS),
        (repairs, "start_step", drop_the_host, [HEALTHY, HEALTHY, STOPPED], CIRCLE),
    ],
)
def test_a_planted_fault_is_found(monkeypatch, module, name, fault, conditions, requirement):
    state = State(tuple(map(Node, conditions)), is_foreign=True)
    assert not search([state]).broken
    monkeypatch.setattr(module, name, fault)
    assert requirement in {broken.requirement for broken in search([state]).broken}


@pytest.mark.parametrize(
    "state",
    [
        State((Node(EMPTIED, is_blank=True), Node(HEALTHY))),
        State((Node(STOPPED), Node(UNSTARTED)), is_mute=True),
        State((NEW_HOST, Node(HEALTHY), Node(LOST, LEARNER, is_listed=False))),
        State((Node(HEALTHY), *[Node(LOST, is_listed=False), Node(UNSTARTED)] * 2)),
    ],
    ids=str,
)
def test_a_refusal_that_leads_back_to_its_command_is_found(monkeypatch, state):
    def requirements():
        return {broken.requirement for broken in judge(state)[1]}

    assert requirements() == set()
    monkeypatch.setattr(
        repetition, "after_refusal", lambda observation, _result: replace(observation, is_resumable=True)
    )
    assert requirements() == {SAME_COMMAND}
