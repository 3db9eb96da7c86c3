# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.checks import wal_interval
from ansible_collections.quorum.etcd.plugins.module_utils._core.options.relations import RELATIONS


def test_interval_is_off_or_from_ten_seconds_to_a_day():
    assert [seconds for seconds in (-1, 0, 9, 10, 86400, 86401) if not wal_interval(seconds)] == [0, 10, 86400]


@pytest.mark.parametrize(("interval", "schedule", "is_refused"), [(0, "", False), (60, "daily", False), (60, "", True)])
def test_interval_needs_a_schedule(interval, schedule, is_refused):
    (relation,) = (relation for relation in RELATIONS if "etcd_cluster_backup_wal_interval" in relation.variables)

    assert bool(relation.check(interval, schedule)) is is_refused
