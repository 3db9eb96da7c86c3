# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks of the option data_dir: a host must have its own member's data, or none if the member is new."""

from __future__ import annotations

from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import advise, in_order
from ..refusals.member_data import data_of_other_member, stale_data
from ..refusals.refusal import Refusal
from ..state.hosts import DATA, INCOMPLETE, UNREADABLE, Host
from ..state.model import Cluster, Member, hex_id

_CHECK_OPTIONS = "Check that this task runs on the member's host, and that data_dir and wal_dir are those of its etcd."


def check_local_data(cluster: Cluster, host: Host, target: Member | None) -> Refusal | None:
    """Refuses a host on which etcd would not start as the member `target`, which is None until it is registered."""
    refusal = _lost_data(host, target) or _data_of_no_member(cluster, host, target) or _copy(cluster, host, target)
    if refusal is None:
        return None
    if host.is_running and host.data_dir.state == INCOMPLETE:
        # etcd may be creating its files.
        return refusal._replace(brief=True, binding=True)
    return refusal._replace(final=True, binding=True)


def _lost_data(host: Host, target: Member | None) -> Refusal | None:
    """Refuses a member that has run before, if some or all of its data is missing.

    Started again under its old ID, it would have forgotten its votes and the writes that it has acknowledged.
    """
    data = host.data_dir
    if target is None or not target.is_started or not (data.is_vacant or data.state == INCOMPLETE):
        return None
    problem = data.reason or f"there is no data in {_directories(host)}"
    return Refusal(
        codes.DATA_LOST,
        f"{target.label} has run as member {hex_id(target.member_id)}, but {problem}",
        in_order(
            _CHECK_OPTIONS,
            "Mount the disk if it is not mounted.",
            advise(
                "If the data is lost, remove the member ({}), and join with empty directories.", terms.removal(target)
            ),
        ),
    )


def _data_of_no_member(cluster: Cluster, host: Host, target: Member | None) -> Refusal | None:
    """Refuses data that cannot be read, or that is from another cluster or a removed member."""
    if host.data_dir.state == UNREADABLE:
        situation = "Run this task as root or as etcd's user (become), and check the disk. If the data is damaged"
    else:
        situation = f"{_CHECK_OPTIONS} If the data is not needed"
    remedy = advise("{}, stop etcd on this host, and move {} away.", situation, _directories(host))
    if target is not None and target.is_started:
        remedy += advise(" Then remove the member ({}), and join again.", terms.removal(target))
    return stale_data(cluster, host, remedy)


def _copy(cluster: Cluster, host: Host, target: Member | None) -> Refusal | None:
    """Refuses the data of another member, with which etcd would run as a second copy of that member."""
    owner = cluster.member(host.data_dir.member_id) if host.data_dir.state == DATA else None
    if owner is None or owner == target:
        return None
    if_clone = f"If this host is a clone, stop etcd on it, and move {_directories(host)} away."
    return data_of_other_member(host, owner, in_order(_CHECK_OPTIONS, if_clone))


def _directories(host: Host) -> str:
    return " and ".join(filter(None, (host.data_dir.path, host.data_dir.wal_dir)))
