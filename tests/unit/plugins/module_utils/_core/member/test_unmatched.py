# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A removal that matches no member is repeatable, unless it may have missed a member that is down."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import Transfer

from ..clusters import (
    absent,
    cluster,
    dead,
    dead_learner,
    healthy,
    id_of,
    leaderless,
    present,
    promoted,
    registered,
    unstarted,
    unstarted_learner,
    url,
    verdict,
    voters,
)

NOTHING = "nothing to do"
REFUSED = "member_may_remain"
DOWN = [dead("m5"), dead_learner("m5"), leaderless("m5"), unstarted(5), unstarted_learner(5)]


@pytest.mark.parametrize("down", DOWN)
@pytest.mark.parametrize(
    "goal", [absent(member_id=id_of("m6")), absent("server", member_id=id_of("m6")), absent(peer_urls=[url(6)])]
)
def test_an_id_or_another_address_is_taken_literally(goal, down):
    assert verdict(cluster(*voters(4), down), goal) == NOTHING


def with_dead(name, peer_url):
    return cluster(healthy("m1"), healthy("m2"), dead(name, [peer_url]))


@pytest.mark.parametrize(
    ("down", "removed", "expected"),
    [
        ("etcd5", "etcd6", NOTHING),
        ("etcd9", "etcd10", NOTHING),
        ("etcd-b", "etcd-c", NOTHING),
        ("etcd-eu-1b", "etcd-eu-2c", NOTHING),
        ("etcd-b.example.org", "etcd-c.example.org", NOTHING),
        ("ip-10-0-1-5.ec2.internal", "ip-10-0-2-17.ec2.internal", NOTHING),
        ("server-2-0b7e44aa", "server-3-f00dcafe", NOTHING),
        ("m3", "etcd3", REFUSED),
        ("m3", "m3.example.org", REFUSED),
        ("m3", "m4.example.org", REFUSED),
        ("m3", "m03", REFUSED),
        ("m3", "n3", REFUSED),
        ("default", "m3", REFUSED),
        ("red", "rex", REFUSED),
        ("server-2-0b7e44aa", "server-3", REFUSED),
    ],
)
def test_a_name_is_taken_literally_if_it_has_the_form_of_the_member_that_is_down(down, removed, expected):
    assert verdict(with_dead(down, url(9)), absent(removed)) == expected


@pytest.mark.parametrize(
    ("down", "removed", "expected"),
    [
        ("https://10.0.1.5:2380", "https://10.0.2.17:2380", NOTHING),
        ("https://10.0.1.5:32380", "https://10.0.1.6:42380", NOTHING),
        ("https://[fd00::a]:2380", "https://[fd00::1:b]:2380", NOTHING),
        ("https://etcd5.example.org:2380", "https://etcd6.example.org:2380", NOTHING),
        ("https://10.0.1.5:2380", "https://10.0.1.5:2381", REFUSED),
        (url(1).replace("2380", "32380"), url(1).replace("2380", "42380"), REFUSED),
        ("https://10.0.1.5:2380", "http://10.0.1.6:2380", REFUSED),
        ("https://10.0.1.5:2380", "https://[fd00::5]:2380", REFUSED),
        ("https://10.0.1.5:2380", "https://node5.example.org:2380", REFUSED),
        ("https://etcd5.example.org:2380", "https://10.0.1.5:2380", REFUSED),
    ],
)
def test_a_peer_url_is_taken_literally_if_it_has_the_form_of_the_member_that_is_down(down, removed, expected):
    assert verdict(with_dead("m3", down), absent(peer_urls=[removed])) == expected


def test_the_name_of_several_members_does_not_rule_out_one_of_them():
    observed = cluster(healthy("m1"), healthy("m2", [url(2)], 2), dead("m2", [url(3)], 3))
    assert verdict(observed, absent("m2", ["http://node3:2380"])) == REFUSED


@pytest.mark.parametrize("joiner", [unstarted(4), unstarted_learner(4)])
class TestMemberThatHasNotStarted:
    def test_it_is_removed_by_the_name_under_which_it_was_registered(self, joiner):
        observed = registered(cluster(*voters(3), joiner), joiner, "new")
        for goal in (absent("new"), absent("new", [url(4)])):
            assert verdict(observed, goal) == f"remove {joiner.record.member_id:x}"

    def test_a_removal_by_another_name_ignores_it(self, joiner):
        observed = registered(cluster(*voters(3), joiner), joiner, "new")
        assert verdict(observed, absent("m9")) == verdict(observed, absent("old")) == NOTHING

    def test_its_peer_url_with_another_name_is_a_contradiction(self, joiner):
        observed = registered(cluster(*voters(3), joiner), joiner, "new")
        assert verdict(observed, absent("old", [url(4)])) == "ambiguous_identity"
        assert verdict(observed, absent("old", member_id=joiner.record.member_id)).startswith("remove")
        assert verdict(observed, present("renamed", [url(4)])) == NOTHING

    def test_its_host_is_not_taken_for_another_name(self, joiner):
        assert verdict(registered(cluster(*voters(3), joiner), joiner, "new"), absent("10.0.0.4")) == REFUSED

    def test_it_stays_ambiguous_without_a_recorded_name(self, joiner):
        observed = cluster(*voters(3), joiner)
        assert verdict(observed, absent("m4")) == verdict(registered(observed, joiner, ""), absent("m4")) == REFUSED

    def test_a_promotion_by_its_name_waits_for_it(self, joiner):
        observed = registered(cluster(*voters(3), joiner), joiner, "new")
        assert verdict(observed, promoted("new")) == verdict(observed, promoted(peer_urls=[url(4)]))


def test_a_nameless_learner_that_receives_a_snapshot_may_be_meant():
    joiner = unstarted_learner(4)
    observed = cluster(*voters(3), joiner, transfers=(Transfer(joiner.record.member_id, True, True),))
    assert verdict(observed, absent("m4")) == REFUSED


def test_a_learner_that_has_started_under_another_name_may_be_meant_by_the_registered_one():
    joiner = dead_learner("m4")
    observed = registered(cluster(*voters(3), joiner), joiner, "new")
    assert (verdict(observed, absent("new")), verdict(observed, absent("old"))) == (REFUSED, NOTHING)
