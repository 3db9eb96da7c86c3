# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The sample of a test's variants."""

import pytest

from tests.support.sampling import FULL, SEED
from tests.support.variants import sample


@pytest.mark.parametrize(("count", "seeds"), [(1, 5), (2, 3), (9, 1)])
def test_consecutive_seeds_reach_every_variant(monkeypatch, count, seeds):
    monkeypatch.delenv(FULL, raising=False)
    seen = set()
    for seed in range(7, 7 + seeds):
        monkeypatch.setenv(SEED, str(seed))
        drawn = sample("abcde", count)
        assert len(set(drawn)) == len(drawn) == min(count, 5)
        seen.update(drawn)
    assert seen == set("abcde")


def test_the_full_run_has_every_variant(monkeypatch):
    monkeypatch.setenv(FULL, "1")
    assert sorted(sample("abcde")) == list("abcde")
