# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the names and the headers of a series' files show about it."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive import description
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.description import ListedIncrement
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.histories import START_SECONDS, Span
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.increments import Base, Header, Name
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.checkpoints import Checkpoint
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.later_writes.state import (
    BACKUP,
    INCREMENT,
    KnownState,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.names import BackupName

TIME = "2027-01-15T08-00-10Z"
TAKEN_AT = 1_800_000_010
NAME = BackupName(TIME, "c1", "a1", term=3, raft_index=5, revision=4, auth_revision=2, taker="h000000a1")
STEM = f"/download/{TIME}.c1.a1"


def header(first, last, saved_at=100, base=NAME.stem, **fields):
    return Header(Base(base, 5, "", 50), "c1", "a1", first, last, "", "", 0, saved_at, False)._replace(**fields)


def describe(*headers, unreadable=()):
    """Returns the series of increments with these headers, and the last entries of those that were read."""
    files = {ListedIncrement(one.first, one.last, f".{number}"): one for number, one in enumerate(headers)}
    read = set()

    def header_of(file):
        read.add(file.last)
        return None if file.last in unreadable else files[file]

    return description.series_of_increments(STEM, "/download", sorted(files), header_of), read


@pytest.mark.parametrize(
    ("entries", "unreadable", "spans"),
    [
        pytest.param([(6, 7), (8, 9), (10, 12)], [], [(6, 12, 3)], id="consecutive"),
        pytest.param([(6, 7), (10, 12)], [], [(6, 7, 1), (10, 12, 1)], id="gap"),
        pytest.param([(6, 7), (6, 9)], [], [(6, 7, 1), (6, 9, 1)], id="overlap"),
        pytest.param([(6, 7), (8, 9), (10, 12)], [9, 12], [(6, 7, 1)], id="unreadable end"),
        pytest.param([(6, 7), (10, 12)], [12], [(6, 7, 1)], id="unreadable after a gap"),
        pytest.param([(6, 7), (9, 8), (9, 12)], [8, 12], [(6, 7, 1)], id="name that continues itself"),
    ],
)
def test_span_ends_with_its_last_readable_increment(entries, unreadable, spans):
    series, _read = describe(*(header(first, last) for first, last in entries), unreadable=unreadable)

    assert [span[:3] for span in series.spans] == spans
    assert series.last_index == entries[-1][1]


def test_only_the_first_increment_and_those_before_a_gap_are_read():
    _series, read = describe(*(header(index, index) for index in (6, 7, 8, 9, 12, 13, 14)))

    assert read == {6, 9, 14}


@pytest.mark.parametrize("order", [1, -1])
def test_later_side_of_a_fork_describes_the_span(order):
    later = header(6, 9, saved_at=200, term=4, checkpoint=Checkpoint(9, 4, 8, 0, "", ""))
    series, _read = describe(*[header(6, 9), later][::order])

    assert series.spans == (Span(6, 9, 1, saved_at=200, revision=8, term=4),)


def test_unreadable_increments_are_no_series():
    assert describe(header(6, 7), header(8, 9), unreadable=[7, 9])[0] is None


@pytest.mark.parametrize(
    ("first", "revision", "is_after_gap"),
    [
        (header(6, 9, since=3), 4, True),
        (header(6, 9, since=3, previous_digest="d5", base=TIME), 3, False),
        (header(7, 9, since=3, previous_digest="d6", base=TIME), 0, True),
    ],
)
def test_increment_describes_its_backup_only_if_it_follows_directly(first, revision, is_after_gap):
    series, _read = describe(first)

    assert (series.revision, series.is_after_gap) == (revision, is_after_gap)
    assert (series.taken_at, series.finished_at, series.raft_index) == (TAKEN_AT, 50, 5)


def test_backup_alone_ends_with_the_entry_in_its_name():
    series = description.series_of_backup("/download/backup", "/download", NAME, ["a1"])

    assert (series.last_index, series.revision, series.finished_at) == (5, 4, TAKEN_AT + START_SECONDS)


def test_state_of_a_backup_has_what_its_name_has():
    assert description.backup_state("file", NAME) == KnownState(
        BACKUP, "file", "c1", ("a1",), raft_index=5, term=3, revision=4, auth_revision=2, time=TAKEN_AT, member_id="a1"
    )
    assert description.backup_state("file", BackupName(TIME)) == KnownState(BACKUP, "file", time=TAKEN_AT)


def test_state_of_an_increment_has_its_last_entry():
    name, path = ListedIncrement(6, 9, ".6-9.increment").found(STEM)

    assert (name, path) == (Name(f"{TIME}.c1", "a1", 6, 9), f"{STEM}.6-9.increment")
    assert description.increment_state(path, name) == KnownState(INCREMENT, path, "c1", ("a1",), 9, member_id="a1")


@pytest.mark.parametrize(("index", "expected"), [(None, None), (8, None), (9, 7), (10, 7)])
def test_checkpoint_before_the_last_entry_does_not_show_its_revision(index, expected):
    checkpoint = Checkpoint(index, 2, 7, 0, "", "") if index else None

    assert header(6, 9, checkpoint=checkpoint).last_revision == expected
