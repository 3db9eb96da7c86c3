# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What ends a series of increments, and what each increment records of its member."""

from __future__ import annotations

import json
import shutil
import zipfile

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.increments import parse_name
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.checkpoints import Changes
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.names import short_name
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.committed import has_password
from ansible_collections.quorum.etcd.plugins.module_utils._formats.wire_format import encode
from ansible_collections.quorum.etcd.plugins.module_utils._module import scheduled_archive
from ansible_collections.quorum.etcd.plugins.module_utils._operations.archive.increment_file import Increment

from tests.support.age_keys import new_key
from tests.unit.plugins.module_utils._operations.archive.scripted_host import TERM, ScriptedHost, database


@pytest.fixture
def host(tmp_path, monkeypatch):
    made = ScriptedHost(tmp_path, monkeypatch)
    made.back_up()
    return made


def series(host):
    """Returns the last entries of the off-site increments for each off-site backup, the oldest first."""
    names = [parse_name(path.name) for path in host.increments]
    backups = sorted(short_name(path.stem) for path in host.offsite.glob("*.db"))
    return [[name.last for name in names if name.backup == backup] for backup in backups]


def forget_version(directory, file_name):
    """Makes a file look as if release 0.6.0 had written it."""
    fields = json.loads((directory / file_name).read_text())
    del fields["etcd_version"]
    (directory / file_name).write_text(json.dumps(fields))


@pytest.mark.parametrize("version", ["3.5.9", "3.6.0", "3.6.2", "3.7.0"])
def test_other_version_starts_a_new_series(host, version):
    host.save("c")
    host.version = version

    status = host.save("d", "e", "f")

    assert (series(host), status["uploaded_version"]) == ([[3], [5, 6]], version)


def test_version_that_changes_before_the_first_run_starts_a_new_series(host):
    host.version = "3.7.0"

    host.save("c", "d")

    assert series(host) == [[], [4]]


def test_without_quorum_no_write_of_another_version_is_saved(host):
    host.save("c")
    host.version = "3.7.0"
    host.has_quorum = False
    assert host.save("d", exit_code=1)["gap"]

    host.has_quorum = True
    host.save("", "e")

    assert series(host) == [[3], [5]]


def test_member_that_is_down_keeps_its_series(host):
    host.save("c")
    host.version = ""
    host.save("d")
    host.version = "3.6.1"

    assert host.save("e")["uploaded_version"] == "3.6.1"
    assert series(host) == [[3, 4, 5]]


def test_upgrade_does_not_wait_for_the_delay_between_backups(host):
    for _attempt in range(3):
        host.receive_snapshot("c")
        host.archive()
    host.version = "3.7.0"

    assert host.archive()["uploaded_version"] == "3.7.0"


def test_series_of_an_unknown_version_ends_once_a_backup_is_possible(host):
    host.save("c")
    forget_version(host.state_dir, "archive.json")
    host.has_quorum = False
    host.save("d")
    host.has_quorum = True

    host.save("e", "f", "g")

    assert series(host) == [[3, 4], [6, 7]]


def test_backup_of_an_unknown_version_starts_no_series(host):
    forget_version(host.backups, "last_run.json")

    host.save("c", "d")

    assert series(host) == [[], [4]]


def leaks(host):
    """Returns the names of the off-site increments with a password or a login."""
    plain = filter(zipfile.is_zipfile, host.offsite.rglob("*"))
    return [path.name for path in plain if b"hunter2" in zipfile.Path(path, "entries").read_bytes()]


@pytest.mark.parametrize("name", ["user_add", "user_change_password"])
@pytest.mark.parametrize("password", [b"", b"secret"])
def test_only_a_clear_text_password_counts(name, password):
    entry = {"Data": encode("InternalRaftRequest", {name: {"password": password}})}

    assert has_password(entry) is bool(password)


def test_password_leaves_only_in_a_new_backup(host):
    host.save("c.d!e", ".f")

    assert (leaks(host), series(host)) == ([], [[5], [9]])


def test_rejected_password_after_the_index_of_the_new_backup_causes_no_further_backup(host):
    host.backup_lag = 1

    host.save("c!", "d")

    assert (leaks(host), series(host)) == ([], [[3], [5]])


