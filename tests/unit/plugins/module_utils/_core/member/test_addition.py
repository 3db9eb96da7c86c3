# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans and refusals for adding a member."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import Alarm
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.quorum import Quorum

from tests.support.next_steps import module_step
from tests.unit.plugins.module_utils._core.clusters import (
    absent,
    alarmed,
    cluster,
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
)

JOIN_M4 = present("m4", [url(4)])


def test_single_member_cluster_grows_through_a_learner():
    assert verdict(cluster(healthy("m1")), present("m2", [url(2)])) == "add_learner m2"
    assert verdict(cluster(healthy("m1"), learner("m2")), promoted("m2")) == "promote m2"
    assert verdict(cluster(healthy("m1"), healthy("m2")), promoted("m2")) == "nothing to do"


def test_adding_a_second_voter_directly_needs_accept():
    single_member = cluster(healthy("m1"))
    assert verdict(single_member, present("m2", [url(2)], learner=False)) == "would_lose_quorum"
    assert "learner: true" in module_step(refusal(single_member, present("m2", [url(2)], learner=False)))
    assert (
        verdict(single_member, present("m2", [url(2)], learner=False, accept=("would_lose_quorum",))) == "add_voter m2"
    )


def test_add_to_three_healthy_voters():
    assert verdict(cluster(*voters(3)), JOIN_M4) == "add_learner m4"


def test_add_with_one_of_three_down_names_the_dead_member():
    found = refusal(cluster(*voters(3, 1)), JOIN_M4)
    assert found.code == "would_lose_quorum"
    assert f"0x{id_of('m3'):x}" in module_step(found)
    assert "m3 refuses connections" in found.message
    assert (found.before, found.after) == (Quorum(3, 2), Quorum(4, 2))


@pytest.mark.parametrize(("version", "fixed"), [("3.5.29", "3.5.30"), ("3.6.10", "3.6.11")])
def test_add_with_one_of_four_down_depends_on_the_version(version, fixed):
    found = refusal(cluster(*voters(4, 1), version=version), present("m5", [url(5)]))
    assert found.code == "remove_unhealthy_first"
    assert version in found.message
    assert "m4" in found.message
    assert fixed in module_step(found)
    assert verdict(cluster(*voters(4, 1), version=fixed), present("m5", [url(5)])) == "add_learner m5"


def test_existing_member_is_unchanged():
    assert verdict(cluster(*voters(3)), present("m2", [url(2)])) == "nothing to do"
    assert verdict(cluster(*voters(3, 1)), present("m3", [url(3)])) == "nothing to do"


@pytest.mark.parametrize("waiting", [unstarted_learner(4), unstarted(4)])
def test_member_added_by_an_interrupted_run_is_reused(waiting):
    assert verdict(cluster(*voters(3), waiting), JOIN_M4) == "nothing to do"


def test_unstarted_learner_is_reused_with_a_single_voter():
    assert verdict(cluster(healthy("m1"), unstarted_learner(4)), JOIN_M4) == "nothing to do"


def test_new_member_needs_peer_urls():
    found = refusal(cluster(*voters(3)), present("m9"))
    assert found.code == "member_not_found"
    assert "peer URLs" in found.message
    assert verdict(cluster(*voters(3)), present("m2")) == "nothing to do"


def test_corrupt_alarm_blocks_adding():
    observed = cluster(*voters(4), alarmed("m5", "CORRUPT"))
    found = refusal(observed, present("m6", [url(6)]))
    assert found.code == "remove_unhealthy_first"
    assert "etcd_alarm" in module_step(found)
    assert verdict(observed, present("m6", [url(6)], accept=("remove_unhealthy_first",))) == "add_learner m6"
    assert verdict(observed, absent("m5")) == "remove m5"
    assert verdict(cluster(*voters(4), alarmed("m5", "NOSPACE")), present("m6", [url(6)])) == "add_learner m6"


def test_corrupt_alarm_of_a_removed_member_blocks_adding():
    observed = cluster(*voters(4), alarms=(Alarm(0xAB, "CORRUPT"),))
    assert "CORRUPT alarm on ab" in refusal(observed, present("m6", [url(6)])).message
