# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans and refusals for promoting a learner."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.decision import (
    learner_to_verify,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.report import refusal_data
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import WAIT

from tests.support.next_steps import module_step
from tests.unit.plugins.module_utils._core.clusters import (
    absent,
    cluster,
    dead,
    dead_learner,
    healthy,
    id_of,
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


def test_lagging_learner_is_awaited_and_reports_progress():
    found = refusal(cluster(*voters(3), learner("m4", lag=250_000, live=False)), promoted("m4"))
    assert found.code == "learner_not_ready"
    assert "750000 of 1000000 raft entries (75%)" in found.message
    assert found.retry_policy == WAIT


@pytest.mark.parametrize(
    ("lag", "expected"),
    [(0, "promote m4"), (1000, "promote m4"), (1001, "learner_not_ready"), (5001, "learner_not_ready")],
)
def test_promotion_lag_limit(lag, expected):
    assert verdict(cluster(*voters(3), learner("m4", lag=lag)), promoted("m4")) == expected


@pytest.mark.parametrize(
    "goal", [promoted("m4", [url(4)]), promoted(peer_urls=[url(4)]), promoted(member_id=f"{id_of('unstarted 4'):x}")]
)
def test_unstarted_learner_is_not_promoted(goal):
    found = refusal(cluster(*voters(3), unstarted_learner(4)), goal)
    assert found.code == "learner_not_started"
    assert "never started" in found.message
    assert found.retry_policy == WAIT


@pytest.mark.parametrize(("size", "down"), [(1, 0), (3, 0), (3, 1), (5, 2)])
def test_a_learner_that_was_in_sync_and_died_is_not_promoted(size, down):
    """etcd would promote it, based on the leader's last known index. With a voting member down, that loses quorum."""
    assert verdict(cluster(*voters(size, down), dead_learner("m9")), promoted("m9")) == "learner_not_live"


def test_disconnected_learner_is_not_promoted():
    found = refusal(cluster(*voters(3), learner("m4", live=False)), promoted("m4"))
    assert found.code == "learner_not_live"
    assert "is not advancing" in found.message


def test_accepting_a_dead_learner_still_checks_quorum():
    accepted = promoted("m4", accept=("learner_not_live",))
    assert verdict(cluster(*voters(3), dead_learner("m4")), accepted) == "promote m4"
    assert verdict(cluster(*voters(3, 1), dead_learner("m4")), accepted) == "would_lose_quorum"
    assert verdict(cluster(healthy("m1"), dead_learner("m4")), accepted) == "would_lose_quorum"
    # The learner responds but failed the liveness check.
    assert verdict(cluster(*voters(3, 1), learner("m4", live=False)), accepted) == "would_lose_quorum"


@pytest.mark.parametrize(
    ("trouble", "alarm"),
    [({}, "CORRUPT"), ({"leader_id": 0}, ""), ({"leader_id": 0xBAD}, ""), ({"cluster_id": 0xC2}, "")],
)
def test_unhealthy_learner_is_not_live_regardless_of_lag(trouble, alarm):
    observed = cluster(*voters(3), replace(learner("m4", lag=90_000), alarm=alarm))
    observed = replace(observed, statuses=(*observed.statuses[:-1], replace(observed.statuses[-1], **trouble)))
    assert verdict(observed, promoted("m4")) == "learner_not_live"


def test_promoting_a_voter_or_an_unknown_member():
    assert verdict(cluster(*voters(3)), promoted("m2")) == "nothing to do"
    assert verdict(cluster(*voters(3, 1)), promoted("m3")) == "member_unhealthy"
    found = refusal(cluster(*voters(3)), promoted("m9"))
    assert found.code == "member_not_found"
    assert "m1" in module_step(found)


def test_a_voter_that_never_started_is_not_promoted_yet():
    found = refusal(cluster(*voters(3), unstarted(4)), promoted("m4", [url(4)]))
    assert found.code == "member_unstarted"
    assert found.retry_policy == WAIT
    assert (
        verdict(cluster(*voters(3), unstarted(4)), promoted("m4", [url(4)], accept=("member_unstarted",)))
        == "nothing to do"
    )


def test_caught_up_learner_gets_a_liveness_check():
    observed = cluster(*voters(3), learner("m4", live=False))
    assert learner_to_verify(observed, promoted("m4")) == observed.learners[0]


@pytest.mark.parametrize(
    ("observed", "goal"),
    [
        (cluster(*voters(3), learner("m4", lag=90_000, live=False)), promoted("m4")),
        (cluster(*voters(3), dead_learner("m4")), promoted("m4")),
        (cluster(*voters(3), unstarted_learner(4)), promoted("m4", [url(4)])),
        (cluster(*voters(3), learner("m4")), absent("m4")),
        (cluster(*voters(3), learner("m4")), present("m4", [url(4)])),
        (cluster(*voters(3)), promoted("m3")),
        (cluster(healthy("m1"), dead("m2"), learner("m4")), promoted("m4")),
    ],
)
def test_liveness_check_is_skipped_unless_a_promotion_needs_it(observed, goal):
    assert learner_to_verify(observed, goal) is None


@pytest.mark.parametrize("version", ["3.5.1", "3.5.16", "3.5.19"])
def test_promotion_warns_on_versions_that_do_not_store_it(version):
    assert "3.5.20" in " ".join(warnings(cluster(*voters(1), learner("m2"), version=version), promoted("m2")))


@pytest.mark.parametrize("version", ["3.4.45", "3.5.0", "3.5.20", "3.6.0", "3.7.0"])
def test_promotion_does_not_warn_on_other_versions(version):
    assert warnings(cluster(*voters(1), learner("m2"), version=version), promoted("m2")) == ()


@pytest.mark.parametrize(("host", "is_known"), [(learner("m4", lag=2000), True), (dead_learner("m4"), False)])
def test_a_refused_promotion_has_the_progress(host, is_known):
    progress = refusal_data(refusal(cluster(*voters(3), host), promoted("m4")))["progress"]
    newest = progress["leader_raft_index"]
    expected = (newest - 2000, 100 * (newest - 2000) // newest) if is_known else (None, None)
    assert (progress["raft_index"], progress["percent"]) == expected
