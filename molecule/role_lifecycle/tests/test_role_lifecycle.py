# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The restored cluster has every write that was acknowledged before the backup."""

from __future__ import annotations

from etcd_testbed.verification.writes import test_no_acknowledged_write_is_lost

__all__ = ["test_no_acknowledged_write_is_lost"]


def test_the_restored_member_has_the_acknowledged_writes(node, writer):
    # A write that timed out may also have been applied.
    assert 0 < writer["acknowledged"] <= len(node.data("writer-")) <= writer["acknowledged"] + writer["failed"]


def test_the_restore_increased_the_revision(node):
    assert node.status()["header"]["revision"] > 1_000_000_000
