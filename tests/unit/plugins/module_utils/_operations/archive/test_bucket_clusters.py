# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How the files of a downloaded directory are told apart by cluster, and which restore has replaced which cluster."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.names import time_in_name
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.bootstrap_files import BUMP
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup import age

from tests.support.age_keys import new_key
from tests.unit.plugins.module_utils._operations.archive.scripted_bucket import (
    NAMES,
    ScriptedBucket,
    damage,
    restored_from,
)
from tests.unit.plugins.module_utils._operations.archive.scripted_host import START, Lineage

# The restore has known all eight entries of `bucket`.
ORIGIN = restored_from({"2": 8})
SUCCESSOR = Lineage(7, 7, ORIGIN)
OTHER = Lineage(7, 7)


def labels(bucket):
    return [[history.label for history in cluster] for cluster in bucket.open().clusters]


def add_successor(bucket, entries, directory="n1", origin=ORIGIN, **options):
    """Adds a backup of a restored cluster. A release that records the origin also writes the new names."""
    bucket.has_old_names = False
    return bucket.add_backup(entries, directory, origin=origin, **options)


def highest_revision(bucket):
    return max(state.revision for state in (*bucket.selected.states, *bucket.selected.others))


@pytest.mark.parametrize("skew", [0, -86400])
@pytest.mark.parametrize("inherited", ["abcdefgh", "abcde", "ab", "abcdefghij"])
def test_restored_cluster_continues_the_history(bucket, inherited, skew):
    bucket.now += skew
    add_successor(bucket, inherited)

    assert labels(bucket) == [["2", "7"]]
    assert (bucket.restored(), bucket.lacking(), bucket.selected.snapshot.revision > BUMP) == (inherited, [], True)
    assert (bucket.restored(START + 65), highest_revision(bucket) > BUMP) == ("abcd", True)
    assert (bucket.restored("5"), bucket.restored(label="2")) == ("abcde", "abcdefgh")
    assert (bucket.lacking(), highest_revision(bucket) > BUMP) == ([], True)


def test_cluster_that_was_restored_from_other_data_is_another_cluster(bucket):
    add_successor(bucket, "abcdefgh", origin=restored_from({"9": 8}))

    assert bucket.restored() == "ambiguous_source"


@pytest.mark.parametrize("origin", ["", restored_from({"2": 8}, cluster_id="5")], ids=["none", "inherited"])
def test_restore_without_a_record_of_its_own_proves_no_order(bucket, origin):
    """It is that of an earlier release, or of another tool."""
    bucket.has_old_names = not origin
    bucket.add_backup("abcdefgh", "n1", is_restored=True, origin=origin)

    assert bucket.restored() == "ambiguous_source"
    assert (bucket.restored(label="7"), bucket.selected.snapshot.revision > BUMP) == ("abcdefgh", True)
    assert (bucket.restored(label="2"), bucket.lacking()) == ("abcdefgh", [])


def test_old_names_do_not_show_whether_a_backup_is_stale(tmp_path, monkeypatch):
    bucket = ScriptedBucket(tmp_path, monkeypatch, has_old_names=True)
    bucket.add_backup("abcdef", "n1")
    bucket.add_backup("ab", "n3")
    (first,), (second,) = labels(bucket)

    assert [bucket.restored(label=label) for label in ("", first, second)] == ["ambiguous_source", "abcdef", "ab"]


@pytest.mark.parametrize("directory", ["n1", "other"])
def test_copy_that_runs_beside_the_original_is_another_cluster(bucket, directory):
    add_successor(bucket, "abcdefgh", directory)
    bucket.save("i", "n2")

    assert bucket.restored() == "ambiguous_source"


@pytest.mark.parametrize(("inherited", "expected"), [("abcd", "ambiguous_source"), ("abcdefgh", "abcdefgh")])
def test_restore_into_other_directories_continues_only_the_last_state(bucket, inherited, expected):
    add_successor(bucket, inherited, "staging")

    assert bucket.restored() == expected


