# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The lease, which lets one run at a time change a cluster."""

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


def _call(service: str, **args: t.Any) -> Call:
    return Call("etcd_host_lease", {"name": service, **args})


@writes(FIRST_HOST)
def take(step: Step) -> Result:
    """A run that only reads takes no lease, but warns about a run in progress."""
    if not step.may_write:
        return warn(step)
    if not _leases.find(step.host):
        run, began = step.run.of(step.host), _leases.uptime()
        service, ttl = run.options["service"], run.desired["lease_ttl"]
        lease = step.call(_call(service, ttl=ttl, wait_timeout=run.options["wait_for_run"]))
        timeout, has_unit = run.options["wait_timeout"], bool(run.desired["unit"]) and step.host not in run.excluded
        held = _leases.Held(service, lease["directory"], ttl, timeout, lease["previous_run"], began, has_unit)
        _leases.store(step.host, held._replace(flush=left_to_flush(run), requires_flush=requires_flush(run)))
    return {}


@writes(EACH_HOST)
def join(step: Step) -> Result:
    """Follows `take`, which has got the lease on the first host."""
    step.when(_leases.hosts(), "this run holds the lease on the first host")
    step.when(step.run.maybe_observed, "the host is reachable")
    return take(step)


@reads(FIRST_HOST)
def warn(step: Step) -> Result:
    step.call(_call(step.run.of(step.host).options["service"])._replace(check_mode=True))
    return {}


def renew(step: Step, force: bool = False) -> None:
    """Stops a run whose lease another run has taken."""
    held, now = _leases.find(step.host), _leases.uptime()
    if held and (force or now is None or held.renewed_at is None or not is_fresh(now - held.renewed_at, held.ttl)):
        step.call(_call(held.service, state="renewed", ttl=held.ttl))
        _leases.update(step.host, renewed_at=now)


def renew_all(step: Step) -> None:
    for host in _leases.hosts():
        with step.on(host):
            renew(step)


@writes(MOVE_QUERY_HOST)
def keep(_step: Step) -> Result:
    """Renews the leases outside --limit, where no task runs. Every step with this scope does that first."""
    return {}


def run_id(step: Step) -> str | None:
    """Lets a module verify that the run still holds the lease."""
    return this_run(step.task).run_id if _leases.find(step.host) else None


def finish(step: Step) -> None:
    """Releases the lease of a run that has nothing to undo."""
    held = _leases.find(step.host)
    if held:
        results = step.calls(_release(held), *([_start_dependents(held)] if has_dependents(step.run) else []))
        _leases.forget(step.host)
        _verify_flush(step, held, results[0])


def _verify_flush(step: Step, held: _leases.Held, released: Result) -> None:
    if released.get("flush_error") and held.requires_flush and not held.has_failed:
        step.fail(flush_failure(step.host, released["flush_error"]))


def _release(held: _leases.Held) -> Call:
    return _call(held.service, state="absent", flush=held.flush)


def _start_dependents(held: _leases.Held) -> Call:
    args = {"state": "dependents_started", "service": held.service, "wait_timeout": held.wait_timeout}
    return Call("member_service", args)


@writes(LEASED_HOST, renews_lease=False)
def release(step: Step) -> Result:
    """Also after a failure, so it reads no registered result. Once another run has the lease, the files are its own."""
    held, identity = _leases.find(step.host), run_id(step)
    if held is None:
        return {}
    _leases.forget(step.host)
    if held.change_record:
        args = {"state": "absent", "record": held.change_record, "service": held.service, "run_id": identity}
        result = step.call(Call("member_change", {**args, "wait_timeout": min(held.wait_timeout, 30)}, required=False))
        if result.get("failed"):
            step.warn(f"An unfinished change remains on {step.host} for the next run: {result['msg']}")
    renewal = _call(held.service, state="renewed", ttl=held.ttl)._replace(required=False)
    if held.staging_dir and not step.call(renewal).get("failed"):
        step.call(Call("host_cleanup", {"paths": [held.staging_dir]}, required=False))
    # The dependents are last, so that a unit that does not start cannot keep the lease held.
    dependents = [_start_dependents(held)._replace(required=not held.has_failed)] if held.has_unit else []
    results = step.calls(_release(held), *dependents)
    _verify_flush(step, held, results[0])
    result = results[-1]
    # A second failure would replace the cause and the code of the first.
    if result.get("failed"):
        step.warn(f"{step.host}: {result['msg']}")
    return {}
