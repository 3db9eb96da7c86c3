# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Restarting a member on its host: both gates of a rolling change, and what is done between them."""

from __future__ import annotations

import time
import typing as t

from ..._client.errors import RESTART_FAILED, EtcdError
from ..._core.deploy.move import RESTART
from ..._core.member.plan import RUNNING, STARTED, Goal
from ..._core.rollout.rollback import is_catching_up
from ..._core.state.steps import Step
from ..cluster.endpoint_pool import EndpointPool
from ..cluster.exceptions import ApplyFailed, Refused
from ..cluster.observe import observe
from ..cluster.startup import wait_for_answer
from ..cluster.waiting import Clock
from ..host.data_dir import examine
from ..host.service import Runner, find_service, places_of
from .apply import Outcome, apply

if t.TYPE_CHECKING:
    from ..._core.state.model import Member
    from ..service.activation import Activation


class Patience(t.NamedTuple):
    """How long is waited for each thing, and for a member without progress, in seconds."""

    wait_timeout: float
    stall_timeout: float


class Restarted(t.NamedTuple):
    """What came of both gates, and how many seconds systemd took in between; None where nothing was restarted."""

    outcome: Outcome
    seconds: float | None = None


def restart(
    pool: EndpointPool,
    goal: Goal,
    restart_unit: t.Callable[[Member], None],
    awaits_return: bool,
    patience: Patience,
    check_mode: bool,
    clock: Clock = time,
) -> Restarted:
    """Restarts the member once the others keep the quorum without it, and returns when it is a healthy voter again. The
    goal is that it may be stopped.

    `restart_unit` returns when the new process is ready, or raises Refused if it did nothing and EtcdError if it
    failed. Raises ApplyFailed.
    """
    spared = apply(pool, goal, *patience, check_mode, clock)
    member = t.cast("Member", spared.target)
    step = Step(RESTART, member.member_id, member.name, member.peer_urls)
    planned = spared._replace(plan=spared.plan._replace(steps=(*spared.plan.steps, step)))
    if check_mode:
        return Restarted(planned)
    began = clock.monotonic()
    try:
        restart_unit(member)
    except Refused as cause:
        raise ApplyFailed(cause, spared.done, spared.waits, spared.after) from cause
    except EtcdError as cause:
        raise ApplyFailed(cause, (*spared.done, step), spared.waits, spared.after) from cause
    seconds = round(clock.monotonic() - began, 2)
    outcome = planned._replace(done=(*spared.done, step))
    if awaits_return:
        state = STARTED if member.is_learner else RUNNING
        outcome = _returned(pool, Goal(state, goal.identity), outcome, patience, clock)
    return Restarted(outcome, seconds)


def _returned(pool: EndpointPool, goal: Goal, restarted: Outcome, patience: Patience, clock: Clock) -> Outcome:
    """What came of all, once the member is back."""
    try:
        wait_for_answer(pool, patience.wait_timeout, clock)
        back = apply(pool, goal, *patience, False, clock)
    except ApplyFailed as stop:
        waits = (*restarted.waits, *stop.waits)
        raise ApplyFailed(stop.cause, restarted.done, waits, stop.cluster or restarted.after) from stop.cause
    except (Refused, EtcdError) as cause:
        raise ApplyFailed(cause, restarted.done, restarted.waits, restarted.after) from cause
    return back._replace(
        before=restarted.before,
        plan=restarted.plan,
        done=restarted.done,
        waits=(*restarted.waits, *back.waits),
        warnings=tuple(dict.fromkeys((*restarted.warnings, *back.warnings))),
    )


def roll_back(
    pool: EndpointPool, goal: Goal, stop: ApplyFailed, activation: Activation, patience: Patience
) -> EtcdError | Refused:
    """Handles a restart with new files that has failed. Returns the error to report."""

    def verify() -> None:
        try:
            wait_for_answer(pool, patience.wait_timeout)
            apply(pool, Goal(STARTED, goal.identity), *patience, False, time)
        except (ApplyFailed, Refused) as cause:
            raise EtcdError(RESTART_FAILED, str(cause)) from cause

    if stop.cluster and isinstance(stop.cause, Refused) and is_catching_up(stop.cluster, stop.done[-1].member_id):
        return stop.cause
    try:
        versions = [status.storage_version for status in observe(pool).statuses]
    except (EtcdError, Refused):
        versions = []
    error = stop.cause if isinstance(stop.cause, EtcdError) else EtcdError(RESTART_FAILED, str(stop.cause))
    return activation.handle_failure(error, verify, versions)


def running_member(run: Runner, unit: str) -> int:
    """The id of the member that a unit runs; 0 where it runs none, or where this user may not look."""
    try:
        places = places_of(find_service(run, unit).pid)
    except OSError:
        return 0
    return examine(places.data_dir, places.wal_dir).member_id if places.data_dir else 0