def test_second_restore_replaces_a_cluster_whose_successor_has_left_no_file(bucket):
    add_successor(bucket, "abc", origin=restored_from({"5": BUMP, "2": 8}))

    assert (labels(bucket), bucket.restored()) == ([["2", "7"]], "abc")


@pytest.mark.parametrize("is_encrypted", [False, True])
def test_origin_is_read_from_an_older_backup_if_the_latest_is_damaged(bucket, is_encrypted):
    paths = [add_successor(bucket, "abc"), add_successor(bucket, "abcd")]
    if is_encrypted:
        key = new_key(bucket.folder / "identity.txt")
        bucket.identity = key.identity
        for path in paths:
            age.encrypt(str(path), f"{path}.age", [key.recipient])
            path.unlink()
    latest = bucket.backups("n1")[-1]
    latest.write_bytes(latest.read_bytes()[:500])

    assert (labels(bucket), bucket.restored()) == ([["2", "7"]], "abc")
    assert [state.path for state in bucket.lacking()] == [str(latest)]


@pytest.fixture
def successor(bucket, monkeypatch):
    """A cluster that has replaced `bucket` on the same hosts, and has uploaded the writes `IJ`."""
    made = ScriptedBucket(bucket.folder, monkeypatch, bucket.entries, bucket.now + 60, SUCCESSOR)
    made.back_up()
    made.save("IJ")
    return made


@pytest.mark.parametrize("skew", [0, 86400 * 3])
def test_stale_upload_of_a_restored_cluster_is_no_newer_cluster(successor, skew):
    cut_off = successor.hosts.pop("n3")
    cut_off.has_quorum = False
    successor.save("KL", "n1", "n2")
    successor.back_up("n1")
    successor.hosts["n3"] = cut_off
    successor.skews["n3"] = skew
    cut_off.backup_lag = 1
    successor.back_up("n3")

    assert (labels(successor), successor.restored(), successor.lacking()) == ([["2", "7"]], "abcdefghIJKL", [])


@pytest.mark.parametrize("stale", ["ab", "abcd"])
@pytest.mark.parametrize("directory", ["n1", "n3"])
def test_stale_backup_without_increments_is_no_newer_cluster(empty, directory, stale):
    current = add_successor(empty, "abcd")
    empty.now += 3600
    add_successor(empty, stale, directory, is_stale=True)

    assert (labels(empty), empty.restored(), empty.lacking()) == ([["7"]], "abcd", [])
    assert empty.selected.path == str(current)


@pytest.mark.parametrize("is_followed", [False, True])
def test_stale_backup_does_not_show_that_nothing_was_written(successor, is_followed):
    successor.write("KL")
    moment = successor.now + 5
    successor.hosts["n3"].has_quorum = False
    successor.hosts["n3"].backup_lag = 2
    successor.back_up("n3")
    if is_followed:
        successor.back_up("n1")

    assert successor.restored(moment) == "wal_incomplete"


def test_latest_state_is_restored_while_the_files_expire_one_by_one(successor):
    """Like a lifecycle rule, this deletes by the time of upload, so increments outlive their backups."""
    successor.back_up()
    successor.save("K")
    newest = time_in_name(successor.backups("n1")[-1].name)
    expiring = [path for path in successor.root.glob("*/*") if time_in_name(path.name) < newest]

    for path in sorted(expiring, key=lambda path: (time_in_name(path.name), path.suffix, path.name)):
        path.unlink()

        assert (successor.restored(), successor.lacking()) == ("abcdefghIJK", []), path


def test_last_increments_of_an_expired_history_do_not_block_its_successor(bucket):
    for path in (*bucket.backups(), *(bucket.increments(name)[0] for name in NAMES)):
        path.unlink()
    add_successor(bucket, "abc")

    assert (bucket.restored(), bucket.lacking()) == ("abc", [])


