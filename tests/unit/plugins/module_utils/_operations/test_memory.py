# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The memory of a replay and of a key restore does not grow with the number of keys."""

import pytest

from tests.support.large_databases import measure

pytestmark = pytest.mark.slow


def test_a_replay_that_creates_and_deletes_512_000_keys():
    tenth, whole = measure("replay", 51_200), measure("replay", 512_000)

    assert whole["result"] == {"is_verified": True, "key_count": 0}
    # At this rate, ten times as many keys still fit.
    assert whole["mebibytes"] + 10 * (whole["mebibytes"] - tenth["mebibytes"]) < 100


def test_the_deletions_are_listed_beside_500_000_leases():
    measured = measure("leases", 500_000)

    assert measured["result"] == {"leases": [{"ttl": 60, "key_count": 499_900}], "deleted": [100]}
    assert measured["mebibytes"] < 100


def test_the_selected_keys_are_not_held_in_memory():
    few, many = measure("keys", 20_000), measure("keys", 120_000)

    assert many["result"] == {"unmatched": [], "lost": 0}
    assert many["mebibytes"] - few["mebibytes"] < 10
