# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The seeded sample of layouts, playbooks and etcd versions."""

import itertools
from random import Random

from hypothesis import given
from hypothesis import strategies as st

from tests.support.sampling import covering_sample

PRODUCT = set(itertools.product(range(5), "abcdefg"))


@given(st.sets(st.sampled_from(sorted(PRODUCT))), st.integers())
def test_every_case_and_variant_appears(cells, seed):
    sample = covering_sample(cells, Random(seed))
    assert sample <= cells
    assert [set(side) for side in zip(*sample)] == [set(side) for side in zip(*cells)]


def test_seeds_select_the_smallest_samples_and_reach_every_cell():
    samples = [covering_sample(PRODUCT, Random(seed)) for seed in range(40)]
    assert {len(one) for one in samples} == {7}
    assert set().union(*samples) == PRODUCT
    assert samples[0] == covering_sample(PRODUCT, Random(0))
