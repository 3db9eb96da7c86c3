# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which leases a restore revokes."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup import leases

GROUPS = [{"ttl": 30, "key_count": 1}, {"ttl": 200, "key_count": 4}, {"ttl": 9_000_000_000, "key_count": 10}]


@pytest.mark.parametrize(
    ("taken_at", "is_stale", "current_at", "written_at"),
    [
        ("1970-01-01T00:01:00Z", False, 60, None),
        ("1970-01-01T00:01:00Z", None, 60, None),
        pytest.param("1970-01-01T00:01:00Z", True, None, 60, id="new copy of a stale backup"),
        ("1970-01-01T00:02:00Z", True, None, 90),
        (None, None, None, 90),
        ("Monday", False, None, 90),
    ],
)
def test_only_a_confirmed_record_proves_the_time_of_a_snapshot(taken_at, is_stale, current_at, written_at):
    assert leases.snapshot_times(taken_at, is_stale, 90) == {"current_at": current_at, "written_at": written_at}


@pytest.mark.parametrize(
    ("current_at", "written_at", "size", "expected"),
    [
        pytest.param(9000, None, 0, 120, id="just taken"),
        pytest.param(1800, None, 0, 7320, id="two hours old"),
        pytest.param(12600, None, 0, 3720, id="an hour in the future"),
        pytest.param(9060, None, 0, 180, id="a minute in the future"),
        pytest.param(95400, None, 0, 3720, id="a day in the future"),
        pytest.param(9000, None, 1 << 30, 223, id="large"),
        pytest.param(None, 8900, 0, 3720, id="new file"),
        pytest.param(None, 1800, 0, 7320, id="old file"),
        pytest.param(None, 0, 0, 9120, id="file from the epoch"),
        pytest.param(None, 10**9, 0, 3720, id="file from the future"),
        pytest.param(8700, 8900, 0, 420, id="recent proof"),
        pytest.param(8700, 1800, 0, 420, id="recent proof for an idle member"),
        pytest.param(1800, 8900, 0, 3720, id="written long after the proof"),
        pytest.param(None, None, 0, 3720, id="unknown"),
    ],
)
def test_lease_must_outlast_the_age_and_the_restore(current_at, written_at, size, expected):
    assert leases.min_lease_ttl({"current_at": current_at, "written_at": written_at}, 9000, size) == expected


@pytest.mark.parametrize(
    ("min_ttl", "expected"),
    [
        (200, "1 key. It revokes the leases with a TTL below 200 s, which may have expired."),
        (201, "5 keys. It revokes the leases with a TTL below 201 s, which may have expired."),
    ],
)
def test_plan_counts_the_keys_that_are_deleted(min_ttl, expected):
    assert leases.plan_text(GROUPS, min_ttl).split() == f"The new cluster deletes {expected}".split()


def test_plan_has_no_note_if_no_key_is_deleted():
    assert leases.plan_text(GROUPS, 30) == ""
