# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes, renews or releases the lease that keeps other playbook runs from changing a host.

The lease is a file in memory, so it works without etcd, and a reboot ends it. Each systemd unit, `name`, has its own.
It is no lasting state, so no function reports a change.
"""

from __future__ import annotations

import re
import typing as t

from .._core.deploy import run_lease
from .._core.deploy.run_lease import Holder, Instant, Lease, holder_from_dict, holder_to_dict
from .._core.refusals.refusal import Refusal
from .._operations.host import atomic
from .._operations.host.stored_format import warning_text
from .._operations.lease.lease_file import DIRECTORY, Decision, LeaseProblem, update_lease
from .results import Failed, Outcome, Result

if t.TYPE_CHECKING:
    from .._core.records.hosts import FlushPaths

_TTL = 420.0


class LeaseResult(Outcome, total=False):
    # The run that holds the lease, also in a refusal. None if it is released or unreadable.
    holder: Result | None
    # Both only if this run holds the lease. `previous_run` is the ID of the last holder, or empty.
    directory: str
    previous_run: str
    # The path that a release could not write to disk, and the cause.
    flush_error: str


def take(
    *,
    name: str,
    holder: Result,
    ttl: float = _TTL,
    dead_run: str = "",
    directory: str = DIRECTORY,
    check_mode: bool = False,
) -> LeaseResult:
    """Takes the lease for `ttl` seconds by the host's clock. Refuses if a run other than `dead_run` holds it."""
    run = holder_from_dict(holder)
    decision, previous = _update(
        directory, name, lambda lease, now: run_lease.take(lease, run, ttl, now, dead_run), check_mode
    )
    return _lease_result(decision, previous, directory)


def renew(
    *, name: str, holder: Result, ttl: float = _TTL, directory: str = DIRECTORY, check_mode: bool = False
) -> LeaseResult:
    """Extends the lease to `ttl` seconds from now. Refuses if another run has taken it in the meantime."""
    run = holder_from_dict(holder)
    decision, previous = _update(directory, name, lambda lease, now: run_lease.renew(lease, run, ttl, now), check_mode)
    return _lease_result(decision, previous, directory)


def release(
    *, name: str, holder: Result, flush: FlushPaths | None = None, directory: str = DIRECTORY, check_mode: bool = False
) -> LeaseResult:
    """Writes the paths in `flush` to disk, and releases the lease if this run holds it."""
    run = holder_from_dict(holder)
    result = _flush_paths(flush) if flush and not check_mode else LeaseResult()
    try:
        decision, previous = _update(directory, name, lambda lease, _now: run_lease.release(lease, run), check_mode)
    except LeaseProblem as problem:
        return {**result, **_lease_result(problem.refusal, None, directory)}
    if isinstance(decision, Refusal):
        # There is nothing to release, and a failed cleanup would hide the result of the run.
        return {**result, "holder": None, "warnings": [*result.get("warnings", ()), warning_text(decision)]}
    return {**result, **_lease_result(decision, previous, directory)}


def _update(
    directory: str, name: str, decide: t.Callable[[Lease | None, Instant], Decision], check: bool
) -> tuple[Decision, Holder | None]:
    """Stores the lease that `decide` returns. Returns that decision, and the previous holder. Raises LeaseProblem."""
    # The name comes from the inventory, and becomes a file name.
    if not re.fullmatch(r"[A-Za-z0-9_@:][A-Za-z0-9_@:.\\-]*", name):
        raise Failed(f"{name!r} is not a valid unit name. Use the name of the systemd unit, such as etcd.")
    holders: list[Holder] = []

    def note_and_decide(current: Lease | None, now: Instant) -> Decision:
        if current:
            holders.append(current.holder)
        return decide(current, now)

    decision = update_lease(directory, name, note_and_decide, check)
    return decision, holders[0] if holders else None


def _lease_result(decision: Decision, previous: Holder | None, directory: str) -> LeaseResult:
    if isinstance(decision, Refusal):
        return {
            "failed": True,
            "msg": f"Refused ({decision.code}): {decision.message}. " + decision.next_step,
            "refusal": _refusal_data(decision),
            "holder": holder_to_dict(previous) if previous else None,
        }
    if decision is None or decision.is_released:
        return {"holder": None}
    return {
        "holder": holder_to_dict(decision.holder),
        "directory": directory,
        "previous_run": previous.run_id if previous else "",
    }


def _flush_paths(flush: FlushPaths) -> LeaseResult:
    """Flushes paths to disk. Returns `flush_error` and a warning after a failure, and otherwise nothing."""
    try:
        atomic.flush(*flush.get("paths", ()))
        for directory in flush.get("trees", ()):
            atomic.flush_tree(directory)
    except OSError as error:
        warning = (
            f"Cannot write {error.filename} to disk: {error.strerror}. The changes on this host may not survive a "
            "power loss. Check the kernel log and the disk."
        )
        # Not raised, so that a failed disk cannot keep the lease held.
        return {"flush_error": f"{error.filename}: {error.strerror}", "warnings": [warning]}
    return {}


def _refusal_data(refusal: Refusal) -> Result:
    """Returns a refusal as the result field `refusal`.

    This repeats the format of `_core/output/report.py`, whose import would load half of the core before each move.
    """
    return {
        "code": refusal.code,
        "message": refusal.message,
        "arithmetic": {"before": None, "after": None},
        "next_step": refusal.next_step,
    }
