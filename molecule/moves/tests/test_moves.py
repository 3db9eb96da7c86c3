# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The final cluster has two members, and tasks/verify.yml ran after every change."""

from __future__ import annotations

from collections.abc import Callable

from etcd_testbed.verification.node import Node
from etcd_testbed.verification.platforms import test_it_ran_on_every_platform_of_the_cluster

__all__ = ["test_it_ran_on_every_platform_of_the_cluster"]


def test_etcd_is_stopped_on_removed_members(inventory_nodes: Callable[..., list[Node]]) -> None:
    assert [former.is_running for former in inventory_nodes("ansible://former")] == [False, False]


def test_every_move_was_verified(inventory_nodes: Callable[..., list[Node]]) -> None:
    (first,) = inventory_nodes("ansible://etcd1")
    assert len(first.host.file("/root/moves-verified").content_string.splitlines()) == 14
