# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every membership change for 1 to 7 voting members, with any number of them down, on each etcd version."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.member import promotion

from tests.unit.plugins.module_utils._core.clusters import (
    absent,
    cluster,
    dead_learner,
    learner,
    present,
    promoted,
    reached,
    unreached,
    unstarted,
    url,
    verdict,
    voters,
)

OK = "ok"
LOSES = "would_lose_quorum"
FIRST = "remove_unhealthy_first"
NO_QUORUM = "no_quorum"
LAST = "last_member"

# Old rule (3.4, and up to 3.5.29 and 3.6.10): no member can be added while a voting member is down. New rule: a quorum
# of the enlarged cluster must be up.
OLD = ("3.4.0", "3.4.23", "3.4.45", "3.5.0", "3.5.16", "3.5.29", "3.6.0", "3.6.10")
NEW = ("3.5.30", "3.5.33", "3.6.11", "3.6.14", "3.7.0", "3.7.1")

# The columns of EXPECTED.
ADD_LEARNER_OLD = 0
ADD_LEARNER_NEW = 1
ADD_VOTER_OLD = 2
ADD_VOTER_NEW = 3
PROMOTE = 4
REMOVE_HEALTHY = 5
REMOVE_DEAD = 6
UPDATE = 7

# The key is the number of voting members, and how many of them are down. None means that no such member exists.
EXPECTED = {
    (1, 0): (OK, OK, LOSES, LOSES, OK, LAST, None, OK),
    (1, 1): (NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, None, NO_QUORUM, None),
    (2, 0): (OK, OK, OK, OK, OK, OK, None, OK),
    (2, 1): (NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM),
    (2, 2): (NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, None, NO_QUORUM, None),
    (3, 0): (OK, OK, OK, OK, OK, OK, None, OK),
    (3, 1): (LOSES, LOSES, LOSES, LOSES, OK, LOSES, OK, OK),
    (3, 2): (NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM),
    (3, 3): (NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, None, NO_QUORUM, None),
    (4, 0): (OK, OK, OK, OK, OK, OK, None, OK),
    (4, 1): (FIRST, OK, FIRST, OK, OK, OK, OK, OK),
    (4, 2): (NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM),
    (4, 3): (NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM),
    (4, 4): (NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, None, NO_QUORUM, None),
    (5, 0): (OK, OK, OK, OK, OK, OK, None, OK),
    (5, 1): (FIRST, OK, FIRST, OK, OK, OK, OK, OK),
    (5, 2): (LOSES, LOSES, LOSES, LOSES, OK, LOSES, OK, OK),
    (5, 3): (NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM),
    (5, 4): (NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM),
    (5, 5): (NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, None, NO_QUORUM, None),
    (6, 0): (OK, OK, OK, OK, OK, OK, None, OK),
    (6, 1): (FIRST, OK, FIRST, OK, OK, OK, OK, OK),
    (6, 2): (FIRST, OK, FIRST, OK, OK, OK, OK, OK),
    (6, 3): (NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM),
    (6, 4): (NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM),
    (6, 5): (NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM),
    (6, 6): (NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, None, NO_QUORUM, None),
    (7, 0): (OK, OK, OK, OK, OK, OK, None, OK),
    (7, 1): (FIRST, OK, FIRST, OK, OK, OK, OK, OK),
    (7, 2): (FIRST, OK, FIRST, OK, OK, OK, OK, OK),
    (7, 3): (LOSES, LOSES, LOSES, LOSES, OK, LOSES, OK, OK),
    (7, 4): (NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM),
    (7, 5): (NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM),
    (7, 6): (NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM),
    (7, 7): (NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, NO_QUORUM, None, NO_QUORUM, None),
}
NEWCOMER = url(9)


def column(change):
    return {key: row[change] for key, row in EXPECTED.items() if row[change] is not None}


def outcome(found, step):
    return OK if found == step else found


def outcomes(change, start, goal, step):
    """Returns the planner's result for each table row. `start`, `goal` and `step` are functions of (size, down)."""
    return {
        (size, down): outcome(verdict(start(size, down), goal(size, down)), step(size, down))
        for size, down in column(change)
    }


def test_the_table_has_every_number_of_failures():
    assert list(EXPECTED) == [(size, down) for size in range(1, 8) for down in range(size + 1)]


@pytest.mark.parametrize(
    ("change", "version"),
    [*((ADD_LEARNER_OLD, version) for version in OLD), *((ADD_LEARNER_NEW, version) for version in NEW)],
)
def test_adding_a_learner(change, version):
    found = outcomes(
        change,
        start=lambda size, down: cluster(*voters(size, down), version=version),
        goal=lambda size, down: present("m9", [NEWCOMER]),
        step=lambda size, down: "add_learner m9",
    )
    assert found == column(change)


