# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every write acknowledged before the snapshot is restored, and clients can detect the rollback."""

from __future__ import annotations


def test_acknowledged_writes_are_restored(node, writer):
    assert 0 < writer["acknowledged"] == len(node.data("writer-"))


def test_revision_is_bumped_to_invalidate_watches(node):
    assert node.status()["header"]["revision"] > 1_000_000_000


def test_only_the_previous_data_directory_is_kept(host):
    found = host.run("ls /var/lib/etcd/data").stdout.split()
    assert [name.partition("-")[0] for name in found] == ["member", "member"]
    assert not host.file("/etc/etcd/unfinished").exists
