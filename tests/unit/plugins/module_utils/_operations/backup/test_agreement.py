# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A backup is compared with another member's data, and taken from the majority."""

from __future__ import annotations

import os
import struct

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.verification import read_snapshot

from tests.unit.plugins.module_utils._formats.database_tree import DatabaseTree, put_record

from ..scripted_cluster import ScriptedCluster
from .test_snapshot import blobs, interrupted, taking  # noqa: F401


def database(value=b"right", revision=9, compacted=0):
    """Has two versions of a key, or the last one after a compaction, and then one put for each revision."""
    records = [put_record(2, b"key", b"old"), put_record(3, b"key", value)][bool(compacted) :]
    records += [put_record(number, b"key%d" % number) for number in range(4, revision + 1)]
    meta = [(b"finishedCompactRev", struct.pack(">QcQ", compacted, b"_", 0))] if compacted else []
    return DatabaseTree({"key": records, "meta": meta, "auth": []}).content


RIGHT, WRONG = database(), database(b"wrong")


@pytest.fixture
def take(taking):  # noqa: F811
    """Takes a backup of members with these databases. Returns the result, and the members in the order of the reads.

    A database may be a function that returns one, or None for a stream that fails.
    """

    def take_from(*databases, cluster=None):
        reads = []

        def stream_of(name, content):
            def stream(_default):
                reads.append(name)
                if content is None:
                    return interrupted(RIGHT)
                return blobs(content(len(reads)) if callable(content) else content)

            return stream

        streams = {f"m{number}": stream_of(f"m{number}", content) for number, content in enumerate(databases, 1)}
        return taking(streams, cluster=cluster or ScriptedCluster(voters=len(databases))), reads

    return take_from


def saved(result):
    with open(result.snapshot.path, "rb") as file:
        return file.read()[:-32]


def test_two_followers_suffice(take):
    result, reads = take(WRONG, RIGHT, RIGHT)
    assert (reads, saved(result), result.warnings, result.refusal) == (["m3", "m2"], RIGHT, (), None)


def test_later_writes_are_no_difference(take):
    result, _reads = take(RIGHT, database(revision=20), RIGHT)
    assert (result.snapshot.revision, result.warnings) == (20, ())


@pytest.mark.parametrize(
    ("databases", "wrong"),
    [
        ((RIGHT, WRONG, RIGHT), "m2"),
        ((RIGHT, RIGHT, WRONG), "m3"),
        ((RIGHT, database(revision=7), RIGHT), "m2"),
        ((RIGHT, RIGHT, WRONG, WRONG, RIGHT), "m3"),
    ],
    ids=["source", "witness", "lost writes", "two of five"],
)
def test_the_majority_provides_the_backup(take, databases, wrong):
    result, _reads = take(*databases)
    assert (saved(result), result.snapshot.is_stale, result.refusal) == (RIGHT, False, None)
    assert [wrong in warning for warning in result.warnings] == [True]


@pytest.mark.follows("snapshot_damaged")
@pytest.mark.parametrize("databases", [(RIGHT, WRONG), (None, RIGHT, WRONG), (database(b"third"), RIGHT, WRONG)])
def test_a_difference_without_a_majority_fails_the_backup(take, databases):
    result, _reads = take(*databases)
    assert (result.refusal.code, read_snapshot(result.snapshot.path).is_stale) == ("snapshot_damaged", True)
    repaired, _reads = take(*[RIGHT] * len(databases))
    assert (repaired.refusal, saved(repaired)) == (None, RIGHT)


def test_a_stale_snapshot_does_not_replace_a_good_one(take, tmp_path):
    good, _reads = take(RIGHT, RIGHT)
    stale, _reads = take(database(b"other"), WRONG)
    assert (saved(good), read_snapshot(good.snapshot.path).is_stale, saved(stale) != RIGHT) == (RIGHT, False, True)
    assert sorted(os.listdir(tmp_path)) == ["etcd.db", "etcd.db.json", "etcd.db.stale", "etcd.db.stale.json"]


def test_a_compaction_between_two_members_hides_no_difference(take):
    result, reads = take(
        database(compacted=5),
        database(compacted=5),
        lambda read: database(b"wrong", compacted=5 if read > 1 else 0),
    )
    assert (reads, saved(result), len(result.warnings)) == (["m3", "m2", "m3", "m1"], database(compacted=5), 1)


def test_a_member_that_has_yet_to_compact_is_equal(take):
    result, reads = take(WRONG, RIGHT, database(compacted=5))
    assert (reads, result.warnings) == (["m3", "m2"], ())


def test_constant_compactions_end_the_comparison_with_a_warning(take):
    result, reads = take(*[lambda read: database(revision=20, compacted=3 + read)] * 3)
    assert (len(reads), result.refusal, bool(result.warnings)) == (5, None, True)


def test_the_only_member_that_sends_a_snapshot_provides_the_backup(take):
    result, _reads = take(None, None, RIGHT)
    assert (saved(result), result.snapshot.member, result.refusal, len(result.warnings)) == (RIGHT, "m3", None, 3)


def test_a_single_member_is_read_once(take):
    result, reads = take(RIGHT)
    assert (reads, result.warnings) == (["m1"], ())


def test_a_backup_without_quorum_is_stale(take):
    cluster = ScriptedCluster(voters=3)
    cluster.confirms_lists = False
    result, reads = take(RIGHT, RIGHT, RIGHT, cluster=cluster)
    assert (len(reads), result.snapshot.is_stale, result.refusal.code) == (1, True, "no_quorum")
