# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `status`, `check` and the metrics report about the WAL archives of the hosts."""

from __future__ import annotations

import typing as t

from ..backup.names import backup_file
from ..output.lines import wrap
from ..refusals.advice import wording
from ..refusals.refusal import VERSION_UNSUPPORTED, Refusal, as_sentence
from ..service.jobs import ARCHIVE
from ..state.times import utc_text

# The state of the archive's timer, with the fields of its status file.
Status = t.Mapping[str, t.Any]
# A result of host_info.
HostResult = t.Mapping[str, t.Any]
# Why `restore` would refuse each member's archive, or None if it would not. A member is missing if that is unknown.
Verdicts = t.Mapping[str, t.Optional[Refusal]]

_LATE_INTERVALS = 3
_GRACE_SECONDS = 30


def complete_until(status: Status) -> int:
    """Returns the Unix time up to which all acknowledged writes are archived (off-site, if configured), or 0."""
    if status.get("uploads"):
        return int(status.get("uploaded_until", 0))
    return int(status.get("saved_until", 0))


def is_behind(status: Status, now: float) -> bool:
    """Returns whether the archive lags by more than a few of its timer's intervals."""
    # A time in the future is from before a step of the clock, and is replaced by the next run.
    age = abs(now - complete_until(status))
    return bool(age > _LATE_INTERVALS * status["interval"] + _GRACE_SECONDS)


def series_version(status: Status, newest: t.Mapping[str, t.Any]) -> str:
    """Returns the etcd version of an archive's backup, or "" if unknown. `newest` is the host's newest backup."""
    backup = status.get("uploaded_backup")
    # An archive without an off-site copy follows the newest backup.
    is_newest = not backup or newest.get("path", "").endswith(f"/{backup_file(backup)}")
    recorded = is_newest and (newest.get("storage_version") or newest.get("cluster_version"))
    return str(status.get("uploaded_version") or recorded or "")


def archive_summary(results: t.Iterable[HostResult], verdicts: Verdicts, context: str) -> list[str]:
    """Returns report lines that say how far the best WAL archive reaches, and whether `restore` would accept it."""
    archives = {result["host"]["name"]: result["jobs"][ARCHIVE] for result in results if has_archive(result)}
    if not archives:
        return []
    uploaded = {name: status["uploaded_until"] for name, status in archives.items() if status.get("uploaded_until")}
    if not uploaded:
        saved = utc_text(max(status["saved_until"] for status in archives.values()))
        return wrap(f"The WAL archive reaches {saved} on the hosts, but has no off-site copy.")
    restorable = [name for name in uploaded if name in verdicts and verdicts[name] is None]
    member = max(restorable or uploaded, key=lambda name: uploaded[name])
    backup = archives[member].get("uploaded_backup")
    extent = f"{utc_text(uploaded[member])}, with the backup {backup} of {member} and its increments"
    if restorable:
        return wrap(f"The cluster can be restored from off-site up to {extent}.")
    refusal = verdicts.get(member)
    if refusal is None:
        return wrap(f"The off-site archive reaches {extent}. To verify it, run quorum.etcd.restore with --check.")
    step = wording(refusal.next_step, context)
    if refusal.code == VERSION_UNSUPPORTED:
        step += " New hosts get etcd_cluster_version. After a downgrade, the next scheduled backup is restorable."
    cause = f"this inventory cannot restore it [{refusal.code}]: {as_sentence(refusal.message)}"
    return wrap(f"The off-site archive reaches {extent}, but {cause} {step}")


def has_archive(result: HostResult) -> bool:
    """Returns whether a host_info result shows a WAL archive of the host's current cluster."""
    status = result.get("jobs", {}).get(ARCHIVE)
    if not (status and status.get("saved_until")):
        return False
    # After a restore, the status describes the replaced cluster until the next run. Lost data has no ID.
    return result["host"]["data_dir"]["cluster_id"] in (None, status.get("cluster_id"))
