# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judges and describes the result of a drill, which restores a downloaded directory without a cluster."""

from __future__ import annotations

import typing as t

from ..refusals import refusal as codes
from ..refusals.refusal import Refusal
from .histories import Series


class DrillData(t.TypedDict):
    """The restored state. `ends_at` is the time by which its last write was saved, and `age` the seconds since."""

    backup: str
    cluster_id: str | None
    increments: int
    last_index: int
    verified_index: int
    revision: int | None
    key_count: int | None
    ends_at: str
    age: int


def summary(drill: DrillData) -> str:
    return (
        f"The restored data has revision {drill['revision']} and {drill['key_count']} keys. It ends at "
        f"{drill['ends_at']}, and its age is {drill['age']} s."
    )


def check_age(drill: DrillData, max_age: float | None) -> Refusal | None:
    """Refuses data that is older than the limit. A time far in the future would hide that for as long."""
    if max_age is None or abs(drill["age"]) <= max_age:
        return None
    if drill["age"] < 0:
        message = f"the data ends at {drill['ends_at']}, which is in the future, so its age is unknown"
        return Refusal(codes.DATA_TOO_OLD, message, "Correct the clocks of the hosts and of this machine.")
    return Refusal(
        codes.DATA_TOO_OLD,
        f"the data ends at {drill['ends_at']}, {drill['age']} s ago, and max_age is {max_age:g} s",
        "Download the bucket again. If that has nothing newer, run quorum.etcd.check, which reports failed uploads. An "
        "idle cluster uploads only its backups, so max_age must then exceed their interval.",
    )


def check_archive(all_series: t.Sequence[Series], max_age: float | None, now: float) -> Refusal | None:
    """Refuses the files of a cluster whose archive has stopped, or that has had no quorum for `max_age` seconds."""
    scheduled = [series for series in all_series if series.stem or series.clock]
    furthest = max(scheduled, key=lambda series: (series.last_index, series.ends_at), default=None)
    if furthest and furthest.file_name.is_unarchived and not furthest.spans:
        return _stopped(f"the WAL archive had stopped when {furthest.backup} was taken")
    if max_age is None:
        return None
    confirmed = [series.ends_at for series in all_series if series.spans or not series.file_name.is_stale]
    if now - max(confirmed, default=0) > max_age:
        return _stopped("the recent backups are those of a member without quorum")
    spans = [span for series in all_series for span in series.spans]
    if not spans or now - max(span.saved_at for span in spans) <= max_age:
        return None
    # A scheduled backup says itself whether the archive has stopped, or was turned off.
    revision = max(series.last_revision for series in scheduled)
    unarchived = [series.backup for series in all_series if series not in scheduled and series.revision > revision > 0]
    return _stopped(f"no increment has the last writes in {unarchived[-1]}") if unarchived else None


def _stopped(problem: str) -> Refusal:
    step = "Download the bucket again. If that has nothing newer, run quorum.etcd.check, which reports stopped timers."
    return Refusal(codes.DATA_TOO_OLD, problem, step)


def unusable_binary(program: str, problem: str) -> Refusal:
    return Refusal(
        codes.BINARY_UNAVAILABLE,
        f"cannot replay with {program}: {problem}",
        "On a Linux controller, set replay_with to the etcd binary of the version that the cluster ran.",
    )


def occupied_output(path: str) -> Refusal:
    return Refusal(
        codes.PATH_UNUSABLE,
        f"{path} exists, and is not the result of an earlier replay",
        "Set output to another path, or delete that file.",
    )
