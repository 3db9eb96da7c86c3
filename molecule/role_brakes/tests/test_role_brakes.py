# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The refused runs left the cluster and its data intact."""

from __future__ import annotations

from etcd_testbed.verification.starts import starts
from etcd_testbed.verification.writes import test_no_acknowledged_write_is_lost

__all__ = ["test_no_acknowledged_write_is_lost"]


def test_member_restarts_only_after_remount(node):
    """One start at bootstrap, and one after the disk is mounted again."""
    assert starts(node) == 2
