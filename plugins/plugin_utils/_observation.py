# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The conversion of the module results that a filter receives to the input of the cluster diagnosis."""

from __future__ import annotations

import typing as t

from ..module_utils._core.backup.backups import HostBackups, backups_on, newest_of_cluster
from ..module_utils._core.diagnosis.observation import Observation, Result
from ..module_utils._core.state.finding import Finding
from ..module_utils._core.state.peer_urls import addresses
from ..module_utils._operations.backup.catalog import build_listing
from ..module_utils._operations.host.job_status import controller_backups


def all_backups(hosts: t.Sequence[Result], backup_dir: str) -> list[HostBackups]:
    """Returns the state of the backups on each inspected host, and in `backup_dir` on the controller."""
    inspected = [host["host"] for host in hosts if "host" in host]
    newest = newest_of_cluster(build_listing(backup_dir)["backups"], inspected)
    owner = addresses([url for host in inspected for url in host.get("peer_urls", ())])
    backups: list[HostBackups] = []
    for host in hosts:
        backups += backups_on(host)
    return [*backups, *controller_backups(backup_dir, newest, owner)]


def from_results(
    cluster: Result, hosts: t.Sequence[Result], backup_dir: str, messages: t.Iterable[str], **fields: t.Any
) -> Observation:
    """Returns the observation for results of etcd_cluster_info and etcd_host_info. Each message becomes a finding."""
    others = [Finding("other", message) for message in messages]
    return Observation(cluster, hosts, backups=all_backups(hosts, backup_dir), others=others, **fields)
