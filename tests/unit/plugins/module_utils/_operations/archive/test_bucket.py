# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a restore selects in a downloaded directory."""

from __future__ import annotations

import os
import random
import shutil

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.histories import histories_of
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.increments import last_reachable, parse_name
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.periods import periods_of
from ansible_collections.quorum.etcd.plugins.module_utils._operations.archive.bucket_files import parse_location
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup import age
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.database_file import raft_index_of
from ansible_collections.quorum.etcd.plugins.module_utils._operations.restore.history_check import read_ending

from tests.support.age_keys import new_key
from tests.support.next_steps import playbook_step
from tests.unit.plugins.module_utils._operations.archive.scripted_bucket import (
    NAMES,
    ScriptedBucket,
    damage,
    with_early_death,
)
from tests.unit.plugins.module_utils._operations.archive.scripted_host import START, values_in


def live(bucket, draw, after_write=tuple):
    """Makes random writes, and runs the jobs of random hosts."""
    bucket.back_up()
    letters = iter(map(chr, range(0x100, 0x200)))
    for _step in range(10):
        names = draw.sample(NAMES, draw.randint(1, 2))
        if draw.random() < 0.3:
            bucket.back_up(*names)
        else:
            bucket.write("".join(draw.choice([".", next(letters)]) for _write in range(3)))
            after_write()
            bucket.save("", *names)


def ranges(bucket):
    ((history,),) = bucket.open().clusters
    return [(period.first_index, period.last_index) for period in periods_of(history)]


def test_latest_backup_is_continued_by_the_other_hosts(bucket):
    assert bucket.restored() == "abcdefgh"
    assert (bucket.selected.path, bucket.warnings, bucket.lacking()) == (str(bucket.backups("n1")[-1]), [], [])
    assert (bucket.selected.snapshot.cluster_id, ranges(bucket)) == ("2", [(2, 8)])


@pytest.mark.parametrize(
    "layout",
    ["{name}", "{host}-{name}", "a/b/c/d/{host}/{name}", "{host}/encrypted/{name}", "{kind}/{host}/{name}"],
)
def test_files_may_be_anywhere(bucket, layout):
    for path in list(bucket.root.glob("*/*")):
        target = bucket.root / layout.format(host=path.parent.name, name=path.name, kind=path.suffix[1:])
        target.parent.mkdir(parents=True, exist_ok=True)
        path.rename(target)
    (bucket.root / "loop").symlink_to(bucket.root)

    assert (bucket.restored(), bucket.warnings) == ("abcdefgh", [])


def test_mirrored_directories_have_records_and_other_files(bucket):
    for name, host in bucket.hosts.items():
        shutil.copytree(host.backups, bucket.root / name, dirs_exist_ok=True)
    shutil.copy(bucket.backups()[0], bucket.root / "monday.db")

    assert bucket.restored() == "abcdefgh"
    assert ["monday.db" in warning for warning in bucket.warnings] == [True]


@pytest.mark.parametrize(("has_old_names", "count"), [(False, 3), (True, 1)])
def test_backups_of_one_second_in_one_directory(tmp_path, monkeypatch, has_old_names, count):
    command = ["cp", "{path}", str(tmp_path / "download")]
    bucket = ScriptedBucket(tmp_path, monkeypatch, has_old_names=has_old_names, offsite_command=command)
    for name, values in zip(NAMES, "cde"):
        bucket.now = START
        bucket.back_up(name)
        bucket.write(values)
    bucket.save("f")

    assert (len(list(bucket.root.glob("*.db"))), bucket.restored()) == (count, "abcdef")


def test_damaged_backup_is_replaced_by_an_older_one(bucket):
    latest = bucket.backups("n1")[-1]
    damage(latest)

    assert (bucket.restored(), bucket.lacking()) == ("abcdefgh", [])
    assert [str(latest) in warning for warning in bucket.warnings] == [True]


