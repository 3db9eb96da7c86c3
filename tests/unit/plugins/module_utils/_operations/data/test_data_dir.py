# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Data and WAL on separate disks, one of which may be missing. Integration tests cover real etcd data."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.hosts import EMPTY, INCOMPLETE
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.data_dir import (
    has_wal,
    inspect_data_dir,
    wal_directory,
)

from tests.unit.plugins.module_utils._formats.database_bytes import PAGE_SIZES, database

SEGMENT = "0000000000000000-0000000000000000.wal"


@pytest.fixture
def disks(tmp_path):
    """An empty data directory and an empty WAL directory."""
    (tmp_path / "data" / "member" / "snap").mkdir(parents=True)
    (tmp_path / "log").mkdir()
    return tmp_path / "data", tmp_path / "log"


def test_a_database_without_its_log_is_incomplete(disks):
    data, log = disks
    (data / "member" / "snap" / "db").write_bytes(b"x" * 100_000)
    found = inspect_data_dir(str(data), str(log))
    assert (found.state, found.reason) == (
        INCOMPLETE,
        f"{data} contains a database, but there is no WAL in {log}",
    )
    assert not has_wal(str(log))


def test_a_snapshot_without_its_log_is_incomplete(disks):
    data, _log = disks
    (data / "member" / "snap" / "1.snap").touch()
    assert inspect_data_dir(str(data)).state == INCOMPLETE


def test_a_log_without_its_database_is_incomplete(disks):
    data, log = disks
    (log / SEGMENT).write_bytes(b"x")
    found = inspect_data_dir(str(data), str(log))
    assert (found.state, found.reason) == (
        INCOMPLETE,
        f"the WAL is in {log}, but there is no database in {data}",
    )
    assert has_wal(str(log))


@pytest.mark.parametrize("page_size", PAGE_SIZES)
@pytest.mark.parametrize(("buckets", "state"), [(["meta"], EMPTY), (["key", "meta"], INCOMPLETE)])
def test_new_database_counts_as_empty(disks, page_size, buckets, state):
    data, log = disks
    (data / "member" / "snap" / "db").write_bytes(database(page_size, buckets))
    assert inspect_data_dir(str(data), str(log)).state == state


def test_partially_written_database_counts_as_empty(disks):
    data, log = disks
    with (data / "member" / "snap" / "db").open("wb") as file:
        file.truncate(16 << 20)
    assert inspect_data_dir(str(data), str(log)).state == EMPTY


def test_wal_directory_defaults_to_the_data_directory():
    assert wal_directory("/var/lib/etcd/") == "/var/lib/etcd/member/wal"
    assert wal_directory("/var/lib/etcd", "/srv/log/") == "/srv/log"
    assert not has_wal("/nowhere")
