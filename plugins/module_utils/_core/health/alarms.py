# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans disarming alarms: NOSPACE once space is freed, CORRUPT once the members' data is verified.

Only the alarm stops a full database from growing or corrupt data from being served. etcd disarms it unconditionally on
request (server/etcdserver/apply), so the cause must be checked first.
"""

from __future__ import annotations

import typing as t

from ..member.plan import Plan, Verdict
from ..member.rolling.gate import catch_up_remedy
from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import Advice, advise, in_order, join_advice
from ..refusals.preconditions import check_changeable
from ..refusals.refusal import Refusal, run_checks
from ..state.model import CORRUPT, NOSPACE, Alarm, Cluster, Member, Status
from ..state.projection import without_alarms
from ..state.quorum import alarms_of, has_alarm, is_healthy, quorum_of
from ..state.steps import COMPACT, DISARM_CORRUPT, DISARM_NOSPACE, Step
from .alarm_override import do_only_alarms_block_removal
from .compaction import HELD_BACK, HELD_BACK_CAUSE, HELD_BACK_STEP
from .concerns import QUOTA_LIMIT_PERCENT
from .consistency import GUIDE, sides_text, wrong_members
from .defragmentation import check_all_ready, check_defrag_bug, defragmentation_steps, is_defragmented
from .sides import group_into_sides

_DISARM: t.Mapping[str, str] = {NOSPACE: DISARM_NOSPACE, CORRUPT: DISARM_CORRUPT}
_FIND_RIGHT_SIDE = (
    f"Find the right side as described in {GUIDE}, remove the other members, and retry. Or restore a snapshot taken "
    "before the alarm."
)
KIND_OF: t.Mapping[str, str] = {action: kind for kind, action in _DISARM.items()}


class Hash(t.NamedTuple):
    """A member's keyspace hash, covering `compact_revision` up to a revision that all members have."""

    member_id: int
    hash: int
    compact_revision: int


class DisarmOptions(t.NamedTuple):
    """The user's choices for disarming alarms: whether key history may be discarded, and refusal codes to override."""

    compact: bool = False
    accept: t.Container[str] = ()


def plan_disarming(
    cluster: Cluster, options: DisarmOptions, hashes: t.Sequence[Hash] = (), done: t.Sequence[Step] = ()
) -> Verdict:
    """Plans the steps that fix the causes of the active alarms, then disarm them.

    `hashes` is required for CORRUPT. `done` lists the steps already applied in this run. If compaction is allowed,
    space is freed as soon as a database reaches QUOTA_LIMIT_PERCENT of its quota, even before NOSPACE is raised.
    """
    refusal = check_changeable(cluster)
    if refusal:
        return refusal
    needs_space = has_alarm(cluster, NOSPACE) or (
        options.compact and any(exceeds_limit(cluster, member) for member in cluster.members)
    )
    if not (alarms_of(cluster) or needs_space):
        return Plan()
    corruption_outcome = run_checks((lambda: _check_corruption(cluster, hashes),), options.accept)
    if isinstance(corruption_outcome, Refusal):
        return corruption_outcome
    # CORRUPT comes first, because it blocks the compaction and the deletions that free space.
    first = _disarm_steps(cluster, CORRUPT)
    last = _disarm_steps(cluster, NOSPACE)
    space_plan = _plan_free_space(without_alarms(cluster, CORRUPT), options, done) if needs_space else Plan()
    if isinstance(space_plan, Refusal):
        if not first:
            return space_plan
        space_plan = Plan(warnings=(f"After CORRUPT is disarmed, this remains: {space_plan.message}.",))
        last = ()
    still_active = [step for step in (*first, *last) if step in done]
    if still_active:
        return _alarm_still_active(cluster, still_active[0])
    return Plan((*first, *space_plan.steps, *last), warnings=(*corruption_outcome, *space_plan.warnings))


# CORRUPT


def _check_corruption(cluster: Cluster, hashes: t.Sequence[Hash]) -> Refusal | None:
    """Refuses to disarm an active CORRUPT alarm, with what the voting members' hashes show about their data."""
    if not has_alarm(cluster, CORRUPT):
        return None
    obstacle = _why_not_comparable(cluster, hashes)
    if obstacle:
        step = "Bring every voting member back and retry. If this persists, restore a snapshot taken before the alarm."
        return _corruption_undecided(cluster, obstacle, step)
    hash_by_id = {reported.member_id: reported.hash for reported in hashes}
    sides = group_into_sides(hash_by_id, lambda first, second: hash_by_id[first] == hash_by_id[second])
    largest_side = max(sides, key=len)
    common_hash = hash_by_id[largest_side[0]]
    count = len(largest_side)
    if len(sides) == 1:
        return _corruption_passed(cluster, common_hash, count)
    wrong = [member for member in cluster.members if member.member_id in wrong_members(cluster, sides)]
    if not wrong:
        names = sides_text([cluster.label_of(member_id) for member_id in side] for side in sides)
        return _corruption_undecided(
            cluster, f"the hashes differ ({names}), and no majority of independent copies agrees", _FIND_RIGHT_SIDE
        )
    names = " and ".join(member.label for member in wrong)
    return Refusal(
        codes.MEMBER_CORRUPT,
        f"cannot disarm CORRUPT: the keyspace of {names} differs from the majority; {count} of {len(hashes)} voters "
        f"have the hash {common_hash}",
        _corrupt_members_remedy(cluster, wrong),
        before=quorum_of(cluster),
    )


