# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Computes the initial cluster settings of a joining member from the live member list.

etcd compares the initial cluster with the member list by count and URL sets, and requires distinct names
(server/etcdserver/api/membership/cluster.go ValidateClusterAndAssignIDs). It must list exactly the current members.
"""

from __future__ import annotations

import re

from ..state.model import Cluster, Member, hex_id

EXISTING = "existing"

# client/pkg/types/urlsmap.go NewURLsMap splits the initial cluster at commas and equals signs.
_SEPARATORS = re.compile(r"[,=\s]")


def is_valid_member_name(name: str) -> bool:
    """Returns whether etcd can parse this name in ETCD_INITIAL_CLUSTER."""
    return not _SEPARATORS.search(name)


def initial_cluster_names(cluster: Cluster, joiner: Member | None = None, joiner_name: str = "") -> dict[int, str]:
    """Returns a unique name for each member ID. The joining member's name takes precedence.

    A missing, duplicate or unparsable name is replaced with one based on the ID; etcd does not compare these names.
    """
    names: dict[int, str] = {}
    if joiner is not None:
        names[joiner.member_id] = joiner.name or joiner_name or _name_from_id(joiner, names)
    peers = [member for member in cluster.members if member.member_id not in names]
    peers.sort(key=lambda member: member.member_id)
    for member in peers:
        if member.name and member.name not in names.values() and is_valid_member_name(member.name):
            names[member.member_id] = member.name
    for member in peers:
        names.setdefault(member.member_id, _name_from_id(member, names))
    return names


def initial_cluster(cluster: Cluster, names: dict[int, str]) -> str:
    """Returns the value of ETCD_INITIAL_CLUSTER: `name=url` for each peer URL of each member, sorted by name."""
    entries = []
    for member in cluster.members:
        for url in member.peer_urls:
            entries.append((names[member.member_id], url))
    return ",".join(f"{name}={url}" for name, url in sorted(entries))


def environment(cluster: Cluster, joiner: Member, joiner_name: str = "") -> dict[str, str]:
    """Returns the ETCD_* variables for the joining member's first start, excluding its listen and client URLs."""
    names = initial_cluster_names(cluster, joiner, joiner_name)
    return {
        "ETCD_NAME": names[joiner.member_id],
        "ETCD_INITIAL_ADVERTISE_PEER_URLS": ",".join(joiner.peer_urls),
        "ETCD_INITIAL_CLUSTER": initial_cluster(cluster, names),
        "ETCD_INITIAL_CLUSTER_STATE": EXISTING,
    }


def needs_start(cluster: Cluster, joiner: Member, is_data_in_use: bool) -> bool:
    """Returns whether etcd must be started. A member that is still loading its data runs, but does not respond."""
    return not is_data_in_use and not cluster.is_running(joiner.member_id)


def _name_from_id(member: Member, names: dict[int, str]) -> str:
    """Returns a name that is based on the member's ID and is not among `names`."""
    name = f"member-{hex_id(member.member_id)}"
    while name in names.values():
        name += "x"
    return name
