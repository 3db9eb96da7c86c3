# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The optional fields that version 1.0.0 writes to increments and saved histories."""

from ansible_collections.quorum.etcd.plugins.module_utils._operations.archive.increment_file import Increment
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.saved_history import continues_history
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.snapshot_records import read_record
from ansible_collections.quorum.etcd.plugins.module_utils._operations.backup.verification import read_snapshot

from tests.unit.stored_formats.test_names import open_bucket


def test_increment_names_the_release_that_has_applied_its_writes(stored):
    (path,) = stored.glob("optional/*.increment")

    with path.open("rb") as file:
        assert Increment(file, path.name).header.etcd_version == "3.6.18"
    assert open_bucket(stored, "optional").select("end").archive["last_index"] == 8


def test_saved_history_is_recognized_by_its_digest(stored):
    (plain,) = stored.glob("optional/*.db")
    (encrypted,) = stored.glob("optional/history/*.age")
    live = read_snapshot(str(plain))
    record = read_record(str(encrypted))

    assert continues_history(live, record, revision=3)
    assert not continues_history(live, record._replace(key_digest="0" * 64), revision=3)