def _corrupt_members_remedy(cluster: Cluster, wrong: t.Sequence[Member]) -> Advice:
    """Returns the next step that replaces the members with wrong data, once the others have caught up."""
    wait = catch_up_remedy(cluster, [voter for voter in cluster.voters if voter not in wrong])
    if wait:
        return in_order(wait, "Then run this again.")
    names = " and ".join(member.label for member in wrong)
    return advise(
        "Remove {} ({}), then run this again with {}. After that, {} can join again with an empty data directory ({}).",
        names,
        join_advice("; ", _removals_of_corrupt(cluster, wrong)),
        terms.accept(codes.CORRUPTION_PASSED),
        names,
        Advice("etcd_member with state: present", terms.rebuild(wrong[0].name)),
    )


def _removals_of_corrupt(cluster: Cluster, wrong: t.Sequence[Member]) -> t.Iterator[Advice]:
    """Yields the removal of each member in turn, with an override if only the alarms would refuse it."""
    removed_ids = []
    for member in wrong:
        removed_ids.append(member.member_id)
        if do_only_alarms_block_removal(cluster, removed_ids):
            yield terms.removal(member, accept=codes.WOULD_LOSE_QUORUM)
        else:
            yield terms.removal(member)


def _why_not_comparable(cluster: Cluster, hashes: t.Sequence[Hash]) -> str:
    """Returns why the members' hashes cannot be compared, or an empty string if they can."""
    if len(hashes) < max(len(cluster.voters), 2):
        return (
            f"{len(hashes)} of {len(cluster.voters)} voters returned a keyspace hash, but the comparison needs all of "
            "them, and at least 2"
        )
    if len({reported.compact_revision for reported in hashes}) > 1:
        revisions = ", ".join(
            f"{cluster.label_of(reported.member_id)} up to {reported.compact_revision}" for reported in hashes
        )
        return f"the hashes are not comparable because the members are compacted at different revisions: {revisions}"
    return ""


def _corruption_passed(cluster: Cluster, hash_: int, count: int) -> Refusal:
    """Returns the refusal that asks for consent to disarm CORRUPT when all members now have the same hash."""
    return Refusal(
        codes.CORRUPTION_PASSED,
        f"CORRUPT was raised, but now all {count} of {len(cluster.voters)} voters have the same keyspace (hash "
        f"{hash_})",
        advise(
            "Find out which member has since been replaced or restored, and whether clients read its corrupt data. "
            "Then run this again with {}.",
            terms.accept(codes.CORRUPTION_PASSED),
        ),
        before=quorum_of(cluster),
    )


def _corruption_undecided(cluster: Cluster, why: str, next_step: str) -> Refusal:
    return Refusal(
        codes.CORRUPTION_UNDECIDED,
        f"cannot disarm CORRUPT: it is unknown which members have the correct data: {why}",
        next_step,
        before=quorum_of(cluster),
    )


# NOSPACE


def _plan_free_space(cluster: Cluster, options: DisarmOptions, done: t.Sequence[Step]) -> Verdict:
    """Plans the steps that bring every database below QUOTA_LIMIT_PERCENT of its quota, or refuses if none can."""
    compaction = Step(COMPACT)
    over_limit = [member for member in cluster.members if exceeds_limit(cluster, member)]
    will_compact = options.compact and bool(over_limit) and compaction not in done and HELD_BACK not in done
    outcome = run_checks(
        (
            lambda: check_all_ready(cluster),
            lambda: _check_quota_known(cluster),
            lambda: _check_space_freed(cluster, over_limit, options, will_compact, done),
        ),
        options.accept,
    )
    if isinstance(outcome, Refusal):
        return outcome
    warnings = outcome
    due = [member for member in over_limit if member.is_voter and not is_defragmented(member, done)]
    steps = defragmentation_steps(cluster, due)
    if steps:
        outcome = run_checks((lambda: check_defrag_bug(cluster),), options.accept)
        if isinstance(outcome, Refusal):
            return outcome
        warnings += outcome
    if will_compact:
        steps = (compaction, *steps)
    return Plan(steps, warnings=warnings)


def exceeds_limit(cluster: Cluster, member: Member) -> bool:
    """Returns whether the member's database uses too much of its quota for NOSPACE to be disarmed."""
    status = cluster.status_of(member.member_id)
    return status is not None and status.db_size_quota > 0 and not _is_below_quota_limit(status, status.db_size)


def _is_below_quota_limit(status: Status, size: int) -> bool:
    return 100 * size < QUOTA_LIMIT_PERCENT * status.db_size_quota


