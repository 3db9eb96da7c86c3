# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two histories with the cluster ID c1: a trial cluster, and the real one that was created after it."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.later_writes.latest import find_latest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.later_writes.rule import later_states
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.later_writes.state import (
    BACKUP,
    DATABASE,
    INCREMENT,
    WAL,
    KnownState,
)


def puts(*digests):
    return tuple(enumerate(digests, 2))


def saved(name, raft_index, time, put_digests, **fields):
    position = {"raft_index": raft_index, "term": 2, "revision": raft_index - 5, "time": time}
    state = KnownState(BACKUP, name, "c1", ("a1",), member_id="a1", put_digests=put_digests, restore_from=name)
    return state._replace(**{**position, **fields})


TRIAL = saved("trial", 50, 1000, puts(1, 2, 3, 4, 5))
REAL = saved("real", 20, 2000, puts(6, 7, 8))
LOG = KnownState(WAL, "wal", "c1", ("a1",), 25, term=2, time=3000, member_id="a1")
ENCRYPTED_TRIAL = TRIAL._replace(put_digests=())
ENCRYPTED_REAL = REAL._replace(put_digests=())

EARLIER = {
    "the result has other puts": (REAL, [TRIAL]),
    "a newer backup has other puts": (LOG, [TRIAL, REAL]),
    "the WAL has other puts": (LOG, [TRIAL, LOG._replace(put_digests=puts(6, 7))]),
    "the trial had a later term": (REAL, [TRIAL._replace(raft_index=10, revision=5, term=7)]),
    "both began with the same puts": (REAL._replace(put_digests=puts(1, 2, 8, 9)), [TRIAL]),
    "two digests are equal by chance": (REAL._replace(put_digests=puts(6, 7, 3)), [TRIAL]),
    "the sender and a newer backup are behind": (LOG, [ENCRYPTED_TRIAL, ENCRYPTED_REAL, LOG]),
    "an increment of the trial": (LOG, [ENCRYPTED_TRIAL._replace(kind=INCREMENT), ENCRYPTED_REAL, LOG]),
}
UNPROVEN = {
    "a clock has stepped back": (LOG, [TRIAL, REAL._replace(put_digests=puts(1, 2, 3)), LOG]),
    "one put is damaged": (REAL._replace(put_digests=puts(1, 2, 8)), [TRIAL]),
    "only the clocks differ": (ENCRYPTED_REAL, [ENCRYPTED_TRIAL]),
    "only the sender is behind": (LOG, [ENCRYPTED_TRIAL, LOG]),
    "another member is behind": (LOG, [ENCRYPTED_TRIAL._replace(member_id="a2"), ENCRYPTED_REAL, LOG]),
    "the newer backup is stale": (LOG, [ENCRYPTED_TRIAL, ENCRYPTED_REAL._replace(is_stale=True), LOG]),
    "a member's database": (LOG, [ENCRYPTED_TRIAL._replace(kind=DATABASE), ENCRYPTED_REAL, LOG]),
    "the newer file is a copy": (LOG, [TRIAL, REAL._replace(is_stale=True)]),
    "the time is unknown": (REAL, [TRIAL._replace(time=None)]),
    "the cluster has forked": (REAL._replace(put_digests=puts(1, 2, 8, 9), term=3), [TRIAL]),
}


@pytest.mark.parametrize(("result", "known"), EARLIER.values(), ids=EARLIER)
def test_the_files_of_an_earlier_cluster_with_the_same_id_are_no_later_writes(result, known):
    assert later_states(result, known) == []


@pytest.mark.parametrize(("result", "known"), UNPROVEN.values(), ids=UNPROVEN)
def test_a_file_counts_unless_it_is_proven_to_be_of_an_earlier_cluster(result, known):
    assert later_states(result, known) == known[:1]


def test_the_printed_command_stays_in_the_real_history():
    newer = REAL._replace(path="newer", restore_from="newer", raft_index=30, revision=25, time=2500)
    known = [TRIAL._replace(term=7), REAL, newer]

    latest = find_latest(LOG, later_states(LOG, known), known)

    assert (latest.variables, latest.is_other_history) == ({"restore_from": "newer", "restore_until": "end"}, False)


@pytest.mark.parametrize(("newer", "is_announced"), [([ENCRYPTED_REAL], True), ([], False)])
def test_a_file_that_cannot_be_compared_is_offered_with_the_doubt_of_a_newer_one(newer, is_announced):
    known = [ENCRYPTED_TRIAL, *newer]

    assert find_latest(LOG, later_states(LOG, known), known).is_other_history is is_announced


def test_the_cluster_that_was_created_later_counts_like_a_successor():
    later_trial = TRIAL._replace(path="later", raft_index=60, revision=55)
    known = [later_trial, REAL]

    later = later_states(TRIAL, known)
    latest = find_latest(TRIAL, later, known)

    assert (later, latest.state, latest.is_other_history) == (known, REAL, True)
