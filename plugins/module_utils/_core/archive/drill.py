# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judges and describes the result of a drill, which restores a downloaded directory without a cluster."""

from __future__ import annotations

import typing as t

from ..backup.later_writes.latest import find_latest
from ..backup.later_writes.refusal import later_writes_refusal
from ..backup.later_writes.rule import later_states
from ..backup.later_writes.state import KnownState
from ..backup.point_in_time import END, entry_not_committed
from ..backup.restore_checks import check_snapshot_version
from ..records.snapshots import ArchiveData
from ..refusals import refusal as codes
from ..refusals.refusal import Refusal, combine_refusals, run_checks
from ..state import versions
from .histories import Series
from .states import replayed_state
from .target import fork_refusal, gap_refusal, resolve_restore_target

# The value of replay_with that fetches the needed release.
DOWNLOAD = "download"
_TESTED_3_4 = "3.4.23"


class Needed(t.NamedTuple):
    """The etcd release for a drill, and the cluster's version in the files: that release, its minor version or None."""

    release: str
    recorded: str | None

    @property
    def text(self) -> str:
        """What the files show of the cluster's version, and which release the drill suggests."""
        if self.recorded == self.release:
            return f"The drill needs etcd {self.release}."
        if self.recorded:
            return f"The drill needs etcd {self.recorded}, such as {self.release}. The files record no patch release."
        return f"The files do not show the cluster's etcd version. If you do not know it, try {self.release}."

    @property
    def step(self) -> str:
        version = self.recorded or "in the cluster's version"
        return f"Set replay_with to a binary of etcd {version}, or to {DOWNLOAD}, which fetches {self.release}."


class DrillData(t.TypedDict):
    """The restored state. `ends_at` is the time by which its last write was saved, and `age` the seconds since."""

    backup: str
    cluster_id: str | None
    etcd_version: str
    increments: int
    last_index: int
    verified_index: int
    revision: int | None
    key_count: int | None
    ends_at: str
    age: int


def target_index(until: str, archive: ArchiveData) -> int | Refusal:
    """Returns the entry that a target selects, or a refusal unless the increments reach it."""
    target = resolve_restore_target(until, archive)
    if isinstance(target, Refusal):
        return target
    index = archive["known_index"] if target == END else int(target)
    if index <= archive["last_index"]:
        return index
    if archive["gap"]:
        return gap_refusal(archive, archive["last_index"])
    return entry_not_committed(index, archive["last_index"])


def check_complete(
    backup: KnownState,
    replayed: KnownState,
    archive: ArchiveData,
    known: t.Sequence[KnownState],
    accept: t.Sequence[str],
    is_file: t.Callable[[str], bool],
) -> tuple[str, ...] | Refusal:
    """Refuses a replay to the end if other files show writes that it lacks. Returns warnings if accepted."""
    result = replayed_state(backup, archive)._replace(
        auth_revision=replayed.auth_revision, has_authentication=replayed.has_authentication
    )
    later = later_states(result, known)
    latest = find_latest(result, later, known)
    # A drill takes only a directory, and already has the identity of its files.
    playbook = "restore" if latest and is_file(latest.state.restore_from) else ""
    if latest:
        latest = latest._replace(accept=[*accept, *latest.accept], needs_identity=False)
    lacking = later_writes_refusal(later, latest, accept, playbook) if later else None
    # One consent covers both, so they are reported at once.
    refusals = [refusal for refusal in (lacking, fork_refusal(archive, accept)) if refusal]
    return run_checks([lambda: combine_refusals(refusals) if refusals else None], accept)


def needed_release(cluster_version: str | None, recorded: str) -> Needed:
    """Returns the release that an increment has `recorded`, or else the tested one of the backup's minor version."""
    # During an upgrade, a backup records the versions of all members.
    if versions.parse(recorded) and " " not in recorded:
        release = recorded if versions.is_pre_release(recorded) else versions.base_version(recorded)
        return Needed(release, release)
    minor = versions.minor_of(cluster_version or "")
    recommended = versions.RECOMMENDED_VERSIONS.get(minor or versions.NEWEST_TESTED)
    release = recommended.release if recommended else _TESTED_3_4
    if minor and minor == versions.minor_of(release):
        return Needed(release, versions.format_minor(minor))
    # A cluster has the version 3.0 until it has heard from all members.
    return Needed(release, None)


def check_binary(path: str, data_version: str | None, needed: Needed, binary_version: str) -> list[str] | Refusal:
    """Refuses a binary that cannot read the backup at `path`. Otherwise warns if the files record another one."""
    refusal = check_snapshot_version(path, data_version, binary_version)
    if refusal:
        return refusal._replace(next_step=needed.step)
    if needed.recorded is None or versions.is_same_release(binary_version, needed.release):
        return []
    if needed.recorded != needed.release and versions.minor_of(binary_version) == versions.minor_of(needed.release):
        return []
    return [f"The drill uses etcd {binary_version}, which is not the cluster's version. {needed.step}"]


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


def unusable_binary(program: str, problem: str, needed: Needed) -> Refusal:
    return Refusal(codes.BINARY_UNAVAILABLE, f"cannot replay with {program}: {problem}", needed.step)


def failed_download(problem: str, needed: Needed) -> Refusal:
    step = f"Check etcd_cluster_mirror and the network to it, or set replay_with to an etcd binary. {needed.text}"
    return Refusal(codes.BINARY_UNAVAILABLE, f"cannot fetch etcd {needed.release}: {problem.rstrip('.')}", step)


def needs_linux() -> Refusal:
    return Refusal(codes.BINARY_UNAVAILABLE, "a temporary etcd needs Linux", "Run the drill on a Linux controller.")


def occupied_output(path: str) -> Refusal:
    return Refusal(
        codes.PATH_UNUSABLE,
        f"{path} exists, and is not the result of an earlier replay",
        "Set output to another path, or delete that file.",
    )
