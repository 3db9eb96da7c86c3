# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The time until which the target of a restore was the cluster's latest state."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.target import target_time
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.timeline import Timeline
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.times import utc_text

from tests.unit.plugins.module_utils._core.archive.test_description import header

HEADERS = [header(6, 7, 110, not_before=100), header(8, 9, 210, not_before=200), header(10, 12, 310, not_before=300)]


@pytest.mark.parametrize(
    ("until", "expected"), [("end", 300), ("7", 200), ("6", 100), ("4", 0), (utc_text(150), 200), (utc_text(60), 100)]
)
def test_target_was_current_until_the_increment_with_the_next_entry_began(until, expected):
    timeline = Timeline(5, target_time(until))
    for increment in HEADERS:
        timeline.add(increment)

    assert timeline.current_at(HEADERS, until) == expected
