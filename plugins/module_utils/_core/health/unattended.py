# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules for maintenance that runs from a systemd timer, in addition to those of the `maintain` playbook.

Every host's timer plans for the whole cluster. It defragments only its own member, because it can see only that disk.
"""

from __future__ import annotations

import typing as t

from ..deploy.run_lease import Instant, Lease
from ..member.plan import Plan, Verdict
from ..refusals import refusal as codes
from ..refusals.refusal import Refusal
from ..state.model import CORRUPT, Cluster
from ..state.quorum import alarms_of, has_alarm, quorum_of
from ..state.steps import COMPACT, DEFRAGMENT, MOVE_LEADER

# A run with one of these refusals is skipped, and has not failed.
SKIPPED_CODES = (
    codes.RUN_IN_PROGRESS,
    codes.MEMBER_UNHEALTHY,
    codes.NO_QUORUM,
    codes.CLUSTER_UNSETTLED,
    codes.WOULD_STOP_WRITES,
)
# A long task renews its lease on one host only, so an expired lease may still belong to a live run.
_LONGEST_TASK_SECONDS = 6 * 3600
# A reboot clears the lease, and the run takes it again once the host is back.
_BOOT_SECONDS = 300
# How long a timer waits for that of an earlier member to begin.
TURN_SECONDS = 5


def check_no_run(lease: Lease | None, now: Instant) -> Refusal | None:
    """Refuses scheduled maintenance while a playbook run may be changing the cluster, by the host's run lease."""
    if lease is None or lease.renewed_at.boot_id != now.boot_id:
        if now.uptime >= _BOOT_SECONDS:
            return None
        cause = "the host has just booted, and may be part of a rolling reboot"
    elif lease.is_released or now.uptime > lease.renewed_at.uptime + lease.ttl + _LONGEST_TASK_SECONDS:
        return None
    else:
        cause = f"another run is changing this cluster: {lease.holder}"
    next_step = "Wait until that run has finished. If it was killed, run its playbook again."
    return Refusal(codes.RUN_IN_PROGRESS, cause, next_step, final=True)


def check_not_corrupt(cluster: Cluster) -> Refusal | None:
    """Refuses scheduled maintenance while the CORRUPT alarm is active."""
    if not has_alarm(cluster, CORRUPT):
        return None
    # Only an operator can resolve this alarm, and the hashes that it needs can crash a damaged member.
    next_step = "Run quorum.etcd.maintain, which compares the members' data."
    return Refusal(codes.CORRUPTION_UNDECIDED, "the CORRUPT alarm is active", next_step, final=True)


def plan_for_own_member(verdict: Verdict, cluster: Cluster, member: str, unchanged_for: float) -> Verdict:
    """Returns the part of a maintenance plan for the timer on the host of `member`. Refuses until its turn has come.

    `unchanged_for` is the number of seconds for which the plan has not changed. An alarm blocks the cluster's lock, so
    timers that run at once keep the order of the plan. The last timer disarms the alarm.
    """
    if isinstance(verdict, Refusal):
        return verdict
    due = [step.name for step in verdict.steps if step.action == DEFRAGMENT]
    if due in ([], [member]):
        return verdict
    if member not in due and not alarms_of(cluster):
        return Plan()
    earlier = due[: due.index(member)] if member in due else due
    waits = unchanged_for < TURN_SECONDS * len(earlier)
    if waits or member not in due:
        message = f"the timers of {', '.join(earlier)} have not defragmented their members yet"
        next_step = "Start those timers' services, or run quorum.etcd.maintain."
        return Refusal(codes.CLUSTER_UNSETTLED, message, next_step, final=not waits)
    cluster_actions = [COMPACT]
    if cluster.leader and cluster.leader.name == member:
        cluster_actions.append(MOVE_LEADER)
    steps = (
        step
        for step in verdict.steps
        if step.action in cluster_actions or (step.action, step.name) == (DEFRAGMENT, member)
    )
    return verdict._replace(steps=tuple(steps))


def check_unattended_plan(
    verdict: Verdict, cluster: Cluster, other_run: Refusal | None, accept: t.Container[str]
) -> Verdict:
    """Returns a maintenance plan if a timer may apply it now, or else a refusal.

    `other_run` is the refusal for a playbook run that may be in progress, if there is one.
    """
    if not isinstance(verdict, Refusal) and not verdict.steps:
        return verdict
    if other_run:
        return other_run
    if isinstance(verdict, Refusal):
        # A member does not respond while another timer defragments it.
        if verdict.code in (codes.MEMBER_UNHEALTHY, codes.NO_QUORUM):
            return verdict._replace(passing=True)
        return verdict
    quorum = quorum_of(cluster)
    defragments = any(step.action == DEFRAGMENT for step in verdict.steps)
    would_stop_writes = defragments and quorum.fault_tolerance < 1 and not alarms_of(cluster)
    if would_stop_writes and codes.WOULD_STOP_WRITES not in accept:
        return Refusal(
            codes.WOULD_STOP_WRITES,
            f"the cluster cannot spare a member for its defragmentation: {quorum}",
            f"Add members, or list {codes.WOULD_STOP_WRITES} in etcd_cluster_accept and install the timer again.",
        )
    return verdict
