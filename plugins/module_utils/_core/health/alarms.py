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
from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import Advice, advise, in_order, joined
from ..refusals.preconditions import check_changeable
from ..refusals.refusal import Refusal, run_checks
from ..state.model import CORRUPT, NOSPACE, Alarm, Cluster, Member, Status, hex_id
from ..state.quorum import alarms_of, has_alarm, quorum_of
from ..state.steps import COMPACT, DISARM_CORRUPT, DISARM_NOSPACE, Step
from .concerns import QUOTA_LIMIT_PERCENT
from .consistency import GUIDE, sides_text, wrong_members
from .defragmentation import check_all_ready, check_defrag_bug, is_defragmented, steps_for
from .sides import sides_of

_DISARM: t.Mapping[str, str] = {NOSPACE: DISARM_NOSPACE, CORRUPT: DISARM_CORRUPT}
_FIND = (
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
    """`compact` allows discarding key history; `accept` holds refusal codes to override."""

    compact: bool = False
    accept: t.Container[str] = ()


def plan_disarming(
    cluster: Cluster, options: DisarmOptions, hashes: t.Sequence[Hash] = (), done: t.Sequence[Step] = ()
) -> Verdict:
    """Plans the steps that fix the causes of the active alarms, then disarm them.

    `hashes` is required for CORRUPT. `done` lists the steps already applied in this run. If compaction is allowed,
    space is freed as soon as a member exceeds the limit, even before NOSPACE is raised.
    """
    refusal = check_changeable(cluster)
    alarms = alarms_of(cluster)
    needs_space = has_alarm(cluster, NOSPACE) or (
        options.compact and any(exceeds_limit(cluster, member) for member in cluster.members)
    )
    if refusal or not (alarms or needs_space):
        return refusal or Plan()
    corrupt = run_checks((lambda: _check_corruption(cluster, hashes),), options.accept)
    if isinstance(corrupt, Refusal):
        return corrupt
    space = _plan_free_space(cluster, options, done) if needs_space else Plan()
    if isinstance(space, Refusal):
        return space
    disarming = tuple(_disarm_step(cluster, alarm) for alarm in alarms)
    still_active = [step for step in disarming if step in done]
    if still_active:
        return _still_active(cluster, still_active[0])
    return Plan((*space.steps, *disarming), warnings=(*corrupt, *space.warnings))


# CORRUPT


def _check_corruption(cluster: Cluster, hashes: t.Sequence[Hash]) -> Refusal | None:
    if not has_alarm(cluster, CORRUPT):
        return None
    undecided = _not_comparable(cluster, hashes)
    if undecided:
        step = "Bring every voting member back and retry. If this persists, restore a snapshot taken before the alarm."
        return _undecided(cluster, undecided, step)
    by_member = {one.member_id: one.hash for one in hashes}
    sides = sides_of(by_member, lambda one, other: by_member[one] == by_member[other])
    largest = max(sides, key=len)
    hash_, count = by_member[largest[0]], len(largest)
    if len(sides) == 1:
        return _hashes_match(cluster, hash_, count)
    wrong = [member for member in cluster.members if member.member_id in wrong_members(cluster, sides)]
    if not wrong:
        names = sides_text([_label(cluster, number) for number in side] for side in sides)
        return _undecided(cluster, f"the hashes differ ({names}), and no majority of independent copies agrees", _FIND)
    names = " and ".join(member.label for member in wrong)
    return Refusal(
        codes.MEMBER_CORRUPT,
        f"cannot disarm CORRUPT: the keyspace of {names} differs from the majority; {count} of {len(hashes)} voters "
        f"have the hash {hash_}",
        advise(
            "Remove {} ({}), then run this again with {}. After that, {} can join again with an empty data "
            "directory ({}).",
            names,
            joined("; ", map(terms.removal, wrong)),
            terms.accept(codes.CORRUPTION_PASSED),
            names,
            Advice("etcd_member with state: present", terms.rebuild(wrong[0].name)),
        ),
        before=quorum_of(cluster),
    )


def _not_comparable(cluster: Cluster, hashes: t.Sequence[Hash]) -> str:
    if len(hashes) < max(len(cluster.voters), 2):
        return (
            f"{len(hashes)} of {len(cluster.voters)} voters returned a keyspace hash, but the comparison needs all of "
            "them, and at least 2"
        )
    if len({one.compact_revision for one in hashes}) > 1:
        revisions = ", ".join(f"{_label(cluster, one.member_id)} up to {one.compact_revision}" for one in hashes)
        return f"the hashes are not comparable because the members are compacted at different revisions: {revisions}"
    return ""


def _hashes_match(cluster: Cluster, hash_: int, count: int) -> Refusal:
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


def _undecided(cluster: Cluster, why: str, next_step: str) -> Refusal:
    return Refusal(
        codes.CORRUPTION_UNDECIDED,
        f"cannot disarm CORRUPT: it is unknown which members have the correct data: {why}",
        next_step,
        before=quorum_of(cluster),
    )


# NOSPACE


def _plan_free_space(cluster: Cluster, options: DisarmOptions, done: t.Sequence[Step]) -> Verdict:
    """Plans the steps that bring every member below the limit. Refuses if no remaining step can do that."""
    compaction = Step(COMPACT)
    over = [member for member in cluster.members if exceeds_limit(cluster, member)]
    will_compact = options.compact and bool(over) and compaction not in done
    found = run_checks(
        (
            lambda: check_all_ready(cluster),
            lambda: _check_quota_known(cluster),
            lambda: _check_space_freed(cluster, over, options, will_compact, done),
        ),
        options.accept,
    )
    if isinstance(found, Refusal):
        return found
    steps = steps_for(cluster, [member for member in over if member.is_voter and not is_defragmented(member, done)])
    bug = run_checks((lambda: check_defrag_bug(cluster) if steps else None,), options.accept)
    if isinstance(bug, Refusal):
        return bug
    return Plan((*((compaction,) if will_compact else ()), *steps), warnings=(*found, *bug))


def exceeds_limit(cluster: Cluster, member: Member) -> bool:
    """Whether the member's database uses too much of its quota for NOSPACE to be disarmed."""
    status = cluster.status_of(member.member_id)
    return status is not None and status.db_size_quota > 0 and not _fits(status, status.db_size)


def _fits(status: Status, size: int) -> bool:
    return 100 * size < QUOTA_LIMIT_PERCENT * status.db_size_quota


def _check_quota_known(cluster: Cluster) -> Refusal | None:
    unknown = [
        member.label
        for member in cluster.members
        for status in (cluster.status_of(member.member_id),)
        if status is not None and status.db_size_quota <= 0
    ]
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


def _learner_remedy(learner: Member) -> Advice:
    template = "{} is a learner, which etcd does not defragment. Promote it ({})."
    return terms.or_removal(advise(template, learner.label, terms.promotion(learner)), learner)


def _space_remedy(options: DisarmOptions) -> Advice:
    history = advise("Allow discarding key history ({}), or delete", terms.setting("compact", "true"))
    quota = Advice(
        "--quota-backend-bytes and restart the members",
        "quota-backend-bytes in etcd_cluster_settings (quorum.etcd.deploy)",
        "quota-backend-bytes in the members' configuration (quorum.etcd.restart)",
    )
    return advise("{} keys and compact, or raise {}.", "Delete" if options.compact else history, quota)


def _check_space_freed(
    cluster: Cluster, over: t.Sequence[Member], options: DisarmOptions, will_compact: bool, done: t.Sequence[Step]
) -> Refusal | None:
    """Refuses if defragmentation cannot bring a member below the limit, or has failed to.

    The in-use size reflects a compaction only after the next write (bbolt releases pages with the next transaction),
    which NOSPACE blocks. After a compaction, only defragmenting reveals how much space was freed.
    """
    is_stale = will_compact or Step(COMPACT) in done
    learners = [member for member in over if member.is_learner]
    full = [member for member in over if is_defragmented(member, done) or not (is_stale or _would_fit(cluster, member))]
    if not learners and not full:
        return None
    usage = "; ".join(describe_usage(cluster, member) for member in learners or full)
    next_step = _learner_remedy(learners[0]) if learners else _space_remedy(options)
    attempt = "disarm NOSPACE" if has_alarm(cluster, NOSPACE) else "prevent NOSPACE"
    return Refusal(
        codes.SPACE_NOT_FREED,
        f"cannot {attempt}: every member must be below {QUOTA_LIMIT_PERCENT}% of its quota: {usage}",
        in_order(next_step, "Then run this again."),
        before=quorum_of(cluster),
    )


def _would_fit(cluster: Cluster, member: Member) -> bool:
    """Whether defragmentation would bring the member below the limit."""
    status = t.cast(Status, cluster.status_of(member.member_id))
    return _fits(status, status.db_size_in_use)


# Disarming


def _disarm_step(cluster: Cluster, alarm: Alarm) -> Step:
    member = cluster.member(alarm.member_id)
    return Step(_DISARM[alarm.kind], alarm.member_id, member.name if member else "")


def _still_active(cluster: Cluster, step: Step) -> Refusal:
    return Refusal(
        codes.CLUSTER_UNSETTLED,
        f"the alarm is still active after the request to {step}",
        "Check the member logs: the alarm may have been raised again.",
        before=quorum_of(cluster),
    )


# Formatting


def alarms_text(cluster: Cluster) -> str:
    """The active alarms and each member's quota usage, one per line."""
    alarms = [f"{alarm.kind} raised by {_label(cluster, alarm.member_id)}" for alarm in alarms_of(cluster)]
    members = sorted(
        describe_usage(cluster, member) for member in cluster.members if cluster.status_of(member.member_id)
    )
    return "\n".join([*(alarms or ["no active alarms"]), *members, ""])


def describe_usage(cluster: Cluster, member: Member) -> str:
    status = t.cast(Status, cluster.status_of(member.member_id))
    quota = (
        f"{100 * status.db_size // status.db_size_quota}% of a quota of {status.db_size_quota}"
        if status.db_size_quota > 0
        else "quota unknown"
    )
    return f"{member.label} has {status.db_size} bytes, {status.db_size_in_use} in use, {quota}"


def _label(cluster: Cluster, member_id: int) -> str:
    member = cluster.member(member_id)
    return member.label if member else hex_id(member_id)
