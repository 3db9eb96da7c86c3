# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The member order and the checks shared by rolling upgrades and downgrades."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ..deploy.deployment import deploy
from ..member.rolling import gate
from ..refusals import refusal as codes
from ..refusals.quorum import join_labels
from ..refusals.refusal import Refusal
from ..state.hosts import Host, Overrides
from ..state.model import Cluster, Member
from ..state.quorum import quorum_of
from ..state.steps import ADD_LEARNER, UPDATE_PEER_URLS


def leader_last(cluster: Cluster, members: t.Iterable[Member]) -> tuple[Member, ...]:
    """Returns the members sorted by name, with the leader last."""
    return tuple(sorted(members, key=lambda member: (member.member_id == cluster.leader_id, member.name)))


def check_each_may_stop(cluster: Cluster, members: t.Iterable[Member]) -> Refusal | None:
    """Refuses if stopping any single one of these members would lose quorum. A sole voter may always stop."""
    for member in members:
        refusal = gate.may_stop(cluster, member)
        if refusal:
            return refusal
    return None


def check_hosts_match_members(
    cluster: Cluster, hosts: t.Sequence[Host], pending: t.Sequence[Member], attempt: str, accept: t.Container[str]
) -> Refusal | None:
    """Requires that the hosts match the members and that each service runs its member, so the right binary is replaced.

    `attempt` follows "cannot" in the message, for example `upgrade to 3.5.30`. No member joins here, so the versions of
    the binaries are ignored.
    """
    # Whatever a deployment would change is a difference between the hosts and the members.
    deployment = deploy(cluster, [replace(host, outdated=(), release="") for host in hosts], Overrides())
    if isinstance(deployment, Refusal):
        if deployment.is_accepted(accept):
            # An accepted code would let a deployment reconcile the group, but the group still differs.
            return _group_differs(cluster, attempt, [deployment.message])
        return deployment
    by_name = {host.name: host for host in hosts}
    first_moves = {move.name: move.action for move in reversed(deployment.moves)}
    mismatches = [_DIFFERENCES.get(action, action + " {}").format(name) for name, action in sorted(first_moves.items())]
    if deployment.unlisted:
        mismatches.append(f"no host in the group for {join_labels(deployment.unlisted)}")
    mismatches += [
        f"the service on {member.name} does not run the etcd process that responds as {member.name}"
        for member in pending
        if member.name in by_name and not _runs_member(by_name[member.name], member)
    ]
    if not mismatches:
        return None
    return _group_differs(cluster, attempt, mismatches)


def _group_differs(cluster: Cluster, attempt: str, mismatches: t.Sequence[str]) -> Refusal:
    return Refusal(
        codes.MEMBER_NOT_FOUND,
        f"cannot {attempt}: the group and the cluster differ: {'; '.join(mismatches)}",
        "Run quorum.etcd.deploy first to reconcile them.",
        before=quorum_of(cluster),
    )


# Describes a host's mismatch by the first move that would fix it.
_DIFFERENCES: t.Mapping[str, str] = {ADD_LEARNER: "{} is not a member", UPDATE_PEER_URLS: "{} has different peer URLs"}


def _runs_member(host: Host, member: Member) -> bool:
    return host.is_running and host.data_dir.member_id == member.member_id