@pytest.mark.parametrize(
    ("change", "version"),
    [
        (ADD_VOTER_OLD, "3.3.25"),
        *((ADD_VOTER_OLD, version) for version in OLD),
        *((ADD_VOTER_NEW, version) for version in NEW),
    ],
)
def test_adding_a_voter(change, version):
    found = outcomes(
        change,
        start=lambda size, down: cluster(*voters(size, down), version=version),
        goal=lambda size, down: present("m9", [NEWCOMER], learner=False),
        step=lambda size, down: "add_voter m9",
    )
    assert found == column(change)


@pytest.mark.parametrize("version", [*OLD, *NEW])
def test_promoting_a_live_learner(version):
    found = outcomes(
        PROMOTE,
        start=lambda size, down: cluster(*voters(size, down), learner("m9"), version=version),
        goal=lambda size, down: promoted("m9"),
        step=lambda size, down: "promote m9",
    )
    assert found == column(PROMOTE)


def test_promoting_a_learner_that_died():
    found = outcomes(
        PROMOTE,
        start=lambda size, down: cluster(*voters(size, down), dead_learner("m9")),
        goal=lambda size, down: promoted("m9"),
        step=lambda size, down: "promote m9",
    )
    assert found == {
        key: NO_QUORUM if expected == NO_QUORUM else "learner_not_live" for key, expected in column(PROMOTE).items()
    }


@pytest.mark.parametrize("version", ["3.3.25", *OLD, *NEW])
def test_removing_a_healthy_voter(version):
    """Removes the last healthy member, which is the leader only in a single-member cluster."""
    found = outcomes(
        REMOVE_HEALTHY,
        start=lambda size, down: cluster(*voters(size, down), version=version),
        goal=lambda size, down: absent(f"m{size - down}"),
        step=lambda size, down: f"remove m{size - down}",
    )
    assert found == column(REMOVE_HEALTHY)


@pytest.mark.parametrize("version", ["3.3.25", *OLD, *NEW])
def test_removing_a_dead_voter(version):
    found = outcomes(
        REMOVE_DEAD,
        start=lambda size, down: cluster(*voters(size, down), version=version),
        goal=lambda size, down: absent(f"m{size}"),
        step=lambda size, down: f"remove m{size}",
    )
    assert found == column(REMOVE_DEAD)


@pytest.mark.parametrize("version", ["3.3.25", *OLD, *NEW])
def test_updating_a_healthy_voter_that_listens_on_its_new_address(version):
    found = outcomes(
        UPDATE,
        start=lambda size, down: cluster(*voters(size, down), version=version, probes=reached(NEWCOMER)),
        goal=lambda size, down: present("m1", [NEWCOMER]),
        step=lambda size, down: "update_peer_urls m1",
    )
    assert found == column(UPDATE)


def test_updating_a_healthy_voter_that_does_not_listen_there():
    found = outcomes(
        UPDATE,
        start=lambda size, down: cluster(*voters(size, down), probes=unreached(NEWCOMER)),
        goal=lambda size, down: present("m1", [NEWCOMER]),
        step=lambda size, down: "update_peer_urls m1",
    )
    assert found == {
        key: NO_QUORUM if expected == NO_QUORUM else "peer_url_unreachable" for key, expected in column(UPDATE).items()
    }


# After an unreachable address is accepted, the voting member counts as down, unless it is the only one.
UPDATE_UNVERIFIED = {
    (1, 0): OK,
    (2, 0): LOSES,
    (3, 0): OK,
    (3, 1): LOSES,
    (4, 0): OK,
    (4, 1): LOSES,
    (5, 0): OK,
    (5, 1): OK,
    (5, 2): LOSES,
}


def test_unverified_address_counts_as_down():
    goal = present("m1", [NEWCOMER], accept=("peer_url_unreachable",))
    found = {}
    for size, down in UPDATE_UNVERIFIED:
        observed = cluster(*voters(size, down), probes=unreached(NEWCOMER))
        found[size, down] = outcome(verdict(observed, goal), "update_peer_urls m1")
    assert found == UPDATE_UNVERIFIED


@pytest.mark.parametrize("version", ["3.0.17", "3.2.32", "3.3.0", "3.3.27"])
def test_learner_is_refused_on_versions_without_learners(version):
    """etcd would ignore the field and add a voting member, so a single-member cluster would lose quorum."""
    assert verdict(cluster(*voters(1), version=version), present("m9", [NEWCOMER])) == "version_unsupported"
    assert (
        verdict(cluster(*voters(3), version=version), present("m9", [NEWCOMER], accept=("version_unsupported",)))
        == "version_unsupported"
    )


def test_one_old_member_is_enough_for_a_version_rule():
    observed = cluster(*voters(4, 1), versions={"m3": "3.5.29"}, version="3.5.30")
    assert verdict(observed, present("m9", [NEWCOMER])) == FIRST


def test_voter_started_check():
    observed = cluster(*voters(3), unstarted(4))
    (waiting,) = (member for member in observed.members if not member.name)
    assert promotion.voter_started(observed, observed.members[0]) is None
    assert promotion.voter_started(observed, waiting).code == "member_unstarted"
