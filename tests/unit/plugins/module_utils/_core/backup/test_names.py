# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.names import (
    CONTROLLER,
    HOST,
    BackupName,
    backup_file,
    backups_by_short_name,
    is_named_since,
    may_be_snapshot,
    parse_backup_name,
    short_name,
    taker_name,
    time_in_name,
)

TIME = "2027-01-15T08-00-10Z"
STEM = f"{TIME}.c1.a1.3-120-95-4.h000000a2"
NAME = BackupName(TIME, "c1", "a1", term=3, raft_index=120, revision=95, auth_revision=4, taker="h000000a2")


@pytest.mark.parametrize(
    ("stem", "name"),
    [
        (STEM, NAME),
        (f"{STEM}.stale", NAME._replace(is_stale=True)),
        (f"{STEM}.unarchived", NAME._replace(is_unarchived=True)),
        (f"{STEM}.stale.unarchived", NAME._replace(is_stale=True, is_unarchived=True)),
        (f"{TIME}_2.c1.0.0-0-1-0.c12345678", BackupName(f"{TIME}_2", "c1", "0", revision=1, taker="c12345678")),
        (TIME, BackupName(TIME)),
        (f"{TIME}_12", BackupName(f"{TIME}_12")),
    ],
)
@pytest.mark.parametrize("file_name", ["{}.db", "{}.db.age", "n1-{}.db"])
def test_name_has_all_parts(stem, name, file_name):
    assert (name.stem, parse_backup_name(file_name.format(stem))) == (stem, name)


@pytest.mark.parametrize(
    "file_name",
    [
        "monday.db",
        STEM,
        f"{TIME}.until-end.1a2b3c4d.db",
        f"{TIME}.c1.a1.000000000121-000000000125.1a2b3c4d.increment",
        f"{STEM}.db.json",
        f"{STEM}.db.1a2b3c4d.partial",
    ],
)
def test_other_file_is_no_backup(file_name):
    assert parse_backup_name(file_name) is None


SHORTENED = NAME._replace(auth_revision=0, taker="")


@pytest.mark.parametrize(
    ("file_name", "expected"),
    [
        (f"{STEM}.db.json", NAME),
        (f"{STEM}.db.age.1a2b3c4d.partial", NAME),
        (f"{STEM}.db.6eF4bA9c", NAME),
        (f".{TIME}.db.Xy3kQ1", BackupName(TIME)),
        (f"{TIME}.c1.a1.3-120-95-4.1a2b3c4d.partial", SHORTENED),
        (f"{TIME}.c1.a1.3-120-9.1a2b3c4d.partial", SHORTENED._replace(revision=0)),
        (f"{TIME}.c1.a1.3-120.1a2b3c4d.partial", SHORTENED._replace(revision=0)),
        (f"{TIME}.c1.a1.000000000121-000000000125.1a2b3c4d.partial", None),
        ("monday.db.partial", None),
    ],
)
def test_name_with_a_suffix_shows_its_complete_parts(file_name, expected):
    assert parse_backup_name(file_name, may_have_suffix=True) == expected


@pytest.mark.parametrize(("stem", "expected"), [(STEM, f"{TIME}.c1"), (TIME, TIME)])
def test_short_name_has_the_time_and_any_cluster(stem, expected):
    assert short_name(stem) == expected


@pytest.mark.parametrize(
    ("kind", "digits", "expected"), [(HOST, "a2", "h000000a2"), (CONTROLLER, "9d3681f6d516f102", "c9d3681f6")]
)
def test_taker_has_eight_digits(kind, digits, expected):
    assert taker_name(kind, digits) == expected


@pytest.mark.parametrize(
    ("file_name", "expected"),
    [
        (f"n1-{STEM}.db", 1_800_000_010),
        (f"{TIME}_2", 1_800_000_010),
        ("2027-13-41T08-00-10Z.db", None),
        ("monday.db", None),
    ],
)
def test_time_in_a_name(file_name, expected):
    assert time_in_name(file_name) == expected


@pytest.mark.parametrize(
    ("file_name", "since", "expected"),
    [(STEM, 1_800_000_010, True), (STEM, 1_800_000_011, False), ("monday.db", 1, False), ("monday.db", None, True)],
)
def test_name_must_have_a_time_only_if_there_is_a_limit(file_name, since, expected):
    assert is_named_since(file_name, since) is expected


def test_increments_find_only_a_plain_backup_by_its_short_name():
    names = [backup_file(STEM), backup_file(TIME), f"{TIME}_2.db.age", f"{TIME}_3.db.json"]

    assert backups_by_short_name(names) == {f"{TIME}.c1": f"{STEM}.db", TIME: f"{TIME}.db"}


@pytest.mark.parametrize(("file_name", "expected"), [("etcd.DB.gz", True), ("Snapshot-1", True), ("notes.txt", False)])
def test_name_of_another_tools_snapshot(file_name, expected):
    assert may_be_snapshot(file_name) is expected
