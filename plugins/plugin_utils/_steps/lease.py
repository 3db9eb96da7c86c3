# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The run lease: a lock file on each host that lets only one playbook run at a time change a cluster."""

from __future__ import annotations

import typing as t

from ...module_utils._core.deploy.run_lease import is_fresh
from ...module_utils._core.role.install.flushing import flush_failure, left_to_flush, requires_flush
from ...module_utils._core.role.run.pending import has_dependents
from .. import _leases
from .._action import Result
from .._leases import this_run
from .._scope import EACH_HOST, FIRST_HOST, LEASED_HOST, MOVE_QUERY_HOST, reads, writes
from .._step import Call, Step

_MAX_CLEANUP_SECONDS = 30


def _lease_call(service: str, **args: t.Any) -> Call:
    return Call("etcd_host_lease", {"name": service, **args})


@writes(FIRST_HOST)
def take(step: Step) -> Result:
    """Locks the step's host against other playbook runs. A read-only run only warns if another run is in progress."""
    if not step.may_write:
        return warn(step)
    if _leases.find(step.host):
        return {}
    run = step.run.of(step.host)
    requested_at = _leases.uptime()
    service = run.options["service"]
    ttl = run.desired["lease_ttl"]
    lease = step.call(_lease_call(service, ttl=ttl, wait_timeout=run.options["wait_for_run"]))
    held = _leases.Held(
        service=service,
        directory=lease["directory"],
        ttl=ttl,
        wait_timeout=run.options["wait_timeout"],
        previous_run=lease["previous_run"],
        renewed_at=requested_at,
        has_unit=bool(run.desired["unit"]) and step.host not in run.excluded,
        flush=left_to_flush(run),
        requires_flush=requires_flush(run),
    )
    _leases.store(step.host, held)
    return {}


@writes(EACH_HOST)
def join(step: Step) -> Result:
    """Locks each reachable host against other playbook runs, once this run has locked the first host."""
    step.when(_leases.hosts(), "this run holds the lease on the first host")
    step.when(step.run.maybe_observed, "the host is reachable")
    return take(step)


@reads(FIRST_HOST)
def warn(step: Step) -> Result:
    """Warns if another playbook run has locked the host."""
    step.call(_lease_call(step.run.of(step.host).options["service"])._replace(check_mode=True))
    return {}


def renew(step: Step, force: bool = False) -> None:
    """Extends this run's lock on the host if it is due, or with `force`. Fails if another run has taken the lock."""
    held = _leases.find(step.host)
    now = _leases.uptime()
    if not held:
        return
    if force or now is None or held.renewed_at is None or not is_fresh(now - held.renewed_at, held.ttl):
        step.call(_lease_call(held.service, state="renewed", ttl=held.ttl))
        _leases.update(step.host, renewed_at=now)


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


def run_id(step: Step) -> str | None:
    """Returns the ID with which a module verifies that the run still holds the lease, or None without a lease."""
    if not _leases.find(step.host):
        return None
    return this_run(step.task).run_id


def finish(step: Step) -> None:
    """Unlocks the host after a run that has nothing to undo, and starts the units that have stopped with etcd."""
    held = _leases.find(step.host)
    if not held:
        return
    calls = [_release_call(held)]
    if has_dependents(step.run):
        calls.append(_start_dependents_call(held))
    results = step.calls(*calls)
    _leases.forget(step.host)
    _verify_flush(step, held, results[0])


def _verify_flush(step: Step, held: _leases.Held, released: Result) -> None:
    """Fails if the release of the lease could not flush required files to disk, unless the run has already failed."""
    if released.get("flush_error") and held.requires_flush and not held.has_failed:
        step.fail(flush_failure(step.host, released["flush_error"]))


def _release_call(held: _leases.Held) -> Call:
    return _lease_call(held.service, state="absent", flush=held.flush)


def _start_dependents_call(held: _leases.Held) -> Call:
    args = {"state": "dependents_started", "service": held.service, "wait_timeout": held.wait_timeout}
    return Call("member_service", args)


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
    if held.change_record:
        args = {"state": "absent", "record": held.change_record, "service": held.service, "run_id": own_run_id}
        timeout = min(held.wait_timeout, _MAX_CLEANUP_SECONDS)
        result = step.call(Call("member_change", {**args, "wait_timeout": timeout}, required=False))
        if result.get("failed"):
            step.warn(f"An unfinished change remains on {step.host} for the next run: {result['msg']}")
    renewal = _lease_call(held.service, state="renewed", ttl=held.ttl)._replace(required=False)
    leftovers = [path for path in (held.staging_dir, held.unused_snapshot) if path]
    if leftovers and not step.call(renewal).get("failed"):
        step.call(Call("host_cleanup", {"paths": leftovers}, required=False))
    calls = [_release_call(held)]
    if held.has_unit:
        # The dependents are last, so that a unit that does not start cannot keep the lease held.
        calls.append(_start_dependents_call(held)._replace(required=not held.has_failed))
    results = step.calls(*calls)
    _verify_flush(step, held, results[0])
    result = results[-1]
    # A second failure would replace the cause and the code of the first.
    if result.get("failed"):
        step.warn(f"{step.host}: {result['msg']}")
    return {}
