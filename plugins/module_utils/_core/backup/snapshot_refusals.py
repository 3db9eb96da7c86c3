# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refusals for snapshot files that cannot be read or written."""

from __future__ import annotations

from ..refusals import refusal as codes
from ..refusals.advice import Advice
from ..refusals.file_errors import file_step
from ..refusals.refusal import Refusal

# These show that a file is damaged. After any other refusal, it may be intact.
DAMAGE_CODES = (codes.SNAPSHOT_DAMAGED, codes.NOT_A_SNAPSHOT, codes.RECORD_UNREADABLE)
_USE_ANOTHER = "Use another snapshot"


def missing(path: str) -> Refusal:
    return Refusal(codes.SNAPSHOT_MISSING, f"{path} does not exist", "Correct the path, or take a snapshot first.")


def not_a_snapshot(path: str, reason: str) -> Refusal:
    return Refusal(
        codes.NOT_A_SNAPSHOT,
        f"{path} is not an etcd snapshot: {reason}",
        _USE_ANOTHER + Advice(". If this file is not needed, replace it with etcd_snapshot (force: true).", "."),
    )


def damaged(path: str, reason: str) -> Refusal:
    return Refusal(
        codes.SNAPSHOT_DAMAGED,
        f"the snapshot {path} is damaged: {reason}",
        _USE_ANOTHER + Advice(", or take this one again with etcd_snapshot (force: true).", "."),
    )


def no_intact_copy(failures: str) -> Refusal:
    """Returns the refusal for a backup when no member provided a snapshot, and at least one has a damaged database."""
    return Refusal(
        codes.SNAPSHOT_DAMAGED,
        f"no member provided an intact snapshot: {failures}",
        "Keep the existing backups, and do not restart or defragment a damaged member. If another member is intact, "
        "make it reachable and run this again. Otherwise restore the last good backup.",
    )


def without_quorum() -> Refusal:
    """Returns the failure of a backup that was saved, although no quorum has confirmed it."""
    return Refusal(
        codes.NO_QUORUM,
        "the snapshot is marked as stale: no quorum has confirmed it, so it may lack acknowledged writes",
        "Keep the earlier backups. When the cluster has a quorum, take another one"
        + Advice(" (with etcd_snapshot, use force: true).", "."),
    )


def without_majority(members: str) -> Refusal:
    """Returns the failure of a backup that was saved, although `members` have different data."""
    return Refusal(
        codes.SNAPSHOT_DAMAGED,
        f"the snapshot is marked as stale: the data of {members} differs, and no majority agrees",
        "Keep the earlier backups. Start any stopped member, repair the wrong one as described in "
        "docs/guides/troubleshooting.md#members-with-different-data, and take another backup.",
    )


def unusable_path(path: str, reason: str, next_step: str) -> Refusal:
    return Refusal(codes.PATH_UNUSABLE, f"{path} cannot be used: {reason}", next_step)


def file_error(path: str, error: OSError) -> Refusal:
    """Returns the refusal for a failed read or write. It names `path` unless the error has its own."""
    return unusable_path(error.filename or path, error.strerror or str(error), file_step(error))


def check_disk_space(directory: str, needed: int, free: int) -> Refusal | None:
    """Refuses a snapshot that needs more bytes than are free in the directory."""
    if needed <= free:
        return None
    return Refusal(
        codes.TOO_LITTLE_ROOM,
        f"the snapshot needs {needed} bytes in {directory}, but only {free} are free",
        "Free disk space, or choose another directory.",
    )
