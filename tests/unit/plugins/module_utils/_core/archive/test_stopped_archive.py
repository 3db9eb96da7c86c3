# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When a drill fails although its data is recent. It runs at the time 10000, and `max_age` is 1000."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.archive.drill import check_archive

from tests.unit.plugins.module_utils._core.archive.test_choice import series
from tests.unit.plugins.module_utils._core.archive.test_histories import backup

TIMER, CONTROLLER = "h00000001", "c12345678"
OLD = series(100, 5, (6, 9, 150))
RECENT = series(9000, 20, (21, 25, 9900))
UNARCHIVED = backup(9500, 20, TIMER, is_unarchived=True)

# Whether the drill fails with `max_age`, and without it.
CASES = {
    "recent increments": ([OLD, RECENT], (False, False)),
    "only backups of the controller": ([backup(9500, 20, CONTROLLER)], (False, False)),
    "archive was turned off": ([OLD, backup(9500, 20, TIMER)], (False, False)),
    "idle cluster": ([OLD, backup(9500, 9, CONTROLLER)], (False, False)),
    "backup after the archive has stopped": ([OLD, UNARCHIVED], (True, True)),
    "another host's archive goes on": ([UNARCHIVED, RECENT], (False, False)),
    "archive has resumed": ([RECENT._replace(file_name=UNARCHIVED.file_name)], (False, False)),
    "only the controller has the later writes": ([OLD, backup(9500, 20, CONTROLLER)], (True, False)),
    "recent backups without quorum": ([OLD, backup(9500, 9, TIMER, is_stale=True)], (True, False)),
}


@pytest.mark.parametrize(("found", "expected"), CASES.values(), ids=CASES)
def test_drill_fails_if_later_writes_may_not_have_left_the_hosts(found, expected):
    refusals = [check_archive(found, max_age, 10_000) for max_age in (1000, None)]

    assert [refusal and refusal.code for refusal in refusals] == [
        "data_too_old" if fails else None for fails in expected
    ]
