# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps a host that runs on a copy of a member's data from joining, or from taking that member's place.

The copy publishes its own name and client URLs under the member's ID, so a request to add it looks like an address
change. The original never receives that update, and crashes once it is told that the entry is committed.
"""

from __future__ import annotations

from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import Advice, advise
from ..refusals.duplicates import duplicate_member
from ..refusals.refusal import Refusal
from ..state.model import Cluster, Duplicate, Member, hex_id
from ..state.peer_urls import addresses, hosts_in
from ..state.steps import Step
from .identity import Identity


def no_process_at_new_urls(cluster: Cluster, step: Step) -> Refusal | None:
    """Refuses an addition if a process of this cluster already responds at an unregistered peer URL.

    Such a process has another member's data, unless it was removed.
    """
    for view in cluster.peer_views:
        if not any(addresses((view.url,)) & addresses(member.peer_urls) for member in view.members):
            return Refusal(
                codes.PEER_URL_IN_USE,
                f"cannot {step}: an etcd process with this cluster's ID already responds at {view.url}",
                "If that host has a copy of a member's data, or was started with etcd's defaults, stop etcd on it "
                "and delete its data directory. If it is an existing member, identify it by its name or ID.",
                # A member that was just removed may still be shutting down.
                brief=True,
            )
    return None


def one_process_at_peer_urls(cluster: Cluster, target: Member) -> Refusal | None:
    """Refuses if a process at the old or new peer URLs lists the member with another name or other client URLs.

    A member serves clients only after it has applied its own name and client URLs, so that must be a second process.
    """
    if cluster.status_of(target.member_id) is None:
        return None
    for view in cluster.peer_views:
        for listed in view.members:
            if listed.member_id != target.member_id:
                continue
            if listed.name != target.name or listed.client_urls != target.client_urls:
                places = (f"{listed.name} at {view.url}", f"{target.name} at {', '.join(target.client_urls)}")
                return duplicate_member(Duplicate(target.member_id, places), len(cluster.members) == 1)
    return None


def old_host_not_expected(cluster: Cluster, identity: Identity, target: Member) -> Refusal | None:
    """Refuses to move a member away from a host whose endpoint does not respond, unless it is selected by its ID.

    Once the original has crashed, only the endpoints show that a member is still expected on its host.
    """
    old_responds = any(view.url in target.peer_urls for view in cluster.peer_views)
    if identity.member_ids or old_responds or cluster.status_of(target.member_id) is None:
        return None
    for url in cluster.unclaimed_endpoints:
        if hosts_in((url,)) & hosts_in(target.peer_urls):
            return Refusal(
                codes.AMBIGUOUS_IDENTITY,
                f"{target.name} runs as member {hex_id(target.member_id)}, which is registered at "
                f"{', '.join(target.peer_urls)}, and the endpoint {url} on that host does not respond",
                advise(
                    "If {} was started on a copy of that member's data, stop it, remove the member ({}), and add both "
                    "hosts with empty data directories. If the member has moved, {}.",
                    target.name,
                    terms.removal(target),
                    Advice(f'set member_id: "0x{hex_id(target.member_id)}"', "remove the old URL from the endpoints"),
                ),
            )
    return None
