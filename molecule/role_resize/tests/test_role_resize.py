# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The cluster grew to five members and shrank to one, and no write was lost."""

from __future__ import annotations

from etcd_testbed.verification.writes import (
    test_no_acknowledged_write_is_lost,
    test_write_gaps_are_reported,
)

__all__ = ["test_no_acknowledged_write_is_lost", "test_write_gaps_are_reported"]


def test_removed_members_exit_and_stay_stopped(inventory_nodes):
    former = [node for node in inventory_nodes("ansible://five") if node.name != "etcd4"]
    assert len(former) == 4
    for node in former:
        assert node.ends()
        assert node.host.check_output("systemctl show --property=ActiveState --value etcd") == "inactive"
