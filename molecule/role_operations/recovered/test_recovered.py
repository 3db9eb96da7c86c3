# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The recovered cluster has every acknowledged write, and a member of the old cluster cannot affect it."""

from __future__ import annotations

from etcd_testbed.verification.writes import test_no_acknowledged_write_is_lost

__all__ = ["test_no_acknowledged_write_is_lost"]


def test_old_member_cannot_rejoin(inventory_nodes):
    (lost,) = inventory_nodes("ansible://etcd2")
    assert lost.is_running
    assert lost.fails("endpoint", "health", "--command-timeout=2s")


def test_the_old_data_are_kept(inventory_nodes):
    (survivor,) = inventory_nodes("ansible://etcd3")
    assert survivor.host.run("ls -d /srv/etcd/member-before-restore-*").succeeded
