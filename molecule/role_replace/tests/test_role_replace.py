# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The cluster moved to other hosts, and no write was lost."""

from __future__ import annotations

from etcd_testbed.verification.writes import (
    test_no_acknowledged_write_is_lost,
    test_write_gaps_are_reported,
)

__all__ = ["test_no_acknowledged_write_is_lost", "test_write_gaps_are_reported"]


def test_removed_members_exit(inventory_nodes):
    former = inventory_nodes("ansible://second")
    assert sorted(node.name for node in former) == ["etcd1", "etcd2", "etcd4"]
    assert [node.name for node in former if not node.ends()] == []
