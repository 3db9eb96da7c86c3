# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refusals for snapshot files that cannot be read or written."""

from __future__ import annotations

from ..refusals import refusal as codes
from ..refusals.advice import Advice
from ..refusals.refusal import Refusal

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


def unusable_path(path: str, reason: str) -> Refusal:
    return Refusal(codes.PATH_UNUSABLE, f"{path} cannot be used: {reason}", "Fix the problem, then run this again.")


def check_disk_space(directory: str, needed: int, free: int) -> Refusal | None:
    """Refuses a snapshot that needs more bytes than are free in the directory."""
    if needed <= free:
        return None
    return Refusal(
        codes.TOO_LITTLE_ROOM,
        f"the snapshot needs {needed} bytes in {directory}, but only {free} are free",
        "Free disk space, or choose another directory.",
    )
