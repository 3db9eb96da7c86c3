# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What etcd_member decides for each kind of data on the member's host."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.member.join import needs_start
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import MODULE, commands_of
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import ACCEPTABLE, ELECTION, FINAL
from ansible_collections.quorum.etcd.plugins.module_utils._core.state import hosts
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.hosts import DataDir, Host

from ..clusters import (
    CLUSTER_ID,
    cluster,
    dead,
    dead_learner,
    healthy,
    id_of,
    present,
    promoted,
    refusal,
    unstarted_learner,
    url,
    verdict,
    voters,
)

NOTHING = "nothing to do"
JOINER = unstarted_learner(4)
NEW = cluster(*voters(3))
REGISTERED = cluster(*voters(3), JOINER)
STARTED = [cluster(*voters(3), member) for member in (healthy("m4"), dead("m4"), dead_learner("m4"))]

VACANT = [DataDir(hosts.ABSENT), DataDir(hosts.EMPTY)]
INCOMPLETE = DataDir(hosts.INCOMPLETE, reason="no WAL")
WRONG = [
    (DataDir(hosts.DATA, 0xDEAD, CLUSTER_ID), "stale_data"),
    (DataDir(hosts.UNREADABLE, reason="Permission denied"), "stale_data"),
    (DataDir(hosts.STAGED, reason="an interrupted restore"), "stale_data"),
    (DataDir(hosts.DATA, id_of("m4"), CLUSTER_ID + 1), "cluster_id_mismatch"),
    (DataDir(hosts.DATA, id_of("m2"), CLUSTER_ID), "ambiguous_identity"),
]


def on_host(data, goal=None, is_running=False):
    """A goal for m4 that accepts every code, on a host with this data."""
    host = Host("m4", (), replace(data, path="/data"), is_running)
    return replace(goal or present("m4", [url(4)]), host=host, accept=frozenset(ACCEPTABLE))


def advised_removals(observed, goal):
    return [command.targets for command in commands_of(refusal(observed, goal).next_step, MODULE)]


@pytest.mark.parametrize("data", VACANT)
def test_a_new_member_needs_no_data(data):
    assert verdict(NEW, on_host(data)) == "add_learner m4"
    assert verdict(REGISTERED, on_host(data)) == NOTHING


@pytest.mark.parametrize("observed", [REGISTERED, *STARTED])
def test_a_member_may_have_its_own_data(observed):
    assert verdict(observed, on_host(DataDir(hosts.DATA, observed.members[-1].member_id, CLUSTER_ID))) == NOTHING


@pytest.mark.parametrize("observed", [NEW, REGISTERED, *STARTED])
@pytest.mark.parametrize(("data", "code"), WRONG)
def test_other_data_is_refused_at_once(observed, data, code):
    found = refusal(observed, on_host(data))
    assert (found.code, found.retry_policy) == (code, FINAL)


@pytest.mark.parametrize("observed", STARTED)
@pytest.mark.parametrize("data", [*VACANT, INCOMPLETE])
@pytest.mark.parametrize("goal", [present("m4"), present(peer_urls=[url(4)]), promoted("m4")])
def test_a_member_that_has_run_before_needs_all_of_its_data(observed, data, goal):
    found = refusal(observed, on_host(data, goal))
    assert (found.code, found.retry_policy) == ("data_lost", FINAL)
    assert advised_removals(observed, on_host(data, goal)) == [(f"0x{id_of('m4'):x}",)]


def test_the_next_step_removes_a_member_only_if_it_has_run_before():
    goal = on_host(DataDir(hosts.DATA, 1, CLUSTER_ID + 1))
    assert advised_removals(NEW, goal) == advised_removals(REGISTERED, goal) == []
    assert advised_removals(STARTED[1], goal) == [(f"0x{id_of('m4'):x}",)]


@pytest.mark.parametrize(("is_running", "policy"), [(False, FINAL), (True, ELECTION)])
def test_incomplete_data_is_awaited_only_while_etcd_may_be_creating_it(is_running, policy):
    found = refusal(REGISTERED, on_host(INCOMPLETE, is_running=is_running))
    assert (found.code, found.retry_policy) == ("stale_data", policy)


@pytest.mark.parametrize("observed", [NEW, REGISTERED])
@pytest.mark.parametrize(("data", "expected"), [(VACANT[0], "promote m4"), *WRONG])
def test_a_preview_of_the_promotion_assumes_a_start_only_on_an_empty_directory(observed, data, expected):
    assert verdict(observed, on_host(data, replace(promoted("m4", [url(4)]), assumes_join=True))) == expected


@pytest.mark.parametrize(
    ("member", "is_in_use", "expected"),
    [(JOINER, False, True), (JOINER, True, False), (dead("m4"), False, True), (healthy("m4"), False, False)],
)
def test_etcd_is_started_unless_it_responds_or_uses_the_data(member, is_in_use, expected):
    assert needs_start(cluster(*voters(3), member), member.record, is_in_use) is expected
