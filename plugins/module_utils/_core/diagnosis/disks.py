# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings about disks that keep a member from starting or running."""

from __future__ import annotations

import typing as t

from ..health.space import free_space_step
from ..refusals import refusal as codes
from ..state import write_errors
from ..state.finding import Finding
from ..state.sizes import size_text

if t.TYPE_CHECKING:
    from ..records.hosts import Disk, Observed

# etcd allocates each WAL file in advance, and exits when it lacks one (etcd server/storage/wal/file_pipeline.go).
WAL_FILE_BYTES = 64_000_000
# The step in which a database grows (bbolt's DefaultAllocSize).
GROWTH_BYTES = 16 * 1024 * 1024
# A start tests each directory with a file, and then creates a WAL file and a Raft snapshot.
MIN_INODES = 4
_AMPLE_INODES = 100
_SLACK_BYTES = 4_000_000


def disk_findings(name: str, observed: Observed) -> t.Iterator[Finding]:
    """Yields at most one finding for each of a member's file systems. Its next step repairs only the disk."""
    for disk in observed["disks"]:
        finding = _fault(name, disk) or _space_problem(name, disk, observed["host"]["running"]) or _untested(name, disk)
        if finding:
            yield finding._replace(member=name, evidence=_disk_evidence(disk))


def disk_faults(name: str, disks: t.Iterable[Disk]) -> t.Iterator[Finding]:
    """Yields a finding for each of a member's file systems that accepts no writes, however much space it has."""
    for disk in disks:
        finding = _fault(name, disk)
        if finding:
            yield finding._replace(member=name, evidence=_disk_evidence(disk))


def _fault(name: str, disk: Disk) -> Finding | None:
    """Returns the finding for a file system that is read-only, or that has failed or not completed the test write."""
    place = f"{disk['path']} on {name}"
    error = disk["write_error"]
    # The kernel refuses to remount a file system after an error. The running member may have the only readable copy.
    repair = f"take a backup, stop the member, unmount the file system of {place}, repair it, and mount it again"
    if disk["read_only"]:
        step = f"Look for disk errors in the kernel log. If there are any, {repair}. Otherwise, remount it read-write."
        return Finding(codes.DISK_READ_ONLY, f"The file system of {place} is read-only.", step)
    if error == write_errors.TIMED_OUT:
        message = f"The disk of {place} has not completed a test write within {write_errors.TIME_LIMIT_SECONDS} s."
        step = "Check the kernel log, the storage and its load, and whether the file system is frozen (fsfreeze)."
        return Finding(codes.DISK_ERROR, message, step)
    if write_errors.is_disk_fault(error):
        step = f"Check the kernel log and the disk. Once the disk works, {repair}."
        return Finding(codes.DISK_ERROR, f"The disk of {place} has failed a test write with {error}.", step)
    return None


def _untested(name: str, disk: Disk) -> Finding | None:
    """Returns a warning if the test write has failed for a reason that says nothing about the disk."""
    if disk["write_error"] not in write_errors.INCONCLUSIVE:
        return None
    message = f"The disk of {disk['path']} on {name} could not be tested with a write: {disk['write_error']}."
    step = "Make sure that Ansible's user may create a file there. The file system may deny that even to root."
    return Finding("writes_unverified", message, step)


def _space_problem(name: str, disk: Disk, is_running: bool) -> Finding | None:
    """Returns the finding for a file system that is full, or low on space or inodes. None if it has enough."""
    place = f"{disk['path']} on {name}"
    free = disk["free"]
    free_inodes = disk["free_inodes"]
    # `wal_spare` is None on a file system without the WAL.
    wal_file_size = 0 if disk["wal_spare"] is None else WAL_FILE_BYTES
    # A member can use the WAL file that it has allocated already, and a start deletes the leftovers.
    needed = max(GROWTH_BYTES, wal_file_size - (disk["wal_spare"] or 0))
    reclaimed = 0 if is_running else sum(disk["leftovers"].values())
    ample = wal_file_size + (disk["database_size"] or 0)
    # No finding remains after this step, even once etcd has allocated what it lacks.
    step = free_space_step(name, disk["path"], ample + needed + _SLACK_BYTES, disk["leftovers"])
    if free is not None and free + reclaimed < needed:
        message = f"The disk of {place} is full: {size_text(free)} is free, and etcd needs {size_text(needed)}."
        return Finding(codes.DISK_FULL, message, step)
    if _has_hidden_limit(disk):
        message = f"The disk of {place} reports free space, but has failed a test write with {disk['write_error']}."
        return Finding(codes.DISK_FULL, message, "Free or add space in its quota, or in the storage that holds it.")
    if free_inodes is not None and free_inodes < _AMPLE_INODES:
        code = codes.DISK_FULL if free_inodes < MIN_INODES else "disk_low"
        return Finding(
            code,
            f"The disk of {place} has {free_inodes} free inodes, and etcd exits when it cannot create a file.",
            f"Delete at least {2 * _AMPLE_INODES} files that are not etcd's from the file system of {place}.",
        )
    if free is not None and free + reclaimed < ample:
        purpose = "more WAL files" if free < wal_file_size else "a defragmentation"
        message = f"The disk of {place} has {size_text(free)} free, which may be too little for {purpose}."
        return Finding("disk_low", message, step)
    return None


def _has_hidden_limit(disk: Disk) -> bool:
    """Returns whether a write lacks space that the file system reports as free, as with a full thin pool or quota."""
    has_space = disk["free"] is None or disk["free"] >= GROWTH_BYTES
    return disk["write_error"] in write_errors.NO_SPACE and has_space and disk["free_inodes"] != 0


def _disk_evidence(disk: Disk) -> tuple[str, ...]:
    """Returns one line of evidence with the known sizes and the free inodes of a file system."""
    sizes = {"size": disk["size"], "available": disk["free"], "database": disk["database_size"], **disk["leftovers"]}
    parts = [f"{label} {size_text(size)}" for label, size in sizes.items() if size is not None]
    if disk["free_inodes"] is not None:
        parts.append(f"free inodes {disk['free_inodes']}")
    return (f"{disk['path']}: {', '.join(parts)}",)
