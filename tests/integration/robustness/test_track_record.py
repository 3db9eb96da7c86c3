# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Etcd's known bugs are found again on the newest release that has them, and not on the next one, which is mended.

Races, and what needs other releases than the tests have, are found by `make track-record`.
"""

from __future__ import annotations

import pytest

from etcd_testbed import releases
from tests.robustness.track_record import Bug, Cell, bugs
from tests.support.timing import print_measurement

IN_A_MOMENT = {
    "forced-loses-a-write",
    "shrink-to-one",
    "defragmented-and-killed",
}
"""Here etcd has to be killed right after it has acknowledged a write, before anything else gets into its log.
That is a race, so the result on an affected release is only reported.
"""
CHOSEN = [pytest.param(bug, id=bug.name) for bug in bugs().values() if bug.is_replayed_by_ci]


@pytest.mark.parametrize("bug", CHOSEN)
def test_a_known_bug_is_found_where_it_is_and_nowhere_else(bug: Bug, capsys):
    here = [release for release in releases.available() if bug.concerns(release)]
    last = max(number for number, release in enumerate(here) if bug.is_in(release))
    for release in here[last : last + 2]:
        cell = Cell(bug, release, [bug.replay(release)])
        if bug.name in IN_A_MOMENT and bug.is_in(release):
            print_measurement(capsys, f"{bug.name} on etcd {release}: {'found' if cell.hits else 'not found'}")
            assert cell.others == []
        else:
            assert cell.is_as_recorded, [str(report.violation) for report in cell.reports]
