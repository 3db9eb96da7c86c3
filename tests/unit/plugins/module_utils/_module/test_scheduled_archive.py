# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the archive job saves, uploads and reports."""

from __future__ import annotations

import os
import shutil
import signal
import zipfile
from types import SimpleNamespace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.increments import parse_name
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.names import short_name
from ansible_collections.quorum.etcd.plugins.module_utils._module import scheduled_archive, scheduled_backup
from ansible_collections.quorum.etcd.plugins.module_utils._operations.archive.state import read_state, write_state
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.age import is_encrypted
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.job_status import read_last_run

from tests.support.age_keys import new_key
from tests.unit.plugins.module_utils._operations.archive.scripted_host import TERM, ScriptedHost, database, request

UPLOAD = 'cd "$0" && test ! -e broken && cp "$1" offsite/ && basename "$1" >> uploads'


class Killed(BaseException):
    pass


@pytest.fixture
def host(tmp_path, monkeypatch):
    """A host with a backup. Its command logs each upload, and fails while the file `broken` exists."""
    made = ScriptedHost(tmp_path, monkeypatch, offsite_command=["sh", "-c", UPLOAD, str(tmp_path), "{path}"])
    made.back_up()
    return made


def uploads(host):
    """Returns `db` for each backup, and the first and last entry of each increment."""
    names = map(parse_name, (host.folder / "uploads").read_text().split())
    return [f"{name.first}-{name.last}" if name else "db" for name in names]


def test_each_run_uploads_the_new_writes(host):
    status = host.save("cd", "e")

    assert uploads(host) == ["db", "3-4", "5-5"]
    assert host.replayed(host.newest_backup) == "cde"
    assert (status["uploaded_until"], status["uploaded_backup"]) == (host.now, host.newest_backup.stem)
    assert {path.stat().st_mode & 0o777 for path in host.backups.glob("*.increment")} == {0o600}


def test_archive_is_complete_only_until_the_commit_was_requested(host, monkeypatch):
    """A write that is acknowledged during the run may be missing from the increment."""
    query_commit = host._commit
    monkeypatch.setattr(host, "_commit", lambda pool: query_commit(pool)._replace(asked_at=host.now - 5))

    assert host.save("d")["uploaded_until"] == host.now - 5


def test_idle_cluster_uploads_nothing_and_is_complete(host):
    assert host.save("", "..", ".")["uploaded_until"] == host.now
    assert uploads(host) == ["db"]

    host.save("c.")
    assert uploads(host) == ["db", "3-6"]


def test_archive_without_a_command_is_not_reported_as_offsite(tmp_path, monkeypatch):
    host = ScriptedHost(tmp_path, monkeypatch, offsite_command=[])

    status = host.save("", "c")

    assert (status["saved_until"], status.get("uploaded_until")) == (host.now, None)
    assert host.replayed(host.backups / host.newest_backup.name) == "c"


def test_run_continues_across_segments_and_does_not_read_earlier_records(host):
    host.save("cd")
    host.log.segments[0][host.log.starts[4] + 20] ^= 0xFF
    host.write("e")
    host.cut()

    host.save("f", "g")

    assert uploads(host) == ["db", "3-4", "5-6", "7-7"]


@pytest.mark.parametrize(("applied", "saved"), [("abcd", "cd"), ("abc", "c"), ("ab", "c")])
def test_without_quorum_only_commits_that_the_wal_or_the_database_shows_are_saved(host, applied, saved):
    complete = host.save("")["uploaded_until"]
    host.has_quorum = False
    host.write("cd")
    (host.data_dir / "member/snap/db").write_bytes(database(applied))

    status = host.archive()

    assert (host.replayed(host.newest_backup), status["uploaded_until"]) == (saved, complete)
    assert status["skipped"]


def test_entry_of_another_term_is_not_taken_for_the_committed_one(host):
    host.log.entry(3, request("x"), TERM - 1)
    host.flush()
    host.entries += "c"
    assert host.archive()["skipped"]

    host.log.entry(3, request("c"), TERM)
    host.save("d")

    assert host.replayed(host.newest_backup) == "cd"


