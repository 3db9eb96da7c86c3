# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The origin record in the database of a restored cluster."""

from pathlib import Path

from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.origin import Origin, parse_origin
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.database_file import read_database_file

from tests.unit.plugins.module_utils._formats.database_tree import DatabaseTree

SAMPLE = (Path(__file__).with_name("fixtures") / "origin/origin.json").read_text().rstrip()
ORIGIN = Origin(
    cluster_id="8a8f1b6a3b2a5d1c",
    name="orders",
    restored_from="780bf4c44709c4b",
    replaces={"c64747aca5c8b040": 7, "780bf4c44709c4b": 1_000_000_412},
    min_lease_ttl=31,
    revoking_revisions=2,
)


def test_the_record_keeps_its_key_and_its_bytes(tmp_path):
    database = DatabaseTree({"key": [], "meta": [(b"quorum.etcd/origin", SAMPLE.encode())]})
    (tmp_path / "db").write_bytes(database.content)
    assert parse_origin(read_database_file(str(tmp_path / "db")).origin, ORIGIN.cluster_id) == ORIGIN
    assert ORIGIN.text == SAMPLE
