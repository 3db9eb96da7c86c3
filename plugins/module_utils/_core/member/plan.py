# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The planner's input (Goal) and output (Plan or Refusal)."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ..refusals.advice import Text
from ..refusals.refusal import Refusal
from ..state.model import Cluster, Member
from ..state.peer_urls import comparable_urls
from ..state.registrations import is_joining
from ..state.steps import Step
from .identity import Identity

if t.TYPE_CHECKING:
    from ..state.hosts import Host

PRESENT = "present"
PROMOTED = "promoted"
ABSENT = "absent"
# States that a rolling operation waits for between steps.
STOPPABLE = "stoppable"
RUNNING = "running"
STARTED = "started"
# Leadership states.
LEADER = "leader"
FOLLOWER = "follower"

# A check of the member that a goal selects, which is None if there is no such member.
MemberCheck = t.Callable[[Cluster, t.Optional[Member]], t.Optional[Refusal]]


@dataclass(frozen=True)
class Goal:
    """The desired state of one member.

    accept: refusal codes to override.
    release: the etcd version that a new member will run; empty if unknown.
    is_log_clean: whether etcd 3.7 can read every entry that the other members would send it; None if unknown.
    local_member_id: the ID of the member on the host that is about to restart etcd; 0 if unknown.
    host: the host on which the member runs or will run; None if the task has not inspected it.
    assumes_join: in check mode, a promotion assumes that earlier tasks have registered and started the member.
    is_interim: further changes follow, so the fault tolerance after this one is no reason for a warning.
    check_result: refuses, before any change, if the caller could not return its result for the member.
    """

    state: str
    identity: Identity
    learner: bool = True
    move_leader: bool = True
    min_fault_tolerance: int = 0
    accept: frozenset[str] = frozenset()
    release: str = ""
    is_log_clean: bool | None = None
    local_member_id: int = 0
    host: Host | None = None
    assumes_join: bool = False
    check_result: MemberCheck | None = None
    is_interim: bool = False


def has_peer_urls(target: Member, goal: Goal) -> bool:
    """Returns whether the member has exactly the goal's peer URLs, or the goal specifies none."""
    return not goal.identity.peer_urls or comparable_urls(target.peer_urls) == comparable_urls(goal.identity.peer_urls)


def needs_release_check(goal: Goal, target: Member) -> bool:
    """Returns whether the goal names the version of a member that has not finished joining."""
    return bool(goal.release) and is_joining(target)


class Plan(t.NamedTuple):
    """The steps that reach a goal; none if it is already reached.

    target: the matching member before the change.
    assumed: the cluster to which the steps apply, if it is not the observed one. Only check mode has one.
    """

    steps: tuple[Step, ...] = ()
    target: Member | None = None
    warnings: tuple[Text, ...] = ()
    assumed: Cluster | None = None


Verdict = t.Union[Plan, Refusal]
