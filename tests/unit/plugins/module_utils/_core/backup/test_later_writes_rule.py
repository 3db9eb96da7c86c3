# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rule of every restore and recovery. The result is a backup of the cluster c1 that ends with entry 100."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.later_writes.rule import later_states
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.later_writes.state import (
    BACKUP,
    DATABASE,
    INCREMENT,
    WAL,
    KnownState,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.origin import Origin

BUMP = 1_000_000_000
RESULT = KnownState(
    BACKUP, "result", "c1", ("a1", "a2"), 100, term=3, revision=50, auth_revision=4, time=1000
)._replace(has_authentication=False)


def state(kind, raft_index, **fields):
    return KnownState(kind, f"{kind}-{raft_index}", "c1", ("a1",), raft_index)._replace(**fields)


def restored(cluster_id, *replaced, name="main", **fields):
    """Returns a backup of a cluster whose restore has recorded the clusters or members that it replaces."""
    origin = Origin(cluster_id, name, "c1", dict.fromkeys(replaced, 100)).text if replaced else ""
    backup = KnownState(BACKUP, cluster_id, cluster_id, (f"{cluster_id}0",), BUMP, revision=BUMP, origin_text=origin)
    return backup._replace(**fields)


def cases(table):
    return pytest.mark.parametrize("known", table.values(), ids=table)


LATER = {
    "backup with a later revision": state(BACKUP, 101, revision=51),
    "database with a later revision": state(DATABASE, 101, revision=51),
    "backup with later users": state(BACKUP, 101, revision=50, auth_revision=5),
    "backup with an unknown authentication revision": state(BACKUP, 101, revision=50),
    "backup after authentication was enabled": state(
        BACKUP, 101, revision=50, auth_revision=4, has_authentication=True
    ),
    "later record with the same revision": state(BACKUP, None, revision=50, time=1001),
    "name without a valid time": KnownState(BACKUP, "old"),
    "WAL that cannot be read": state(WAL, None),
    "backup with an unknown revision": state(BACKUP, 101),
    "backup of another history with a higher revision": state(BACKUP, 90, revision=51),
    "backup of another history with a higher index": state(BACKUP, 101, revision=49),
    "backup of a later term with a lower index": state(BACKUP, 90, term=4, revision=40),
    "increment of a later term with the same index": state(INCREMENT, 100, term=4),
    "increment, whose last entry is a write": state(INCREMENT, 101, revision=50),
    "WAL of the same term": state(WAL, 101, term=3),
    "WAL of an unknown term": state(WAL, 101),
    "cluster that is known by a member": state(DATABASE, 101, revision=51, cluster_id=None),
    "cluster whose members were replaced": state(BACKUP, 101, revision=51, member_ids=("a9",)),
    "record with a later revision": state(BACKUP, None, revision=51),
    "record without a position": state(BACKUP, None),
    "name with only a later time": KnownState(BACKUP, "old", time=1001),
    "name with only the same time": KnownState(BACKUP, "old", time=1000),
    "successor": restored("c2", "c1"),
    "successor of a member": restored("c2", "a2"),
    "restored cluster without a record": restored("c2"),
    "restored cluster with an inherited record": restored("c2", "c9")._replace(cluster_id="c3"),
}
NOT_LATER = {
    "the same backup": RESULT,
    "earlier backup": state(BACKUP, 90, revision=40),
    "stale backup with a later time": state(BACKUP, 90, revision=40, time=9000),
    "backup after logins and elections": state(BACKUP, 110, term=4, revision=50, auth_revision=4),
    "database after logins and elections": state(DATABASE, 110, revision=50, auth_revision=4),
    "increment up to the last entry": state(INCREMENT, 100),
    "WAL up to the last entry": state(WAL, 100, term=3),
    "uncommitted end of a WAL from an earlier term": state(WAL, 110, term=2),
    "record of the same backup": state(BACKUP, None, revision=50, time=1000),
    "record with an earlier revision": state(BACKUP, None, revision=40),
    "name with only an earlier time": KnownState(BACKUP, "old", time=999),
    "the compressed file of the result": KnownState(BACKUP, "result", time=1000),
    "other cluster": state(BACKUP, 900, revision=800, cluster_id="c9"),
    "other members": state(DATABASE, 900, revision=800, cluster_id=None, member_ids=("b1",)),
    "successor of another cluster": restored("c2", "c9"),
    "copy under another name": restored("c2", "c1", name="staging"),
}


@cases(LATER)
def test_state_has_a_write_that_the_result_lacks(known):
    assert later_states(RESULT, [known], name="main") == [known]


@cases(NOT_LATER)
def test_state_has_no_write_that_the_result_lacks(known):
    assert later_states(RESULT, [known], name="main") == []


def test_without_a_name_any_successor_counts():
    assert len(later_states(RESULT, [restored("c2", "c1", name="staging")])) == 1


def test_only_the_last_successor_counts():
    last = restored("c3", "c1", "c2")

    assert later_states(RESULT, [restored("c2", "c1"), last]) == [last]


def test_cluster_that_was_restored_again_with_the_same_id_does_not_replace_itself():
    again = restored("c2", "c1", "c2")

    assert later_states(RESULT, [again]) == [again]


def test_term_of_a_restore_shows_no_fork():
    assert later_states(RESULT._replace(term=1), [state(INCREMENT, 90, term=2)]) == []


def test_predecessor_does_not_count():
    assert later_states(restored("c2", "c1"), [state(BACKUP, 900, revision=800)]) == []


def test_an_unknown_authentication_revision_of_the_result_covers_no_later_entry():
    idle = state(BACKUP, 110, revision=50, auth_revision=4)

    assert later_states(RESULT._replace(auth_revision=None), [idle]) == [idle]


def test_a_snapshot_without_a_cluster_id_gets_it_from_a_state_that_shares_a_member():
    link = state(BACKUP, 90, member_ids=("a2", "a7"))
    later = [state(BACKUP, 120, member_ids=("a8",)), state(DATABASE, 110, cluster_id=None, member_ids=("a7",))]

    assert later_states(RESULT._replace(cluster_id=None), [link, *later]) == later


def test_latest_state_is_first():
    known = [state(INCREMENT, 110), state(WAL, 130), state(BACKUP, 120)]

    assert [later.raft_index for later in later_states(RESULT, known)] == [130, 120, 110]


@pytest.mark.parametrize(
    ("settled", "known", "is_later"),
    [
        (state(DATABASE, 120), state(INCREMENT, 120), False),
        (state(DATABASE, 120), state(INCREMENT, 121), True),
        (state(DATABASE, 120, cluster_id="c9"), state(INCREMENT, 120), True),
        (state(WAL, 120, term=4), state(INCREMENT, 120, term=4), False),
        (state(WAL, 120, term=4), state(INCREMENT, 121, term=4), True),
        # Another leader has committed other entries at the end of this WAL, or may have.
        (state(WAL, 120, term=4), state(INCREMENT, 110, term=5), True),
        (state(WAL, 120, term=4), state(INCREMENT, 110), True),
        (state(WAL, 120, term=4), state(WAL, 130, term=3), False),
        (state(WAL, 120, term=4), state(WAL, 121, term=4), True),
        (state(WAL, 120, term=4), state(WAL, 110, term=5), True),
        (state(WAL, 120, term=4), state(WAL, None), True),
        (state(WAL, None), state(WAL, None), False),
    ],
)
def test_settled_state_covers_the_writes_that_it_has(settled, known, is_later):
    assert bool(later_states(RESULT, [known], [settled])) is is_later
