# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster that has no quorum until a new voting member starts, and the states that look the same."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.decision import plan
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.plan import RUNNING, STARTED, STOPPABLE, Goal
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.masking import join_settings_check
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals import terms
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import ELECTION, WAIT

from tests.support.next_steps import module_step

from ..clusters import (
    absent,
    cluster,
    healthy,
    identity,
    present,
    promoted,
    refusal,
    rejecting,
    unstarted,
    unstarted_learner,
    url,
    verdict,
    voters,
)

NEW = unstarted(9)
OUTAGE = cluster(healthy("m1"), NEW)
JOIN = present("m9", [url(9)])


@pytest.mark.parametrize(
    "goal",
    [
        JOIN,
        present(peer_urls=[url(9)]),
        present(member_id=NEW.record.member_id),
        present("m9", [url(9)], release="3.6.14"),
    ],
)
@pytest.mark.parametrize("observed", [OUTAGE, cluster(*voters(2), unstarted(8), NEW), cluster(*voters(3, 1), NEW)])
def test_awaited_voter_is_present(observed, goal):
    found = plan(observed, goal)
    assert (found.steps, found.target, len(found.warnings)) == ((), NEW.record, 1)


def test_release_and_masking_are_still_checked():
    assert verdict(OUTAGE, replace(JOIN, release="3.4.23")) == "version_unsupported"
    assert verdict(OUTAGE, replace(JOIN, check_result=join_settings_check(JOIN.identity, ["m9"]))) == "masked_result"


@pytest.mark.parametrize(
    "goal",
    [
        present("m9"),
        present("m9", [url(8)]),
        present("m9", [url(9), url(8)]),
        present("m1", [url(1)]),
        present("m1", [url(9)]),
        present(peer_urls=[url(8)], member_id=NEW.record.member_id),
        promoted("m1"),
        absent(peer_urls=[url(9)]),
        Goal(STOPPABLE, identity("m1")),
    ],
)
def test_other_tasks_are_told_to_start_it(goal):
    found = refusal(OUTAGE, goal)
    assert (found.code, found.retry_policy) == ("no_quorum", ELECTION)
    assert url(9) in module_step(found)
    assert "quorum.etcd.recover" not in module_step(found)


@pytest.mark.parametrize("goal", [promoted("m9", [url(9)]), Goal(RUNNING, identity("m9")), Goal(STARTED, identity())])
def test_task_after_the_start_waits_for_it(goal):
    found = refusal(OUTAGE, goal)
    assert (found.code, found.retry_policy) == ("no_quorum", WAIT)


LOOK_ALIKES = {
    "it may have formed a quorum with a member that is down": cluster(*voters(2, 1), NEW),
    "its start is not enough": cluster(*voters(3, 2), NEW),
    "it is a learner": cluster(*voters(2, 1), unstarted_learner(9)),
    "it has started before": cluster(healthy("m1"), replace(healthy("m9"), status=None)),
    "it rejects the client": rejecting(OUTAGE, "tls_error"),
    "it leads": replace(OUTAGE, statuses=(replace(OUTAGE.statuses[0], leader_id=NEW.record.member_id),)),
    "the list is stale": replace(OUTAGE, removed_ids=(7,)),
}


@pytest.mark.parametrize("state", LOOK_ALIKES)
@pytest.mark.parametrize("goal", [JOIN, promoted("m9", [url(9)]), replace(promoted("m9", [url(9)]), assumes_join=True)])
def test_similar_outage_is_refused_as_no_quorum(state, goal):
    found = refusal(LOOK_ALIKES[state], goal)
    assert (found.code, found.retry_policy, found.next_step) == ("no_quorum", ELECTION, terms.RESTORE_QUORUM)


def test_split_and_mixed_clusters_are_refused():
    assert verdict(replace(OUTAGE, rival_leader_ids=(1, 2)), JOIN) == "split_brain"
    assert verdict(replace(OUTAGE, foreign_cluster_ids=(2,)), JOIN) == "cluster_id_mismatch"
