# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rules for a host whose peer URLs differ from those of its member."""

from __future__ import annotations

import typing as t

from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import advise, in_order
from ..refusals.refusal import Refusal
from ..state.hosts import DATA, Host
from ..state.model import Cluster, Member
from ..state.peer_urls import addresses, are_loopback
from ..state.quorum import Quorum
from ..state.steps import UPDATE_PEER_URLS
from .move import Move


def _has_same_addresses(member: Member, host: Host) -> bool:
    return addresses(member.peer_urls) == addresses(host.peer_urls)


def misplaced_learner_id(cluster: Cluster, host: Host, hosts: t.Sequence[Host]) -> int:
    """Returns the ID of the learner that this host began to join as, if the host now has another address; otherwise 0.

    The learner may be unreachable, so it is removed and joins again. It has only a copy of the voting members' data.
    """
    joined_at = addresses(_first_start_peer_urls(host))
    is_unclaimed = all(joined_at != addresses(group_host.peer_urls) for group_host in hosts)
    for member in cluster.members:
        if host.data_dir.state == DATA:
            is_own = (host.data_dir.cluster_id, host.data_dir.member_id) == (cluster.cluster_id, member.member_id)
        else:
            # A learner that has never started has no name, and is known by the peer URLs in the host's join settings.
            is_own = is_unclaimed and not member.is_started and addresses(member.peer_urls) == joined_at
        if is_own and not member.is_voter and not _has_same_addresses(member, host):
            return member.member_id
    return 0


def _first_start_peer_urls(host: Host) -> list[str]:
    """Returns the host's own peer URLs in its initial-cluster setting; empty if it has no such setting."""
    if not host.first_start:
        return []
    entries = [entry.partition("=") for entry in host.first_start.initial_cluster.split(",")]
    return [url for name, _equals, url in entries if name == host.name]


def explain_address_change(cluster: Cluster, hosts: t.Sequence[Host], refusal: Refusal) -> Refusal:
    """Replaces the next step of a no_quorum refusal if changed host addresses are the cause."""
    data_owners = [(cluster.member(host.data_dir.member_id), host) for host in hosts]
    voters_with_data = [(member, host) for member, host in data_owners if member and member.is_voter]
    readdressed = [(member, host) for member, host in voters_with_data if not _has_same_addresses(member, host)]
    # If too few members have data for a quorum, the addresses are not the cause.
    if (
        refusal.code != codes.NO_QUORUM
        or not readdressed
        or not Quorum(len(cluster.voters), len(voters_with_data)).holds
    ):
        return refusal
    member, host = readdressed[0]
    move_advice = advise(
        "The members expect {} at {}, but it is at {}. Temporarily add the old addresses back to the hosts, list "
        "the old client URLs in {}, and run this again to move the members.",
        host.name,
        ", ".join(member.peer_urls),
        ", ".join(host.peer_urls),
        terms.option("endpoints"),
    )
    return refusal._replace(next_step=in_order(move_advice, advise("If that is not possible, run {}.", terms.RECOVER)))


def order_restarts(
    cluster: Cluster, planned: t.Sequence[Move], restarts: t.Sequence[Move]
) -> tuple[list[Move], list[Move]]:
    """Returns the moves that precede the restarts, and the restarts, each followed by its peer URL update if any.

    A member listens on a new address only after a restart. Until its peer URLs are updated, it communicates over the
    streams that it opens itself (server/etcdserver/api/rafthttp/peer.go). Two such members cannot reach each other, so
    they move one at a time.
    """
    restart_by_id = {move.member_id: move for move in restarts}
    update_by_id = {
        move.member_id: move for move in planned if move.action == UPDATE_PEER_URLS and move.member_id in restart_by_id
    }
    first_moves = []
    restarted_ids = set()
    for move in planned:
        if update_by_id.get(move.member_id) is not move:
            first_moves.append(move)
            continue
        member = cluster.member(move.member_id)
        # The member moves early if another move needs its old address, or if a joining member could not reach it.
        if member and (_is_address_reused(member, planned) or _leaves_loopback(member, move)):
            first_moves += [restart_by_id[move.member_id], move]
            restarted_ids.add(move.member_id)

    rolling_restart = []
    for restart in restarts:
        if restart.member_id in restarted_ids:
            continue
        rolling_restart.append(restart)
        if restart.member_id in update_by_id:
            rolling_restart.append(update_by_id[restart.member_id])
    return first_moves, rolling_restart


def _is_address_reused(member: Member, planned: t.Sequence[Move]) -> bool:
    """Returns whether another member will take over one of this member's addresses."""
    own_addresses = addresses(member.peer_urls)
    return any(own_addresses & addresses(move.peer_urls) for move in planned if move.member_id != member.member_id)


def _leaves_loopback(member: Member, update: Move) -> bool:
    """Returns whether a peer URL update moves the member from loopback to an address that other hosts can reach."""
    return are_loopback(member.peer_urls) and not are_loopback(update.peer_urls)
