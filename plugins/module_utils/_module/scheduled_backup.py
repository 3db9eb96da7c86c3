# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The job that takes a backup on a host."""

from __future__ import annotations

import functools
import os
import shutil
import typing as t

from .._core.backup.backups import backup_seconds, offsite_seconds
from .._core.backup.names import HOST, parse_backup_name, taker_name
from .._core.backup.snapshots import Snapshot
from .._core.backup.v2_keys import left_out_text, unknown_warnings, v2_keys_left_out
from .._core.refusals import terms
from .._core.refusals.advice import advise
from .._core.state.model import Cluster, V2Keys, hex_id
from .._core.state.sizes import SLOWEST_BYTES_PER_SECOND
from .._core.state.versions import may_have_v2_keys
from .._operations.archive.directory import lock_directory, remove_orphans
from .._operations.backup.backups import (
    location_digest,
    name_backup,
    rehearsal_status,
    staging_path,
    store_snapshot,
)
from .._operations.backup.catalog import taken_backups
from .._operations.backup.disk_space import require_disk_space
from .._operations.backup.encrypted import store_encrypted
from .._operations.backup.host_retention import HostRetention
from .._operations.backup.offsite import copy_offsite
from .._operations.backup.snapshot import take_snapshot
from .._operations.backup.snapshot_records import list_abandoned, remove_snapshot, snapshot_data
from .._operations.cluster.endpoint_pool import EndpointPool
from .._operations.cluster.exceptions import Refused
from .._operations.cluster.observe import observe
from .._operations.data.data_dir import inspect_data_dir
from .._operations.data.raft_files import read_v2_keys
from .._operations.host.atomic import remove
from .._operations.host.job_status import has_archive_stopped
from .._operations.restore.rehearsal import rehearse
from .._operations.restore.writer import WAL_SEGMENT_BYTES
from .job import Job, error_text, job_connection

# The subdirectory that has the encrypted copy of a backup during its upload.
_UPLOAD_DIRECTORY = ".uploading"
# For the settings that a backup.conf of an earlier release lacks.
_DEFAULTS = {
    "stall_timeout": 60,
    "rehearse_with": "",
    "member_paths": (),
    "offsite_command": (),
    "offsite_timeout": 0,
    "recipients": (),
    "data_dir": "",
    "wal_dir": "",
    "archive": None,
    "accepts_v2_keys": False,
    "serves_v2": False,
}
_V2_CONSENT = advise(
    "v2_keys in {} in the inventory, and run the playbook that scheduled the backup again", terms.option("accept")
)


