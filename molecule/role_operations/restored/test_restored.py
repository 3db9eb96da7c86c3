# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every write acknowledged before the snapshot is restored, and clients can detect the rollback."""

from __future__ import annotations


def test_acknowledged_writes_are_restored(node, writer):
    # A write that timed out may also have been applied.
    assert 0 < writer["acknowledged"] <= len(node.data("writer-")) <= writer["acknowledged"] + writer["failed"]


def test_revision_is_bumped_to_invalidate_watches(node):
    assert node.status()["header"]["revision"] > 1_000_000_000


def test_nothing_of_the_killed_runs_remains(node):
    assert node.host.file(node.variables.get("etcd_cluster_data_dir", "/var/lib/etcd/data")).listdir() == ["member"]
    assert not node.host.file("/etc/etcd/unfinished").exists