def _check_quota_known(cluster: Cluster) -> Refusal | None:
    """Refuses if a member that responds does not report its quota."""
    unknown = []
    for member in cluster.members:
        status = cluster.status_of(member.member_id)
        if status is not None and status.db_size_quota <= 0:
            unknown.append(member.label)
    if not unknown:
        return None
    return Refusal(
        codes.QUOTA_UNKNOWN,
        f"cannot verify free space: the quota of {' and '.join(unknown)} is unknown. Before 3.6, etcd reports it only "
        "at /metrics, which a gRPC-only port does not serve",
        advise(
            "Allow access to /metrics at the client URL, or compare the database sizes with --quota-backend-bytes "
            "yourself and use {}.",
            terms.accept(codes.QUOTA_UNKNOWN),
        ),
        before=quorum_of(cluster),
    )


def _learner_remedy(cluster: Cluster, learner: Member) -> Advice:
    """Returns the next step for a full learner. One that has raised the alarm cannot be promoted."""
    promotion = terms.join_completion(cluster, learner) if is_healthy(cluster, learner) else ""
    cause = f"{learner.label} is a learner, which etcd does not defragment."
    return in_order(cause, terms.or_removal(promotion, learner))


def _space_remedy(options: DisarmOptions) -> Advice:
    """Returns the next step for a database that stays too large: delete data, or raise the quota."""
    history = advise("Allow discarding key history ({}), or delete", terms.setting("compact", "true"))
    quota = Advice(
        "--quota-backend-bytes and restart the members",
        "quota-backend-bytes in etcd_cluster_settings (quorum.etcd.deploy)",
        "quota-backend-bytes in the members' configuration (quorum.etcd.restart)",
    )
    delete = "Delete" if options.compact else history
    return advise("{} keys and compact, or raise {}.", delete, quota)


def _check_space_freed(
    cluster: Cluster, over_limit: t.Sequence[Member], options: DisarmOptions, will_compact: bool, done: t.Sequence[Step]
) -> Refusal | None:
    """Refuses if defragmentation cannot bring a database below QUOTA_LIMIT_PERCENT of its quota, or has failed to.

    The in-use size reflects a compaction only after the next write (bbolt releases pages with the next transaction),
    which NOSPACE blocks. After a compaction, only defragmenting reveals how much space was freed.
    """
    is_size_stale = will_compact or Step(COMPACT) in done or HELD_BACK in done
    learners = [member for member in over_limit if member.is_learner]
    full = [
        member
        for member in over_limit
        if is_defragmented(member, done) or not (is_size_stale or _would_fit(cluster, member))
    ]
    if not learners and not full:
        return None
    usage = "; ".join(describe_usage(cluster, member) for member in learners or full)
    next_step = _learner_remedy(cluster, learners[0]) if learners else _space_remedy(options)
    if HELD_BACK in done and not learners:
        usage += f". {HELD_BACK_CAUSE}"
        next_step = advise(HELD_BACK_STEP)
    attempt = "disarm NOSPACE" if has_alarm(cluster, NOSPACE) else "prevent NOSPACE"
    return Refusal(
        codes.SPACE_NOT_FREED,
        f"cannot {attempt}: every member must be below {QUOTA_LIMIT_PERCENT}% of its quota: {usage}",
        in_order(next_step, "Then run this again."),
        before=quorum_of(cluster),
    )


def _would_fit(cluster: Cluster, member: Member) -> bool:
    """Returns whether defragmentation would bring the member's database below QUOTA_LIMIT_PERCENT of its quota."""
    status = t.cast(Status, cluster.status_of(member.member_id))
    return _is_below_quota_limit(status, status.db_size_in_use)


# Disarming


def _disarm_steps(cluster: Cluster, kind: str) -> tuple[Step, ...]:
    return tuple(_disarm_step(cluster, alarm) for alarm in alarms_of(cluster) if alarm.kind == kind)


def _disarm_step(cluster: Cluster, alarm: Alarm) -> Step:
    member = cluster.member(alarm.member_id)
    name = member.name if member else ""
    return Step(_DISARM[alarm.kind], alarm.member_id, name)


def _alarm_still_active(cluster: Cluster, step: Step) -> Refusal:
    return Refusal(
        codes.CLUSTER_UNSETTLED,
        f"the alarm is still active after the request to {step}",
        "Check the member logs: the alarm may have been raised again.",
        before=quorum_of(cluster),
    )


# Formatting


def alarms_text(cluster: Cluster) -> str:
    """Returns the active alarms and each member's quota usage, one per line."""
    alarms = [f"{alarm.kind} raised by {cluster.label_of(alarm.member_id)}" for alarm in alarms_of(cluster)]
    members = sorted(
        describe_usage(cluster, member) for member in cluster.members if cluster.status_of(member.member_id)
    )
    return "\n".join([*(alarms or ["no active alarms"]), *members, ""])


def describe_usage(cluster: Cluster, member: Member) -> str:
    """Describes the database size and quota usage of a member, which must have responded."""
    status = t.cast(Status, cluster.status_of(member.member_id))
    quota = "quota unknown"
    if status.db_size_quota > 0:
        quota = f"{100 * status.db_size // status.db_size_quota}% of a quota of {status.db_size_quota}"
    return f"{member.label} has {status.db_size} bytes, {status.db_size_in_use} in use, {quota}"
