# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules by which a replay equals the original cluster."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.checkpoints import (
    DELETED,
    UNKNOWN,
    VERSION,
    Changes,
    Checkpoint,
    NewestVersions,
    Version,
    comparable_checkpoint,
    compare_keys,
    key_difference,
    recreates_a_key,
    replay_stops,
    state_difference,
)
from ansible_collections.quorum.etcd.plugins.module_utils._formats.spill import SpilledPartitions
from hypothesis import given
from hypothesis import strategies as st

ORIGINAL = Checkpoint(index=20, term=2, revision=10, compacted=0, leases="leases", auth="auth")
A, B = 1, 2


def changes(*versions, since=0, revision=10, compacted=0):
    """Returns the changes with these (revision, key, record) tuples."""
    checkpoint = ORIGINAL._replace(revision=revision, compacted=compacted)
    return Changes(since, checkpoint, [VERSION.pack(*version) for version in versions])


def newest_in(start, end, all_changes):
    return NewestVersions(start, end, all_changes, SpilledPartitions())


def by_key(versions):
    return {key: version for partition in versions.partitions() for key, version in partition.items()}


def newest(*versions, end=10, **fields):
    return newest_in(0, end, [changes(*versions, **fields)])


@pytest.mark.parametrize(
    ("applied", "revision", "index", "term"), [(23, 10, 23, 0), (23, 11, 20, 2), (20, 10, 20, 2), (19, 10, 20, 2)]
)
def test_a_checkpoint_is_extended_only_over_entries_without_a_revision(applied, revision, index, term):
    assert ORIGINAL.extended(applied, revision) == ORIGINAL._replace(index=index, term=term)


@pytest.mark.parametrize(
    ("replayed", "differs"),
    [
        ({}, False),
        ({"revision": 9}, True),
        ({"revision": 11}, True),
        ({"leases": "other"}, True),
        ({"auth": "other"}, True),
        ({"leases": "", "auth": ""}, False),
        ({"compacted": 5, "term": 3}, False),
        ({"index": 18, "revision": 8, "leases": "other", "auth": "other"}, False),
        ({"index": 18, "revision": 10}, False),
        ({"index": 18, "revision": 7}, True),
        ({"index": 18, "revision": 11}, True),
    ],
    ids=str,
)
def test_a_state_must_be_able_to_reach_the_checkpoint(replayed, differs):
    assert bool(state_difference(ORIGINAL, ORIGINAL._replace(**replayed))) == differs


def test_unknown_leases_and_users_are_not_a_difference():
    assert not state_difference(ORIGINAL._replace(leases="", auth=""), ORIGINAL)


def test_overlapping_changes_give_the_newest_versions_up_to_the_end():
    first = changes((2, A, 1), (3, B, 1), (4, A, 2), revision=4)
    second = changes((3, B, 9), (4, A, 9), (5, B, DELETED), (6, A, 3), (7, B, 4), since=2, revision=7)
    versions = newest_in(2, 5, [first, second])
    assert by_key(versions) == {A: Version(4, A, 2), B: Version(5, B, DELETED)}
    assert (versions.start, versions.following) == (2, Version(6, A, 3))


def test_the_versions_before_a_gap_are_dropped():
    versions = newest_in(0, 10, [changes((2, A, 1), revision=2), changes((7, B, 1), since=5)])
    assert (versions.start, list(by_key(versions))) == (5, [B])


@pytest.mark.parametrize(("compacted", "end", "is_complete"), [(4, 3, True), (6, 5, False), (6, 6, True)])
def test_a_compaction_matters_only_if_it_precedes_the_reading_of_a_version(compacted, end, is_complete):
    all_changes = [changes(revision=4), changes(since=4, compacted=compacted)]
    assert newest_in(0, end, all_changes).is_complete == is_complete


READ_BEFORE_COMPACTION = newest_in(0, 10, [changes((5, A, 1), revision=5), changes(since=5, compacted=7)])


@pytest.mark.parametrize(
    ("original", "replayed", "differs"),
    [
        pytest.param(newest((5, A, 1)), newest((5, A, 1)), False, id="equal"),
        pytest.param(newest((5, A, 1)), newest((5, A, 2)), True, id="another value"),
        pytest.param(newest((5, A, 1)), newest((6, A, 1)), True, id="a later revision"),
        pytest.param(newest((5, A, 1)), newest((4, A, 1)), True, id="an earlier revision"),
        pytest.param(newest((5, A, 1)), newest(), True, id="a missing put"),
        pytest.param(newest((5, A, DELETED)), newest(), True, id="a missing deletion"),
        pytest.param(newest(), newest((5, A, 1)), True, id="an extra put"),
        pytest.param(newest(), newest((5, A, DELETED)), True, id="an extra deletion"),
        pytest.param(newest(compacted=6), newest((5, A, DELETED)), False, id="the original compacted a deletion"),
        pytest.param(newest(compacted=4), newest((5, A, DELETED)), True, id="a deletion after the compaction"),
        pytest.param(newest(compacted=6), newest((5, A, 1)), True, id="a compaction keeps a current put"),
        pytest.param(newest(compacted=9, end=8), newest((5, A, 1), end=8), False, id="a put was superseded later"),
        pytest.param(newest((5, A, DELETED)), newest(compacted=6), False, id="the replay compacted a deletion"),
        pytest.param(newest((5, A, 1)), newest(compacted=6), True, id="the replay lost a put to a compaction"),
        pytest.param(newest((5, A, 1), compacted=7), newest(compacted=7), True, id="only the original kept a put"),
        pytest.param(READ_BEFORE_COMPACTION, newest(compacted=7), False, id="both compacted a deletion"),
    ],
)
def test_only_compactions_explain_other_versions(original, replayed, differs):
    assert bool(key_difference(original, replayed)) == differs


