# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Version 1 of the WAL archive's files. The two increments have the keys /sample/2 and /sample/3."""

from __future__ import annotations

import zipfile

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.committed import entry_digest
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.continuation import written_keys
from ansible_collections.quorum.etcd.plugins.module_utils._operations.archive.bundle import archived_writes
from ansible_collections.quorum.etcd.plugins.module_utils._operations.archive.state import read_state
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.job_status import read_last_run

from tests.support.age_keys import installed_program
from tests.support.archives import collect_for


def collect(stored):
    (backup,) = stored.glob("archive/backups/*.db")
    return collect_for(backup, stored / "bundle", identity=stored / "b45af43b/identity.txt")


def delete(stored, pattern):
    for path in stored.glob(f"archive/backups/{pattern}"):
        path.unlink()


@pytest.mark.parametrize("deleted", ["*.increment", "*.age"])
def test_plain_and_encrypted_increments_continue_their_backup(stored, deleted):
    installed_program("age")
    delete(stored, deleted)

    archive = collect(stored)

    entries = list(archived_writes(str(stored / "bundle"), 0, archive["last_index"]))
    assert [key for entry in entries for key in written_keys(entry)] == [b"/sample/2", b"/sample/3"]
    assert (archive["gap"], archive["last_digest"]) == ("", entry_digest(entries[-1]))


def test_state_and_status_describe_the_last_increment(stored):
    state = read_state(str(stored / "archive/state"))
    status = read_last_run(str(stored / "archive/state"))

    assert (state.last_digest, state.pending) == (collect(stored)["last_digest"], ())
    assert (status["uploaded_until"], status["uploaded_backup"]) == (int(state.saved_until), state.base.name)


def test_increment_in_a_newer_format_is_a_gap(stored):
    delete(stored, "*.age")
    path = max(stored.glob("archive/backups/*.increment"))
    with zipfile.ZipFile(path) as original:
        members = {name: original.read(name) for name in original.namelist()}
    with zipfile.ZipFile(path, "w") as newer:
        for name, content in members.items():
            newer.writestr(name, content.replace(b'"format_version": 1', b'"format_version": 2'))

    archive = collect(stored)

    assert (archive["count"], bool(archive["gap"])) == (1, True)
