# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Which members of a group have to be restarted, and whether they can be."""

from __future__ import annotations

import typing as t

from ..refusals import refusal as codes
from ..refusals.check_table import IN_THE_WAY, Finding
from ..refusals.quorum import labels
from ..refusals.refusal import Refusal
from ..state import versions
from ..state.hosts import DATA, Consents, Host
from ..state.model import Cluster, Member
from ..state.peer_urls import addresses
from ..state.quorum import Quorum, quorum_of
from ..state.steps import REMOVE
from .move import RESTART, START, Move
from .storage_version import program_too_old


def due_restarts(
    cluster: Cluster, hosts: t.Sequence[Host], way: t.Sequence[Move], consents: Consents
) -> tuple[Move, ...] | Refusal:
    """A restart of every member that runs with outdated settings, the leader's last; not of those that are
    started or removed anyway.
    """
    touched = {move.member_id for move in way if move.action in (START, REMOVE)}
    due = [
        (cluster.member(host.data_dir.member_id), host)
        for host in hosts
        if host.outdated and host.is_running and host.data_dir.state == DATA and host.data_dir.member_id not in touched
    ]
    known = [(member, host) for member, host in due if member is not None]
    refused = _run_by_another(cluster, hosts) or next(
        filter(None, (_wrong_program(cluster, member, host) for member, host in known)), None
    )
    if refused:
        return refused
    stops_writes = _stops_writes(cluster, hosts, known[0][1].name, consents) if known else None
    if stops_writes:
        return stops_writes
    known.sort(key=lambda pair: (pair[0].member_id == cluster.leader_id, pair[1].name))
    return tuple(Move(RESTART, member.member_id, host.name, host.peer_urls) for member, host in known)


def _stops_writes(cluster: Cluster, hosts: t.Sequence[Host], name: str, consents: Consents) -> Refusal | None:
    """Whether the others could not go on without this member for a while, once each host of the group runs one."""
    stays = () if consents.remove_unlisted else tuple(one for one in unlisted(cluster, hosts) if one.is_voter)
    down = tuple(member for member in stays if cluster.status_of(member.member_id) is None)
    voters = len(hosts) + len(stays)
    after = Quorum(voters, voters - len(down) - 1)
    if voters == 1 or after.holds or (voters == 2 and codes.WOULD_LOSE_QUORUM in consents.accept):
        return None
    words = f"{name} has to be restarted, and "
    if not down:
        return Refusal(
            codes.WOULD_LOSE_QUORUM,
            f"{words}a cluster of two voters needs both: nothing could be written meanwhile",
            "Add a third host to the group first, or accept the interruption (would_lose_quorum).",
            before=quorum_of(cluster),
        )
    return Refusal(
        codes.WOULD_LOSE_QUORUM,
        f"{words}{after.healthy} of {after.voters} voters would be healthy meanwhile, and {after.size} are needed: "
        f"without a host in the group, and without an answer: {labels(down)}",
        f"Bring back {labels(down)}. Only what is lost for good, remove: run this again with "
        "etcd_cluster_remove_unlisted set to true.",
        before=quorum_of(cluster),
        after=after,
        binding=True,
    )


def _run_by_another(cluster: Cluster, hosts: t.Sequence[Host]) -> Refusal | None:
    """Whether a member to be restarted answers, although the service of its host does not run."""
    for host in hosts:
        member = cluster.member(host.data_dir.member_id)
        if host.outdated and not host.is_running and member and cluster.status_of(member.member_id):
            return Refusal(
                codes.CLUSTER_UNSETTLED,
                f"cannot restart {member.label}: it answers, and the service of its host does not run",
                "If systemd has just started it again, run this again. Otherwise another unit runs it: name that in "
                "etcd_cluster_service.",
                before=quorum_of(cluster),
                final=True,
            )
    return None


def _wrong_program(cluster: Cluster, member: Member, host: Host) -> Refusal | None:
    return with_finding(host, _crosses(cluster, member, host) or program_too_old(cluster, host))


def with_finding(host: Host, refusal: Refusal | None) -> Refusal | None:
    """The refusal of a host's program, if there is one, with the line that the table of checks has for it."""
    if refusal is None:
        return None
    found = Finding(host.name, f"starts with the program of etcd {host.release}", IN_THE_WAY, refusal.code)
    return refusal._replace(findings=(found,))


def _crosses(cluster: Cluster, member: Member, host: Host) -> Refusal | None:
    """Whether a restart would be an upgrade to another minor release, past all gates of one: the program is new, and
    the process is not.
    """
    status = cluster.status_of(member.member_id)
    running = versions.minor_of(status.version) if status else None
    program = versions.minor_of(host.release)
    if running is None or program is None or status is None or program <= running:
        return None
    return Refusal(
        codes.VERSION_UNSUPPORTED,
        f"cannot restart {host.name}: it runs etcd {status.version}, and its program is etcd {host.release}, so the "
        "restart would be an upgrade",
        f"Upgrade first (quorum.etcd.upgrade with etcd_cluster_upgrade_to: {versions.plain(host.release)}).",
    )


def unlisted(cluster: Cluster, hosts: t.Sequence[Host]) -> tuple[Member, ...]:
    """The members that no host of the group stands for."""
    names = {host.name for host in hosts}
    taken = {address for host in hosts for address in addresses(host.peer_urls)}
    return tuple(
        member for member in cluster.members if member.name not in names and not taken & addresses(member.peer_urls)
    )