def compacted_at(history, revision):
    """Returns the versions that a compaction leaves."""
    last = {version.key: version for version in history if version.revision <= revision}
    kept = [version for version in last.values() if version.record != DELETED]
    return sorted([*kept, *(version for version in history if version.revision > revision)])


@given(st.lists(st.tuples(st.integers(1, 3), st.integers(0, 2)), min_size=1, max_size=12), st.data())
def test_an_equal_replay_never_differs_whenever_the_original_was_read(writes, data):
    history = [Version(revision, *write) for revision, write in enumerate(writes, 1)]
    revisions = st.integers(0, len(history))
    end, compaction = data.draw(revisions), data.draw(revisions)
    readings = sorted({*data.draw(st.lists(revisions)), len(history)})
    compacted_before = data.draw(st.integers(compaction, len(history)))
    all_changes = []
    for since, revision in zip([0, *readings], readings, strict=False):
        compacted = compaction if revision >= compacted_before else 0
        versions = [one for one in compacted_at(history, compacted) if since < one.revision <= revision]
        all_changes.append(changes(*versions, since=since, revision=revision, compacted=compacted))
    own_compaction = compaction if end >= compacted_before else 0
    replayed = newest(*compacted_at(history[:end], own_compaction), end=end, revision=end, compacted=own_compaction)
    assert not key_difference(newest_in(0, end, all_changes), replayed)


@pytest.mark.parametrize(
    ("versions", "expected"),
    [
        ([(5, A, DELETED), (5, A, 1)], True),
        ([(5, A, DELETED), (5, B, 1)], False),
        ([(4, A, DELETED), (5, A, 1)], False),
        ([(5, A, DELETED)], False),
    ],
)
def test_a_key_is_recreated_only_within_one_revision(versions, expected):
    assert recreates_a_key(changes(*versions)) == expected


def test_a_replay_stops_at_each_checkpoint_after_its_start_and_ends_at_its_target():
    checkpoints = [ORIGINAL._replace(index=index) for index in (30, 9, 5, 9, 6, 25)]

    assert replay_stops(checkpoints, 5, 20) == [6, 9, 20]


@pytest.mark.parametrize(
    ("replayed", "is_known", "expected"),
    [
        ({"index": 18}, False, ORIGINAL),
        ({}, True, ORIGINAL._replace(leases="", auth="")),
        ({"index": 23}, True, ORIGINAL._replace(index=23, term=0, leases="", auth="")),
        ({"index": 23}, False, None),
        ({"index": 23, "revision": 11}, True, None),
    ],
)
def test_an_earlier_database_verifies_a_replay_only_if_a_member_has_kept_its_revision(replayed, is_known, expected):
    checkpoint = ORIGINAL._replace(**replayed)

    assert comparable_checkpoint(ORIGINAL, checkpoint, [checkpoint if is_known else ORIGINAL]) == expected


PUT = (9, A, 7)
# The original's versions, the keys that its entries after the replay may write, and the result.
COMPARISONS = {
    "equal": (newest(PUT, end=9), [], "verified"),
    "other value": (newest((9, A, 8), end=9), [], "different"),
    "next put is in a later entry": (newest(PUT, (10, B, 7), end=9), [B], "verified"),
    "next put is in no later entry": (newest(PUT, (10, B, 7), end=9), [A], "different"),
    "next write is a deletion": (newest(PUT, (10, B, DELETED), end=9), [], "verified"),
    "compacted later": (newest(PUT, end=9, compacted=10), [], "unknown"),
    "gap in the versions": (newest(PUT, end=9, since=5), [], "unknown"),
}


@pytest.mark.parametrize(("expected", "written_later", "result"), COMPARISONS.values(), ids=COMPARISONS)
def test_a_replay_is_verified_only_by_all_versions_since_the_backup(expected, written_later, result):
    replayed = ORIGINAL._replace(index=19, revision=9)

    comparison = compare_keys(ORIGINAL, replayed, expected, newest(PUT, end=9), lambda key: key in written_later)

    assert (comparison.is_verified, comparison == UNKNOWN) == (result == "verified", result == "unknown")


def test_equal_keys_do_not_outweigh_other_leases():
    assert compare_keys(ORIGINAL, ORIGINAL._replace(leases="other"), newest(PUT), newest(PUT), bool).difference
