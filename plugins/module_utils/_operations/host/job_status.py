# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state of a job's timer, and the status file in which a backup or another job records its result."""

from __future__ import annotations

import contextlib
import itertools
import os
import time
import typing as t

from ..._core.archive.health import is_behind
from ..._core.backup.backups import HostBackups, backup_seconds, backups_from_status
from ..._core.service.jobs import TIMER_STAMP
from ..cluster.exceptions import Refused
from ..data.database_file import raft_index_of
from ..discovery.host_files import read_text
from .programs import Runner, run_program
from .service import find_service
from .stored_format import Fields, StoredFormat, field, warning_text

# The peer addresses of the host or cluster that a backup status is about, because several may share a directory.
Owner = t.Collection[str]

LAST_RUN = "last_run.json"
# Fields that are written only if they have a value. `deadline` is set while a job runs.
_OPTIONAL = {
    "owner": list,
    "rehearsed": dict,
    "rehearsal_error": str,
    "offsite_error": str,
    "damaged_members": list,
    "etcd_version": str,
    "deadline": int,
    "succeeded_at": int,
    "skipped": str,
    "first_skipped_at": int,
    "skipped_at": int,
    "file": str,
    # The WAL archive.
    "interval": int,
    "cluster_id": str,
    "saved_until": int,
    "uploads": bool,
    "uploaded_until": int,
    "uploaded_backup": str,
    "uploaded_version": str,
    "gap": str,
    "gap_backups": int,
    "gap_backup_at": int,
    "gap_member": str,
}
_ERRORS = ("error", "rehearsal_error", "offsite_error")
_FORMAT = StoredFormat(
    "status file",
    version=1,
    if_newer="Upgrade the collection, and install the schedule again. To stay on this release, delete the file.",
    if_unreadable="Check the log of the timer's service. Its next run replaces the file.",
)


def find_schedule(
    run: Runner, timer_file: str, directory: str, stamp: str = TIMER_STAMP, owner: Owner = ()
) -> dict[str, t.Any]:
    """Returns the state of a job's timer, and the result of its last run from the status file in `directory`.

    `stamp` is the path template of the file that systemd touches when the timer fires.
    """
    name = os.path.basename(timer_file)
    timer = find_service(run, name)
    began = _mtime_or_zero(stamp.format(name))
    ended = _mtime_or_zero(_status_path(directory, owner))
    last_run = _last_run_or_error(directory, owner)
    last_run.pop("owner", None)
    if last_run["newest"] and isinstance(last_run["newest"].get("path"), str):
        last_run["newest"]["raft_index"] = raft_index_of(last_run["newest"]["path"])
    is_unfinished = began > ended
    default_deadline = began + backup_seconds(0) if is_unfinished else float("inf")
    deadline = last_run.pop("deadline", default_deadline)
    if "interval" in last_run:
        last_run["behind"] = is_behind(last_run, time.time())
    has_result = any(last_run.get(key) for key in ("newest", "succeeded_at", "skipped"))
    has_error = any(last_run.get(key) for key in _ERRORS)
    is_bound_in_file = "\nBindsTo=" in read_text(timer_file)
    # A run may have been interrupted between the correction of the file and its reload.
    is_bound_until_reload = timer.needs_reload and bool(timer.property_value("BindsTo"))
    return {
        "active": timer.state == "active" and timer.is_enabled and not timer.needs_reload,
        "enabled": timer.is_enabled,
        "starts_member": is_bound_in_file or is_bound_until_reload,
        "late": time.time() > deadline,
        "working": has_result and not has_error,
        **last_run,
    }


def has_archive_stopped(cluster_id: str, timer: str, directory: str) -> bool:
    """Returns whether a host's WAL archive, which has worked for this cluster, is behind or has a stopped timer."""
    last_run = _last_run_or_error(directory)
    if last_run.get("cluster_id") != cluster_id:
        return False
    service = find_service(run_program, timer)
    return is_behind(last_run, time.time()) or (service.is_known and service.state != "active")


def controller_backups(directory: str, newest: Fields | None = None, owner: Owner = ()) -> list[HostBackups]:
    """Returns the status of the on-demand backups in a directory on the controller, as a list of one entry.

    The list is empty if there is neither a `newest` backup nor a status file that this user can see.
    """
    if not (newest or (directory and os.path.exists(_status_path(directory, owner)))):
        return []
    return [backups_from_status("the controller", {**_last_run_or_error(directory, owner), "newest": newest})]


def _status_path(directory: str, owner: Owner) -> str:
    """Returns the first status file in a directory that does not belong to another owner. It may not exist yet."""
    path = os.path.join(directory, LAST_RUN)
    with contextlib.suppress(Refused):
        for number in itertools.count(2):
            recorded = (_FORMAT.read(path, _parse_status) or {}).get("owner")
            if not (owner and recorded) or any(address in recorded for address in owner):
                break
            path = os.path.join(directory, f"last_run.{number}.json")
    return path


def _last_run_or_error(directory: str, owner: Owner = ()) -> dict[str, t.Any]:
    """Returns the fields of a job's status file. If the file is unusable, the field `error` says why."""
    try:
        return read_last_run(directory, owner)
    except Refused as refused:
        return {"error": warning_text(refused.refusal), "newest": None, "unreadable": True}


def _mtime_or_zero(path: str) -> float:
    try:
        return os.path.getmtime(path)
    except OSError:
        return 0.0


def read_last_run(directory: str, owner: Owner = ()) -> dict[str, t.Any]:
    """Returns the fields of a job's status file. Raises Refused.

    The last run's `error` and the `newest` backup are always present, but either may be None.
    """
    return _FORMAT.read(_status_path(directory, owner), _parse_status) or {"error": None, "newest": None}


def _parse_status(fields: Fields) -> dict[str, t.Any]:
    """Returns the known fields of a status file, after checking their types. Raises KeyError, TypeError."""
    newest = field(fields, "newest", dict, nullable=True)
    if newest is not None:
        # The status and check playbooks display these two.
        field(newest, "taken_at", str)
        field(newest, "size", int)
    optional = {name: field(fields, name, kind) for name, kind in _OPTIONAL.items() if fields.get(name) is not None}
    if "rehearsed" in optional:
        for name in ("at", "path"):
            field(optional["rehearsed"], name, str)
    return {"error": field(fields, "error", str, nullable=True), "newest": newest, **optional}


def write_last_run(directory: str, error: str | None, newest: dict[str, t.Any] | None, **optional: t.Any) -> None:
    """Replaces a job's status file, omitting the `optional` fields that are empty. Raises Refused, OSError."""
    fields = {"error": error, "newest": newest, **{name: value for name, value in optional.items() if value}}
    _FORMAT.write(_status_path(directory, optional.get("owner") or ()), fields, 0o644)


def update_last_run(directory: str, changes: Fields, owner: Owner = ()) -> list[str]:
    """Changes some fields of a job's status file, and keeps the others.

    Returns problems as warnings, because an unusable status file must not stop a backup.
    """
    warnings = []
    try:
        before = read_last_run(directory, owner)
    except Refused as refused:
        before = {"error": None, "newest": None}
        warnings.append(warning_text(refused.refusal))
    try:
        if warnings or any((value or None) != before.get(name) for name, value in changes.items()):
            # A file in a newer format stays as it is, and was reported above.
            with contextlib.suppress(Refused):
                write_last_run(directory, **{**before, **changes, "owner": sorted(owner)})
    except OSError as error:
        warnings.append(f"The status file cannot be written in {directory}: {error.strerror}.")
    return warnings
