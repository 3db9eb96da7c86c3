# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Advice on renewing the certificates of another tool's member: with the `adopt` playbook, or with that tool."""

from __future__ import annotations

import typing as t

from ..records.discovery import ExpiredFile, InstanceData
from .origins import DISTRIBUTIONS, renewal_command
from .supervisors import STATIC_POD, SYSTEMD


def required_expired_files(instance: InstanceData) -> list[ExpiredFile]:
    """Returns the expired certificates and CAs that the member uses, or that this run needs to connect to it."""
    return [file for file in instance.get("expired", ()) if file["required"]]


def tool_renewal_advice(instance: InstanceData, of_ca: bool = False) -> str:
    """Returns advice on renewing the certificates with the tool that deployed the instance.

    The advice includes the CA if `of_ca` is set, or if a required CA has expired.
    """
    of_ca = of_ca or any(file["is_ca"] for file in required_expired_files(instance))
    if instance["distribution"]:
        return DISTRIBUTIONS[instance["distribution"]].renewal(of_ca)
    command = renewal_command(instance["settings"].get("cert-file", ""), instance["supervisor"]["kind"] == STATIC_POD)
    advice = f"Renew the certificates with the tool that issued them. {command}".strip()
    if not of_ca:
        return advice
    return (
        "Have the CA signed again with the same key, which the module etcd_ca_extend does. Install it on all members "
        f"and clients, and restart them. {advice}"
    )


def is_adoptable(instance: InstanceData) -> bool:
    """Returns whether the role could take over the instance, apart from obstacles that a user can remove."""
    is_unit = instance["supervisor"]["kind"] == SYSTEMD and not (instance["image"] or instance["distribution"])
    return is_unit and all(ca["text"] for ca in instance["cas"].values())


def renewal_advice(instances: t.Sequence[InstanceData], of_ca: bool = False) -> str:
    """Returns advice on renewing the certificates of another tool's members: with that tool, or by adopting them.

    `instances` are the members that are known. The role's CA directory is not read.
    """
    expired = []
    for instance in instances:
        expired += required_expired_files(instance)
    tool_advice = tool_renewal_advice(instances[0], of_ca or any(file["is_ca"] for file in expired))
    if not (all(map(is_adoptable, instances)) and all(file["signer"] for file in expired)):
        return tool_advice
    password = " with etcd_cluster_root_password" if any(instance["authentication"] for instance in instances) else ""
    adopt = f"quorum.etcd.adopt{password}, which takes over the cluster"
    if not expired:
        return f"{tool_advice} Or run {adopt}; with the CA's key, the role then renews them."
    if all(_has_ca_key(instances, file["signer"]) for file in expired):
        return f"Run {adopt} and renews the expired files with the same CA. To stay with the other tool: {tool_advice}"
    return (
        f"{tool_advice} Or run {adopt} and renews the expired files. It needs the CA's key beside the CA on one host, "
        "or as ca.key and peer-ca.key in etcd_cluster_ca_dir."
    )


def _has_ca_key(instances: t.Sequence[InstanceData], ca_name: str) -> bool:
    """Returns whether the private key of a CA is on the host of any of the instances."""
    return any(instance["cas"][ca_name]["key"] for instance in instances)
