# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refusals that depend on how far a migration to TLS has progressed."""

from __future__ import annotations

import typing as t

from ...records.cluster import MemberData
from ...refusals import refusal as codes
from ...refusals.refusal import Refusal
from ..run.state import Run


def _has_peer_tls(member: MemberData) -> bool:
    return all(url.startswith("https:") for url in member["peer_urls"])


def membership_refusal(message: str, members: t.Sequence[MemberData]) -> Refusal:
    """Returns the refusal of a migration that needs a membership change, with the deployment that can make it."""
    if any(map(_has_peer_tls, members)):
        step = (
            "Switch the clients to https. Then run quorum.etcd.deploy, which also ends the migration and closes http."
        )
    else:
        step = "Run quorum.etcd.deploy with -e etcd_cluster_tls=false -e etcd_cluster_allow_plaintext=true first."
    return Refusal(codes.INVENTORY_DIFFERS, message, step)


def check_members_started(run: Run, members: t.Sequence[MemberData]) -> t.Iterator[Refusal]:
    """Refuses a migration for each host that has no started member in the member list."""
    started = [member["name"] for member in members if member["client_urls"]]
    for name in run.host_of:
        if name not in started:
            yield membership_refusal(f"{name} is not a started member", members)


def check_peer_tls_stays(run: Run) -> t.Iterator[Refusal]:
    """Refuses to turn TLS off once all members use it for peers: the first one without it would reach no other."""
    members = run.plan["members"]
    turns_off = not run.options["tls"] and any(move["action"] == "update_peer_urls" for move in run.plan["plan"])
    has_peers = len(members) > 1 or len(run.group) > 1
    if turns_off and has_peers and all(map(_has_peer_tls, members)):
        yield Refusal(
            codes.INVALID_VARIABLE,
            "etcd_cluster_tls is false, but all members accept only TLS from their peers",
            "Set it to true, and run the playbook again when the clients use https.",
        )
