# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The review of a module's advice. `tests/unit/test_small_scope_modules.py` follows it in all small clusters."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.advised_tasks import with_possible_advice
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals import terms
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import MODULE, commands_of, either
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import Refusal
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import BROKEN, UNTESTED, Link

from tests.support.next_steps import playbook_step

from .. import clusters
from ..clusters import absent, alarmed, cluster, dead, downgrading, healthy, id_of, learner, voters

JOINING = cluster(*voters(3, dead_ones=1), learner("m4"))


def advised(observed, step, **options):
    """Returns the actions that remain of a next step, or that replace it."""
    checked = with_possible_advice(observed, Refusal("member_unhealthy", "", step), **options)
    return [command.action for command in commands_of(checked.next_step, MODULE)]


def promotion_in(observed):
    return terms.promotion(observed.learners[0])


@pytest.mark.parametrize(
    ("observed", "step", "actions"),
    [
        (JOINING, either(terms.START, terms.removal(JOINING.members[2])), ["start"]),
        (JOINING, terms.removal(JOINING.members[2]), ["promote", "remove"]),
        (JOINING, terms.rebuild("m3"), ["promote", "remove"]),
        (JOINING, terms.rebuild(terms.NAME), ["rebuild"]),
        (cluster(*voters(3, dead_ones=1)), terms.rebuild("m3"), ["rebuild"]),
        (cluster(*voters(3, dead_ones=1)), terms.DEFRAGMENT, ["start", "remove"]),
        (cluster(*voters(3, dead_ones=2)), terms.CANCEL_DOWNGRADE, ["start"]),
        (cluster(alarmed("m1"), healthy("m2"), dead("m3")), terms.DISARM, ["start", "remove"]),
        (cluster(alarmed("m1", "CORRUPT"), healthy("m2"), healthy("m3")), terms.DISARM, ["disarm"]),
        (downgrading(cluster(*voters(2))), terms.ADD_MEMBER, ["cancel_downgrade"]),
        (cluster(healthy("m1", ["http://127.0.0.1:2380"])), terms.ADD_MEMBER, ["add"]),
    ],
)
def test_a_refused_task_gives_way_to_what_resolves_its_refusal(observed, step, actions):
    assert advised(observed, step) == actions


@pytest.mark.parametrize(("state", "is_advised"), [(UNTESTED, True), (BROKEN, False)])
def test_only_a_known_fault_stands_against_a_promotion(state, is_advised):
    observed = cluster(*voters(3), learner("m4", lag=2000, live=False), links=(Link(id_of("m2"), id_of("m4"), state),))
    assert ("promote" in advised(observed, promotion_in(observed))) is is_advised


def test_a_resolution_does_not_lead_back_to_the_refused_task():
    observed = cluster(alarmed("m1", "CORRUPT"), alarmed("m2", "CORRUPT"), healthy("m3"), learner("m4"))
    step = terms.or_removal(promotion_in(observed), observed.learners[0])
    assert advised(observed, step) == ["remove", "disarm"]
    assert advised(observed, step, own_action="disarm") == ["remove"]


def test_a_playbook_and_an_accepted_code_keep_the_advice():
    refusal = Refusal("member_unhealthy", "", terms.removal(JOINING.members[2]))
    assert playbook_step(with_possible_advice(JOINING, refusal)) == playbook_step(refusal)
    assert with_possible_advice(JOINING, refusal, ["another_learner"]) == refusal


def test_the_exact_selection_of_a_member_is_always_offered():
    refusal = clusters.refusal(JOINING, absent("unknown"))
    assert (refusal.code, with_possible_advice(JOINING, refusal)) == ("member_may_remain", refusal)
