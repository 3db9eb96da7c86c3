# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a broken cluster is healthy again, from what etcd and a writer say and nothing that the collection says."""

from __future__ import annotations

from etcd_testbed.gateway import GatewayError
from etcd_testbed.remote import RemoteCluster
from etcd_testbed.writer import Writer


class Watch:
    """Healthy is a cluster in which so many voters answer, and that has acknowledged a write since the last look."""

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
