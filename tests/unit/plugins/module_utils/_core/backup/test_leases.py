# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which leases a restore revokes."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup import leases
from ansible_collections.quorum.etcd.plugins.module_utils._core.backup.leases import ABOVE_EVERY_TTL

GROUPS = [{"ttl": 30, "key_count": 1}, {"ttl": 200, "key_count": 4}, {"ttl": 9_000_000_000, "key_count": 10}]


@pytest.mark.parametrize(
    ("taken_at", "is_stale", "expected"),
    [
        ("1970-01-01T00:01:00Z", False, 60),
        ("1970-01-01T00:01:00Z", None, 60),
        ("1970-01-01T00:01:00Z", True, 0),
        (None, None, 0),
        ("Monday", False, 0),
    ],
)
def test_snapshot_has_a_time_only_if_its_data_was_current_then(taken_at, is_stale, expected):
    assert leases.snapshot_time(taken_at, is_stale) == expected


@pytest.mark.parametrize(
    ("current_at", "size", "expected"),
    [
        pytest.param(5000, 0, 120, id="just taken"),
        pytest.param(1400, 0, 3720, id="an hour old"),
        pytest.param(8600, 0, 3720, id="an hour in the future"),
        pytest.param(5000, 1 << 30, 223, id="large"),
        pytest.param(0, 0, ABOVE_EVERY_TTL, id="unknown"),
    ],
)
def test_lease_must_outlast_the_age_and_the_restore(current_at, size, expected):
    assert leases.min_lease_ttl(current_at, 5000, size) == expected


@pytest.mark.parametrize(
    ("min_ttl", "expected"),
    [
        (200, "1 key. It revokes the leases with a TTL below 200 s, which may have expired."),
        (201, "5 keys. It revokes the leases with a TTL below 201 s, which may have expired."),
        (ABOVE_EVERY_TTL, "15 keys. It revokes all leases, because the age of the data is unknown."),
    ],
)
def test_plan_counts_the_keys_that_are_deleted(min_ttl, expected):
    assert leases.plan_text(GROUPS, min_ttl).split() == f"The new cluster deletes {expected}".split()


def test_plan_has_no_note_if_no_key_is_deleted():
    assert leases.plan_text(GROUPS, 30) == ""


@pytest.mark.parametrize("min_ttl", [720, ABOVE_EVERY_TTL])
def test_refusal_of_undecided_leases_names_the_limit(min_ttl):
    refusal = leases.undecided_leases(2, min_ttl)
    assert (refusal.code, f"min_lease_ttl: {min_ttl}," in refusal.next_step) == ("leases_may_be_expired", True)
