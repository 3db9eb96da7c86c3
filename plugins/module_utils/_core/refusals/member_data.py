# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refusals for a host whose data is not its member's. The role and etcd_member add their own next steps."""

from __future__ import annotations

from ..state.hosts import DATA, Host
from ..state.model import Cluster, Member, hex_id
from . import refusal as codes
from .advice import Text
from .refusal import Refusal


def stale_data(cluster: Cluster, host: Host, next_step: Text = "") -> Refusal | None:
    """Refuses a host whose data belongs to no current member of the cluster."""
    data = host.data_dir
    if data.is_vacant:
        return None
    if data.state != DATA:
        message = f"the data directory of {host.name} holds no usable member data: {data.reason}"
        return Refusal(codes.STALE_DATA, message, next_step)
    if data.cluster_id != cluster.cluster_id:
        usage = "runs as a member" if host.is_running else "has the data of a member"
        message = f"{host.name} {usage} of cluster {hex_id(data.cluster_id)}, not of {hex_id(cluster.cluster_id)}"
        return Refusal(codes.CLUSTER_ID_MISMATCH, message, next_step)
    if cluster.member(data.member_id) is None:
        message = f"{host.name} has the data of member {hex_id(data.member_id)}, which was removed from the cluster"
        return Refusal(codes.STALE_DATA, message, next_step)
    return None


def data_of_other_member(host: Host, owner: Member, next_step: Text) -> Refusal:
    """Returns the refusal for a host that has the data of `owner`, but is meant to run another member."""
    message = f"the data directory of {host.name} belongs to member {owner.label} ({hex_id(owner.member_id)})"
    return Refusal(codes.AMBIGUOUS_IDENTITY, message, next_step)
