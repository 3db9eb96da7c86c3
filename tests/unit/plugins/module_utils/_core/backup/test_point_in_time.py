# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which WAL can continue a backup, and how far."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup import point_in_time
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.backups import (
    HostBackups,
    WalSpan,
    backup_summary,
    members_with_wal_since,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import PLAYBOOK, commands_of
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import Refusal

BACKUP = point_in_time.Backup(8, "c1", frozenset(("a1", "a2", "a3")))


def log(number, last_index, commit=0, **fields):
    identity = {"cluster_id": "c1", "member_id": f"a{number}", "voters": ["a1", "a2", "a3"]}
    found = {"directory": "/wal", "suffix": "", "last_term": 3, "in_use": False, "checkpoint": None, **identity}
    return {**found, "last_index": last_index, "commit": commit, "modified": 1000, "put_digests": [], **fields}


def choose(*logs, until="end", again=False, backup=BACKUP):
    found = point_in_time.choose_replay(
        backup, [(f"h{number}", one) for number, one in enumerate(logs, 1)], until, again
    )
    return found.code if isinstance(found, Refusal) else (found.last_index, [one.host for one in found.candidates])


@pytest.mark.parametrize(
    ("logs", "expected"),
    [
        pytest.param([log(1, 20, 19), log(2, 20, 19), log(3, 15, 15)], (20, ["h1", "h2"]), id="idle"),
        pytest.param([log(1, 20, 19)], (20, ["h1"]), id="one log of three"),
        pytest.param([log(1, 25, 10), log(2, 20, 20)], (25, ["h1"]), id="the longest log"),
        pytest.param([log(1, 30, 10, last_term=2), log(2, 20, 20)], (20, ["h2"]), id="deposed leader"),
        pytest.param([log(1, 0, 22, last_term=0), log(2, 20, 20)], (22, ["h1"]), id="unreadable WAL is ahead"),
        pytest.param([log(1, 5, 5)], (8, ["h1"]), id="behind the backup"),
    ],
)
def test_end_is_the_last_entry_that_may_have_been_acknowledged(logs, expected):
    assert choose(*logs) == expected


@pytest.mark.parametrize(("saved_term", "last_index"), [(0, 20), (3, 20), (4, 10)])
def test_the_end_of_a_log_is_left_out_if_the_saved_files_have_a_later_term(saved_term, last_index):
    assert choose(log(1, 20, 10), backup=BACKUP._replace(term=saved_term))[0] == last_index


@pytest.mark.parametrize(
    ("until", "expected"),
    [("7", "invalid_variable"), ("8", (8, ["h1"])), ("20", (20, ["h1"])), ("21", "entry_not_committed")],
)
def test_a_target_lies_between_the_backup_and_the_end_of_the_log(until, expected):
    assert choose(log(1, 20, 19), until=until) == expected


def test_only_the_wal_of_the_backups_cluster_is_used():
    current, earlier = log(7, 99, 99, cluster_id="c2", voters=["a7"]), log(1, 20, 20, suffix="-before-restore-1")
    assert (choose(), choose(current), choose(current, earlier)) == ("wal_incomplete", "wal_mismatch", "wal_mismatch")
    assert choose(current, earlier, again=True) == (20, ["h2"])
    assert choose(current, log(4, 20, 20), backup=BACKUP._replace(cluster_id=None)) == (20, ["h2"])


def test_the_refusals_of_a_replay_have_their_codes():
    refusals = point_in_time.wal_incomplete(8, 20, "a gap"), point_in_time.other_history("/wal", "other writes")
    assert [one.code for one in refusals] == ["wal_incomplete", "wal_mismatch"]


def test_members_with_another_history_can_be_recovered_instead():
    other = point_in_time.other_history("/wal", "another term")
    refusal = point_in_time.no_usable_wal([("h1", other), ("h2", other)], point_in_time.Choice(20, [], []), 8)
    assert [(command.action, dict(command.variables)) for command in commands_of(refusal.next_step, PLAYBOOK)] == [
        ("rerun", {"restore_from": "FILE"}),
        ("recover", {}),
        ("rerun", {"restore_until": ""}),
    ]


def test_status_says_whether_a_wal_reaches_back_to_the_newest_backup():
    backup = HostBackups("n1", taken_at="2026-12-18T03:02:11Z", path="/b.db", cluster_id="c1", raft_index=8)
    wals = [WalSpan("purged", "c1", 9, 20), WalSpan("restored", "c2", 0, 20), WalSpan("rebuilt", "c1", 0, 7)]
    assert members_with_wal_since(backup, [*wals, WalSpan("whole", "c1", 8, 20)]) == ["whole"]
    verdicts = (backup_summary([backup], some)[1:] for some in ([], wals, [WalSpan("whole", "c1", 0, 8)]))
    assert [[line.split()[0] for line in lines][:2] for lines in verdicts] == [
        ["/b.db"],
        ["/b.db", "No"],
        ["/b.db", "The"],
    ]


def test_status_says_that_a_backup_is_newer_than_the_surviving_wal():
    backup = HostBackups("n1", taken_at="2026-12-18T03:02:11Z", path="/b.db", cluster_id="c1", raft_index=8)
    assert "newer" in backup_summary([backup], [WalSpan("stale", "c1", 0, 7)])[-1]