def test_failed_uploads_are_repeated_in_order(host):
    complete = host.save("c")["uploaded_until"]
    (host.folder / "broken").touch()
    host.save("d", "e", exit_code=1)
    host.back_up(exit_code=1)
    assert host.save("", "f", exit_code=1)["uploaded_until"] == complete

    (host.folder / "broken").unlink()

    assert host.save("")["uploaded_until"] == host.now
    assert uploads(host) == ["db", "3-3", "4-4", "5-5", "db", "6-6"]
    assert "offsite_error" not in read_last_run(str(host.backups))


@pytest.mark.parametrize("surviving_writes", range(4))
def test_killed_run_loses_nothing(host, monkeypatch, surviving_writes):
    first = host.newest_backup
    host.save("c")
    host.back_up()
    remaining = list(range(surviving_writes))

    def write(*arguments):
        if not remaining:
            raise Killed
        remaining.pop()
        write_state(*arguments)

    with monkeypatch.context() as patch:
        patch.setattr(scheduled_archive, "write_state", write)
        with pytest.raises(Killed):
            host.save("d")
    host.save("e")

    assert (host.replayed(first), host.replayed(host.newest_backup)) == ("cde", "de")
    assert host.replayed(host.backups / first.name) == "cde"


def purge(host):
    host.write("d")
    host.cut(purge=True)
    host.write("e")


def change_member(host):
    write_state(str(host.state_dir), read_state(str(host.state_dir))._replace(member_id="ff"))


def lose_pending_increment(host):
    (host.folder / "broken").touch()
    host.save("d", exit_code=1)
    (host.folder / "broken").unlink()
    max(host.backups.glob("*.increment")).unlink()


GAPS = {
    "purged segment": purge,
    "received snapshot": lambda host: host.receive_snapshot("de"),
    "shorter WAL with the same IDs": lambda host: host.create_cluster("x"),
    "longer WAL with the same IDs": lambda host: host.create_cluster("vwxyz"),
    "other member": change_member,
    "deleted backup": lambda host: (host.backups / host.newest_backup.name).unlink(),
    "deleted increment": lose_pending_increment,
    "other destination": lambda host: host.settings["offsite_command"].append("elsewhere"),
}


@pytest.mark.parametrize("cause", GAPS)
def test_gap_causes_one_backup(host, cause):
    host.save("c")
    GAPS[cause](host)

    status = host.save("", "f", "g")

    assert (uploads(host).count("db"), host.replayed(host.newest_backup)) == (2, "fg")
    assert (status.get("gap"), status["uploaded_until"]) == (None, host.now)


def test_v2_keys_fail_the_backup_job_but_not_the_archive(host, monkeypatch):
    host.save("c")
    purge(host)
    monkeypatch.setattr(scheduled_backup, "may_have_v2_keys", lambda _version: True)
    monkeypatch.setattr(scheduled_backup, "read_v2_keys", lambda *_directories: ("/old",))

    host.save("", "f", "g")

    assert host.replayed(host.newest_backup) == "fg"
    assert "/old" in read_last_run(str(host.backups))["error"]


def test_backup_whose_upload_is_interrupted_closes_no_gap(host, monkeypatch):
    complete = host.save("c")["uploaded_until"]
    purge(host)
    monkeypatch.setattr(scheduled_backup, "copy_offsite", lambda *_arguments: signal.raise_signal(signal.SIGTERM))

    status = host.save("", exit_code=1)

    assert (bool(status["gap"]), status["uploaded_until"]) == (True, complete)


def test_first_run_does_not_continue_the_backup_of_an_earlier_cluster(host):
    host.create_cluster("xyz")

    host.save("", "w")

    assert uploads(host) == ["db", "db", "4-4"]


def test_gap_is_reported_until_a_backup_is_possible(host):
    complete = host.save("c")["uploaded_until"]
    purge(host)
    host.has_quorum = False

    status = host.save("", exit_code=1)

    assert (bool(status["gap"]), status["uploaded_until"]) == (True, complete)
    host.has_quorum = True
    assert "gap" not in host.save("")


