# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host that runs on a copy of m3's data has published the name m4."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.concerns import find_concerns
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.decision import peer_urls_to_view
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import ELECTION, FINAL
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import Duplicate, PeerView
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.quorum import is_healthy_cluster

from tests.unit.plugins.module_utils._core.clusters import (
    absent,
    cluster,
    dead,
    healthy,
    id_of,
    present,
    promoted,
    reached,
    refusal,
    url,
    verdict,
    voters,
)

BEFORE = cluster(*voters(3))
AFTER = cluster(*voters(2), healthy("m4", [url(3)], id_of("m3")), probes=reached(url(4)))
JOIN = present("m4", [url(4)])
OLD_ENDPOINT = url(3).replace(":2380", ":2379")


@pytest.mark.parametrize("goal", [JOIN, present("m1"), promoted("m1"), absent("m9")])
def test_a_duplicate_refuses_every_goal_at_once(goal):
    found = refusal(replace(AFTER, duplicates=(Duplicate(id_of("m3"), ("a", "b")),)), goal)
    assert (found.code, found.retry_policy) == ("split_brain", FINAL)


@pytest.mark.parametrize("facts", [{"duplicates": (Duplicate(1, ("a", "b")),)}, {"rival_leader_ids": (1, 2)}])
def test_a_split_cluster_is_not_healthy(facts):
    split = replace(BEFORE, **facts)
    assert (is_healthy_cluster(split), [finding.code for finding in find_concerns(split)]) == (False, ["split_brain"])


def test_a_copy_that_has_not_published_its_name_is_not_added():
    found = refusal(replace(BEFORE, peer_views=(PeerView(url(4), BEFORE.members),)), JOIN)
    assert (found.code, found.retry_policy) == ("peer_url_in_use", ELECTION)


def test_a_removed_member_that_still_runs_does_not_block_its_address():
    view = PeerView(url(4), cluster(*voters(4)).members)
    assert verdict(replace(BEFORE, peer_views=(view,)), JOIN) == "add_learner m4"


def test_the_original_at_the_old_peer_url_lists_its_own_name():
    assert verdict(replace(AFTER, peer_views=(PeerView(url(3), BEFORE.members),)), JOIN) == "split_brain"


def test_one_process_at_both_peer_urls_is_updated():
    views = (PeerView(url(3), AFTER.members), PeerView(url(4), AFTER.members))
    moving = replace(AFTER, peer_views=views, unclaimed_endpoints=(OLD_ENDPOINT,))
    assert verdict(moving, JOIN) == "update_peer_urls m4"


def test_a_member_that_is_still_starting_may_list_its_former_name():
    starting = cluster(*voters(2), dead("m4", [url(3)], id_of("m3")), probes=reached(url(4)))
    views = (PeerView(url(4), BEFORE.members),)
    assert verdict(replace(starting, peer_views=views), JOIN) == "update_peer_urls m4"


def test_a_silent_endpoint_on_the_old_host_requires_the_member_id():
    crashed = replace(AFTER, unclaimed_endpoints=(OLD_ENDPOINT,))
    assert verdict(crashed, JOIN) == "ambiguous_identity"
    assert verdict(crashed, present("m4", [url(4)], member_id=f"{id_of('m3'):x}")) == "update_peer_urls m4"
    assert verdict(replace(AFTER, unclaimed_endpoints=(url(9),)), JOIN) == "update_peer_urls m4"


@pytest.mark.parametrize(
    ("goal", "expected"),
    [(present("m9", [url(9)]), (url(9),)), (JOIN, (url(3), url(4))), (present("m1", [url(1)]), ()), (absent("m4"), ())],
)
def test_only_additions_and_updates_look_at_peer_urls(goal, expected):
    assert peer_urls_to_view(AFTER, goal) == expected
