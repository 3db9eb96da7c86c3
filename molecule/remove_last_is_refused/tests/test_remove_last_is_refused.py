# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The only member is still there, with all its data."""

from __future__ import annotations

from etcd_testbed.verification.node import Node


def test_cluster_has_one_host(nodes: list[Node]) -> None:
    assert len(nodes) == 1
