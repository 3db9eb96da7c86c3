# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Why a file cannot be used as a snapshot, or none can be written."""

from __future__ import annotations

from ..refusals import refusal as codes
from ..refusals.refusal import Refusal

_ANOTHER = "Use another snapshot"


def missing(path: str) -> Refusal:
    return Refusal(codes.SNAPSHOT_MISSING, f"there is no file {path}", "Correct the path, or take a snapshot first.")


def foreign(path: str, why: str) -> Refusal:
    """A file that never was a snapshot."""
    return Refusal(
        codes.NOT_A_SNAPSHOT,
        f"{path} is not a snapshot of etcd: {why}",
        f"{_ANOTHER}. If this file is not needed, replace it (force: true).",
    )


def damaged(path: str, why: str) -> Refusal:
    """A file that was a snapshot, or a part of one."""
    return Refusal(
        codes.SNAPSHOT_DAMAGED,
        f"the snapshot {path} is damaged: {why}",
        f"{_ANOTHER}, or take this one again (force: true).",
    )


def no_intact_copy(failures: str) -> Refusal:
    """No member provided a snapshot, and at least one has a damaged database."""
    return Refusal(
        codes.SNAPSHOT_DAMAGED,
        f"no member provided an intact snapshot: {failures}",
        "Keep the existing backups, and do not restart or defragment a damaged member. If another member is intact, "
        "make it reachable and run this again. Otherwise restore the last good backup.",
    )


def unusable_path(path: str, words: str) -> Refusal:
    return Refusal(codes.PATH_UNUSABLE, f"{path} cannot be used: {words}", "Correct that, then run this again.")


def too_little_room(directory: str, needed: int, free: int) -> Refusal | None:
    """Whether a snapshot does not fit; sizes in bytes."""
    if needed <= free:
        return None
    return Refusal(
        codes.TOO_LITTLE_ROOM,
        f"the snapshot needs {needed} bytes in {directory}, and {free} are free",
        "Free some room there, or give another directory.",
    )
