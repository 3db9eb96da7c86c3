# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which clusters and revisions are examined before a compaction, and the plan after one that was held back."""

from dataclasses import replace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.health import compaction
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.alarms import DisarmOptions, plan_disarming
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import MODULE, wording
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.steps import COMPACT, DEFRAGMENT

from ..clusters import cluster, voters

THREE = cluster(*voters(3))
FULL = replace(
    THREE, statuses=tuple(replace(one, db_size=95, db_size_in_use=95, db_size_quota=100) for one in THREE.statuses)
)
MIB = 1 << 20


@pytest.mark.parametrize(
    ("versions", "expected"),
    [
        (["3.5.15", "3.5.15", "3.4.33"], False),
        (["3.5.15", "3.5.15", "3.5.16"], True),
        (["3.5.15", "3.5.15", "custom"], True),
        (["3.5.15", "3.5.15"], True),
        (["3.9.0", "3.9.0", "3.9.0"], True),
    ],
)
def test_only_versions_from_before_the_bug_are_trusted(versions, expected):
    statuses = tuple(replace(one, version=version) for one, version in zip(THREE.statuses, versions, strict=False))
    assert compaction.may_lose_keys(replace(THREE, statuses=statuses)) == expected


@pytest.mark.parametrize(("newest", "expected"), [(1, [1]), (2, [2]), (3, [3, 2]), (20, [20, 19, 18, 16, 12, 4])])
def test_candidates_are_ever_further_apart(newest, expected):
    assert list(compaction.candidate_revisions(newest)) == expected


@pytest.mark.parametrize(("keys", "size", "expected"), [(0, 0, 1), (1000, 1000 * MIB, 17), (10**6, 100 * MIB, 20_000)])
def test_pages_of_large_values_have_fewer_keys(keys, size, expected):
    assert compaction.keys_per_page(keys, size) == expected


def test_after_a_held_back_compaction_a_defragmentation_is_tried_and_the_cause_is_named():
    options = DisarmOptions(compact=True)
    steps = plan_disarming(FULL, options, done=[compaction.HELD_BACK]).steps
    assert steps[0].action == DEFRAGMENT
    assert COMPACT not in [step.action for step in steps]

    refusal = plan_disarming(FULL, options, done=[compaction.HELD_BACK, steps[0]])
    assert refusal.code == "space_not_freed"
    assert compaction.HELD_BACK_CAUSE in refusal.message
    assert compaction.HELD_BACK_STEP in wording(refusal.next_step, MODULE)