def test_damaged_remains_of_a_replaced_cluster_do_not_block_its_successor(bucket):
    remains = bucket.increments("n2")[-1]
    for path in {*bucket.backups(), *bucket.increments()} - {remains}:
        path.unlink()
    damage(remains)
    add_successor(bucket, "abc")

    assert (bucket.restored(), bucket.lacking()) == ("abc", [])


def two_clusters_in_one_prefix(folder, monkeypatch, has_old_names):
    """Returns two clusters whose first hosts have uploaded a backup in the same second."""
    settings = {"has_old_names": has_old_names, "offsite_command": ["cp", "{path}", str(folder / "download/n1")]}
    clusters = [
        ScriptedBucket(folder, monkeypatch, "ab", **settings),
        ScriptedBucket(folder, monkeypatch, "AB", lineage=OTHER, **settings),
    ]
    for cluster in clusters:
        cluster.back_up("n1")
    return clusters


@pytest.mark.parametrize(("own", "other"), [("", ""), ("cd", ""), ("", "CD"), ("cd", "CD")])
def test_two_clusters_in_one_prefix_and_second_are_both_restored(tmp_path, monkeypatch, own, other):
    first, second = two_clusters_in_one_prefix(tmp_path, monkeypatch, has_old_names=False)
    first.save(own, "n1")
    second.save(other, "n1")

    assert [first.restored(label=label) for label in ("", "2", "7")] == ["ambiguous_source", "ab" + own, "AB" + other]
    assert first.lacking() == []


@pytest.mark.parametrize(("other", "expected"), [("", "snapshot_damaged"), ("CD", "snapshot_missing")])
def test_old_name_that_another_cluster_has_overwritten_is_not_restored(tmp_path, monkeypatch, other, expected):
    first, second = two_clusters_in_one_prefix(tmp_path, monkeypatch, has_old_names=True)
    first.save("cd", "n1")
    second.save(other, "n1")

    assert first.restored(label="2") == expected


@pytest.mark.parametrize("is_encrypted", [False, True])
def test_no_two_uploads_have_the_same_name(tmp_path, monkeypatch, is_encrypted):
    """All hosts of two clusters run their jobs twice in the same second, and then return to a machine snapshot."""
    log = tmp_path / "uploads"
    settings = {
        "offsite_command": ["sh", "-c", 'echo "$1" >> "$0"', str(log), "{name}", "{path}"],
        "recipients": [new_key(tmp_path / "identity.txt").recipient] if is_encrypted else [],
    }
    for lineage in (Lineage(), OTHER):
        for host in ScriptedBucket(tmp_path, monkeypatch, lineage=lineage, **settings).hosts.values():
            for _run in range(2):
                host.now = START
                host.back_up()
            host.save("")
            machine = host.snapshot_machine()
            host.save("cd")
            host.revert(machine)
            host.save("CD")
    names = log.read_text().split()

    assert len(set(names)) == len(names) == 2 * len(NAMES) * 4


@pytest.mark.parametrize(("saved", "expected"), [("cd", "abcdef"), ("xy", "abxy")])
def test_late_increment_of_a_stopped_member_is_no_fork_unless_it_has_other_writes(
    tmp_path, monkeypatch, saved, expected
):
    bucket = ScriptedBucket(tmp_path, monkeypatch, "ab")
    bucket.back_up("n1")
    bucket.hosts["n1"].write(saved)
    bucket.hosts["n2"].write("cdef")
    bucket.back_up("n2")
    bucket.save("", "n1")

    assert bucket.restored() == expected


def test_increment_whose_predecessor_is_lost_leaves_a_gap_and_no_fork(tmp_path, monkeypatch):
    bucket = ScriptedBucket(tmp_path, monkeypatch, "ab")
    bucket.back_up("n1")
    bucket.save("cd", "n1")
    bucket.back_up("n2")
    bucket.save("ef", "n1")
    for path in (*bucket.backups("n1"), bucket.increments("n1")[0]):
        path.unlink()

    assert (bucket.restored(), bucket.selected.archive["is_ambiguous"]) == ("wal_incomplete", False)
    assert bucket.restored("4") == "abcd"