@pytest.mark.parametrize("number", range(6))
def test_damaged_increments_are_replaced_by_those_of_another_host(bucket, number):
    damaged = [*bucket.increments("n1"), *bucket.increments("n2")][number]
    damage(damaged)

    assert bucket.restored() == "abcdefgh"
    assert not bucket.warnings or str(damaged) in bucket.warnings[0]


def test_writes_that_only_damaged_files_have_are_not_left_out(bucket):
    damage(bucket.increments("n2")[-1], bucket.increments("n3")[-1])

    assert (bucket.restored(), bucket.restored("6"), len(bucket.warnings)) == ("wal_incomplete", "abcdef", 2)


def test_only_increment_of_a_series_is_not_left_out_if_damaged(bucket):
    bucket.back_up("n2")
    bucket.save("", "n2")
    bucket.save("i", "n2")
    damage(bucket.increments("n2")[-1])

    assert bucket.restored() == "wal_incomplete"


def test_without_an_intact_backup_the_damage_is_refused(bucket):
    damage(*bucket.backups())
    assert bucket.restored() == "snapshot_damaged"
    for path in bucket.backups():
        path.unlink()
    assert bucket.restored() == "snapshot_missing"
    shutil.rmtree(bucket.root)
    bucket.root.mkdir()
    assert bucket.restored() == "snapshot_missing"


def test_gap_divides_the_periods(bucket):
    moment = bucket.now
    bucket.write("ij")
    bucket.back_up("n3")

    assert (ranges(bucket), bucket.restored()) == ([(2, 8), (10, 10)], "abcdefghij")
    assert bucket.restored(moment + 5) == "wal_incomplete"
    assert "-e etcd_cluster_restore_until=8" in playbook_step(bucket.refusal)
    assert (bucket.restored("8"), bucket.restored(moment + 10)) == ("abcdefgh", "abcdefghij")


@pytest.mark.parametrize(
    ("seconds", "expected"),
    [(5, "wal_incomplete"), (10, "ab"), (35, "ab"), (65, "abcd"), (75, "abcd"), (85, "abcdef"), (115, "abcdefgh")],
)
def test_time_selects_the_backup_and_the_entry(bucket, seconds, expected):
    bucket.save("i", "n2")

    assert bucket.restored(START + seconds) == expected


@pytest.mark.parametrize("backs_up", [False, True])
def test_every_time_in_a_listed_period_is_restored_without_a_later_write(bucket, backs_up):
    if backs_up:
        bucket.back_up("n1")
    ((history,),) = bucket.open().clusters
    (period,) = periods_of(history)
    written_at = {"ab": 0, "abcd": 30, "abcdef": 70, "abcdefgh": 100}

    for moment in range(int(period.begins_at), int(period.ends_at) + 1, 5):
        assert START + written_at[bucket.restored(moment)] < moment


@pytest.mark.parametrize(("index", "expected"), [(1, "snapshot_missing"), (3, "abc"), (7, "abcdefg")])
def test_index_selects_the_backup(bucket, index, expected):
    assert bucket.restored(str(index)) == expected


def test_idle_cluster_is_one_period(bucket):
    moment = bucket.now
    for _day in range(2):
        bucket.write("..")
        bucket.back_up()

    assert (ranges(bucket), bucket.restored(), bucket.lacking()) == ([(2, 8)], "abcdefgh", [])
    assert bucket.selected.path == str(bucket.backups()[-1])
    assert [bucket.restored(moment + seconds) for seconds in (5, 25, 55)] == ["abcdefgh"] * 3


@pytest.mark.parametrize("skew", [-400 * 86400, -3600, 3600, 400 * 86400])
@pytest.mark.parametrize("name", NAMES)
def test_wrong_clock_on_one_host_loses_nothing(empty, name, skew):
    empty.skews[name] = skew

    assert (with_early_death(empty).restored(), empty.lacking()) == ("abcdefgh", [])


