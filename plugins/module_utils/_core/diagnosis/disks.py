# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Whether a member's disks let it start and keep running."""

from __future__ import annotations

import typing as t

from ..state.sizes import size_text
from .finding import Finding

if t.TYPE_CHECKING:
    from ..records.hosts import Disk, Observed

# etcd allocates each WAL file in advance, and exits when it lacks one (etcd server/storage/wal/file_pipeline.go).
WAL_FILE_BYTES = 64_000_000
# The step in which a database grows (bbolt's DefaultAllocSize).
GROWTH_BYTES = 16 * 1024 * 1024
# A start tests each directory with a file, and then creates a WAL file and a Raft snapshot.
MIN_INODES = 4
_AMPLE_INODES = 100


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
        return Finding("disk_read_only", f"The file system of {place} is read-only.", step)
    working = GROWTH_BYTES if disk["wal_spare"] is None else WAL_FILE_BYTES
    # A start reuses the spare WAL file or allocates one, and deletes the leftovers.
    spare = 0 if is_running else disk["wal_spare"] or 0
    reclaimed = 0 if is_running else spare + sum(disk["leftovers"].values())
    ample = working + (disk["database_size"] or 0)
    # It includes the spare WAL file and some growth, so that no finding remains after the next step.
    step = free_step(name, disk, ample + working + GROWTH_BYTES)
    if free is not None and free + reclaimed < working:
        message = f"The disk of {place} is full: {size_text(free)} is free, and etcd needs {size_text(working)}."
        return Finding("disk_full", message, step)
    if inodes is not None and inodes < _AMPLE_INODES:
        return Finding(
            "disk_full" if inodes < MIN_INODES else "disk_low",
            f"The disk of {place} has {inodes} free inodes, and etcd exits when it cannot create a file.",
            f"Delete at least {2 * _AMPLE_INODES} files that are not etcd's from the file system of {place}.",
        )
    if free is not None and free + reclaimed < ample:
        message = f"The disk of {place} has {size_text(free)} free, which may be too little for a defragmentation."
        return Finding("disk_low", message, step)
    return None


def free_step(name: str, disk: Disk, needed: int) -> str:
    """It names the goal, because deleted files may first refill the blocks that are reserved for root."""
    megabytes = -(-needed // 1_000_000)
    step = f"Delete other files or grow the disk until {disk['path']} on {name} has {megabytes} MB available."
    leftovers = " and ".join(disk["leftovers"])
    return step + (f" Unless a defragmentation is running, you can delete {leftovers}." if leftovers else "")


def _evidence(disk: Disk) -> tuple[str, ...]:
    sizes = {"size": disk["size"], "available": disk["free"], "database": disk["database_size"], **disk["leftovers"]}
    parts = [f"{label} {size_text(size)}" for label, size in sizes.items() if size is not None]
    inodes = [] if disk["free_inodes"] is None else [f"free inodes {disk['free_inodes']}"]
    return (f"{disk['path']}: {', '.join(parts + inodes)}",)
