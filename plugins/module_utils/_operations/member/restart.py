# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restarts the local member, with the safety checks before and after each step of a rolling restart."""

from __future__ import annotations

import contextlib
import itertools
import threading
import time
import typing as t

from ..._client.errors import RESTART_FAILED, EtcdError
from ..._core.deploy.move import RESTART
from ..._core.diagnosis.disks import disk_faults
from ..._core.member.plan import RUNNING, STARTED, Goal
from ..._core.refusals.start import gap_findings, refuse_failures
from ..._core.rollout.rollback import only_lags_or_lost_vote
from ..._core.state.steps import Step
from ..cluster.endpoint_pool import EndpointPool
from ..cluster.exceptions import ApplyFailed, Refused
from ..cluster.liveness import advance_log
from ..cluster.observe import observe
from ..cluster.startup import wait_for_response
from ..cluster.waiting import Clock
from ..data.data_dir import inspect_data_dir
from ..data.snapshot_gap import find_gap
from ..host.disks import find_and_test_disks
from ..host.etcd_process import running_settings
from ..host.programs import Runner
from ..host.service import find_service
from .apply import Outcome, apply

if t.TYPE_CHECKING:
    from ..._core.state.model import Cluster, Member
    from ..service.activation import Activation

_ADVANCE_SECONDS = 2.0


class Timeouts(t.NamedTuple):
    """The limits for each wait and for a member that makes no progress, in seconds."""

    wait_timeout: float
    stall_timeout: float


class RestartResult(t.NamedTuple):
    """The combined outcome of both checks, and the duration of the systemd restart (None if there was none)."""

    outcome: Outcome
    seconds: float | None = None


def restart(
    pool: EndpointPool,
    goal: Goal,
    restart_unit: t.Callable[[Member], None],
    awaits_return: bool,
    timeouts: Timeouts,
    check_mode: bool,
    clock: Clock = time,
) -> RestartResult:
    """Restarts the member once the cluster keeps quorum without it, and optionally waits until it is healthy.

    `goal` is the condition for stopping it. `restart_unit` returns when the new process is ready; it raises Refused if
    it did nothing and EtcdError if it failed. Raises ApplyFailed.
    """
    precheck = apply(pool, goal, **timeouts._asdict(), check_mode=check_mode, clock=clock)
    member = t.cast("Member", precheck.target)
    step = Step(RESTART, member.member_id, member.name, member.peer_urls)
    planned = precheck._replace(plan=precheck.plan._replace(steps=(*precheck.plan.steps, step)))
    if check_mode:
        return RestartResult(planned)
    started_at = clock.monotonic()
    try:
        with _advancing_log(pool, precheck.after, member.member_id):
            restart_unit(member)
    except Refused as cause:
        raise ApplyFailed(cause, precheck.done, precheck.waits, precheck.after) from cause
    except EtcdError as cause:
        raise ApplyFailed(cause, (*precheck.done, step), precheck.waits, precheck.after) from cause
    seconds = round(clock.monotonic() - started_at, 2)
    outcome = planned._replace(done=(*precheck.done, step))
    if awaits_return:
        state = STARTED if member.is_learner else RUNNING
        outcome = _wait_for_rejoin(pool, Goal(state, goal.identity, accept=goal.accept), outcome, timeouts, clock)
    return RestartResult(outcome, seconds)


@contextlib.contextmanager
def _advancing_log(pool: EndpointPool, cluster: Cluster | None, member_id: int) -> t.Iterator[None]:
    """Creates raft entries through the other voting members, while the caller waits for systemd to start this one."""
    urls = []
    if cluster and not cluster.is_split:
        peer_ids = {voter.member_id for voter in cluster.voters} - {member_id}
        urls = [url for url, responder_id in pool.found.items() if responder_id in peer_ids]
    finished = threading.Event()

    def advance() -> None:
        # Threads cannot share a connection.
        with EndpointPool(pool.connection) as thread_pool, contextlib.suppress(EtcdError):
            for url in itertools.cycle(urls):
                if finished.wait(_ADVANCE_SECONDS):
                    return
                advance_log(thread_pool.at(url))

    thread = threading.Thread(target=advance, daemon=True)
    thread.start()
    try:
        yield
    finally:
        finished.set()
        thread.join()


def _wait_for_rejoin(pool: EndpointPool, goal: Goal, restarted: Outcome, timeouts: Timeouts, clock: Clock) -> Outcome:
    """Waits for the member to rejoin, and returns the combined outcome."""
    try:
        wait_for_response(pool, timeouts.wait_timeout, clock)
        rejoined = apply(pool, goal, **timeouts._asdict(), check_mode=False, clock=clock)
    except ApplyFailed as failure:
        waits = (*restarted.waits, *failure.waits)
        raise ApplyFailed(failure.cause, restarted.done, waits, failure.cluster or restarted.after) from failure.cause
    except (Refused, EtcdError) as cause:
        raise ApplyFailed(cause, restarted.done, restarted.waits, restarted.after) from cause
    return rejoined._replace(
        before=restarted.before,
        plan=restarted.plan,
        done=restarted.done,
        waits=(*restarted.waits, *rejoined.waits),
        warnings=tuple(dict.fromkeys((*restarted.warnings, *rejoined.warnings))),
    )


def roll_back(
    pool: EndpointPool, goal: Goal, failure: ApplyFailed, activation: Activation, timeouts: Timeouts
) -> EtcdError | Refused:
    """Handles a failed restart with new files. Returns the error to report."""

    def verify() -> None:
        try:
            wait_for_response(pool, timeouts.wait_timeout)
            apply(pool, Goal(STARTED, goal.identity), **timeouts._asdict(), check_mode=False)
        except (ApplyFailed, Refused) as cause:
            raise EtcdError(RESTART_FAILED, str(cause)) from cause

    if (
        failure.cluster
        and isinstance(failure.cause, Refused)
        and only_lags_or_lost_vote(failure.cluster, failure.done[-1].member_id)
    ):
        return failure.cause
    try:
        storage_versions = [status.storage_version for status in observe(pool).statuses]
    except (EtcdError, Refused):
        storage_versions = []
    error = failure.cause
    if not isinstance(error, EtcdError):
        error = EtcdError(RESTART_FAILED, str(error))
    with _advancing_log(pool, failure.cluster, goal.local_member_id):
        return activation.handle_failure(error, verify, storage_versions)


def running_directories(run: Runner, unit: str) -> tuple[str, str]:
    """Returns the data directory and any separate WAL directory of the etcd that a unit runs.

    Both are empty if it runs none, if its settings are in a configuration file, or if permission is denied.
    """
    try:
        settings = running_settings(find_service(run, unit).pid)
    except OSError:
        return "", ""
    return settings.get("data-dir", ""), settings.get("wal-dir", "")


def require_startable(name: str, data_dir: str, wal_dir: str, accept: t.Container[str]) -> None:
    """Raises Refused if a member could not start again, because of its data or a disk that accepts no writes.

    Does nothing if the directories are unknown or have no data, as with paths in a container.
    """
    if not data_dir or inspect_data_dir(data_dir, wal_dir).is_vacant:
        return
    refusal = refuse_failures(disk_faults(name, find_and_test_disks(data_dir, wal_dir)), accept)
    refusal = refusal or refuse_failures(gap_findings(name, find_gap(data_dir, wal_dir)), accept=())
    if refusal:
        raise Refused(refusal)
