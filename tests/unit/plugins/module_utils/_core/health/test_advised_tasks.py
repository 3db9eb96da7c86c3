# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""No refusal or finding of a module advises a membership change that `etcd_member` refuses in the same state."""

from __future__ import annotations

import re
from itertools import combinations_with_replacement

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.concerns import find_concerns
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.defragmentation import check_all_ready
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.advised_tasks import with_possible_advice
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.decision import plan
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.rolling.gate import may_stop
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals import terms
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import MODULE, remedies_of
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import Refusal

from tests.support.next_steps import module_step, playbook_step
from tests.unit.plugins.module_utils._core import clusters
from tests.unit.plugins.module_utils._core.clusters import absent, cluster, present, promoted, url

KINDS = ("healthy", "dead", "lagging", "alarmed", "unstarted", "learner", "dead_learner", "unstarted_learner")
ADDITION = present("m9", [url(9)])


def states(size, version):
    for kinds in combinations_with_replacement(KINDS, size - 1):
        hosts = [getattr(clusters, kind)(f"m{number}") for number, kind in enumerate(("healthy", *kinds), 1)]
        yield kinds, cluster(*hosts, version=version)


def advice_in(observed):
    """Yields the findings, and the refusals of each change."""
    yield from find_concerns(observed)
    verdicts = [plan(observed, ADDITION)]
    for member in observed.members:
        verdicts += [plan(observed, goal(member_id=f"0x{member.member_id:x}")) for goal in (absent, promoted)]
    if observed.has_quorum:
        verdicts += [check_all_ready(observed), *(may_stop(observed, member) for member in observed.members)]
    yield from (with_possible_advice(observed, verdict) for verdict in verdicts if isinstance(verdict, Refusal))


def advised_goals(observed, text):
    """Yields the first change of a remedy."""
    removal = re.search(r'state: absent, member_id: "(\w+)"', text)
    if removal:
        yield absent(member_id=removal[1])
    elif "state: present, then" in text:
        yield ADDITION
    elif text.startswith("Promote it"):
        learners = (member for member in observed.members if member.is_learner and observed.status_of(member.member_id))
        yield promoted(member_id=f"0x{next(learners).member_id:x}")


@pytest.mark.parametrize("version", ["3.4.23", clusters.NEWEST])
@pytest.mark.parametrize("size", [1, 2, 3, 4, 5])
def test_an_advised_change_is_not_refused(size, version):
    refused = []
    for kinds, observed in states(size, version):
        for reason in advice_in(observed):
            assert remedies_of(reason.next_step, MODULE)
            for remedy in remedies_of(reason.next_step, MODULE):
                for goal in advised_goals(observed, remedy.text):
                    verdict = plan(observed, goal)
                    if isinstance(verdict, Refusal):
                        refused.append((reason.code, goal.state, verdict.code, kinds, remedy.text))
    assert refused == []


def test_a_playbook_and_an_accepted_code_keep_the_advice():
    observed = cluster(*clusters.voters(3, dead_ones=1), clusters.learner("m4"), version="3.4.23")
    refusal = check_all_ready(observed)._replace(next_step=terms.or_removal("Start it.", observed.members[2]))
    checked = with_possible_advice(observed, refusal)
    assert (module_step(checked), playbook_step(checked)) == ("Start it.", playbook_step(refusal))
    assert with_possible_advice(observed, refusal, ["another_learner"]) == refusal


def test_the_exact_selection_of_a_member_is_always_offered():
    observed = cluster(*clusters.voters(3, dead_ones=1), clusters.learner("m4"))
    refusal = clusters.refusal(observed, absent("unknown"))
    assert (refusal.code, with_possible_advice(observed, refusal)) == ("member_may_remain", refusal)
