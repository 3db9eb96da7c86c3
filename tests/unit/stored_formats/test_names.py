# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The off-site files of version 1.0.0 and of earlier ones, which have no records."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.listing import Location
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.names import BackupName, parse_backup_name
from ansible_collections.quorum.etcd.plugins.module_utils._operations.archive.bucket import Bucket
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.encrypted import Identity

from tests.support.age_keys import installed_program

OLD, NEW = "f9e10205a69e7a76", "e02cdb3514713667"


def open_bucket(stored, directory, label=""):
    installed_program("age")
    identity = Identity(str(stored / "b45af43b/identity.txt"), lambda path: Path(path).read_text())
    return Bucket(Location(str(stored / directory), label), identity, str(stored))


def test_name_describes_the_backup(stored):
    (path,) = stored.glob("names/*.db")

    assert parse_backup_name(path.name) == BackupName(
        "2027-01-05T13-41-26Z", OLD, "b0349e653bdf1140", 2, 5, 2, 1, "hb0349e65"
    )


@pytest.mark.parametrize("deleted", ["", "*.db.age", "*.increment.age"])
def test_backup_and_increment_each_have_the_origin(stored, deleted):
    for path in stored.glob(f"names/{deleted}") if deleted else ():
        path.unlink()

    ((old, new),) = open_bucket(stored, "names").clusters

    assert (old.label, new.label, new.origin.restored_from, new.origin.replaces) == (OLD, NEW, OLD, {OLD: 6})


@pytest.mark.parametrize(
    ("directory", "label", "last_index"),
    [("names", "", 1_000_000_003), ("names", OLD, 6), ("archive/backups", "", 7), ("checkpoint", "", 21)],
)
def test_increments_continue_their_backup(stored, directory, label, last_index):
    bucket = open_bucket(stored, directory, label)

    archive = bucket.select("end").archive

    assert (archive["last_index"], archive["gap"], bucket.warnings) == (last_index, "", [])
