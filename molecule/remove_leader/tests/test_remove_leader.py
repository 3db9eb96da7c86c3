# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The leader transferred leadership and was removed without a failed write."""

from __future__ import annotations

from collections.abc import Callable

from etcd_testbed.verification.node import Node
from etcd_testbed.verification.platforms import test_it_ran_on_every_platform_of_the_cluster
from etcd_testbed.verification.writes import (
    test_no_write_failed,
    test_write_gaps_are_reported,
)

__all__ = [
    "test_it_ran_on_every_platform_of_the_cluster",
    "test_no_write_failed",
    "test_write_gaps_are_reported",
]


def test_removed_member_exits(inventory_nodes: Callable[..., list[Node]]) -> None:
    (former,) = inventory_nodes("ansible://former")
    assert former.ends()
