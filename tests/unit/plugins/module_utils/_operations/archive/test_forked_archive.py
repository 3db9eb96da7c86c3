# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which history a restore takes after a revert. Lower-case values are abandoned or shared, and upper-case ones new."""

from __future__ import annotations

import shutil

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.target import (
    gap_refusal,
    resolve_restore_target,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.times import utc_text

from tests.support.next_steps import playbook_step
from tests.unit.plugins.module_utils._operations.archive.scripted_host import ScriptedHost

# Such a name has no digest, so the files of two histories may overwrite each other.
with_old_names = pytest.mark.parametrize("has_old_names", [True])


@pytest.fixture(params=[False, True], ids=["new names", "old names"])
def has_old_names(request):
    return request.param


@pytest.fixture
def host(tmp_path, monkeypatch, has_old_names):
    """A host whose backup `first` ends with entry 2, and whose `snapshot` was taken after its increment 3 to 4."""
    made = ScriptedHost(tmp_path, monkeypatch)
    made.has_old_names = has_old_names
    made.first = made.back_up()
    made.save("cd")
    made.snapshot = made.snapshot_machine()
    return made


def fork(host, abandoned, continued, **options):
    host.save(*abandoned.split(" "))
    host.revert(host.snapshot, **options)
    host.save(*continued.split(" "))


def assert_continued(host, backup, values):
    assert host.replayed(backup) == values
    assert host.collect(backup)["fork"]


def assert_refused(host, backup, last_index):
    """Asserts that the increments end with this entry, and that the refusal advises no entry and no backup."""
    archive = host.collect(backup)
    assert (archive["is_ambiguous"], archive["last_index"]) == (True, last_index)
    assert archive["known_index"] > last_index
    assert not any(map(str.isdigit, playbook_step(gap_refusal(archive, last_index))))
    return archive["gap"]


def assert_no_fork(host, backup, values):
    assert host.replayed(backup) == values
    assert host.collect(backup)["fork"] == ""


@pytest.mark.slow
@pytest.mark.parametrize(
    "continued", ["E", "EF", "EFG", "E F G H", "EF G", "E FGHI", "EFGHIJ", "EFGHIJKL", "EF GHI JKLM"]
)
@pytest.mark.parametrize("abandoned", ["e f g h i j", "ef gh ij", "efghi j"])
def test_history_that_was_saved_later_is_restored(host, abandoned, continued):
    fork(host, abandoned, continued)

    assert_continued(host, host.first, "cd" + continued.replace(" ", ""))


@pytest.mark.parametrize("has_old_names", [False])
@pytest.mark.parametrize("continued", ["EF GH", "FE HG", "GH EF"])
def test_histories_with_the_same_indexes_keep_their_files(host, continued):
    fork(host, "ef gh", continued)

    assert len(host.increments) == 5
    assert_continued(host, host.first, "cd" + continued.replace(" ", ""))


@with_old_names
def test_history_whose_files_are_all_overwritten_leaves_no_trace(host):
    fork(host, "ef gh", "EF GH")

    assert_no_fork(host, host.first, "cdEFGH")


@pytest.mark.parametrize("places", [("old", "zzz"), ("zzz", "new")])
def test_directories_do_not_decide_between_files_of_the_same_name(host, places):
    host.save("ef", "gh")
    host.revert(host.snapshot)
    for place, batches in zip(places, ([""], ["EF", "GH"])):
        host.save(*batches)
        (host.offsite / place).mkdir()
        for path in host.increments:
            path.rename(host.offsite / place / path.name)

    assert_continued(host, host.first, "cdEFGH")


@with_old_names
def test_destination_that_keeps_the_first_file_of_a_name_is_refused(host):
    host.settings["offsite_command"] = [
        "sh",
        "-c",
        'test -e "$1" || cp "$0" "$1"',
        *host.settings["offsite_command"][1:],
    ]
    host.save("")
    backup, host.snapshot = host.newest_backup, host.snapshot_machine()
    fork(host, "ef", "EF GH")

    assert_refused(host, backup, 4)


@pytest.mark.parametrize("continued", ["E", "EFG H", "EFGHIJ"])
def test_second_return_to_the_same_snapshot(host, continued):
    fork(host, "ef gh", "ijklm")
    fork(host, "n", continued)

    assert_continued(host, host.first, "cd" + continued.replace(" ", ""))


@pytest.mark.parametrize("abandoned", ["e", "efg", "efghijklm"])
def test_revert_within_the_history_that_followed_a_revert(host, abandoned):
    fork(host, abandoned, "EF")
    host.snapshot = host.snapshot_machine()
    fork(host, "x y", "GHI")

    assert_continued(host, host.first, "cdEFGHI")


def test_histories_that_were_saved_in_turn_are_both_named(host):
    host.save("ef")
    undone = host.snapshot_machine()
    fork(host, "", "EFG")
    host.revert(undone)
    host.save("gh")

    message = assert_refused(host, host.first, 4)

    assert all(path.name in message for path in host.increments[1:])


@pytest.mark.parametrize("continued", ["E", "EF", "EFG HIJ"])
def test_clock_that_has_stepped_back_decides_nothing(host, continued):
    host.save("ef", "gh")
    host.revert(host.snapshot)
    host.now -= 3600
    host.save(*continued.split())

    assert_refused(host, host.first, 4)


def test_clock_that_was_reverted_with_the_machine_decides_nothing(host):
    clocks = host.now + 1, host.uptime + 1
    host.save("ef", "gh")
    host.revert(host.snapshot)
    host.now, host.uptime = clocks
    host.save("EFG", "HIJ")

    assert_refused(host, host.first, 4)


def test_missing_increment_of_the_new_history_does_not_revive_the_old(host):
    fork(host, "efg hi", "E FG")
    host.increments[1].unlink()

    assert_refused(host, host.first, 4)


@pytest.mark.parametrize("continued", ["E", "EFGHIJ"])
def test_damaged_increment_of_the_new_history_does_not_revive_the_old(host, continued):
    fork(host, "ef gh", continued)
    next(host.offsite.glob(f"*05-*0{len(host.entries):02}.*increment")).write_bytes(b"")

    assert_refused(host, host.first, 4)


def test_gap_in_the_new_history_advises_its_last_entry(host):
    host.save("ef")
    host.back_up()
    fork(host, "g hijklm", "E FG HIJKLMN O")
    next(host.offsite.glob("*08-000000000014.*increment")).unlink()

    archive = host.collect(host.first)

    assert (archive["last_index"], archive["known_index"]) == (7, 15)
    assert (bool(archive["fork"]), archive["is_ambiguous"]) == (True, False)


def test_gap_before_the_fork_ends_the_chain(host):
    host.save("ef")
    host.back_up()
    fork(host, "gh", "E")
    host.increments[0].unlink()

    archive = host.collect(host.first)

    assert (archive["last_index"], bool(archive["gap"])) == (2, True)


@pytest.mark.parametrize("continued", ["E", "EF", "E FG", "EF G", "EFGHIJKL M"])
@pytest.mark.parametrize("later", ["", "gh ij"])
def test_backup_of_the_abandoned_history_is_not_continued(host, later, continued):
    host.save("ef")
    abandoned = host.back_up()
    fork(host, later, continued)

    assert_refused(host, abandoned, 6)
    assert host.replayed(host.first) == "cd" + continued.replace(" ", "")


def test_abandoned_backup_is_recognized_long_after_the_fork(host):
    host.save(*"e" * 30)
    abandoned = host.back_up()
    fork(host, "f", "EF")

    assert_refused(host, abandoned, 34)


@pytest.mark.parametrize("later", [[], [""], ["G", "HIJKLMN"]])
def test_backup_of_the_new_history_is_not_continued_by_the_old(host, later):
    fork(host, "efgh ij", "EF")
    backup = host.back_up()
    for values in later:
        host.save(values)

    archive = host.collect(backup)

    assert (archive["gap"], archive["last_index"]) == ("", len(host.entries))
    assert not archive["count"] or host.replayed(backup) == "".join(later)


def test_backup_directly_after_the_revert_is_not_continued_by_an_earlier_term(host):
    host.save("efgh")
    host.revert(host.snapshot)
    host.restart()

    archive = host.collect(host.back_up())

    assert (archive["gap"], archive["count"]) == ("", 0)


def test_backup_that_only_the_abandoned_history_has_used_is_continued_by_the_new(host):
    backup = host.back_up()
    fork(host, "ef gh", "EFG")

    assert_continued(host, backup, "EFG")


@pytest.mark.parametrize("continued", ["E", "EF", "EFGH", "EFGHIJ"])
@pytest.mark.parametrize("abandoned", ["e", "ef gh"])
def test_job_saves_the_new_history_if_only_the_data_was_reverted(host, abandoned, continued):
    fork(host, abandoned, continued, with_jobs=False)

    assert_continued(host, host.first, "cd" + continued)
    host.save("Z")
    assert host.replayed(host.newest_backup) == "Z"


@pytest.mark.parametrize(("is_reverted", "expected"), [(True, "cdEFG"), (False, "cdef")])
def test_empty_backup_is_continued_after_a_revert_but_not_by_a_new_cluster(
    tmp_path, monkeypatch, is_reverted, expected
):
    host = ScriptedHost(tmp_path, monkeypatch, entries="..")
    backup = host.back_up()
    host.save("cd")
    snapshot = host.snapshot_machine()
    host.save("ef")
    if is_reverted:
        host.revert(snapshot, with_jobs=False)
    else:
        host.create_cluster("..CD")

    host.save("EFG")

    assert host.replayed(backup) == expected


def test_data_that_was_reverted_to_before_the_backup_is_not_taken_for_a_new_cluster(host):
    host.save("efg")
    abandoned = host.back_up()
    fork(host, "hi", "E FGHI", with_jobs=False)

    assert_refused(host, abandoned, 7)


def test_job_does_not_continue_a_backup_from_before_a_revert_of_the_data(host):
    host.write("ef")
    abandoned = host.back_up()
    host.revert(host.snapshot, with_jobs=False)
    host.save("EFG", "H")

    assert_refused(host, abandoned, 6)
    assert host.replayed(host.newest_backup) == "H"


@pytest.mark.parametrize(("seconds", "index"), [(-30, 4), (-20, 4), (-10, 4), (0, 7)])
def test_time_selects_no_abandoned_entry(host, seconds, index):
    fork(host, "ef gh", "EFG")
    until = utc_text(host.now + seconds)

    assert resolve_restore_target(until, host.collect(host.first, until)) == str(index)


def test_time_after_an_undecided_fork_is_refused(host):
    before = utc_text(host.now)
    host.save("ef")
    host.now -= 3600
    fork(host, "", "EFG")
    inside = utc_text(host.now + 3590)

    assert resolve_restore_target(before, host.collect(host.first, before)) == "4"
    assert resolve_restore_target(inside, host.collect(host.first, inside)).code == "wal_incomplete"


def test_overlap_after_a_killed_run_is_no_fork(host):
    host.save("ef")
    host.revert(host.snapshot)
    host.save("efg", "h")
    second = host.back_up()
    host.save("i")

    assert_no_fork(host, host.first, "cdefghi")
    assert_no_fork(host, second, "i")


def test_clock_that_steps_back_between_two_series_is_no_fork(host):
    host.save("ef")
    host.now -= 15
    second = host.back_up()
    host.save("", "g")

    assert_no_fork(host, second, "g")


@pytest.mark.parametrize("batches", [["X"], ["XY", "Z"]])
def test_cluster_that_was_created_again_is_no_fork(host, batches):
    host.save("ef", "gh")
    host.create_cluster("w")
    host.save("", *batches)

    assert_no_fork(host, host.first, "cdefgh")
    assert_no_fork(host, host.newest_backup, "".join(batches))


class Hosts:
    """Three members, whose hosts upload to the first one's directory."""

    def __init__(self, folder, monkeypatch):
        self.all = [ScriptedHost(folder / f"n{number}", monkeypatch, member_id=number, size=3) for number in (1, 2, 3)]
        self.backups = [self._in_turn(host).back_up() for host in self.all]

    def _in_turn(self, host):
        host.now = host.uptime = max(other.now for other in self.all)
        return host

    def run(self, script):
        """Each digit of the script runs the archive on that host, and each other character is a write."""
        for step in script:
            if step.isdigit():
                self._in_turn(self.all[int(step) - 1]).archive()
                continue
            for host in self.all:
                host.write(step)
        for host in self.all[1:]:
            for path in host.increments:
                shutil.copy(path, self.all[0].offsite)


@pytest.mark.slow
@pytest.mark.parametrize("continued", ["E1F2G3", "EFGHIJK321", "E2", "EF3GHIJKL1"])
@pytest.mark.parametrize("abandoned", ["e2f3g1h2", "efgh123", "e3"])
def test_three_reverted_members(tmp_path, monkeypatch, abandoned, continued):
    hosts = Hosts(tmp_path, monkeypatch)
    hosts.run("123c2d1")
    snapshots = [host.snapshot_machine() for host in hosts.all]
    hosts.run(abandoned)
    for host, snapshot in zip(hosts.all, snapshots):
        host.revert(snapshot)
    hosts.run(continued)

    assert hosts.all[0].replayed(hosts.backups[0]) == "cd" + "".join(filter(str.isalpha, continued))


def test_series_of_several_members_are_no_fork(tmp_path, monkeypatch):
    hosts = Hosts(tmp_path, monkeypatch)
    hosts.run("c2d3e1fg12h3i")
    hosts.run("1")

    assert_no_fork(hosts.all[0], hosts.backups[0], "cdefghi")
