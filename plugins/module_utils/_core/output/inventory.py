# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Maps cluster members to inventory hosts, with their names, addresses and groups.

The input has the format of `report.member_status_data`, so it can come from the inventory cache.
"""

from __future__ import annotations

import re
import typing as t
from dataclasses import dataclass

from ..state.peer_urls import InvalidPeerURLError, normalise_url

Data = t.Dict[str, t.Any]

NAME = "name"
PEER_URL = "peer_url"
CLIENT_URL = "client_url"
NONE = "none"

# ansible.constants.LOCALHOST and the implicit groups.
_RESERVED_NAMES = ("all", "ungrouped", "localhost", "127.0.0.1", "::1")
# Characters that could have a meaning in a host pattern, as in --limit.
_UNSAFE_NAME_CHARS = re.compile(r"[^\w.-]")
_UNSAFE_ADDRESS_CHARS = re.compile(r"[^\w.:-]")

_GROUP_FILTERS: dict[str, t.Callable[[Data], bool]] = {
    "": lambda _member: True,
    "_leader": lambda member: member["role"] == "leader",
    "_learners": lambda member: member["role"] == "learner",
    "_unhealthy": lambda member: not member["healthy"],
}


@dataclass(frozen=True)
class Naming:
    """The naming options of the inventory plugin.

    hostname_from: NAME, PEER_URL or CLIENT_URL.
    ansible_host_from: PEER_URL, CLIENT_URL or NONE.
    group: the group of all members, and the prefix of the other groups.
    """

    hostname_from: str = NAME
    ansible_host_from: str = PEER_URL
    group: str = "etcd"

    @property
    def groups(self) -> tuple[str, ...]:
        """All group names, including empty groups."""
        return tuple(self.group + suffix for suffix in _GROUP_FILTERS)


@dataclass(frozen=True)
class InventoryHost:
    name: str
    groups: tuple[str, ...]
    variables: Data


def hosts_of(cluster: Data, naming: Naming) -> tuple[InventoryHost, ...]:
    """Returns one uniquely named inventory host per member, in member order."""
    names = _host_names(cluster["members"], naming)
    cluster_variables = {
        "etcd_cluster_id": cluster["cluster_id"],
        "etcd_has_quorum": cluster["has_quorum"],
        "etcd_quorum": cluster["quorum"],
    }
    hosts = []
    for member in cluster["members"]:
        groups = tuple(naming.group + suffix for suffix, includes in _GROUP_FILTERS.items() if includes(member))
        variables = {f"etcd_{key}": value for key, value in member.items()}
        variables.update(cluster_variables)
        variables.update(_ansible_host(member, naming))
        hosts.append(InventoryHost(names[member["id"]], groups, variables))
    return tuple(hosts)


def _host_names(members: list[Data], naming: Naming) -> dict[str, str]:
    """Maps member IDs to unique host names.

    Every duplicate or reserved name gets the member ID as a suffix. Started members take precedence over unstarted
    ones.
    """
    taken = {*_RESERVED_NAMES, *naming.groups}
    names: dict[str, str] = {}
    for started in (True, False):
        labels = {member["id"]: _preferred_name(member, naming) for member in members if member["started"] is started}
        all_labels = list(labels.values())
        unique = {
            member_id: label
            for member_id, label in labels.items()
            if all_labels.count(label) == 1 and label not in taken
        }
        names.update(unique)
        taken.update(unique.values())
        for member_id, label in sorted(labels.items()):
            if member_id not in unique:
                names[member_id] = _unique_name(label, member_id, taken)
                taken.add(names[member_id])
    return names


def _unique_name(label: str, member_id: str, taken: set[str]) -> str:
    """Returns the label with the member ID as a suffix, which is repeated until the name is not taken."""
    while label in taken or not label.endswith(member_id):
        label = f"{label}-{member_id}"
    return label


def _preferred_name(member: Data, naming: Naming) -> str:
    """Returns the preferred host name: the member's name or address, or its ID if it has neither."""
    if naming.hostname_from == NAME and member["name"]:
        return _UNSAFE_NAME_CHARS.sub("_", member["name"])
    return _UNSAFE_ADDRESS_CHARS.sub("_", _member_address(member, naming.hostname_from)) or member["id"]


def _ansible_host(member: Data, naming: Naming) -> Data:
    """Returns the `ansible_host` variable as a dict; empty if it is turned off, or the member has no address."""
    if naming.ansible_host_from == NONE:
        return {}
    address = _member_address(member, naming.ansible_host_from)
    if not address:
        return {}
    return {"ansible_host": address}


def _member_address(member: Data, source: str) -> str:
    """Returns the host in the member's first usable URL, preferring the URL type `source`; empty if there is none."""
    if source == CLIENT_URL:
        urls = [*member["client_urls"], *member["peer_urls"]]
    else:
        urls = [*member["peer_urls"], *member["client_urls"]]
    for url in urls:
        host = _host_in(url)
        if host:
            return host
    return ""


def _host_in(url: str) -> str:
    """Returns the host part of a URL; empty for an invalid URL or a wildcard address."""
    try:
        address = normalise_url(url)
    except InvalidPeerURLError:
        return ""
    host_and_port = address.split("://", 1)[1]
    host = host_and_port.rpartition(":")[0]
    # In a URL, an IPv6 address has brackets, and the % before its zone is escaped.
    return host.strip("[]").replace("%25", "%")