def test_unrelated_cluster_must_be_named(bucket):
    bucket.add_backup("xyz")

    assert bucket.restored() == "ambiguous_source"
    assert [bucket.restored(label=label) for label in ("2", "7", "8")] == ["abcdefgh", "xyz", "ambiguous_source"]


@pytest.mark.parametrize("values", ["", "CDEFGHIJK"])
def test_cluster_that_was_deployed_again_is_another_cluster(bucket, monkeypatch, values):
    again = ScriptedBucket(bucket.folder, monkeypatch, "..", bucket.now + 60)
    again.back_up()
    again.save(values)
    labels = [history.label for (history,) in bucket.open().clusters]

    assert bucket.restored() == "ambiguous_source"
    assert [bucket.restored(label=label) for label in labels] == ["abcdefgh", values]


def test_backup_may_lack_the_index_of_requests_that_changed_nothing(bucket):
    ((history,),) = bucket.open().clusters
    of_n2 = history.series[1]
    backup = of_n2._replace(taken_at=bucket.now + 60, raft_index=7, is_after_gap=True, spans=())

    counts = [len(histories_of([*history.series, backup._replace(revision=revision)])) for revision in (9, 8)]
    assert counts == [1, 2]


def test_backups_are_of_one_cluster_although_all_members_were_replaced(empty):
    empty.add_backup("ab")
    empty.add_backup("abc", first_member=8, removed=[7], **({} if empty.has_old_names else {"cluster_id": "7"}))

    assert empty.restored() == "abc"


def test_cluster_that_was_deployed_again_under_other_host_names_is_another_cluster(empty):
    empty.add_backup("abcdefgh", "n1")
    empty.add_backup("X", "m1")

    assert empty.restored() == "ambiguous_source"


def test_changed_member_id_in_a_plain_backup_is_damage(empty):
    empty.add_backup("ab")
    latest = empty.add_backup("abc")
    latest.write_bytes(latest.read_bytes().replace(b'7{"id":7', b'8{"id":8'))

    assert (empty.restored(), len(empty.warnings)) == ("ab", 1)
    assert [state.path for state in empty.lacking()] == [str(latest)]


def test_slow_clock_does_not_bring_later_writes(tmp_path, monkeypatch):
    bucket = ScriptedBucket(tmp_path, monkeypatch)
    bucket.skews["n1"] = -200
    bucket.back_up()
    bucket.now += 1000
    bucket.save("cd")
    moment = bucket.now
    bucket.save("")
    bucket.save("ef")
    bucket.back_up("n1")
    bucket.save("gh")
    bucket.now += 1000
    bucket.save("ij")

    assert bucket.restored(moment) == "wal_incomplete"
    assert "-e etcd_cluster_restore_until=4" in playbook_step(bucket.refusal)


def test_writes_that_only_a_clock_shows_to_be_abandoned_are_lacking(bucket):
    bucket.skews = dict.fromkeys(NAMES, 7200)
    bucket.back_up()
    bucket.save("i")
    bucket.skews = {}
    bucket.write("jk")
    before = set(bucket.increments())
    bucket.back_up("n2")
    bucket.save("", "n2")
    for path in set(bucket.increments()) - before:
        path.unlink()
    bucket.save("l", "n2")

    assert bucket.restored() == "abcdefghi"
    assert bucket.lacking()[0].raft_index == len(bucket.entries)


def test_other_host_continues_a_backup_whose_first_increment_is_lost(tmp_path, monkeypatch):
    bucket = ScriptedBucket(tmp_path, monkeypatch)
    bucket.back_up()
    bucket.save("cd")
    bucket.save("ef")
    for path in (*bucket.backups("n[12]"), bucket.increments("n3")[0]):
        path.unlink()

    assert bucket.restored() == "abcdef"


