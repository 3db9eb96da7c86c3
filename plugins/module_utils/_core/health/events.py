# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turns successive observations of a cluster into events, reporting each change once."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from ..state.model import Cluster, hex_id
from ..state.quorum import ALARMED, READY_LAG, alarms_of, diagnosis, lag_of, quorum_of
from ..state.versions import CRITICAL_BUGS, affected
from ..tls.expiry import ExpiringCertificate, expiry_lines

MEMBER_DOWN = "member_down"
MEMBER_BACK = "member_back"
QUORUM_AT_RISK = "quorum_at_risk"
QUORUM_LOST = "quorum_lost"
ACCESS_LOST = "access_lost"
LEADER_CHANGED = "leader_changed"
LEARNER_READY = "learner_ready"
ALARM = "alarm"
CERTIFICATE_EXPIRES = "certificate_expires"
VERSION_RULE = "version_rule"

CONFIRMATION_POLLS = 2
"""Consecutive polls needed to confirm a change, because members appear to be down during an election."""


@dataclass(frozen=True)
class Event:
    """An event or an ongoing condition. `subject` is a member, file or version rule; empty for the whole cluster.

    Equality ignores the message, which may change while a condition lasts.
    """

    kind: str
    subject: str = ""
    message: str = field(default="", compare=False)


@dataclass(frozen=True)
class WatchState:
    """The state kept between polls: the reported conditions (`reported`) and the last known leader.

    `pending` counts the consecutive polls in which a condition appeared to have started or ended.
    """

    reported: frozenset[Event] = frozenset()
    leader_id: int = 0
    pending: t.Mapping[Event, int] = field(default_factory=dict)


def current_conditions(cluster: Cluster, expiring: t.Iterable[ExpiringCertificate] = ()) -> tuple[Event, ...]:
    """Returns the conditions of the cluster and its certificates that need attention now."""
    conditions: list[Event] = []
    for find in _FINDERS:
        conditions += find(cluster)
    for certificate in expiring:
        subject = f"{certificate.host}: {certificate.file}"
        conditions.append(Event(CERTIFICATE_EXPIRES, subject, *expiry_lines([certificate])))
    return tuple(conditions)


def unreachable_conditions(known: WatchState, kind: str, reason: str) -> tuple[Event, ...]:
    """Returns the conditions of a cluster that cannot be queried. Those already reported are kept.

    `kind` is QUORUM_LOST if no endpoint responds, so writes from this host fail. It is ACCESS_LOST if the connection
    settings need fixing, in which case the cluster may still have quorum.
    """
    return (*known.reported, Event(kind, message=f"The cluster cannot be queried: {reason}"))


def detect_events(
    known: WatchState, conditions: t.Iterable[Event], leader: tuple[int, str] = (0, ""), members: t.Container[str] = ()
) -> tuple[WatchState, list[Event]]:
    """Compares a poll's conditions with the known state, and returns the updated state and the events to report.

    `leader` is the leader's ID and name, if any. `members` holds the current member labels, so that a removed member is
    not reported as healthy again.
    """
    current = {condition: condition for condition in conditions}
    started_or_ended = known.reported ^ frozenset(current)
    polls = {condition: known.pending.get(condition, 0) + 1 for condition in started_or_ended}
    confirmed = {condition for condition, count in polls.items() if count >= CONFIRMATION_POLLS}

    events = [condition for condition in current.values() if condition in confirmed]
    for ended in sorted(confirmed - set(current), key=lambda condition: condition.subject):
        if ended.kind == MEMBER_DOWN and ended.subject in members:
            events.append(Event(MEMBER_BACK, ended.subject, f"{ended.subject} is healthy again."))
    leader_id, name = leader
    if known.leader_id and leader_id not in (0, known.leader_id):
        events.append(Event(LEADER_CHANGED, name, f"{name} is now the leader."))

    state = WatchState(
        reported=known.reported ^ confirmed,
        leader_id=leader_id or known.leader_id,
        pending={condition: count for condition, count in polls.items() if condition not in confirmed},
    )
    return state, events


def _member_conditions(cluster: Cluster) -> t.Iterator[Event]:
    """Yields a condition for each member that is down, and for each learner that can be promoted."""
    for member in cluster.members:
        problem = diagnosis(cluster, member)
        status = cluster.status_of(member.member_id)
        if problem and member.is_started and problem.kind != ALARMED:
            yield Event(MEMBER_DOWN, member.label, f"{member.label} {problem.description}: {quorum_of(cluster)}.")
        elif member.is_learner and not problem and status and lag_of(cluster, status) <= READY_LAG:
            yield Event(LEARNER_READY, member.label, f"{member.label} has caught up and can be promoted.")


def _quorum_conditions(cluster: Cluster) -> t.Iterator[Event]:
    quorum = quorum_of(cluster)
    if not cluster.has_quorum:
        yield Event(QUORUM_LOST, message=f"The cluster cannot accept writes: {quorum}.")
    elif quorum.fault_tolerance == 0 and len(cluster.voters) > 2:
        risk = "One more failure stops all writes" if quorum.holds else "Too few members can be reached from here"
        yield Event(QUORUM_AT_RISK, message=f"{risk}: {quorum}.")


def _alarm_conditions(cluster: Cluster) -> t.Iterator[Event]:
    for alarm in alarms_of(cluster):
        member = cluster.member(alarm.member_id)
        label = member.label if member else hex_id(alarm.member_id)
        yield Event(ALARM, f"{alarm.kind} {label}", f"{label} raised the alarm {alarm.kind}, which blocks writes.")


def _version_conditions(cluster: Cluster) -> t.Iterator[Event]:
    """Yields a condition for each critical bug in the etcd versions that the members run."""
    for rule in CRITICAL_BUGS:
        releases = ", ".join(affected(rule, cluster.versions))
        if releases:
            remedy = ""
            if rule.fixed_versions:
                remedy = f" It is fixed in {rule.fixed_versions}."
            yield Event(VERSION_RULE, rule.summary, f"With etcd {releases} {rule.summary}.{remedy}")


_FINDERS: tuple[t.Callable[[Cluster], t.Iterator[Event]], ...] = (
    _quorum_conditions,
    _alarm_conditions,
    _member_conditions,
    _version_conditions,
)
