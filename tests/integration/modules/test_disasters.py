# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A short run of `make disasters`."""

from __future__ import annotations

from tests.robustness.disasters.plan import generate
from tests.robustness.disasters.search import play
from tests.robustness.disasters.trial import FOLLOWED


def test_every_entry_point_keeps_the_writes_that_a_stale_survivor_lacks():
    seed = 1609
    assert generate(seed).faults == ("damaged file", "stale member")

    counts, report = play(seed)

    assert not report, report
    assert counts["recover", FOLLOWED] == 1


def test_no_entry_point_is_refused_without_a_fault():
    seed = 52
    assert generate(seed).faults == ()

    counts, report = play(seed)

    assert not report, report
    assert counts
