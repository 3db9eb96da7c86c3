# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Cluster B follows cluster A, while both lose members."""

from __future__ import annotations

import pytest

from tests.robustness.mirror.side_by_side import PieceMissing, Side, clusters_of, run_side_by_side


def test_both_have_the_same_in_the_end():
    source, target = clusters_of([Side("A"), Side("B", "3.5")])
    told: list[str] = []
    with source, target:
        result = run_side_by_side(source, target, seed=7, tell=told.append)
    assert result.is_good, f"{result}"
    assert result.copied + result.followed > 0
    assert not set(result.source.members) & {"etcd1", "etcd2", "etcd3"}
    assert len(result.target.members) == 2


def test_each_side_says_what_it_lacks():
    with pytest.raises(PieceMissing) as missing:
        clusters_of([Side("A", "3.9"), Side("B", "3.8")])
    first, second = str(missing.value).splitlines()
    assert first.startswith("cluster A: ")
    assert second.startswith("cluster B: ")