class Backup(Job):
    """The scheduled job that takes a backup. `has_all_steps_run` stays false after a stale one, or an interruption."""

    has_all_steps_run = False
    # Whether the snapshot equals a stored one, which this run uses instead.
    is_duplicate = False

    def exclusive(self) -> t.ContextManager[None]:
        """Returns a lock on the backup directory, where the WAL archive job takes backups too."""
        return lock_directory(self.settings["directory"])

    def work(self) -> str:
        """Takes a backup, rehearses its restore, copies it off-site and applies retention. Returns the log line."""
        self.settings = {**_DEFAULTS, **self.settings}
        self.retention = HostRetention(self.settings, self.previous, self.warnings)
        self.retention.record()
        snapshot = self._take_snapshot()
        self._rehearse_and_keep(snapshot)
        self.result["offsite_error"] = self._copy_offsite(snapshot)
        if snapshot.is_stale:
            return ""
        if not self.result["rehearsal_error"]:
            self.retention.apply(snapshot)
        # The archive has yet to copy the writes since this backup from the increments of the previous one.
        previous_backup = self.previous.get("newest") or {}
        remove_orphans(self.settings["directory"], spared_backup=previous_backup.get("path", ""))
        self.has_all_steps_run = True
        self._require_no_v2_keys(snapshot)
        return "{path}: {size} bytes, revision {revision}\n".format(**self.result["newest"])

    def _require_no_v2_keys(self, snapshot: Snapshot) -> None:
        """Raises Refused if the host's member has v2 keys, unless the user has accepted backups without them."""
        data_dir = self.settings["data_dir"]
        if self.settings["accepts_v2_keys"] or not (data_dir and may_have_v2_keys(snapshot.cluster_version)):
            return
        keys = V2Keys(read_v2_keys(data_dir, self.settings["wal_dir"]), self.settings["serves_v2"])
        left_out = left_out_text(keys)
        if left_out:
            message = f"the backup was saved, but contains only v3 data, and lacks {left_out}"
            raise Refused(v2_keys_left_out(message, _V2_CONSENT))
        self.warnings += unknown_warnings(keys)

    def _rehearse_and_keep(self, snapshot: Snapshot) -> None:
        """Rehearses a new backup, and makes it the newest. Deletes it and raises Refused if it takes etcd's reserve."""
        if not snapshot.is_stale:
            self.result["newest"] = snapshot_data(snapshot)
        rehearsal = self._rehearse(snapshot)
        self.result["rehearsal_error"] = rehearsal["rehearsal_error"]
        try:
            self.retention.make_room_after(
                snapshot, may_displace=not (snapshot.is_stale or rehearsal["rehearsal_error"])
            )
        except Refused:
            # The status goes on describing the previous backup.
            for name in ("newest", "etcd_version"):
                self.result.pop(name, None)
            if not self.is_duplicate:
                remove_snapshot(snapshot.path)
            raise
        self.result.update(rehearsal)

    def _make_room(self, cluster: Cluster, path: str, size: int) -> None:
        """Deletes what a killed run has left, and requires room for a snapshot at `path`. Raises Refused, OSError."""
        remove(*list_abandoned(path))
        shutil.rmtree(os.path.join(self.settings["directory"], _UPLOAD_DIRECTORY), ignore_errors=True)
        # The reserve has room for the database of a rehearsal, but on a small disk not for its WAL.
        self.retention.make_room_before(cluster, size, 2 * WAL_SEGMENT_BYTES if self.settings["rehearse_with"] else 0)
        require_disk_space(path, size)

    def _copy_offsite(self, snapshot: Snapshot) -> str | None:
        """Copies a snapshot off-site, encrypted if there are recipients. Returns the error message, or None."""
        command = self.settings["offsite_command"]
        timeout = self.settings["offsite_timeout"]
        if not (command and self.settings["recipients"]):
            return copy_offsite(command, snapshot.path, timeout)
        directory = os.path.join(self.settings["directory"], _UPLOAD_DIRECTORY)
        try:
            encrypted = store_encrypted(snapshot, directory, self.settings["recipients"], is_temporary=True)
            return copy_offsite(command, encrypted.path, timeout)
        except (Refused, OSError) as problem:
            return error_text(problem)
        finally:
            shutil.rmtree(directory, ignore_errors=True)

    def _take_snapshot(self) -> Snapshot:
        """Downloads a snapshot of the cluster into the backup directory, and returns it."""
        directory = self.settings["directory"]
        self._allow_time_for(0)
        with job_connection(self.settings["connection"]) as connection, EndpointPool(connection) as pool:
            cluster = observe(pool)
            size = max((status.db_size for status in cluster.statuses), default=0)
            self._allow_time_for(size)
            idle_timeout = self.settings["stall_timeout"] + size / SLOWEST_BYTES_PER_SECOND
            make_room = functools.partial(self._make_room, cluster)
            download = take_snapshot(
                pool, staging_path(directory), idle_timeout, check_mode=False, require_space=make_room
            )
        self.warnings += download.warnings
        self.result["damaged_members"] = list(download.damaged)
        snapshot = self._store(t.cast(Snapshot, download.snapshot))
        if download.refusal:
            self.result["error"] = error_text(Refused(download.refusal))
        self.result["etcd_version"] = " and ".join(sorted(set(cluster.versions)))
        return snapshot

    def _store(self, snapshot: Snapshot) -> Snapshot:
        """Gives a new snapshot its name, which also has this host's member and the state of its WAL archive."""
        directory = self.settings["directory"]
        # Nothing is pruned during an outage, so its identical snapshots would fill the disk.
        duplicate = snapshot.is_stale and _stored_duplicate(snapshot, directory)
        if duplicate:
            self.is_duplicate = True
            remove_snapshot(snapshot.path)
            return duplicate
        member_id = inspect_data_dir(self.settings["data_dir"], self.settings["wal_dir"]).member_id
        taker = taker_name(HOST, hex_id(member_id) if member_id else location_digest(directory))
        archive = self.settings["archive"]
        name = name_backup(snapshot, directory, taker)
        is_unarchived = bool(archive and has_archive_stopped(name.cluster_id, **archive))
        return store_snapshot(snapshot, directory, name=name._replace(is_unarchived=is_unarchived))

    def _allow_time_for(self, size: int) -> None:
        """Sets the job's time limit for a database of `size` bytes."""
        seconds = backup_seconds(size)
        if self.settings["offsite_command"]:
            seconds += int(offsite_seconds(size, self.settings["offsite_timeout"]))
        self.limit_time(seconds)

    def _rehearse(self, snapshot: Snapshot) -> dict[str, t.Any]:
        """Rehearses a restore of the snapshot if that is configured, and returns the fields for the status file."""
        if not self.settings["rehearse_with"]:
            return {"rehearsal_error": None}
        try:
            rehearse(snapshot, self.settings["rehearse_with"], member_paths=self.settings["member_paths"])
        except Refused as refused:
            return rehearsal_status(snapshot.path, error_text(refused))
        return rehearsal_status(snapshot.path, None)


def _stored_duplicate(snapshot: Snapshot, directory: str) -> Snapshot | None:
    """Returns a stale backup in the directory that has the content of a staged snapshot."""
    for path, record, _taken, _written in taken_backups(directory):
        name = parse_backup_name(os.path.basename(path))
        if name and name.is_stale and record.sha256 == snapshot.sha256:
            return snapshot._replace(path=path, taken_at=record.taken_at)
    return None