@pytest.mark.parametrize("remedy", ["wait", "back up"])
def test_repeated_gaps_do_not_displace_the_older_backups(host, remedy):
    host.save("c")
    for attempt in range(10):
        host.receive_snapshot("d")
        host.archive(exit_code=int(attempt >= 3))
    assert uploads(host).count("db") == 4

    if remedy == "wait":
        host.now += 600
    else:
        host.back_up()

    assert "gap" not in host.archive()


def test_damaged_record_is_reported_and_the_writes_before_it_are_saved(host):
    complete = host.save("c")["uploaded_until"]
    host.write("defg")
    host.log.segments[0][host.log.starts[-4] + 24] ^= 0xFF

    status = host.save("", "", exit_code=1)

    assert (uploads(host), status["uploaded_until"]) == (["db", "3-3", "4-5"], complete)


@pytest.mark.parametrize("disk", [{"f_bavail": 2**30}, {"f_favail": 10}], ids=str)
def test_reserve_of_the_disk_is_not_used(host, monkeypatch, disk):
    roomy = {"f_frsize": 1, "f_blocks": 20 * 2**30, "f_bavail": 10 * 2**30, "f_files": 10**6, "f_favail": 10**5}
    files = set(host.backups.iterdir())
    monkeypatch.setattr(os, "statvfs", lambda _path: SimpleNamespace(**{**roomy, **disk}))

    host.save("c", exit_code=1)
    assert set(host.backups.iterdir()) == files

    monkeypatch.setattr(os, "statvfs", lambda _path: SimpleNamespace(**roomy))
    host.save("d")
    assert host.replayed(host.newest_backup) == "cd"


def test_increments_leave_with_their_backup_and_the_next_one_keeps_its_writes(host):
    host.settings["keep"] = 1
    host.save("c", "de", "f")
    host.backup_lag = 2
    backup = host.backups / host.back_up().name

    host.save("g")

    assert {parse_name(path.name).backup for path in host.backups.glob("*.increment")} == {short_name(backup.stem)}
    assert host.replayed(backup) == "efg"


def test_backup_job_deletes_the_increments_after_the_archive_has_ended(host):
    host.settings["keep"] = 2
    host.save("c")
    host.back_up()
    assert list(host.backups.glob("*.increment"))

    host.back_up()

    assert list(host.backups.glob("*.increment")) == []


def test_only_encrypted_files_leave_the_host(tmp_path, monkeypatch):
    key = new_key(tmp_path / "identity.txt")
    command = ["cp", "-t", str(tmp_path / "offsite"), "{path}"]
    host = ScriptedHost(tmp_path, monkeypatch, recipients=[key.recipient], offsite_command=command)
    host.offsite.rmdir()
    backup = host.back_up(exit_code=1)
    host.save("c", "d", exit_code=1)
    host.offsite.mkdir()

    host.save("e")

    assert [is_encrypted(str(path)) for path in host.offsite.iterdir() if path.suffix != ".json"] == [True] * 4
    assert list(host.backups.rglob("*.age")) == []
    shutil.copy(host.backups / backup.name, backup)
    assert host.replayed(backup, key.identity) == "cde"
    assert host.collect(backup)["gap"]


def test_nothing_is_uploaded_if_the_encryption_fails(host):
    host.settings["recipients"] = ["age1invalid"]

    assert host.save("c", exit_code=1)["offsite_error"]
    assert not any(map(zipfile.is_zipfile, host.offsite.iterdir()))


@pytest.mark.parametrize(("content", "exit_code"), [("{", 0), ('{"format_version": 2}', 1)])
def test_unreadable_state_is_replaced_unless_it_is_newer(host, content, exit_code):
    host.save("c")
    (host.state_dir / "archive.json").write_text(content)

    host.save("d", exit_code=exit_code)

    assert host.replayed(host.newest_backup) == ("c" if exit_code else "cd")
