# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The next step for the certificates of another tool's member: `adopt`, or that tool's own command."""

from __future__ import annotations

import typing as t

from ..records.discovery import ExpiredFile, InstanceData
from .origins import DISTRIBUTIONS, renewal_command
from .supervisors import STATIC_POD, SYSTEMD


def blocking_files(instance: InstanceData) -> list[ExpiredFile]:
    return [one for one in instance.get("expired", ()) if one["required"]]


def tool_renewal(instance: InstanceData, of_ca: bool = False) -> str:
    of_ca = of_ca or any(one["is_ca"] for one in blocking_files(instance))
    if instance["distribution"]:
        return DISTRIBUTIONS[instance["distribution"]].renewal(of_ca)
    command = renewal_command(instance["settings"].get("cert-file", ""), instance["supervisor"]["kind"] == STATIC_POD)
    ca = (
        "Have the CA signed again with the same key, which the module etcd_ca_extend does. Install it on all members "
        "and clients, and restart them. "
    )
    return f"{ca if of_ca else ''}Renew the certificates with the tool that issued them. {command}".strip()


def is_adoptable(instance: InstanceData) -> bool:
    """Apart from the obstacles that a user can remove."""
    is_unit = instance["supervisor"]["kind"] == SYSTEMD and not (instance["image"] or instance["distribution"])
    return is_unit and all(ca["text"] for ca in instance["cas"].values())


def renewal_advice(instances: t.Sequence[InstanceData], of_ca: bool = False) -> str:
    """`instances` are the members that are known. The CA directory is not read."""
    expired = [one for instance in instances for one in blocking_files(instance)]
    tool = tool_renewal(instances[0], of_ca or any(one["is_ca"] for one in expired))
    if not (all(map(is_adoptable, instances)) and all(one["signer"] for one in expired)):
        return tool
    password = " with etcd_cluster_root_password" if any(one["authentication"] for one in instances) else ""
    adopt = f"quorum.etcd.adopt{password}, which takes over the cluster"
    if not expired:
        return f"{tool} Or run {adopt}; with the CA's key, the role then renews them."
    if all(any(instance["cas"][one["signer"]]["key"] for instance in instances) for one in expired):
        return f"Run {adopt} and renews the expired files with the same CA. To stay with the other tool: {tool}"
    return (
        f"{tool} Or run {adopt} and renews the expired files. It needs the CA's key beside the CA on one host, or as "
        "ca.key and peer-ca.key in etcd_cluster_ca_dir."
    )
