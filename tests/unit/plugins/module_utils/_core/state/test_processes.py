# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Readings from two URLs, in the order first, second, second, first."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import Member, MemberList, Reading, Status
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.processes import (
    are_two_processes,
    membership_reading,
    raft_reading,
)

IDLE = Status(0xC1, 1, "3.6.16", 1, raft_term=2, raft_index=4, raft_applied_index=4, revision=1)


@pytest.mark.parametrize(
    ("indexes", "expected"),
    [
        ((4, 4, 4, 4), False),
        ((4, 5, 9, 12), False),
        ((9, 4, 4, 9), True),
        ((4, 9, 9, 4), True),
        ((4, 5, 6, 5), True),
        ((9, 4, 4, 4), False),
    ],
    ids=["idle", "writes", "behind", "ahead", "both advance", "rolled back meanwhile"],
)
def test_the_raft_index_of_one_process_never_decreases(indexes, expected):
    assert are_two_processes(1, [raft_reading(replace(IDLE, raft_index=index)) for index in indexes]) is expected


@pytest.mark.parametrize("field", ["raft_term", "raft_applied_index", "revision"])
def test_every_counter_is_compared(field):
    one, other = raft_reading(IDLE), raft_reading(replace(IDLE, **{field: 7}))
    assert are_two_processes(1, [one, other, other, one])


def test_a_load_balancer_that_chooses_another_member_proves_nothing():
    one, other = raft_reading(IDLE), raft_reading(replace(IDLE, member_id=2, raft_index=3))
    assert not are_two_processes(1, [one, other, other, one])


@pytest.mark.parametrize(
    ("starts", "expected"),
    [((1, 1, 1, 1), False), ((1, 2, 2, 1), True), ((1, 2, 2, 2), False), ((1, 1, 2, 2), False), ((1, 1, 1, 2), False)],
)
def test_another_start_time_counts_unless_it_is_a_restart(starts, expected):
    assert are_two_processes(1, [Reading(1, start) for start in starts]) is expected


def test_member_lists_count_unless_they_change_meanwhile():
    old, new = (
        membership_reading(MemberList(0xC1, 1, (Member(1, "default", client_urls=(url,)),)))
        for url in ("http://10.0.0.1:2379", "http://10.0.0.2:2379")
    )
    assert are_two_processes(1, [old, new, new, old])
    assert not are_two_processes(1, [old, old, new, new])
