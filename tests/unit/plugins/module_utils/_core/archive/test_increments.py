# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.increments import (
    Base,
    Header,
    Name,
    entries_in_name,
    parse_name,
    parse_unfinished_name,
)

TIME = "2027-01-15T08-00-10Z"
ENTRIES = "000000000121-000000000125"


@pytest.mark.parametrize(
    ("backup", "text", "cluster_id"),
    [
        (f"{TIME}.c1.a2.3-120-95-4.h000000a1.stale", f"{TIME}.c1.a1.{ENTRIES}.1a2b3c4d.increment", "c1"),
        (f"{TIME}_2.c1.a2.3-120-95-4.h000000a1", f"{TIME}_2.c1.a1.{ENTRIES}.1a2b3c4d.increment", "c1"),
        (TIME, f"{TIME}.a1.{ENTRIES}.increment", ""),
    ],
)
def test_increment_is_named_in_the_format_of_its_backup(backup, text, cluster_id):
    name = Header(Base(backup, 120, "", 0), "c1", "a1", 121, 125, "", "1a2b3c4d5e6f", 0, 0, False).name

    assert (name.text, name.cluster_id) == (text, cluster_id)
    assert parse_name(text) == parse_name(f"n1-{text}.age") == name
    assert entries_in_name(f"n1-{text}") == (121, 125, text.rpartition(".a1")[2])


@pytest.mark.parametrize(
    ("file_name", "backup"),
    [
        (f"{TIME}.c1.a1.{ENTRIES}.1a2b3c4d.increment.age.6eF4bA9c", f"{TIME}.c1"),
        (f"{TIME}.c1.a1.{ENTRIES}.1a2b3.9f8e7d6c.partial", f"{TIME}.c1"),
        (f"{TIME}.a1.{ENTRIES}.increment.9f8e7d6c.partial", TIME),
    ],
)
def test_unfinished_transfer_shows_its_entries(file_name, backup):
    assert (parse_name(file_name), parse_unfinished_name(file_name)) == (None, Name(backup, "a1", 121, 125))


def test_unfinished_backup_is_no_increment():
    assert parse_unfinished_name(f"{TIME}.c1.a1.3-120.9f8e7d6c.partial") is None
