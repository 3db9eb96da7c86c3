# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refuses several processes that use one member ID, whether endpoints or hosts show them."""

from __future__ import annotations

import typing as t

from ..state.model import Cluster, Duplicate, hex_id
from . import refusal as codes
from . import terms
from .advice import Advice, advise
from .refusal import Refusal

# etcd derives this ID from its default peer URL and cluster token.
_DEFAULT_MEMBER_ID = 0x8E9E05C52164694D

_ONE_CLUSTER = "Each is a separate cluster with its own data. " + Advice(
    "Stop etcd and delete its data directory on all hosts but the one whose data you keep, then add the others one at "
    "a time.",
    advise(
        "To keep the data of one, run {} with only that host in the group. Stop etcd and delete its data directory on "
        "all of them. Then start them with the same initial-cluster, or run {}, and load the backup with {}.",
        terms.playbook("backup"),
        terms.playbook("deploy"),
        terms.playbook("restore"),
    ),
)
_STOP_COPY = "Stop etcd on the copy, and delete its data directory. If the original has crashed, " + Advice(
    "remove the member, and add it again with an empty data directory.",
    advise("rebuild it ({}).", terms.rebuild(terms.NAME)),
)


def check_endpoints_distinct(cluster: Cluster | None) -> Refusal | None:
    """Refuses a cluster whose endpoints lead to several processes with the same member ID."""
    if cluster is None or not cluster.duplicates:
        return None
    return duplicate_member(cluster.duplicates[0], is_alone=len(cluster.members) == 1)


def check_hosts_distinct(hosts: t.Iterable[tuple[str, t.Mapping[str, t.Any]]]) -> Refusal | None:
    """Refuses if several hosts run etcd with the same cluster ID and member ID.

    This also finds processes that no endpoint leads to, such as those that listen on localhost only. `hosts` pairs a
    label with the `host` that host_info returns.
    """
    labels_by_identity: dict[tuple[str, str], list[str]] = {}
    for label, host in hosts:
        data_dir = host["data_dir"]
        if host["running"] and data_dir.get("cluster_id") and data_dir["member_id"]:
            labels_by_identity.setdefault((data_dir["cluster_id"], data_dir["member_id"]), []).append(label)
    cluster_ids = [cluster_id for cluster_id, _member_id in labels_by_identity]
    for (cluster_id, hex_member_id), labels in labels_by_identity.items():
        if len(labels) > 1:
            member_id = int(hex_member_id, 16)
            # With any other ID, the cluster may have more members that are stopped, or have no host in the group.
            is_alone = member_id == _DEFAULT_MEMBER_ID and cluster_ids.count(cluster_id) == 1
            return duplicate_member(Duplicate(member_id, tuple(labels)), is_alone)
    return None


def duplicate_member(duplicate: Duplicate, is_alone: bool) -> Refusal:
    """Returns the split-brain refusal for several processes that use one member ID.

    `is_alone` means that the cluster has no other member, so each process is a cluster of its own.
    """
    if duplicate.member_id == _DEFAULT_MEMBER_ID:
        cause = "they were first started with etcd's defaults, and etcd ignores initial-cluster once it has data"
    else:
        cause = "one has a copy of another's data directory, or they were first started with the same settings"
    next_step = _ONE_CLUSTER if is_alone else _STOP_COPY
    return Refusal(
        codes.SPLIT_BRAIN,
        f"separate etcd processes run as member {hex_id(duplicate.member_id)} ({', '.join(duplicate.places)}): {cause}",
        next_step,
        final=True,
    )