@pytest.mark.parametrize("cause", ["no quorum", "delay"])
def test_password_stays_on_the_host_until_a_backup_is_possible(host, cause):
    if cause == "delay":
        host.save("!", "!", "!")
    host.has_quorum = cause != "no quorum"

    assert host.save("c!d", "e", exit_code=1)["gap"]
    assert leaks(host) == []


def test_encrypted_increments_keep_their_passwords(tmp_path, monkeypatch):
    key = new_key(tmp_path / "identity.txt")
    host = ScriptedHost(tmp_path, monkeypatch, recipients=[key.recipient])
    backup = host.back_up()

    host.save("c!", "d")

    shutil.copy(host.backups / backup.name, backup)
    assert (leaks(host), host.replayed(backup, key.identity)) == ([], "c!d")


@pytest.mark.parametrize("first_job", ["archive", "back_up"])
@pytest.mark.parametrize("earlier", ["no command", "failed encrypted uploads"])
def test_saved_password_does_not_leave_with_other_settings(tmp_path, monkeypatch, earlier, first_job):
    key = new_key(tmp_path / "identity.txt")
    command = [] if earlier == "no command" else ["false", "{path}"]
    host = ScriptedHost(tmp_path, monkeypatch, recipients=[key.recipient], offsite_command=command)
    host.back_up(exit_code=int(bool(command)))
    host.save("c", "d!", exit_code=None)
    host.settings.update(recipients=[], offsite_command=["cp", "{path}", str(host.offsite)])
    host.backup_lag = int(first_job == "back_up")

    getattr(host, first_job)()
    host.save("", "e")

    assert (leaks(host), host.replayed(host.newest_backup)) == ([], "e")
    # The command gets no file that was only meant for the host.
    is_kept = earlier == "no command"
    assert any(host.backups.glob("*04-000000000005.*.increment")) is is_kept


def test_pending_password_of_an_earlier_release_is_not_uploaded(host, monkeypatch, capsys):
    host.offsite.rename(host.folder / "away")
    with monkeypatch.context() as patch:
        patch.setattr(scheduled_archive, "is_public_write", lambda _entry, backed_up: True)
        host.save("c!", exit_code=1)
    forget_version(host.state_dir, "archive.json")
    (host.folder / "away").rename(host.offsite)
    (pending,) = host.backups.glob("*.increment")
    capsys.readouterr()

    host.save("", "d")

    assert str(pending) in capsys.readouterr().err
    assert (leaks(host), host.replayed(host.newest_backup)) == ([], "d")


def recorded(path):
    """Returns an increment's checkpoint, and the revisions of its key versions."""
    with path.open("rb") as file:
        increment = Increment(file, path.name)
        header = increment.header
        versions = Changes(header.since, header.checkpoint, increment.versions()).unpacked()
        return header.checkpoint, [version.revision for version in versions]


def test_each_increment_has_the_state_at_its_last_write_and_the_versions_since_the_previous(host):
    host.save("cd", "e..", "", "f")

    states = [(checkpoint[:3], revisions) for checkpoint, revisions in map(recorded, host.increments)]

    assert states == [((4, TERM, 5), [4, 5]), ((5, TERM, 6), [6]), ((8, TERM, 7), [7])]


def test_copy_for_the_next_backup_keeps_the_checkpoint(host):
    host.save("cd")
    host.backup_lag = 1
    host.back_up()
    host.save("")

    original, copy = map(recorded, host.increments)

    assert original == copy


@pytest.mark.parametrize(("content", "index"), [(database("abc"), 3), (bytes(100), None)], ids=["behind", "unreadable"])
def test_writes_are_saved_whatever_the_database_has(host, content, index):
    host.write("cd")
    (host.data_dir / "member/snap/db").write_bytes(content)
    host.archive()
    host.save("e")

    (checkpoint, earlier), (_checkpoint, later) = map(recorded, host.increments)

    assert (checkpoint and checkpoint.index, earlier + later) == (index, [4, 5, 6])
    assert host.replayed(host.newest_backup) == "cde"
