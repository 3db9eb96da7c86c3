# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans and checks the rolling restart of members with outdated settings."""

from __future__ import annotations

import typing as t

from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import Advice, advise, in_order, join_advice
from ..refusals.check_table import BLOCKING, CheckResult
from ..refusals.quorum import join_labels
from ..refusals.refusal import Refusal
from ..state import versions
from ..state.hosts import DATA, Host, Overrides
from ..state.model import Cluster, Member
from ..state.peer_urls import addresses
from ..state.quorum import Quorum, quorum_of
from ..state.steps import REMOVE
from .move import RESTART, START, Move
from .storage_version import check_binary_against_cluster


def plan_restarts(
    cluster: Cluster, hosts: t.Sequence[Host], planned: t.Sequence[Move], overrides: Overrides
) -> tuple[Move, ...] | Refusal:
    """Plans a restart of each member with outdated settings, the leader last, unless `planned` starts or removes it."""
    outdated = _members_to_restart(cluster, hosts, planned)
    refusal = _check_service_running(cluster, hosts)
    if refusal:
        return refusal
    if not outdated:
        return ()
    for member, host in outdated:
        refusal = _check_binary(cluster, member, host)
        if refusal:
            return refusal
    restarts = [Move(RESTART, member.member_id, host.name, host.peer_urls) for member, host in outdated]
    refusal = _check_quorum(cluster, hosts, restarts[0].name, overrides)
    if refusal:
        return refusal
    return tuple(sorted(restarts, key=lambda move: (move.member_id == cluster.leader_id, move.name)))


def _members_to_restart(
    cluster: Cluster, hosts: t.Sequence[Host], planned: t.Sequence[Move]
) -> list[tuple[Member, Host]]:
    """Returns each member that runs with outdated settings, with its host, unless `planned` starts or removes it."""
    skipped_ids = {move.member_id for move in planned if move.action in (START, REMOVE)}
    outdated = []
    for host in hosts:
        member = cluster.member(host.data_dir.member_id)
        if member is None or member.member_id in skipped_ids:
            continue
        if host.outdated and host.is_running and host.data_dir.state == DATA:
            outdated.append((member, host))
    return outdated


def _check_quorum(cluster: Cluster, hosts: t.Sequence[Host], name: str, overrides: Overrides) -> Refusal | None:
    """Refuses a restart that would lose quorum even with a running member on every host in the group."""
    unlisted_voters = []
    if not overrides.remove_unlisted:
        unlisted_voters = [member for member in unlisted_members(cluster, hosts) if member.is_voter]
    down = tuple(member for member in unlisted_voters if cluster.status_of(member.member_id) is None)
    voters = len(hosts) + len(unlisted_voters)
    after = Quorum(voters, voters - len(down) - 1)
    if voters == 1 or after.holds or (voters == 2 and codes.WOULD_LOSE_QUORUM in overrides.accept):
        return None
    prefix = f"{name} must be restarted, but "
    if not down:
        return Refusal(
            codes.WOULD_LOSE_QUORUM,
            f"{prefix}a cluster with two voting members needs both for quorum, so writes would fail during the restart",
            advise(
                "Add a third member first ({}), or accept the interruption ({}).",
                terms.ADD_MEMBER,
                terms.accept(codes.WOULD_LOSE_QUORUM),
            ),
            before=quorum_of(cluster),
        )
    return Refusal(
        codes.WOULD_LOSE_QUORUM,
        f"{prefix}only {after.healthy} of {after.voters} voting members would be healthy, and quorum requires "
        f"{after.size}; not in the group and not responding: {join_labels(down)}",
        unlisted_remedy(down),
        before=quorum_of(cluster),
        after=after,
        binding=True,
    )


def _check_service_running(cluster: Cluster, hosts: t.Sequence[Host]) -> Refusal | None:
    """Refuses to restart a member that responds although its service is not running."""
    for host in hosts:
        member = cluster.member(host.data_dir.member_id)
        if host.outdated and not host.is_running and member and cluster.status_of(member.member_id):
            return Refusal(
                codes.CLUSTER_UNSETTLED,
                f"cannot restart {member.label}: it responds, but its service is not running",
                advise(
                    "If systemd has just restarted it, run this again. Otherwise set {} to the unit that runs it.",
                    terms.option("service"),
                ),
                before=quorum_of(cluster),
                final=True,
            )
    return None


def _check_binary(cluster: Cluster, member: Member, host: Host) -> Refusal | None:
    """Refuses a restart with a binary that would upgrade the member, or that is too old for its data."""
    return with_binary_check_result(
        host, _check_implicit_upgrade(cluster, member, host) or check_binary_against_cluster(cluster, host)
    )


def with_binary_check_result(host: Host, refusal: Refusal | None) -> Refusal | None:
    """Returns a refusal of the host's binary with a row for the table of check results; None if `refusal` is None."""
    if refusal is None:
        return None
    finding = CheckResult(host.name, f"starts with the program of etcd {host.release}", BLOCKING, refusal.code)
    return refusal._replace(findings=(finding,))


def _check_implicit_upgrade(cluster: Cluster, member: Member, host: Host) -> Refusal | None:
    """Refuses a restart with a binary of a newer minor version, which would bypass the upgrade checks."""
    status = cluster.status_of(member.member_id)
    running = versions.minor_of(status.version) if status else None
    binary = versions.minor_of(host.release)
    if running is None or binary is None or status is None or binary <= running:
        return None
    return Refusal(
        codes.VERSION_UNSUPPORTED,
        f"cannot restart {host.name}: it runs etcd {status.version}, but its binary is etcd {host.release}, so the "
        "restart would be an upgrade",
        advise("Upgrade first ({}).", terms.upgrade(versions.base_version(host.release))),
    )


def unlisted_members(cluster: Cluster, hosts: t.Sequence[Host]) -> tuple[Member, ...]:
    """Returns the members that match none of the hosts, by name or by peer address."""
    names = {host.name for host in hosts}
    host_addresses: set[str] = set()
    for host in hosts:
        host_addresses.update(addresses(host.peer_urls))
    return tuple(
        member
        for member in cluster.members
        if member.name not in names and not host_addresses & addresses(member.peer_urls)
    )


def unlisted_remedy(down: t.Sequence[Member]) -> Advice:
    """Returns the advice for members that are down and outside the inventory group, which no deployment can start."""
    removals = join_advice("; ", map(terms.removal, down))
    return in_order(
        f"Bring back {join_labels(down)}.", advise("Remove members that are permanently lost ({}).", removals)
    )
