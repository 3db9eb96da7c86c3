# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules for a downloaded directory, in cases that scripted hosts do not produce. See also test_bucket.py."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive import choice
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.histories import History, Series, Span
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.listing import Location, listing_text
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.periods import periods_of
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.names import BackupName
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import Refusal
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.times import utc_text

from tests.support.module_results import ARCHIVE
from tests.support.next_steps import playbook_step

LOCATION = Location("/download")


def series(taken_at, index, *spans, backup="/download/n1/backup"):
    """Each span is its first entry, its last entry and its time. Every entry is a write."""
    return Series(
        backup=backup,
        directory="/download/n1",
        taken_at=taken_at,
        finished_at=taken_at + 1,
        raft_index=index,
        revision=index,
        cluster_id="c1",
        member_ids=frozenset("1"),
        last_index=max([index, *(last for _first, last, _time in spans)]),
        file_name=BackupName(str(taken_at)),
        member_id="1",
        stem="stem",
        spans=tuple(Span(first, last, 1, time, last) for first, last, time in spans),
    )


def rows_of(*found):
    text = listing_text([[History("c1", found)]], LOCATION, str)
    return [line.split()[2] for line in text.splitlines() if line.startswith("    1970")]


def test_increments_before_the_first_backup_are_in_no_period():
    history = History("c1", [series(100, 5, (6, 9, 150), backup=""), series(200, 9, (10, 12, 250))])

    assert [(period.begins_at, period.ends_at, period.increment_count) for period in periods_of(history)] == [
        (200, 250, 1)
    ]


def test_listing_has_a_row_for_each_gap_after_increments():
    assert rows_of(series(100, 5, (6, 9, 150)), series(200, 20), series(300, 30)) == ["1", "gap", "1", "1"]
    assert rows_of(series(100, 5, (6, 9, 150), (12, 14, 180))) == ["1", "gap"]
    assert rows_of(series(100, 5, (6, 9, 150), backup="")) == []
    assert len(rows_of(*(series(100 * number, number) for number in range(1, 60)))) == 40


def test_index_that_two_histories_have_needs_a_label():
    cluster = [History(label, [series(start, 5, (6, 9, start + 50))]) for label, start in (("a", 100), ("b", 200))]

    assert choice.choose_history(cluster, "7", LOCATION).code == "ambiguous_source"
    assert choice.choose_history(cluster, "7", Location("/download", "b")).label == "b"


def test_later_increments_are_a_gap_whatever_their_times_say():
    backup = series(5000, 8)
    history = History("c1", [series(100, 5, (17, 20, 150)), backup])
    archive = choice.settle(ARCHIVE, history, backup, "end")

    assert (bool(archive["gap"]), archive["known_index"]) == (True, 20)


def test_time_that_the_increments_do_not_cover_selects_no_entry():
    time = 3000
    backup = series(800, 8, (9, 15, 2000))
    archive = choice.settle(ARCHIVE, History("c1", [backup, series(4000, 30)]), backup, utc_text(time))

    assert (archive["moment"], choice.is_final(archive, utc_text(time))) == (None, False)


@pytest.mark.parametrize(("until", "starts"), [("end", [200, 300, 400]), ("22", [200]), (utc_text(260), [200, 300])])
def test_series_after_the_target_are_not_read(until, starts):
    found = [series(100 * day, 10 * day, (10 * day + 1, 10 * day + 9, 100 * day + 50)) for day in range(1, 5)]

    assert [one.taken_at for one in choice.series_to_read(History("c1", found), found[1], until)] == starts


def with_gap(last_index, **fields):
    return {**ARCHIVE, "gap": "a file is missing", "last_index": last_index, **fields}


ATTEMPTS = {
    "older backup reaches the end": ([with_gap(20, count=0), ARCHIVE], "end", 1),
    "none gets any further": ([with_gap(20, count=0), with_gap(10, count=0)], "end", 0),
    "later backup is beyond the gap": ([with_gap(20, count=0), with_gap(15)], "end", 0),
    "older backup gets further": ([with_gap(12, count=0), with_gap(15)], "end", 1),
    "both get as far": ([with_gap(15, count=0), with_gap(15)], "end", 0),
    "later backup may be abandoned": ([with_gap(20, is_ambiguous=True), with_gap(15)], "end", 1),
    "entry before the gap": ([with_gap(12, count=0), with_gap(15)], "14", 1),
    "time before the gap": ([with_gap(20), with_gap(15, moment={"index": 9})], utc_text(1500), 1),
    "time that none has": ([ARCHIVE, ARCHIVE], utc_text(500), 0),
}


@pytest.mark.parametrize(("archives", "until", "expected"), ATTEMPTS.values(), ids=ATTEMPTS)
def test_attempt_that_gets_closest_to_the_target_is_kept(archives, until, expected):
    assert choice.best_attempt(archives, until) == expected


@pytest.mark.parametrize(
    ("code", "spans", "expected"),
    [
        ("snapshot_damaged", [], True),
        ("identity_unusable", [], False),
        ("identity_unusable", [(6, 9, 150)], True),
        ("path_unusable", [(6, 9, 150)], False),
    ],
)
def test_wrong_key_is_damage_only_if_it_has_opened_the_increments(code, spans, expected):
    assert choice.is_damage(Refusal(code, "", ""), series(100, 5, *spans)) is expected


@pytest.mark.parametrize(
    ("fields", "member_ids", "expected"),
    [
        ({}, ["2"], True),
        ({}, ["1", "2"], False),
        ({"stem": ""}, ["2"], False),
        ({"file_name": BackupName("100", "c1")}, ["2"], False),
    ],
)
def test_only_a_name_without_a_cluster_can_be_overwritten(fields, member_ids, expected):
    backup = series(100, 5)._replace(**fields)

    assert choice.is_overwritten(backup, History("c1", [backup]), member_ids) is expected


@pytest.mark.parametrize(
    ("taken_at", "member_id", "counts"), [(99, "", False), (100, "", True), (None, "2", True), (200, "1", False)]
)
def test_unread_file_counts_unless_it_is_older_or_a_members_increment(taken_at, member_id, counts):
    file = choice.Unread(taken_at, Refusal("identity_unusable", "", ""), member_id)

    assert choice.unread_since([file], 100, ["1"]) == ([file.refusal] if counts else [])


def test_unread_file_can_be_left_out_by_naming_a_cluster():
    refusal = choice.unread_refusal(Refusal("identity_unusable", "no key fits", "Set the key."), LOCATION)

    assert (refusal.code, "/download@CLUSTER" in playbook_step(refusal)) == ("identity_unusable", True)
