# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The killed runs were resumed, and no write was lost."""

from __future__ import annotations

from etcd_testbed.verification.writes import (
    test_no_acknowledged_write_is_lost,
    test_write_gaps_are_reported,
)

__all__ = ["test_no_acknowledged_write_is_lost", "test_write_gaps_are_reported"]


def test_interrupted_bootstrap_creates_one_cluster(nodes):
    assert len({node.status()["header"]["cluster_id"] for node in nodes}) == 1


def test_first_start_file_is_deleted(host):
    assert not host.file("/etc/etcd/first_start.env").exists
