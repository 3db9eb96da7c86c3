# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Only a majority of the voters shows which copies of the data are wrong."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.health.sides import wrong_copies


@pytest.mark.parametrize(
    ("sides", "voters", "wrong"),
    [
        (["a", "b"], "ab", ""),
        (["ab", "c"], "abc", "c"),
        (["abc", "d"], "abcd", "d"),
        (["ab", "cd"], "abcd", ""),
        (["ab", "c", "d"], "abcd", ""),
        (["abx", "c", "d"], "abcd", ""),
    ],
    ids=str,
)
def test_half_of_the_voters_decide_nothing(sides, voters, wrong):
    """Each letter is an independent copy, and x is a learner."""
    assert wrong_copies(sides, voters, independent="abcdx") == list(wrong)
