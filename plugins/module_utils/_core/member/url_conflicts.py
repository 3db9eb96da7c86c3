# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Safety checks for new peer URLs against those of the other members. Each returns a Refusal, or None if it passes."""

from __future__ import annotations

from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import Advice, advise, either
from ..refusals.refusal import Refusal
from ..state.model import Cluster, hex_id
from ..state.peer_urls import addresses, are_loopback
from ..state.quorum import (
    quorum_of,
)
from ..state.steps import Step
from .identity import address_owner


def peer_url_free(cluster: Cluster, step: Step) -> Refusal | None:
    """Refuses a peer URL whose address belongs to another member."""
    owner = address_owner(cluster, step.peer_urls, ignored_id=step.member_id)
    if owner is None:
        return None
    shared = ", ".join(sorted(addresses(step.peer_urls) & addresses(owner.peer_urls)))
    return Refusal(
        codes.PEER_URL_IN_USE,
        f"cannot {step}: {shared} is a peer address of {owner.label} ({hex_id(owner.member_id)}: "
        f"{', '.join(owner.peer_urls)})",
        either(
            advise("Use different {}.", terms.option("peer_urls")),
            advise("Remove that member first ({}).", terms.removal(owner)),
        ),
    )


def peer_urls_routable(cluster: Cluster, step: Step) -> Refusal | None:
    """Refuses to mix loopback and routable peer URLs: only members on the same host can reach a loopback address."""
    is_loopback = are_loopback(step.peer_urls)
    if step.member_id and not is_loopback:
        # An existing member may always move to a routable address.
        return None
    peers = [member for member in cluster.members if member.member_id != step.member_id]
    if not peers or any(are_loopback(peer.peer_urls) == is_loopback for peer in peers):
        # One peer of the same kind is enough: a cluster on a single host may already use both kinds.
        return None
    if is_loopback:
        loopback_urls = ", ".join(step.peer_urls)
        next_step = advise("Use {} that {} can reach.", terms.option("peer_urls"), peers[0].label)
    else:
        loopback_urls = ", ".join(peers[0].peer_urls)
        how_to_update = Advice(
            "etcd_member with state: present",
            terms.unless_managed_elsewhere(
                "etcd_cluster_address, or etcd_cluster_peer_urls and etcd_cluster_listen_peer_urls if they are "
                "set, and quorum.etcd.deploy without the new host"
            ),
        )
        next_step = advise("Give {} routable peer URLs first ({}).", peers[0].label, how_to_update)
    return Refusal(
        codes.PEER_URL_UNREACHABLE,
        f"cannot {step}: {loopback_urls} is a loopback address, which members on other hosts cannot reach",
        next_step,
        before=quorum_of(cluster),
    )
