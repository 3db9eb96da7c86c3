# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `check` concludes from revisions, hashes and versions."""

import itertools
from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.health import consistency
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import Status
from hypothesis import given
from hypothesis import strategies as st

from tests.support.next_steps import discards
from tests.unit.plugins.module_utils._core.clusters import cluster, founded, id_of, learner, voters


def by_member(values):
    return {id_of(f"m{number}"): value for number, value in enumerate(values, 1)}


def status(revision, applied=50, committed=None):
    return Status(1, 1, "3.7.3", revision=revision, raft_applied_index=applied, raft_index=committed or applied)


def idle(*revisions):
    return by_member([status(revision)] * 2 for revision in revisions)


@pytest.mark.parametrize(
    ("values", "size", "named"),
    [
        ("111", 3, []),
        ("121", 3, ["m2"]),
        ("12232", 5, ["m1", "m4"]),
        ("123", 3, [""]),
        ("112", 5, [""]),
        ("1122", 4, [""]),
    ],
)
def test_only_a_majority_of_the_voters_names_a_member(values, size, named):
    observed, numbers = founded(cluster(*voters(size))), [int(one) for one in values]
    assert [one.member for one in consistency.hash_differences(observed, by_member(numbers), 9)] == named
    assert [one.member for one in consistency.revision_differences(observed, idle(*numbers))] == named


@pytest.mark.parametrize(
    ("first", "values", "named"),
    [("m1", "112", ""), ("m1 m2 m9", "112", ""), ("m1 m2 m3", "11211", "m3"), ("m1 m2 m3", "12211", "")],
    ids=["grown", "replaced", "two founders agree", "two founders are outvoted"],
)
def test_a_member_that_has_joined_later_is_no_witness(first, values, named):
    observed, numbers = founded(cluster(*voters(len(values))), *first.split()), [int(one) for one in values]
    for found in (
        consistency.hash_differences(observed, by_member(numbers), 9),
        consistency.revision_differences(observed, idle(*numbers)),
    ):
        assert [(one.member, discards(one.text("playbook"))) for one in found] == [(named, bool(named))]


def test_a_failed_hash_alone_offers_no_rebuild():
    assert not discards(consistency.hash_failed("n1", "timed out").text("playbook"))


def test_a_learner_is_compared_but_has_no_vote():
    found = consistency.revision_differences(founded(cluster(*voters(3), learner("m4"))), idle(6, 46, 46, 6))
    assert [one.member for one in found] == ["m1", "m4"]


def test_a_member_that_lags_too_much_to_take_a_side_makes_no_majority():
    readings = by_member([[status(6)] * 2, [status(46)] * 2, [status(1, 2, 50)] * 2])
    assert [one.member for one in consistency.revision_differences(founded(cluster(*voters(3))), readings)] == [""]


@pytest.mark.parametrize(("revisions", "is_saved"), [((6, 46, 46), False), ((46, 6, 6), True)])
def test_a_member_that_may_have_the_only_copy_of_a_write_is_saved_first(revisions, is_saved):
    (found,) = consistency.revision_differences(founded(cluster(*voters(3))), idle(*revisions))
    assert ("snapshot save" in found.text("playbook")) == is_saved


def test_one_lost_write_is_found_without_a_common_index():
    assert consistency.revision_conflicts({1: [status(45)] * 2, 2: [status(946, 950)] * 2}) == {(1, 2)}


def test_a_difference_that_load_hides_is_still_suspected():
    readings = {1: [status(205, 210), status(305, 310)], 2: [status(46), status(146, 150)]}
    assert (consistency.revision_conflicts(readings), consistency.revision_suspects(readings)) == (set(), {(1, 2)})
    assert consistency.revision_suspects(idle(46, 46)) == set()


MOMENTS = st.lists(st.integers(1, 20), min_size=9, max_size=9).map(sorted)


@given(st.lists(st.integers(0, 1), min_size=21, max_size=21), MOMENTS, MOMENTS, st.integers(0, 20))
def test_no_timing_makes_equal_members_differ(writes, first, second, stale):
    """Each field is read at another moment. The applied index is stale during an entry, and after a snapshot."""
    revisions = list(itertools.accumulate(writes))

    def read(at):
        return [status(revisions[at[n]], max(at[n + 2] - stale, 0), at[n + 1]) for n in (0, 3, 6)]

    assert consistency.revision_conflicts({1: read(first), 2: read(second)}) == set()


def test_only_members_of_one_log_are_read_and_only_if_they_might_differ():
    observed = cluster(*voters(3))
    assert consistency.members_to_read(observed) == []
    first, second, third = (replace(one, raft_applied_index=9) for one in observed.statuses)
    observed = replace(observed, statuses=(first, replace(second, revision=777), replace(third, leader_id=0)))
    assert consistency.members_to_read(observed) == [first.member_id, second.member_id]
    assert consistency.members_to_read(replace(observed, has_quorum=False)) == []
    assert consistency.members_to_read(replace(observed, rival_leader_ids=(1, 2))) == []


def test_a_crash_is_a_failure_and_a_skipped_comparison_is_a_warning():
    warnings = [consistency.not_compared("busy"), consistency.revision_unread("n1", "EOF")]
    assert [one.severity for one in warnings] == ["warning"] * 2
    assert consistency.hash_failed("n1", "EOF").severity == "failure"
