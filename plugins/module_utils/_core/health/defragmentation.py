# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Selects the members to defragment, and their order.

A member applies no entries while it is being defragmented (etcd server/storage/backend/backend.go defrag). Members are
therefore defragmented one at a time, and only while all are healthy. The leader goes last, after a leadership transfer.
"""

from __future__ import annotations

import typing as t

from ..member.identity import Identity
from ..member.plan import Plan, Verdict
from ..member.rolling.gate import readiness_remedy
from ..member.rolling.leadership import not_ready_reason
from ..member.suggestions import advertised_hosts, name_has_one_meaning, suggestion
from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import advise, either, in_order
from ..refusals.preconditions import check_changeable
from ..refusals.quorum import endpoints_remedy, links_remedy, snapshot_remedy
from ..refusals.refusal import Refusal, run_checks
from ..rollout.rolling import leader_last
from ..state.model import Cluster, Member, Status
from ..state.projection import without_nospace
from ..state.quorum import has_lost_vote, is_catching_up, most_caught_up, quorum_of
from ..state.steps import DEFRAGMENT, MOVE_LEADER, Step
from ..state.versions import REVISION_DIFFERS_AFTER_DEFRAG, affected

MIB = 1024 * 1024


class Threshold(t.NamedTuple):
    """The condition to defragment a database: more than `percent` is free, and it has at least `min_size` bytes."""

    percent: float = 50
    min_size: int = 100 * MIB

    def is_exceeded(self, size: int, in_use: int) -> bool:
        return size >= self.min_size and 100 * (size - in_use) > self.percent * size


class Skip(t.NamedTuple):
    """A member that is not defragmented. `reason` follows the member's name in a sentence."""

    member: Member
    reason: str


def plan_defragmentation(
    cluster: Cluster,
    names: t.Sequence[str],
    threshold: Threshold,
    accept: t.Container[str] = (),
    done: t.Sequence[Step] = (),
) -> Verdict:
    """Plans defragmentation of the members in `names` (all if empty) that exceed the threshold.

    `done` lists the steps already applied in this run.
    """
    refusal = (
        check_changeable(cluster) or _check_names_exist(cluster, names) or _check_names_unique(cluster, names, accept)
    )
    if refusal:
        return refusal
    due = [
        member
        for member in _selected_members(cluster, names)
        if not _reason_to_skip(cluster, member, threshold) and not is_defragmented(member, done)
    ]
    # An unresponsive member may also need defragmenting, so let the health check report it.
    if not due and all(cluster.status_of(member.member_id) for member in _selected_members(cluster, names)):
        return Plan()
    outcome = run_checks(
        (
            lambda: check_all_ready(cluster),
            lambda: check_defrag_bug(cluster),
            lambda: _check_not_only_voter(cluster, due),
        ),
        accept,
    )
    if isinstance(outcome, Refusal):
        return outcome
    return Plan(defragmentation_steps(cluster, due), warnings=outcome)


def skipped_members(
    cluster: Cluster, names: t.Sequence[str], threshold: Threshold, done: t.Sequence[Step]
) -> tuple[Skip, ...]:
    """Returns the members in `names` (all if empty) that are not defragmented in this run, each with the reason."""
    chosen = (member for member in _selected_members(cluster, names) if not is_defragmented(member, done))
    skips = (Skip(member, _reason_to_skip(cluster, member, threshold)) for member in chosen)
    return tuple(skip for skip in skips if skip.reason)


def defragmentation_steps(cluster: Cluster, due: t.Sequence[Member]) -> tuple[Step, ...]:
    """Returns the steps that defragment these members. The leader goes last, after a leadership transfer.

    `check_all_ready` must have passed, so that any member that has a vote can take over.
    """
    steps = []
    for member in leader_last(cluster, due):
        others = tuple(voter for voter in cluster.voters if voter.member_id != member.member_id)
        successor = most_caught_up(without_nospace(cluster), others)
        if member.member_id == cluster.leader_id and successor:
            steps.append(Step(MOVE_LEADER, successor.member_id, successor.name, successor.peer_urls))
        steps.append(Step(DEFRAGMENT, member.member_id, member.name, member.peer_urls))
    return tuple(steps)


