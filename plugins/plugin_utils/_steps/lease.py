# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this plugin util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The lease, which lets one run at a time change a cluster."""

from __future__ import annotations

import typing as t

from ...module_utils._core.deploy.run_lease import holder_to_dict, is_fresh
from ...module_utils._core.records.steps import Turn
from ...module_utils._core.role.group import query_host
from ...module_utils._core.role.pending import has_dependents
from .. import _leases
from .._action import Result
from .._holder import this_run
from .._step import Call, Step


def _call(step: Step, service: str, **args: t.Any) -> Call:
    return Call("etcd_host_lease", {"name": service, "holder": holder_to_dict(this_run(step.task)), **args})


def take(step: Step) -> Result:
    """A run that only reads takes no lease, but warns about a run in progress."""
    run = step.run.of(step.host)
    if run.desired["read_only"]:
        return warn(step)
    take_before(step)
    return {}


def join(step: Step) -> Result:
    """Follows `take`, which has got the lease on the first host."""
    step.when(_leases.hosts(), "this run holds the lease on the first host")
    step.when(step.run.maybe_observed, "the host is reachable")
    take_before(step)
    return {}


def warn(step: Step) -> Result:
    call = _call(step, step.run.of(step.host).options["service"])._replace(check_mode=True)
    if step.call(call._replace(required=False)).get("failed"):
        step.delegate(call)
    return {}


def take_before(step: Step, *calls: Call) -> list[Result]:
    """Takes or renews the lease of the step's host, and makes these calls in the same process."""
    if _leases.find(step.host):
        renew(step)
        return step.calls(*calls)
    run, began = step.run.of(step.host), _leases.uptime()
    service, ttl = run.options["service"], run.desired["lease_ttl"]
    call = _call(step, service, ttl=ttl)
    lease, *results = step.calls(call._replace(required=False), *(one._replace(required=False) for one in calls))
    is_contested = lease.get("failed")
    if is_contested:
        # The action takes over from a dead run, and waits for a live one.
        lease = step.delegate(call._replace(args={**call.args, "wait_timeout": run.options["wait_for_run"]}))
    timeout, has_unit = run.options["wait_timeout"], bool(run.desired["unit"]) and step.host not in run.excluded
    held = _leases.Held(service, lease["directory"], ttl, timeout, lease["previous_run"], began, has_unit)
    _leases.store(step.host, held)
    return step.calls(*calls) if is_contested or any(one.get("failed") for one in results) else results


def renew(step: Step, force: bool = False) -> None:
    """Stops a run whose lease another run has taken."""
    held, now = _leases.find(step.host), _leases.uptime()
    if held and (force or now is None or held.renewed_at is None or not is_fresh(now - held.renewed_at, held.ttl)):
        step.call(_call(step, held.service, state="renewed", ttl=held.ttl))
        _leases.update(step.host, renewed_at=now)


def turn(step: Step) -> Turn:
    """Renews the lease on every host, and continues only on the host of the current move."""
    renew(step)
    step.when(step.host == step.run.move["host"], "the move concerns this host's member")
    return step.run.move


def on_query_host(step: Step) -> None:
    """Renews the lease on every host, and continues only on one."""
    renew(step)
    step.when(step.host == query_host(step.run), "the cluster is queried from this host")


def run_id(step: Step) -> str | None:
    """Lets a module verify that the run still holds the lease."""
    return this_run(step.task).run_id if _leases.find(step.host) else None


def release_after(step: Step, *calls: Call) -> list[Result]:
    """Makes these calls, and releases the lease in the same process if they succeed."""
    held = _leases.find(step.host)
    if not held:
        return step.calls(*calls)
    dependents = [_start_dependents(held)] if has_dependents(step.run) else []
    results = step.calls(*calls, _call(step, held.service, state="absent"), *dependents)
    _leases.forget(step.host)
    return results[: len(calls)]


def _start_dependents(held: _leases.Held) -> Call:
    args = {"state": "dependents_started", "service": held.service, "wait_timeout": held.wait_timeout}
    return Call("member_service", args)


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
    renewal = _call(step, held.service, state="renewed", ttl=held.ttl)._replace(required=False)
    if held.staging_dir and not step.call(renewal).get("failed"):
        step.call(Call("ansible.legacy.file", {"path": held.staging_dir, "state": "absent"}, required=False))
    # The dependents are last, so that a unit that does not start cannot keep the lease held.
    dependents = [_start_dependents(held)._replace(required=not held.has_failed)] if held.has_unit else []
    result = step.calls(_call(step, held.service, state="absent"), *dependents)[-1]
    # A second failure would replace the cause and the code of the first.
    if result.get("failed"):
        step.warn(f"{step.host}: {result['msg']}")
    return {}
