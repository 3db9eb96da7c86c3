# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Detects that a cluster has recovered, using etcd and a writer and not the collection."""

from __future__ import annotations

from etcd_testbed.gateway import GatewayError
from etcd_testbed.remote import RemoteCluster
from etcd_testbed.writer import Writer


class HealthCheck:
    """A cluster is healthy if all voting members respond and a write was acknowledged since the last check."""

    def __init__(self, cluster: RemoteCluster, writer: Writer, voters: int) -> None:
        self._cluster = cluster
        self._writer = writer
        self._voters = voters
        self._acknowledged = writer.acknowledged

    def is_healthy(self) -> bool:
        before, self._acknowledged = self._acknowledged, self._writer.acknowledged
        if self._acknowledged == before:
            return False
        try:
            return len(self._cluster.live) == self._voters
        except (OSError, GatewayError):
            return False
