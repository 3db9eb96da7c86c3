# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a member's disks let it start and keep running."""

from __future__ import annotations

import typing as t

from ..health.space import free_step
from ..refusals import refusal as codes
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
    """At most one finding for each file system. Its next step does not start a stopped member."""
    for disk in observed["disks"]:
        finding = _finding(name, disk, observed["host"]["running"])
        if finding:
            yield finding._replace(member=name, evidence=_evidence(disk))


def _finding(name: str, disk: Disk, is_running: bool) -> Finding | None:
    place, free, inodes = f"{disk['path']} on {name}", disk["free"], disk["free_inodes"]
    if disk["read_only"]:
        step = f"Look for disk errors in the kernel log, then mount the file system of {place} read-write."
        return Finding(codes.DISK_READ_ONLY, f"The file system of {place} is read-only.", step)
    wal = 0 if disk["wal_spare"] is None else WAL_FILE_BYTES
    # A member can use the WAL file that it has allocated already, and a start deletes the leftovers.
    needed = max(GROWTH_BYTES, wal - (disk["wal_spare"] or 0))
    reclaimed = 0 if is_running else sum(disk["leftovers"].values())
    ample = wal + (disk["database_size"] or 0)
    # No finding remains after this step, even once etcd has allocated what it lacks.
    step = free_step(name, disk["path"], ample + needed + _SLACK_BYTES, disk["leftovers"])
    if free is not None and free + reclaimed < needed:
        message = f"The disk of {place} is full: {size_text(free)} is free, and etcd needs {size_text(needed)}."
        return Finding(codes.DISK_FULL, message, step)
    if inodes is not None and inodes < _AMPLE_INODES:
        return Finding(
            codes.DISK_FULL if inodes < MIN_INODES else "disk_low",
            f"The disk of {place} has {inodes} free inodes, and etcd exits when it cannot create a file.",
            f"Delete at least {2 * _AMPLE_INODES} files that are not etcd's from the file system of {place}.",
        )
    if free is not None and free + reclaimed < ample:
        purpose = "more WAL files" if free < wal else "a defragmentation"
        message = f"The disk of {place} has {size_text(free)} free, which may be too little for {purpose}."
        return Finding("disk_low", message, step)
    return None


def _evidence(disk: Disk) -> tuple[str, ...]:
    sizes = {"size": disk["size"], "available": disk["free"], "database": disk["database_size"], **disk["leftovers"]}
    parts = [f"{label} {size_text(size)}" for label, size in sizes.items() if size is not None]
    inodes = [] if disk["free_inodes"] is None else [f"free inodes {disk['free_inodes']}"]
    return (f"{disk['path']}: {', '.join(parts + inodes)}",)