def test_abandoned_history_of_a_host_that_stays_down_is_not_restored(bucket):
    bucket.save("")
    machines = {name: host.snapshot_machine() for name, host in bucket.hosts.items()}
    bucket.save("ijkl")
    bucket.back_up("n2")
    bucket.save("mn")
    for name, host in bucket.hosts.items():
        host.revert(machines[name])
        host.restart()
    bucket.save("I", "n1", "n3")

    assert bucket.restored() == "abcdefghI"
    assert bucket.lacking()[0].raft_index == len("abcdefghijklmn")


@pytest.mark.parametrize("continued", ["IJ", "JI", "KL", "LK"])
def test_period_ends_with_the_later_of_two_histories_with_the_same_indexes(bucket, continued):
    bucket.save("")
    machines = {name: host.snapshot_machine() for name, host in bucket.hosts.items()}
    bucket.save("ij", "n2")
    for name, host in bucket.hosts.items():
        host.revert(machines[name])
    bucket.save(continued, "n2")

    assert bucket.restored(bucket.now) == "abcdefgh" + continued


@pytest.mark.parametrize("seed", range(8))
def test_random_bucket_restores_its_listed_times_without_later_writes(tmp_path, monkeypatch, seed):
    draw = random.Random(seed)
    bucket = ScriptedBucket(tmp_path, monkeypatch)
    states = [(0, "ab")]
    live(bucket, draw, lambda: states.append((bucket.now, values_in(bucket.entries))))
    files = [*bucket.backups(), *bucket.increments()]
    for path in draw.sample(files, len(files) // 4):
        path.unlink()
    ((history,),) = bucket.open().clusters

    for period in periods_of(history):
        for moment in range(int(period.begins_at), int(period.ends_at) + 1, 15):
            written = [values for time, values in states if time <= moment][-1]
            assert written.startswith(bucket.restored(moment)), moment - START


@pytest.mark.parametrize("backs_up", [False, True])
def test_history_after_a_return_to_a_machine_snapshot_is_restored(bucket, backs_up):
    bucket.save("")
    machines = {name: host.snapshot_machine() for name, host in bucket.hosts.items()}
    bucket.save("ijkl")
    bucket.back_up("n2")
    bucket.save("mn")
    for name, host in bucket.hosts.items():
        host.revert(machines[name])
        host.restart()
    bucket.save("I")
    if backs_up:
        bucket.back_up("n3")
    bucket.save("J")

    assert (bucket.restored(), ranges(bucket)) == ("abcdefghIJ", [(2, 11)])


@pytest.fixture(params=[False, True], ids=["new names", "old names"])
def encrypted(request, tmp_path, monkeypatch):
    key = new_key(tmp_path / "identity.txt")
    bucket = ScriptedBucket(tmp_path, monkeypatch, has_old_names=request.param, recipients=[key.recipient])
    with_early_death(bucket)
    bucket.identity = key.identity
    return bucket


def test_listing_decrypts_two_increments_of_each_series_and_no_backup(encrypted, monkeypatch):
    decrypted = []
    decrypt = age.decrypt
    monkeypatch.setattr(age, "decrypt", lambda source, *rest: decrypted.append(source) or decrypt(source, *rest))
    encrypted.open()

    first_and_last = {encrypted.increments(name)[end] for name in NAMES for end in (0, -1)}
    assert sorted(decrypted) == sorted({*map(str, first_and_last), str(encrypted.increments("n1")[1])})
    assert encrypted.restored() == "abcdefgh"


@pytest.mark.slow
def test_damaged_header_of_any_one_file_is_not_taken_for_another_key(encrypted):
    for path in list(encrypted.root.glob("*/*")):
        intact = path.read_bytes()
        path.write_bytes(intact[:40] + (b"B" if intact[40:41] == b"A" else b"A") + intact[41:])

        assert encrypted.restored() == "abcdefgh", path
        path.write_bytes(intact)


@pytest.mark.slow
def test_any_one_file_for_another_key_is_not_called_damaged(encrypted):
    other = new_key(encrypted.folder / "other.txt").recipient
    warnings = []
    for path in list(encrypted.root.glob("*/*.age")):
        intact = path.read_bytes()
        age.encrypt(os.devnull, str(path), [other])
        encrypted.restored()
        warnings += encrypted.warnings
        path.write_bytes(intact)

    assert any("cannot decrypt" in warning for warning in warnings)
    assert [warning for warning in warnings if "damaged" in warning.replace(str(encrypted.root), "")] == []


def add_backup_for_another_key(bucket):
    plain = bucket.add_backup("xyz")
    age.encrypt(str(plain), f"{plain}.age", [new_key(bucket.folder / "other.txt").recipient])
    plain.unlink()


@pytest.mark.parametrize("encrypted", [True], indirect=True)
@pytest.mark.parametrize(("seconds", "expected"), [(-1000, "abcdefgh"), (0, "identity_unusable")])
def test_file_for_another_key_may_have_later_writes(encrypted, seconds, expected):
    encrypted.now += seconds
    add_backup_for_another_key(encrypted)

    assert encrypted.restored() == expected
    assert (encrypted.restored(label="2"), len(encrypted.warnings), encrypted.lacking()) == ("abcdefgh", 1, [])


@pytest.mark.parametrize("encrypted", [False], indirect=True)
def test_name_shows_the_cluster_of_a_file_for_another_key(encrypted):
    add_backup_for_another_key(encrypted)

    assert (encrypted.restored(), encrypted.restored(label="7")) == ("ambiguous_source", "identity_unusable")
    assert (encrypted.restored(label="2"), encrypted.lacking()) == ("abcdefgh", [])


@pytest.mark.parametrize("identity", ["", "other.txt"])
def test_without_the_key_nothing_is_restored(encrypted, tmp_path, identity):
    encrypted.identity = identity and new_key(tmp_path / identity).identity

    assert encrypted.restored() == "identity_unusable"


def test_unreadable_directory_is_not_absent(bucket, monkeypatch):
    scandir = os.scandir
    monkeypatch.setattr(os, "scandir", lambda path: scandir("/absent" if str(path).endswith(("n2", "n3")) else path))

    assert (bucket.restored(), bucket.restored(label="2")) == ("path_unusable", "abcdef")


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(25))
def test_random_bucket_restores_all_that_its_intact_files_reach_or_shows_a_gap(tmp_path, monkeypatch, seed):
    draw = random.Random(seed)
    bucket = ScriptedBucket(tmp_path, monkeypatch)
    live(bucket, draw)
    files = [*bucket.backups(), *bucket.increments()]
    lost = draw.sample(files, draw.randint(0, len(files) // 3))
    names = [parse_name(path.name) for path in bucket.increments() if path not in lost]
    starts = [raft_index_of(str(path)) for path in bucket.backups() if path not in lost]
    revisions = {path: read_ending(str(path)).revision for path in bucket.backups()}
    reachable = max((last_reachable(start, names) for start in starts), default=0)
    for path in lost:
        draw.choice([damage, os.unlink])(path)
    known = max((parse_name(path.name).last for path in bucket.increments()), default=0)
    backed_up = max((revision for path, revision in revisions.items() if path.exists()), default=0)
    values = values_in(bucket.entries[:reachable])

    assert bucket.restored() == (values if known <= reachable else "wal_incomplete")
    if known <= reachable:
        assert bool(bucket.lacking()) is (backed_up > len(values) + 1)


@pytest.mark.parametrize(
    ("path", "expected"),
    [
        ("a/", ("a", "")),
        ("a@1f", ("a", "1f")),
        ("a/@1f", ("a", "1f")),
        ("b@2", ("b@2", "")),
        ("a@x", None),
        ("c@1", None),
    ],
)
def test_directory_may_be_followed_by_a_cluster(tmp_path, path, expected):
    for name in ("a", "b", "b@2"):
        (tmp_path / name).mkdir()

    assert parse_location(f"{tmp_path}/{path}") == (expected and (str(tmp_path / expected[0]), expected[1]))
