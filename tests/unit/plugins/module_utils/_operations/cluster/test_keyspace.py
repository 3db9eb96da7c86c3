# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Comparison of keyspace hashes."""

from __future__ import annotations

from itertools import permutations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client.endpoint import KeyspaceHash
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.keyspace import KeyspaceComparison


@pytest.mark.parametrize(
    ("hashes", "is_consistent"),
    [
        ([(5, 70), (5, 70), (5, 70)], True),
        ([(5, 70), (5, 70), (9, 31)], True),
        ([(5, 70), (5, 71), (9, 31)], False),
        ([(5, 70), (6, 70), (9, 31)], None),
        ([(5, 70)], None),
        ([], None),
    ],
    ids=str,
)
def test_hashes_are_compared_per_revision_range_in_any_order(hashes, is_consistent):
    for order in permutations(hashes):
        responses = tuple(KeyspaceHash(7, value, 100, compacted) for compacted, value in order)
        assert KeyspaceComparison(100, responses, {}).is_consistent is is_consistent