def check_all_ready(cluster: Cluster) -> Refusal | None:
    """Requires every member to be healthy and caught up. NOSPACE is ignored, because defragmentation fixes it.

    This includes learners: one that receives a snapshot while it or the sender is being defragmented may be corrupted
    (etcd issue 20271; before 3.4.38, 3.5.23 and 3.6.5). A lost vote only makes the cluster smaller. It must not block
    the remedy for NOSPACE, which in turn blocks the rebuild of that member.
    """
    cluster = without_nospace(cluster)
    reasons = {member: not_ready_reason(cluster, member) for member in cluster.members}
    unhealthy = {member: reason for member, reason in reasons.items() if reason and not has_lost_vote(cluster, member)}
    if not unhealthy:
        return None
    quorum = quorum_of(cluster)
    details = "; ".join(f"{member.label} {reason}" for member, reason in unhealthy.items())
    remedy = (
        snapshot_remedy(cluster, cluster.members) or endpoints_remedy(cluster, cluster.members) or links_remedy(cluster)
    )
    if not remedy:
        remedy = in_order(readiness_remedy(cluster, list(unhealthy)), "Then run this again.")
    return Refusal(
        codes.MEMBER_UNHEALTHY,
        f"cannot defragment while a member is unhealthy: {details}; {quorum}, and each member is unavailable while it "
        "is being defragmented",
        remedy,
        before=quorum,
        passing=all(is_catching_up(cluster, member) for member in unhealthy),
    )


def check_defrag_bug(cluster: Cluster) -> Refusal | None:
    """Refuses versions on which a crash during defragmentation can leave inconsistent data."""
    rule = REVISION_DIFFERS_AFTER_DEFRAG
    old = affected(rule, cluster.versions)
    if not old:
        return None
    return Refusal(
        codes.VERSION_BUG,
        f"cannot defragment safely: on etcd {', '.join(old)} {rule.summary} (etcd issue 14685)",
        advise("Upgrade to {} or newer first ({}).", rule.fixed_versions, terms.upgrade()),
        before=quorum_of(cluster),
    )


def is_defragmented(member: Member, done: t.Sequence[Step]) -> bool:
    return any(step.action == DEFRAGMENT and step.member_id == member.member_id for step in done)


def _selected_members(cluster: Cluster, names: t.Sequence[str]) -> list[Member]:
    """Returns the members with these names, or all members if no name is given."""
    return [member for member in cluster.members if not names or member.name in names]


def _reason_to_skip(cluster: Cluster, member: Member, threshold: Threshold) -> str:
    """Returns why the member is not defragmented, as text to follow its name. Empty if it should be defragmented."""
    if member.is_learner:
        return "is a learner, and etcd defragments only voting members"
    status = cluster.status_of(member.member_id)
    if status is None:
        return "does not respond"
    if threshold.is_exceeded(status.db_size, status.db_size_in_use):
        return ""
    free = status.db_size - status.db_size_in_use
    share = 100 * free // status.db_size if status.db_size else 0
    return (
        f"has {free} of {status.db_size} bytes free ({share}%); defragmentation requires more than "
        f"{threshold.percent:g}% free and a size of at least {threshold.min_size} bytes"
    )


def _check_names_exist(cluster: Cluster, names: t.Sequence[str]) -> Refusal | None:
    known = [member.name for member in cluster.members]
    unknown = [name for name in names if name not in known]
    if not unknown:
        return None
    return Refusal(
        codes.MEMBER_NOT_FOUND,
        f"no member is named {' or '.join(unknown)}",
        f"{suggestion(cluster, Identity(','.join(unknown)))}"
        f"Use the names of existing members: {', '.join(sorted(name for name in known if name))}.",
        before=quorum_of(cluster),
    )


def _check_names_unique(cluster: Cluster, names: t.Sequence[str], accept: t.Container[str]) -> Refusal | None:
    """Refuses a name that can mean two members."""
    for name in names:
        named, *namesakes = _selected_members(cluster, [name])
        if namesakes:
            next_step = "Omit members to defragment every member that needs it, or give the members unique names."
            return Refusal(codes.AMBIGUOUS_IDENTITY, f"several members are named {name}", next_step)
        refusal = name_has_one_meaning(advertised_hosts(cluster.members), named)
        if refusal and not refusal.is_accepted(accept):
            return refusal
    return None


def _check_not_only_voter(cluster: Cluster, due: t.Sequence[Member]) -> Refusal | None:
    """Refuses to defragment the only voting member, which would block all requests."""
    due = [member for member in due if member.member_id == cluster.leader_id]
    if quorum_of(without_nospace(cluster)).voters > 1 or not due:
        return None
    status = t.cast(Status, cluster.status_of(due[0].member_id))
    return Refusal(
        codes.WOULD_STOP_WRITES,
        f"cannot defragment {due[0].label} without an interruption: it is the only voting member, so reads and writes "
        f"block while its {status.db_size_in_use} bytes are rewritten",
        either(
            advise("Add members first ({}).", terms.ADD_MEMBER),
            advise("Accept the interruption ({}).", terms.accept(codes.WOULD_STOP_WRITES)),
        ),
        before=quorum_of(cluster),
    )
