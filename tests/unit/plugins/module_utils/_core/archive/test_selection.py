# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.increments import (
    Base,
    Header,
    Name,
    last_reachable,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.selection import IncrementSelection, Wanted

END = Header(Base("day2", 10, "", 200), "c1", "a1", 11, 20, "", "", 200, 210, clock_stepped_back=False)
WANTED = Wanted("day2.db", ["a1", "a2"], "", None)


@pytest.mark.parametrize(
    ("backup", "member_id", "fields", "expected"),
    [
        ("day3", "a2", {}, True),
        ("day3", "replacement", {}, True),
        ("day3", "b1", {"cluster_id": "c2"}, False),
        ("day1", "a1", {"not_after": 100}, False),
        ("day2", "a1", {"not_after": 100}, True),
        ("day1", "a1", None, True),
        ("day3", "b1", None, True),
        ("day1", "b1", None, False),
    ],
)
def test_unused_increment_is_a_gap_unless_it_is_known_to_be_unrelated(backup, member_id, fields, expected):
    header = None if fields is None else END._replace(**fields)

    assert IncrementSelection(WANTED, []).shows_gap(Name(backup, member_id, 30, 40), header, END) is expected


def test_unreadable_increment_for_a_backup_of_the_same_second_is_a_gap():
    end = END._replace(base=END.base._replace(name="day2.c1.a1.2-10-9-1.h000000a1"))

    assert IncrementSelection(WANTED, []).shows_gap(Name("day2.c1", "replacement", 30, 40), None, end)


def test_other_series_does_not_replace_the_first_increment_of_the_own():
    names = [Name("day2", "a1", 21, 30), Name("day3", "a1", 11, 20)]

    assert IncrementSelection(WANTED, names).first_candidates(10) == []


def test_increments_after_a_gap_are_not_reachable():
    assert last_reachable(2, [Name("day2", "a1", *span) for span in ((9, 9), (4, 7), (1, 4))]) == 7


@pytest.mark.parametrize(
    ("file_name", "recorded", "expected"),
    [
        ("n1-1970-01-01T01-01-01Z_2.db.age", None, 3661),
        ("1970-01-01T01-01-01Z.db", 5, 5),
        ("1970-13-41T01-01-01Z.db", None, None),
        ("monday.db", None, None),
    ],
)
def test_backup_without_a_record_is_dated_by_its_name(file_name, recorded, expected):
    assert IncrementSelection(Wanted(file_name, [], "", recorded), []).taken_at == expected


def test_only_some_of_the_earlier_increments_are_read():
    names = [Name("day1", "a1", index, index) for index in range(1, 100)]
    overlapping = Name("day1", "a1", 9, 12)

    earlier = IncrementSelection(WANTED, [*names, overlapping, Name("day1", "b1", 1, 1)]).earlier(90)

    assert set(earlier) == {names[0], names[8], overlapping, *names[70:90]}


@pytest.mark.parametrize(
    ("fields", "end", "expected"),
    [
        ({"member_id": "replacement"}, END, True),
        ({"cluster_id": "c2"}, END, False),
        ({"cluster_id": "c2"}, None, True),
        ({"member_id": "b1"}, None, False),
    ],
)
def test_cluster_is_known_by_its_id_or_else_by_its_members(fields, end, expected):
    assert IncrementSelection(WANTED, []).is_of_cluster(END._replace(**fields), end) is expected
