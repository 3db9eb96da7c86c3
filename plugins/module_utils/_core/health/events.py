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
from ..tls.expiry import Expiring, expiry_lines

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
KINDS = (
    MEMBER_DOWN,
    MEMBER_BACK,
    QUORUM_AT_RISK,
    QUORUM_LOST,
    ACCESS_LOST,
    LEADER_CHANGED,
    LEARNER_READY,
    ALARM,
    CERTIFICATE_EXPIRES,
    VERSION_RULE,
)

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


def current_conditions(cluster: Cluster, expiring: t.Iterable[Expiring] = ()) -> tuple[Event, ...]:
    """The current conditions that need attention."""
    return (
        *(state for find in _FINDERS for state in find(cluster)),
        *(Event(CERTIFICATE_EXPIRES, f"{one.host}: {one.file}", *expiry_lines([one])) for one in expiring),
    )


def unreachable_conditions(known: WatchState, kind: str, reason: str) -> tuple[Event, ...]:
    """The conditions of a cluster that cannot be queried. Those already reported are kept.

    `kind` is QUORUM_LOST if no endpoint responds, so writes from this host fail. It is ACCESS_LOST if the connection
    settings need fixing, in which case the cluster may still have quorum.
    """
    return (*known.reported, Event(kind, message=f"The cluster cannot be queried: {reason}"))


def detect_events(
    known: WatchState, found: t.Iterable[Event], leader: tuple[int, str] = (0, ""), members: t.Container[str] = ()
) -> tuple[WatchState, list[Event]]:
    """Returns the updated state and the events to report.

    `leader` is the leader's ID and name, if any. `members` holds the current member labels, so that a removed member is
    not reported as healthy again.
    """
    states = {state: state for state in found}
    pending = {state: known.pending.get(state, 0) + 1 for state in known.reported ^ frozenset(states)}
    confirmed = {state for state, times in pending.items() if times >= CONFIRMATION_POLLS}
    events = [states[state] for state in states if state in confirmed]
    events += [
        Event(MEMBER_BACK, state.subject, f"{state.subject} is healthy again.")
        for state in sorted(confirmed - set(states), key=lambda state: state.subject)
        if state.kind == MEMBER_DOWN and state.subject in members
    ]
    leader_id, name = leader
    if known.leader_id and leader_id not in (0, known.leader_id):
        events.append(Event(LEADER_CHANGED, name, f"{name} is now the leader."))
    return (
        WatchState(
            reported=known.reported ^ confirmed,
            leader_id=leader_id or known.leader_id,
            pending={state: times for state, times in pending.items() if state not in confirmed},
        ),
        events,
    )


def _members(cluster: Cluster) -> t.Iterator[Event]:
    for member in cluster.members:
        found = diagnosis(cluster, member)
        status = cluster.status_of(member.member_id)
        if found and member.is_started and found.kind != ALARMED:
            yield Event(MEMBER_DOWN, member.label, f"{member.label} {found.description}: {quorum_of(cluster)}.")
        elif member.is_learner and not found and status and lag_of(cluster, status) <= READY_LAG:
            yield Event(LEARNER_READY, member.label, f"{member.label} has caught up and can be promoted.")


def _quorum(cluster: Cluster) -> t.Iterator[Event]:
    quorum = quorum_of(cluster)
    if not cluster.has_quorum:
        yield Event(QUORUM_LOST, message=f"The cluster cannot accept writes: {quorum}.")
    elif quorum.fault_tolerance == 0 and len(cluster.voters) > 2:
        risk = "One more failure stops all writes" if quorum.holds else "Too few members can be reached from here"
        yield Event(QUORUM_AT_RISK, message=f"{risk}: {quorum}.")


def _alarms(cluster: Cluster) -> t.Iterator[Event]:
    for alarm in alarms_of(cluster):
        member = cluster.member(alarm.member_id)
        label = member.label if member else hex_id(alarm.member_id)
        yield Event(ALARM, f"{alarm.kind} {label}", f"{label} raised the alarm {alarm.kind}, which blocks writes.")


def _versions(cluster: Cluster) -> t.Iterator[Event]:
    for rule in CRITICAL_BUGS:
        releases = ", ".join(affected(rule, cluster.versions))
        if releases:
            remedy = f" It is fixed in {rule.fixed_versions}." if rule.fixed_versions else ""
            yield Event(VERSION_RULE, rule.summary, f"With etcd {releases} {rule.summary}.{remedy}")


_FINDERS: tuple[t.Callable[[Cluster], t.Iterator[Event]], ...] = (_quorum, _alarms, _members, _versions)
