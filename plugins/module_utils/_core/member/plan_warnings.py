# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Warnings about changes that are allowed but carry a risk."""

from __future__ import annotations

import typing as t

from ..refusals import alarms, terms
from ..refusals.advice import Advice, Text, advise
from ..state import versions
from ..state.model import Cluster, Member, hex_id
from ..state.projection import project
from ..state.quorum import alarms_of, quorum_of, unhealthy_reason
from ..state.steps import Step


def promotion_warnings(releases: t.Iterable[str]) -> tuple[str, ...]:
    """Warns about the etcd versions that do not store a promotion."""
    affected = versions.affected(versions.PROMOTION_NOT_STORED, releases)
    if not affected:
        return ()
    rule = versions.PROMOTION_NOT_STORED
    return (
        "On etcd {} {} (etcd issue 19557); upgrade to etcd {} before upgrading to 3.6.".format(
            ", ".join(affected), rule.summary, rule.fixed_versions
        ),
    )


def update_warnings(cluster: Cluster, target: Member) -> tuple[str, ...]:
    """Warns that a learner that is updated on etcd 3.5 may lose its vote after an upgrade.

    etcd 3.6 also replays the entries that 3.5 has written since its last Raft snapshot.
    """
    if target.is_voter or versions.oldest_minor(cluster.versions) != (3, 5):
        return ()
    warning = (
        f"After an upgrade to etcd 3.6, {target.label} would lose its vote, unless every member has taken a Raft "
        "snapshot since its promotion. To avoid that, remove it and add it again."
    )
    return (warning,)


def untested_warnings(releases: t.Iterable[str]) -> tuple[str, ...]:
    """Warns about a minor version newer than this collection, which may have restrictions that are not checked."""
    untested = versions.untested(releases)
    if not untested:
        return ()
    newest = versions.format_minor(versions.NEWEST_TESTED)
    return (f"etcd {', '.join(untested)} is untested with this collection, which covers versions up to {newest}.",)


def joining_warnings(cluster: Cluster, release: str) -> tuple[str, ...]:
    """Warns about untested versions, and about those on which defragmentation endangers a join."""
    return (*untested_warnings((*cluster.versions, release)), *_snapshot_warnings(cluster))


def _snapshot_warnings(cluster: Cluster) -> tuple[str, ...]:
    rule = versions.SNAPSHOT_DEFRAG_RACE
    affected = versions.affected(rule, cluster.versions)
    if not affected:
        return ()
    return (f"On etcd {', '.join(affected)} {rule.summary}: do not defragment until the new member is promoted.",)


def removal_warnings(cluster: Cluster, step: Step, target: Member) -> tuple[str, ...]:
    """Warns if the cluster tolerates no failure after the removal of a voting member."""
    after = quorum_of(project(cluster, step))
    if target.is_learner or after.fault_tolerance:
        return ()
    return (f"Without {target.label} the cluster tolerates no failure: {after}.",)


def alarm_warnings(cluster: Cluster) -> tuple[Text, ...]:
    """Names the step that is left after a removal, because etcd keeps the alarms of a removed member."""
    kinds = sorted({alarm.kind for alarm in alarms_of(cluster)})
    return tuple(
        advise("The {} alarm stays active after the removal, and blocks writes. {}", kind, alarms.disarm_step(kind))
        for kind in kinds
    )


def unresponsive_warnings(cluster: Cluster, target: Member) -> tuple[str, ...]:
    """Warns about a voting member that matches the goal but does not respond.

    If it is restarted with an empty disk, it forgets its votes and the writes it acknowledged.
    """
    if not target.is_started or target.is_learner or cluster.status_of(target.member_id):
        return ()
    state = unhealthy_reason(cluster, target)
    if cluster.is_receiving_snapshot(target.member_id):
        return (f"{target.label} is a voting member and {state}.",)
    return (
        f"{target.label} is a voting member and {state}. If its data is lost, remove the member before starting it.",
    )


def leadership_warnings(cluster: Cluster, target: Member) -> tuple[str, ...]:
    """Warns that writes stop when a leader that does not respond is removed.

    Only the leader can transfer leadership, so an unreachable leader is removed without a transfer.
    """
    if target.member_id != cluster.leader_id or cluster.status_of(target.member_id):
        return ()
    return (
        f"The leader {target.label} does not respond, so leadership cannot be moved: writes stop until an election.",
    )


def unlisted_warning(member: Member) -> Advice:
    """Returns the warning for a member that has no host in the inventory group."""
    subject = f"member {member.name} ({hex_id(member.member_id)})" if member.name else member.label
    template = "The {} has no host in the group. Add its host to the group, or remove it ({})."
    return advise(template, subject, terms.removal(member))
