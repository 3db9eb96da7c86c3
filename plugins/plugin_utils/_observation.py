# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parts of the input of the cluster diagnosis that need the controller: for the role's reports and the filters."""

from __future__ import annotations

import typing as t

from ansible.errors import AnsibleFilterError

from ..module_utils._core.backup.backups import HostBackups, backups_on, newest_of_cluster
from ..module_utils._core.diagnosis.observation import Observation, Result
from ..module_utils._core.state.finding import OTHER, Finding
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


def from_result(cluster: Result, backup_dir: str, messages: t.Iterable[str], **fields: t.Any) -> Observation:
    """Returns the observation for a result of etcd_cluster_info. Each message becomes a finding."""
    others = [Finding(OTHER, message) for message in messages]
    return Observation(cluster, backups=all_backups((), backup_dir), others=others, **fields)


def reject_arguments(name: str, positional: t.Sequence[t.Any], unknown: t.Collection[str], removed: list[str]) -> None:
    """Raises AnsibleFilterError if the filter `name` has received positional arguments or unknown options.

    The first position was that of a `removed` option, so no positional argument can keep its meaning.
    """
    if positional or set(unknown) & set(removed):
        raise AnsibleFilterError(
            f"{name} no longer takes {' or '.join(removed)}, and takes its other options only by name. "
            "For a report that includes the hosts, run quorum.etcd.status or quorum.etcd.check."
        )
    if unknown:
        raise AnsibleFilterError(f"{name} has no option {', '.join(unknown)}.")
