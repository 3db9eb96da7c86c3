# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The run lease: a lock file on each host that lets only one playbook run at a time change a cluster."""

from __future__ import annotations

import time

from ansible.utils.display import Display

from ...module_utils._core.deploy.run_lease import holder_from_dict, holder_to_dict, is_fresh
from ...module_utils._core.refusals.refusal import RUN_IN_PROGRESS
from ...module_utils._core.role.install.flushing import flush_failure, left_to_flush, requires_flush
from ...module_utils._core.role.run.pending import has_dependents
from ...module_utils._functions import host_cleanup, host_lease, member_change, member_service
from ...module_utils._functions.change_access import ChangeAccess
from ...module_utils._operations.lease.controller import is_dead_local_run
from .. import _leases
from .._call import Call
from .._compat import Data
from .._leases import this_run
from .._scope import EACH_HOST, FIRST_HOST, LEASED_HOST, MOVE_QUERY_HOST, reads, writes
from .._step import Result, Step

_MAX_CLEANUP_SECONDS = 30
_RETRY_SECONDS = 3.0
# The interval between progress messages while waiting.
_PROGRESS_SECONDS = 30.0


@writes(FIRST_HOST)
def take(step: Step) -> Result:
    """Locks the step's host against other playbook runs. A read-only run only warns if another run is in progress."""
    take_before(step)
    return {}


def take_before(step: Step, *calls: Call[Result]) -> list[Data]:
    """Locks the host like `take`, and then runs the calls in the same start. Returns their results."""
    if not step.may_write:
        warn(step)
    if not step.may_write or _leases.find(step.host):
        return step.calls(*calls)
    run = step.run.of(step.host)
    began = time.monotonic()
    reported_at = None
    while True:
        requested_at = _leases.uptime()
        lease, *results = _request(step, *calls)
        waited = time.monotonic() - began
        if not _is_held_by_other_run(lease) or waited >= run.options["wait_for_run"]:
            break
        if reported_at is None or waited - reported_at >= _PROGRESS_SECONDS:
            reported_at = waited
            seconds = f"{waited:.0f} of at most {run.options['wait_for_run']:.0f} s"
            Display().display(f"Waiting for another run to finish ({seconds}): {holder_from_dict(lease['holder'])}")
        time.sleep(_RETRY_SECONDS)
    step.collect(lease)
    held = _leases.Held(
        service=run.options["service"],
        directory=lease["directory"],
        ttl=run.desired["lease_ttl"],
        wait_timeout=run.options["wait_timeout"],
        previous_run=lease["previous_run"],
        renewed_at=requested_at,
        has_unit=bool(run.desired["unit"]) and step.host not in run.excluded,
        flush=left_to_flush(run),
        requires_flush=requires_flush(run),
    )
    _leases.store(step.host, held)
    return [step.collect(result, call.required) for call, result in zip(calls, results)]


def _request(step: Step, *calls: Call[Result], only_looks: bool = False) -> list[Data]:
    """Asks for the lease, and runs the calls once it is granted. Takes it over from a dead run on this controller."""
    run = step.run.of(step.host)
    own_run = this_run(step.task)

    def start(dead_run: str) -> list[Data]:
        call = Call(
            host_lease.take,
            name=run.options["service"],
            holder=holder_to_dict(own_run),
            ttl=run.desired["lease_ttl"],
            dead_run=dead_run,
        )
        return step.start(call.in_check_mode() if only_looks else call, *calls)

    results = start("")
    if _is_held_by_other_run(results[0]):
        holder = holder_from_dict(results[0]["holder"])
        if is_dead_local_run(holder, own_run):
            return start(holder.run_id)
    return results


def _is_held_by_other_run(result: Result) -> bool:
    return bool((result.get("refusal") or {}).get("code") == RUN_IN_PROGRESS)


@writes(EACH_HOST)
def join(step: Step) -> Result:
    """Locks each reachable host against other playbook runs, once this run has locked the first host."""
    step.when(_leases.hosts(), "this run holds the lease on the first host")
    step.when(step.run.maybe_observed, "the host is reachable")
    return take(step)


@reads(FIRST_HOST)
def warn(step: Step) -> Result:
    """Warns if another playbook run has locked the host."""
    (lease,) = _request(step, only_looks=True)
    if "refusal" in lease and lease["holder"]:
        step.warn(f"Another run is changing this cluster: {holder_from_dict(lease['holder'])}.")
    else:
        step.collect(lease)
    return {}


