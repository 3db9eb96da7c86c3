# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rules for taking, renewing and releasing the host lease, which lets one run at a time change a cluster.

A lease expires by the host's uptime, which is monotonic. Between runs on the same controller it lasts exactly as long
as the holder's process, because there a killed run can be distinguished from a slow one.
"""

from __future__ import annotations

import typing as t
from dataclasses import asdict, dataclass, fields, replace

from ..refusals import refusal as codes
from ..refusals.refusal import Refusal

# A lease younger than this fraction of its TTL needs no renewal.
_FRESH_FRACTION = 1 / 12


@dataclass(frozen=True)
class Holder:
    """An Ansible run that holds or requests a host's lease.

    `run_id` identifies the run's process, and `since` is a UTC time for display. The PID in `process` is meaningful
    only within `boot_id` and `pid_namespace`, which are empty if unknown.
    """

    run_id: str
    host: str
    user: str
    playbook: str
    play: str
    since: str
    process: int
    process_start: str
    boot_id: str
    pid_namespace: str

    def __str__(self) -> str:
        return (
            f'{self.playbook} (play "{self.play}"), run by {self.user} on {self.host} since {self.since} as '
            f"process {self.process}"
        )

    def shares_controller_with(self, other_run: Holder) -> bool:
        """Returns whether the two Ansible runs can see each other's processes."""
        if not self.boot_id or not self.pid_namespace:
            return False
        return self.boot_id == other_run.boot_id and self.pid_namespace == other_run.pid_namespace


@dataclass(frozen=True)
class Instant:
    """A point in time on a host, as a boot ID and seconds of uptime."""

    boot_id: str
    uptime: float


@dataclass(frozen=True)
class Lease:
    """A host's record of the last run that held its lease."""

    holder: Holder
    ttl: float
    renewed_at: Instant
    is_released: bool = False

    def seconds_left(self, now: Instant) -> float:
        """Returns the time until the lease expires; 0 if it has expired, was released, or is from an earlier boot."""
        if self.is_released or self.renewed_at.boot_id != now.boot_id:
            return 0.0
        return max(self.renewed_at.uptime + self.ttl - now.uptime, 0.0)


def take(current: Lease | None, caller: Holder, ttl: float, now: Instant, dead_run: str = "") -> Lease | Refusal:
    """Returns the lease to store for the calling run, or refuses if another run holds the current lease.

    `dead_run` is the ID of a run whose process is known to have exited.
    """
    if current is None or current.is_released:
        return Lease(caller, ttl, now)
    if current.holder.run_id == caller.run_id:
        return Lease(replace(caller, since=current.holder.since), ttl, now)
    if current.holder.shares_controller_with(caller):
        if current.holder.run_id == dead_run:
            return Lease(caller, ttl, now)
        return _refuse_for_same_controller(current)
    seconds_left = current.seconds_left(now)
    if seconds_left > 0:
        return _refuse_for_other_controller(current, seconds_left)
    return Lease(caller, ttl, now)


def renew(current: Lease | None, caller: Holder, ttl: float, now: Instant) -> Lease | Refusal:
    """Renews the lease, even after it has expired, unless another run has taken it."""
    # A released lease is still recorded, so a missing one means that the host has rebooted.
    if current is None:
        return Lease(caller, ttl, now)
    return check_still_held(current, caller.run_id) or Lease(replace(caller, since=current.holder.since), ttl, now)


def check_still_held(current: Lease | None, run_id: str) -> Refusal | None:
    """Refuses to continue if another run has taken the lease."""
    if current is None or current.holder.run_id == run_id:
        return None
    return Refusal(
        codes.LEASE_LOST,
        f"this run did not renew its lease in time, and another run has taken it: {current.holder}",
        "This run stopped before its next change. Run it again when the other run has finished.",
    )


def is_fresh(age: float, ttl: float) -> bool:
    """Returns whether renewal can be skipped for a lease that was taken or renewed `age` seconds ago.

    No other run can have taken it, because it has not expired and its holder is the caller.
    """
    return 0 <= age < ttl * _FRESH_FRACTION


def release(current: Lease | None, caller: Holder) -> Lease | None:
    """Returns the released lease, to store at the end of a run; None if the run does not hold the lease."""
    if current is None or current.holder.run_id != caller.run_id:
        return None
    return replace(current, is_released=True)


def _refuse_for_same_controller(current: Lease) -> Refusal:
    """Returns the refusal for a lease that another run on this controller holds."""
    holder = current.holder
    return _refuse_run_in_progress(holder, f"If it hangs, kill process {holder.process} on {holder.host}.")


def _refuse_for_other_controller(current: Lease, seconds_left: float) -> Refusal:
    """Returns the refusal for a lease that a run on another controller holds."""
    return _refuse_run_in_progress(current.holder, f"If it was killed, its lease expires in {seconds_left:.0f} s.")


def _refuse_run_in_progress(holder: Holder, advice: str) -> Refusal:
    return Refusal(
        codes.RUN_IN_PROGRESS,
        f"another run is changing this cluster: {holder}",
        f"Run this again when it has finished, or wait for it (-e etcd_cluster_wait_for_run=600). {advice}",
    )


def holder_to_dict(holder: Holder) -> dict[str, t.Any]:
    return asdict(holder)


def holder_from_dict(data: t.Mapping[str, t.Any]) -> Holder:
    """Parses the stored holder of a lease. Raises KeyError or ValueError for invalid data."""
    strings = {field.name: str(data[field.name]) for field in fields(Holder) if field.name != "process"}
    return Holder(process=int(data["process"]), **strings)


def lease_to_dict(lease: Lease) -> dict[str, t.Any]:
    return asdict(lease)


def lease_from_dict(data: t.Mapping[str, t.Any]) -> Lease:
    """Parses a stored lease. Raises KeyError, TypeError or ValueError for invalid data."""
    renewed_at = data["renewed_at"]
    return Lease(
        holder=holder_from_dict(data["holder"]),
        ttl=float(data["ttl"]),
        renewed_at=Instant(str(renewed_at["boot_id"]), float(renewed_at["uptime"])),
        is_released=bool(data["is_released"]),
    )
