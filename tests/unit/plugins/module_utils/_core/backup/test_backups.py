# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Status messages for scheduled backups."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.backups import (
    HostBackups,
    backup_problems,
    backup_seconds,
    backup_summary,
    backups_from_status,
    backups_on,
    describe_newest_backup,
    offsite_seconds,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.options import converters
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.sizes import size_text

TAKEN, SIZE = "2026-12-18T03:02:11Z", 20_480_032
NEWEST = {"taken_at": TAKEN, "size": SIZE}


@pytest.mark.parametrize(
    ("fields", "code", "evidence"),
    [
        ({"error": "No room."}, "job_failed", "No room."),
        # The cause takes precedence over its effects.
        ({"is_on": False, "error": "No room.", "is_late": True}, "job_failed", "No room."),
        ({"error": "No JSON.", "is_unreadable": True}, "job_failed", "No JSON."),
        ({"is_on": False}, "job_inactive", ""),
        ({"is_late": True, "taken_at": TAKEN}, "job_overdue", "2026-12-18 03:02 UTC"),
        ({"is_late": True}, "job_overdue", "missing"),
    ],
)
def test_missing_backup_is_reported(fields, code, evidence):
    (problem,) = backup_problems(HostBackups("n1", unit="etcd-backup", **fields))
    assert (problem.code, problem.member, evidence in problem.evidence) == (code, "n1", True)
    assert not list(backup_problems(HostBackups("n1", taken_at=TAKEN)))


def test_the_newest_backup_of_all_hosts_is_named():
    found = [HostBackups("n1", taken_at="2026-12-18T03:02:11Z", size=10), HostBackups("n2")]
    newer = HostBackups("n3", error="No room.", taken_at="2026-12-18T03:07:00Z", size=20_480_032)
    assert describe_newest_backup([*found, newer]) == "The newest backup is from 2026-12-18 03:07 UTC on n3, 20.5 MB."
    assert describe_newest_backup(found[1:]) == ""


def told_by_host(active=False, late=False, error=None, newest=None):
    return {"active": active, "late": late, "error": error, "newest": newest}


@pytest.mark.parametrize(
    ("told", "running", "understood"),
    [
        (None, True, []),
        (told_by_host(active=True, newest=NEWEST), True, [HostBackups("n1", taken_at=TAKEN, size=SIZE)]),
        (
            told_by_host(late=True, error="No room."),
            True,
            [HostBackups("n1", is_on=False, error="No room.", is_late=True)],
        ),
        # The timer stops with its member, which is reported separately.
        (told_by_host(), False, [HostBackups("n1")]),
    ],
)
def test_etcd_host_info_result_is_parsed(told, running, understood):
    assert list(backups_on({"host": {"name": "n1", "running": running}, "backups": told})) == understood


@pytest.mark.parametrize(
    ("number", "text"),
    [(0, "0 B"), (999, "999 B"), (1000, "1.0 kB"), (99_949, "99.9 kB"), (99_950, "100 kB"), (999_500, "1.0 MB")],
)
def test_sizes_have_four_characters_and_a_unit(number, text):
    assert size_text(number) == text


def test_each_failed_step_is_reported():
    status = {"rehearsal_error": "panic", "offsite_error": "denied", "damaged_members": ["n3"]}
    problems = backup_problems(backups_from_status("n1", {**told_by_host(), **status, "unit": "etcd-backup"}))
    assert [(problem.code, problem.member, problem.evidence) for problem in problems] == [
        ("rehearsal_failed", "n1", "panic"),
        ("offsite_failed", "n1", "denied"),
        ("data_damaged", "n3", ""),
    ]


def test_summary_names_the_latest_rehearsal():
    found = [
        HostBackups("n1", rehearsed_at=f"2026-12-{day}T03:00:00Z", rehearsed_path=f"/{day}.db") for day in (19, 18)
    ]
    when, which = backup_summary(found)
    assert ("2026-12-19 03:00" in when, "/19.db" in which) == (True, True)
    assert backup_summary([HostBackups("n1")]) == backup_summary([]) == []


def test_time_limits_grow_with_the_database():
    assert backup_seconds(8 << 30) - backup_seconds(0) == offsite_seconds(8 << 30, 0) - offsite_seconds(0, 0) == 8192
    assert offsite_seconds(8 << 30, 5) == 5


@pytest.mark.parametrize(
    ("given", "parsed"),
    [
        (None, []),
        ("", []),
        ('["cp", "a,b"]', ["cp", "a,b"]),
        (["/my bin/cp", " ", 1, 1], ["/my bin/cp", " ", "1", "1"]),
    ],
)
def test_offsite_command_is_an_argument_list(given, parsed):
    assert converters.command(given) == parsed


@pytest.mark.parametrize("given", ["cp a b", ["cp a b"], [""], ["./up"], [True], ["cp", {"path": None}], ["cp", "\0"]])
def test_ambiguous_offsite_command_is_rejected(given):
    with pytest.raises(converters.ConversionError):
        converters.command(given)