def renew(step: Step, force: bool = False) -> None:
    """Extends this run's lock on the host if it is due, or with `force`, before anything else that the step runs.

    The step fails if another run has taken the lock.
    """
    host = step.host
    held = _leases.find(host)
    now = _leases.uptime()
    if not held:
        return
    if force or now is None or held.renewed_at is None or not is_fresh(now - held.renewed_at, held.ttl):
        step.defer(_renewal_call(step, held), lambda: _leases.update(host, renewed_at=now))


def _renewal_call(step: Step, held: _leases.Held) -> Call[Result]:
    return Call(host_lease.renew, name=held.service, holder=holder_to_dict(this_run(step.task)), ttl=held.ttl)


def renew_all(step: Step) -> None:
    """Extends this run's lock on every host where that is due."""
    for host in _leases.hosts():
        with step.on(host):
            renew(step)


@writes(MOVE_QUERY_HOST)
def keep(_step: Step) -> Result:
    """Extends the run's locks on the hosts outside --limit, where no task runs.

    The body is empty because every step with the scope MOVE_QUERY_HOST renews those locks before it begins.
    """
    return {}


def run_id(step: Step) -> str:
    """Returns the ID with which a function verifies that the run still holds the lease, or "" without a lease."""
    if not _leases.find(step.host):
        return ""
    return this_run(step.task).run_id


def finish(step: Step, *last_calls: Call[Result]) -> list[Data]:
    """Runs the host's last calls, and returns their results. If they succeed, the run has nothing to undo there.

    The same start then unlocks the host, and starts the units that have stopped with etcd.
    """
    held = _leases.find(step.host)
    if not held:
        return step.calls(*last_calls)
    calls = [*last_calls, _release_call(step, held)]
    if has_dependents(step.run):
        calls.append(_start_dependents_call(held))
    results = step.calls(*calls)
    _leases.forget(step.host)
    _verify_flush(step, held, results[len(last_calls)])
    return results[: len(last_calls)]


def _verify_flush(step: Step, held: _leases.Held, released: Result) -> None:
    """Fails if the release of the lease could not flush required files to disk, unless the run has already failed."""
    if released.get("flush_error") and held.requires_flush and not held.has_failed:
        step.fail(flush_failure(step.host, released["flush_error"]))


def _release_call(step: Step, held: _leases.Held) -> Call[Result]:
    return Call(host_lease.release, name=held.service, holder=holder_to_dict(this_run(step.task)), flush=held.flush)


def _start_dependents_call(held: _leases.Held) -> Call[Result]:
    return Call(member_service.start_dependents, service=held.service, wait_timeout=held.wait_timeout)


@writes(LEASED_HOST, renews_lease=False)
def release(step: Step) -> Result:
    """Cleans up the run's unfinished change on a host, releases the lease, and starts the units that depend on etcd.

    This step also runs after a failure, so it reads no registered result. Once another run has the lease, the files
    belong to that run and are left alone.
    """
    held = _leases.find(step.host)
    own_run_id = run_id(step)
    if held is None:
        return {}
    _leases.forget(step.host)
    leftovers = [path for path in (held.staging_dir, held.unused_snapshot) if path]
    calls: list[Call[Result]] = []
    if held.change_record:
        timeout = min(held.wait_timeout, _MAX_CLEANUP_SECONDS)
        change = ChangeAccess(record=held.change_record, service=held.service, run_id=own_run_id, wait_timeout=timeout)
        resolved = step.call(Call(member_change.resolve, change=change).optional())
        if resolved.get("failed"):
            step.warn(f"An unfinished change remains on {step.host} for the next run: {resolved['msg']}")
    if leftovers and not step.call(_renewal_call(step, held).optional()).get("failed"):
        calls.append(Call(host_cleanup.clean_up, paths=leftovers).optional())
    release_index = len(calls)
    calls.append(_release_call(step, held))
    if held.has_unit:
        # The dependents are last, so that a unit that does not start cannot keep the lease held.
        calls.append(_start_dependents_call(held).optional(held.has_failed))
    results = step.calls(*calls)
    _verify_flush(step, held, results[release_index])
    # A second failure would replace the cause and the code of the first.
    if results[-1].get("failed"):
        step.warn(f"{step.host}: {results[-1]['msg']}")
    return {}
