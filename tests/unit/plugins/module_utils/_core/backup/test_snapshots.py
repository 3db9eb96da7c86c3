# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Snapshot source selection and retention."""

from __future__ import annotations

from itertools import product

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.snapshot_refusals import check_disk_space
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.snapshots import (
    SECONDS_PER_DAY,
    Retention,
    StoredSnapshot,
    expired_snapshots,
    host_retention,
    snapshot_sources,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals import refusal as codes
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import Refusal

from ..clusters import alarmed, cluster, dead, healthy, lagging, leaderless, learner, unstarted, voters

SOURCES = {
    "followers before the leader": (
        cluster(healthy("m1"), healthy("m2", lag=1), healthy("m3", lag=2)),
        ["m2", "m3", "m1"],
    ),
    "who has applied most": (cluster(healthy("m1"), healthy("m2", lag=9), healthy("m3", lag=2)), ["m3", "m2", "m1"]),
    "the leader before one that lags far behind": (cluster(healthy("m1"), lagging("m2"), dead("m3")), ["m1", "m2"]),
    "the only voter": (cluster(healthy("m1")), ["m1"]),
    "a full disk is no obstacle": (cluster(healthy("m1"), alarmed("m2"), healthy("m3", lag=1)), ["m2", "m3", "m1"]),
    "other data are": (cluster(healthy("m1"), alarmed("m2", "CORRUPT"), healthy("m3")), ["m3", "m1", "m2"]),
    "no learner": (cluster(healthy("m1"), learner("m2"), unstarted(3)), ["m1"]),
    "without a quorum whoever answers": (cluster(leaderless("m1"), dead("m2"), dead("m3")), ["m1"]),
}


@pytest.mark.parametrize("case", SOURCES)
def test_source_order(case):
    observed, expected = SOURCES[case]
    assert [source.name for source in snapshot_sources(observed)] == expected


@pytest.mark.parametrize(
    ("facts", "code"),
    [({"foreign_cluster_ids": (0xC2,)}, codes.CLUSTER_ID_MISMATCH), ({"rival_leader_ids": (1, 2)}, codes.SPLIT_BRAIN)],
)
def test_multiple_clusters_are_refused(facts, code):
    found = snapshot_sources(cluster(*voters(3), **facts))
    assert isinstance(found, Refusal)
    assert found.code == code


def test_learner_is_not_a_source():
    found = snapshot_sources(cluster(dead("m1"), learner("m2")))
    assert isinstance(found, Refusal)
    assert found.code == codes.NO_QUORUM


def kept(days: float, cluster_id: str = "c1") -> StoredSnapshot:
    return StoredSnapshot(f"/backup/{days}", cluster_id, days * SECONDS_PER_DAY)


NOW = kept(0)
FIVE = [kept(days) for days in (3, 1, 0, 4, 2)]
RETENTIONS = {
    "all stay": (Retention(), []),
    "by number, the new one included": (Retention(keep=3), [3, 4]),
    "by age": (Retention(days=2), [3, 4]),
    "whatever goes by one of them": (Retention(keep=4, days=1.5), [2, 3, 4]),
    "the new one always stays": (Retention(keep=1, days=0), [1, 2, 3, 4]),
}


@pytest.mark.parametrize("case", RETENTIONS)
def test_retention(case):
    retention, expected = RETENTIONS[case]
    assert expired_snapshots(FIVE, NOW, retention) == tuple(f"/backup/{days}" for days in expected)


def test_newest_is_kept_when_an_older_one_is_verified():
    old = kept(3)._replace(age=0)
    assert expired_snapshots(FIVE, old, Retention(keep=1)) == ("/backup/1", "/backup/2", "/backup/4")
    assert expired_snapshots([kept(40), kept(50)], kept(50)._replace(age=0), Retention(days=30)) == ()


def test_current_snapshot_wins_a_timestamp_tie():
    before = StoredSnapshot("/backup/0.db", "c1", 0)
    assert expired_snapshots([before, NOW], NOW, Retention(keep=1)) == (before.path,)


@pytest.mark.parametrize(("ours", "theirs"), [("c1", "c2"), ("", ""), ("", "c1"), ("c1", "")])
def test_snapshots_of_other_clusters_stay(ours, theirs):
    assert expired_snapshots([kept(5, theirs)], kept(0, ours), Retention(keep=1, days=1)) == ()


@pytest.mark.parametrize(
    ("revisions", "left"),
    [
        ((700, 800, 5, 10, 900, 1000, 1100), [700, 800, 5, 10, 1000, 1100]),
        # The data was reloaded after the first backup.
        ((700, 800, 5, 2000, 3000, 4000), [700, 800, 5, 2000, 3000, 4000]),
    ],
)
def test_backups_from_before_a_rebuild_are_kept(revisions, left):
    """With daily backups and a retention of two, the old cluster's backups are kept indefinitely."""
    there: list[StoredSnapshot] = []
    for day, revision in zip(range(len(revisions), 0, -1), revisions):
        new = kept(day)._replace(revision=revision)
        gone = expired_snapshots(there, new, Retention(keep=2))
        there = [one for one in (*there, new) if one.path not in gone]
    assert [one.revision for one in there] == left


def test_single_backup_of_a_lagging_member_is_not_a_rebuild():
    there = [kept(day)._replace(revision=revision) for day, revision in {4: 700, 3: 600, 2: 800, 1: 900}.items()]
    new = kept(0)._replace(revision=1000)
    assert expired_snapshots(there, new, Retention(keep=2)) == tuple(f"/backup/{day}" for day in (2, 3, 4))


def test_newest_snapshots_are_kept():
    for count, days in product((1, 2, 3, 9), (0.5, 2, 9)):
        gone = expired_snapshots(FIVE, NOW, Retention(count, days))
        left = [one.age for one in FIVE if one.path not in gone]
        assert NOW.age in left
        assert all(one.age > max(left) for one in FIVE if one.path in gone)


HOUR = 3600


def after_backups(seconds, retention, stale=()):
    """Takes a backup at each of these times, and prunes after it. Returns the times of those that remain."""
    remaining = []
    for now in seconds:
        stored = [
            StoredSnapshot(str(time), "c1", now - time, day=time // SECONDS_PER_DAY, is_stale=time in stale)
            for time in (*remaining, now)
        ]
        expired = expired_snapshots(stored, stored[-1], retention)
        remaining = [time for time in (*remaining, now) if str(time) not in expired]
    return remaining


NIGHTS = [day * SECONDS_PER_DAY + 3 * HOUR for day in range(10)]


@pytest.mark.parametrize(("keep", "count"), [(None, 7), (1, 1), (2, 2), (9, 9)])
def test_a_daily_schedule_keeps_the_number_that_is_set(keep, count):
    assert after_backups(NIGHTS, host_retention(keep, None)) == NIGHTS[-count:]


@pytest.mark.parametrize("keep", [None, 7])
@pytest.mark.parametrize("pause", [HOUR, 40 * SECONDS_PER_DAY])
def test_extra_backups_do_not_displace_those_of_the_last_days(keep, pause):
    extra = [NIGHTS[-1] + pause + minute * 60 for minute in range(30)]
    assert set(NIGHTS[-6:]) <= set(after_backups([*NIGHTS, *extra], host_retention(keep, None)))


def test_an_hourly_schedule_keeps_the_last_hours_and_days():
    hours = list(range(0, 10 * SECONDS_PER_DAY, HOUR))
    assert after_backups(hours, host_retention(None, None)) == [*hours[72::24], *hours[-7:]]


def test_by_default_no_backup_is_deleted_within_an_hour():
    minutes = list(range(0, 2 * HOUR, 300))
    assert after_backups(minutes, host_retention(None, None)) == [0, *minutes[-12:]]


def test_a_frequent_schedule_with_a_small_number_keeps_a_backup_of_the_previous_day():
    times = list(range(SECONDS_PER_DAY - 2 * HOUR, SECONDS_PER_DAY + 2 * HOUR, 600))
    assert after_backups(times, host_retention(2, None)) == [SECONDS_PER_DAY - 1200, *times[-2:]]


def test_an_age_limit_also_deletes_the_first_backup_of_a_day():
    assert after_backups(NIGHTS, host_retention(None, 2)) == NIGHTS[-3:]


def test_an_age_limit_alone_sets_no_number():
    assert after_backups(NIGHTS, host_retention(None, 30)) == NIGHTS


@pytest.mark.parametrize(
    ("keep", "earlier", "count"),
    [(None, [(9, None)], 9), (None, [(2, None)], 7), (None, [(8, None), (None, 8)], 9), (2, [(9, None)], 2)],
)
def test_only_the_default_spares_what_earlier_retentions_would_keep(keep, earlier, count):
    retention = host_retention(keep, None, [host_retention(*limits) for limits in earlier])
    assert after_backups(NIGHTS, retention) == NIGHTS[-count:]


def test_stale_backups_prune_and_displace_nothing():
    times = list(range(10))
    assert after_backups(times[:8], Retention(keep=3), stale=times[3:8]) == times[:8]
    assert after_backups(times[:9], Retention(keep=3), stale=times[3:8]) == times[1:9]
    assert after_backups([*times, 10], Retention(keep=3), stale=times[3:8]) == [8, 9, 10]


def test_disk_space():
    assert check_disk_space("/backup", 5, 5) is None
    found = check_disk_space("/backup", 2147483680, 1073741824)
    assert found.message == "the snapshot needs 2147483680 bytes in /backup, but only 1073741824 are free"


def test_contents_reveal_a_rebuild_that_revisions_do_not():
    there = [kept(day)._replace(revision=100 - day) for day in range(6)]
    gone = expired_snapshots(
        there, there[0], Retention(keep=1, days=0), lambda *pair: pair == ("/backup/4", "/backup/3")
    )
    assert gone == ("/backup/1",)


def test_backups_of_one_second_are_not_mistaken_for_a_rebuild():
    there = [StoredSnapshot(f"/backup/{number}", "c1", 0, revision=10**number, written=number) for number in range(3)]
    assert expired_snapshots(there, there[2], Retention(keep=1)) == ("/backup/1", "/backup/0")
