# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The job that saves the new writes in a member's WAL to a file, called an increment, and uploads that file.

It uses the settings of the backup job, so the two never have different recipients, commands or credentials.
"""

from __future__ import annotations

import contextlib
import functools
import os
import time

from .._client.errors import EtcdError
from .._core.archive.increments import parse_name
from .._core.archive.limits import seconds_between_backups
from .._core.backup.backups import backup_seconds, offsite_seconds
from .._core.backup.names import backup_file
from .._core.refusals.refusal import FORMAT_TOO_NEW
from .._core.state.hosts import DATA
from .._core.state.model import hex_id
from .._formats.raft.committed import RewrittenLog, is_write
from .._formats.raft.continuation import MissingEntries
from .._operations.archive.capture import ArchivedMember, Commit, EndOfSeries, capture, query_commit, query_version
from .._operations.archive.directory import lock_directory, remove_orphans
from .._operations.archive.passwords import is_public_write, remove_with_passwords
from .._operations.archive.state import State, read_state, write_state
from .._operations.archive.store import Store
from .._operations.archive.upload import Destination, upload
from .._operations.cluster.endpoint_pool import EndpointPool
from .._operations.cluster.exceptions import Refused
from .._operations.data.data_dir import inspect_data_dir, wal_directory
from .._operations.data.database_file import database_path
from .._operations.host.job_status import read_last_run, update_last_run
from .job import Job, JobError, Settings, error_text, job_connection, owner_of, read_settings

# Every run compiles what it imports, and few of them start a series or take a backup.
# pylint: disable=import-outside-toplevel

# A long backlog of uploads must not keep the next run from reading the WAL.
_UPLOAD_SECONDS = 60


class Archive(Job):
    """The scheduled job that archives a member's WAL.

    An increment is a file of committed writes. A series is a backup and the increments that continue it.
    """

    def work(self) -> str:
        """Saves the member's new writes, uploads the pending files, and records how far the archive reaches."""
        self._prepare()
        self.state = self._read_state()
        # Read first, so that the commit is not older than the backup.
        backup = self._backup_status()
        self._query_cluster()
        self._withhold_saved_passwords()
        try:
            self._save_writes(backup)
        except (JobError, Refused, OSError) as error:
            # What is already saved must still leave the host.
            self.result["error"] = error_text(error)
        if self.state:
            self._record_progress(self._upload_pending(self.state))
        return ""

    def _prepare(self) -> None:
        """Reads the backup job's settings and the member's IDs, and sets the time limit. Raises JobError."""
        self.backup_settings = read_settings(self.settings["backup_config"])
        self.destination = Destination(
            command=self.backup_settings["offsite_command"],
            timeout=self.backup_settings["offsite_timeout"],
            recipients=self.backup_settings["recipients"],
        )
        self.result.update(interval=self.settings["interval"], uploads=bool(self.destination.command), skipped=None)
        data_dir = self.settings["data_dir"]
        data = inspect_data_dir(data_dir, self.settings["wal_dir"])
        if data.state != DATA:
            raise JobError(f"The member has no usable WAL: {data.reason or data.state}. Run quorum.etcd.status.")
        self.cluster_id = hex_id(data.cluster_id)
        self.member_id = hex_id(data.member_id)
        size = os.path.getsize(database_path(data_dir))
        scratch = f".{os.path.basename(self.settings['directory'])}"
        self.store = Store(self.backup_settings["directory"], scratch, size, self._make_room)
        # It may wait for a scheduled backup, and then take one.
        self.limit_time(2 * (backup_seconds(size) + int(offsite_seconds(size, self.destination.timeout))))

    def _make_room(self, size: int) -> None:
        """Deletes old backups for `size` more bytes if the retention allows that, but none that the archive needs."""
        from .._operations.backup.host_retention import HostRetention

        needed = [backup_file(self.state.base.name), *self.state.pending] if self.state else []
        with lock_directory(self.store.directory):
            status = self._backup_status() or {}
            retention = HostRetention(self.backup_settings, status, self.warnings, map(self.store.path, needed))
            retention.make_room_for_archive(self.cluster_id, size)

    def _read_state(self) -> State | None:
        """Returns the archive's saved position, or None if it is missing or unusable. Refuses a newer format."""
        try:
            return read_state(self.settings["directory"])
        except Refused as refused:
            if refused.refusal.code == FORMAT_TOO_NEW:
                raise
            self.warnings.append(error_text(refused))
            return None

    def _save_state(self, state: State) -> State:
        write_state(self.settings["directory"], state)
        self.state = state
        return state

    def _backup_status(self) -> Settings | None:
        """Returns the status of the backup job, or None unless its newest backup exists and is of this cluster."""
        try:
            status = read_last_run(self.store.directory, owner_of(self.backup_settings))
        except Refused:
            return None
        newest = status["newest"] or {}
        if newest.get("cluster_id") == self.cluster_id and os.path.exists(newest.get("path", "")):
            return status
        return None

    def _query_cluster(self) -> None:
        """Sets `commit`, which is None without quorum, and the member's `version`, which is empty if it is down.

        Raises JobError for another cluster.
        """
        configured = self.backup_settings["connection"]
        # The local member comes first, because a dead member would delay every run.
        endpoints = sorted(configured["endpoints"], key=lambda url: url not in self.settings["client_urls"])
        options = {**configured, "endpoints": endpoints, "request_timeout": self.settings["request_timeout"]}
        self.commit: Commit | None = None
        self.version = ""
        try:
            with job_connection(options) as connection, EndpointPool(connection) as pool:
                try:
                    self.commit = query_commit(pool)
                    self.version = self.commit.version
                finally:
                    self.version = self.version or query_version(pool)
        except EtcdError as error:
            # The commits that the WAL records are still saved.
            self.result["skipped"] = f"No member has confirmed the last commit: {error_text(error)}"
        if self.commit and self.commit.cluster_id != self.cluster_id:
            raise JobError(f"The member is not in the cluster {self.commit.cluster_id}. Run quorum.etcd.status.")

    def _withhold_saved_passwords(self) -> None:
        """Deletes the increments with passwords that would leave the host. Other settings or releases saved them."""
        state = self.state
        if not (state and self.destination.is_unencrypted):
            return
        if not state.etcd_version or state.destination != self.destination.digest:
            self.warnings += remove_with_passwords(self.store.directory, state.pending)

    def _save_writes(self, backup: Settings | None) -> None:
        """Archives the WAL's new writes. If entries are missing, takes a new backup and continues from there."""
        try:
            state = self._capture_writes(self.state or self._first_state(backup))
            state = self._switch_to_newest_backup(state, backup)
            self._require_files(state)
        except MissingEntries as gap:
            self.result["gap"] = str(gap)
            self.warnings.append(f"The archive needs a new backup: {gap}.")
            if isinstance(gap, RewrittenLog):
                self._save_other_history()
            self._start_new_series()
        self.result["gap"] = None

    def _save_other_history(self) -> None:
        """Saves a reverted WAL again from the series' backup, so that its restore takes no abandoned writes."""
        from .._operations.archive.series import rewind_series

        state = self.state and rewind_series(
            self.state, self.store, self.settings["data_dir"], self.settings["wal_dir"]
        )
        if state:
            with contextlib.suppress(MissingEntries):
                self._capture_writes(state)

    def _first_state(self, backup: Settings | None) -> State:
        """Returns the archive's initial state. Raises MissingEntries without a backup of the member's history."""
        from .._operations.archive.series import has_same_history, start_series

        if not (
            backup and has_same_history(backup["newest"]["path"], self.settings["data_dir"], self.settings["wal_dir"])
        ):
            raise MissingEntries("this host has no backup of the cluster")
        return start_series(backup, self.member_id, (), self.destination.digest)

    def _is_of_other_member(self, state: State) -> bool:
        return (state.cluster_id, state.member_id) != (self.cluster_id, self.member_id)

    def _require_same_version(self, state: State) -> None:
        """Raises EndOfSeries if the member runs another etcd version than the series has, or may do so.

        Another version may accept or reject other requests, so no single binary could replay such a series.
        """
        if self.version and state.etcd_version and self.version != state.etcd_version:
            raise EndOfSeries(f"etcd has changed from {state.etcd_version} to {self.version}")
        # Without quorum, no backup could replace the series.
        if self.commit and not state.etcd_version:
            raise EndOfSeries("the etcd version of its backup is unknown")

    def _capture_writes(self, state: State, backed_up: int = 0) -> State:
        """Saves the writes that the WAL has after the position in `state`, and returns the new state.

        The state's backup was taken after the entry `backed_up`. Raises MissingEntries if the WAL does not continue
        from there, and JobError if it cannot be read.
        """
        if self._is_of_other_member(state):
            raise MissingEntries("the member was replaced, or the cluster was restored")
        self._require_same_version(state)
        wal_dir = wal_directory(self.settings["data_dir"], self.settings["wal_dir"])
        member = ArchivedMember(wal_dir, database_path(self.settings["data_dir"]), is_write)
        if self.destination.is_unencrypted:
            member = member._replace(is_archived=functools.partial(is_public_write, backed_up=backed_up))
        state, error = capture(state, member, self.store, self.commit)
        self._save_state(state)
        if isinstance(error, MissingEntries):
            raise error
        if error:
            raise JobError(f"The WAL in {wal_dir} cannot be read: {error}. Check the disk, and replace the member.")
        if self.commit and state.read_index < self.commit.applied:
            self.result["skipped"] = f"The member has only the entries up to {state.read_index}."
        return state

    def _switch_to_newest_backup(self, state: State, backup: Settings | None) -> State:
        """Makes the archive continue from the newest scheduled backup, and returns the resulting state.

        `backup` is the backup job's status. Raises MissingEntries if the archive needs a new backup instead.
        """
        is_moved = state.destination != self.destination.digest
        is_current = not backup or os.path.basename(backup["newest"]["path"]) == backup_file(state.base.name)
        # A new destination lacks the earlier files. Without encryption, it must not get copies of them either.
        if is_moved and (is_current or self.destination.is_unencrypted):
            raise MissingEntries("the off-site command or the recipients have changed")
        # A state without a version was written by an earlier release, which has saved passwords.
        if not backup or is_current or not state.etcd_version:
            return state
        from .._operations.archive.series import has_same_history, switch_series

        if not has_same_history(backup["newest"]["path"], self.settings["data_dir"], self.settings["wal_dir"]):
            raise MissingEntries("the newest backup has other writes than the member")
        state = self._save_state(switch_series(state, backup, self.store, self.destination.digest))
        remove_orphans(self.store.directory, spared_backup=backup_file(state.base.name))
        self.result["gap_backups"] = 0
        return state

    def _require_files(self, state: State) -> None:
        """Raises MissingEntries if an increment of the current backup was lost before upload, or no backup is left."""
        for name in state.pending:
            if state.is_in_series(name) and not os.path.exists(self.store.path(name)):
                raise MissingEntries(f"{name} was deleted before its upload")
        if os.path.exists(self.store.path(backup_file(state.base.name))):
            return
        # The retention of a backup that has just ended may have deleted it.
        with lock_directory(self.store.directory):
            if not self._backup_status():
                raise MissingEntries(f"the backup {state.base.name} was deleted")

    def _start_new_series(self) -> None:
        """Takes a new backup, and archives the writes that follow it. Pending uploads are kept."""
        from .._operations.archive.series import start_series

        commit = self.commit
        if commit is None:
            raise JobError(self.result["skipped"])
        backup = self._take_backup()
        pending = self.state.pending if self.state else ()
        state = start_series(backup, self.member_id, pending, self.destination.digest)
        state = self._save_state(state._replace(etcd_version=self.version or state.etcd_version))
        self._query_cluster()
        try:
            self._capture_writes(state, backed_up=commit.applied)
        except EndOfSeries as gap:
            raise JobError(f"The archive needs another backup: {gap}. The next run takes it.") from gap
        except MissingEntries as gap:
            raise JobError(f"The WAL does not continue the new backup either: {gap}. Raise max-wals.") from gap

    def _take_backup(self) -> Settings:
        """Runs the backup job to close a gap in the archive, and returns that job's status.

        Raises JobError if the previous attempt was too recent, or if the backup fails.
        """
        from .scheduled_backup import Backup

        attempts = self.previous.get("gap_backups", 0)
        identity = f"{self.cluster_id}/{self.member_id}/{self.version}"
        if self.previous.get("gap_member") != identity or self._has_backup_since_attempt():
            attempts = 0
        seconds_until_due = seconds_between_backups(attempts) - abs(time.time() - self.previous.get("gap_backup_at", 0))
        if seconds_until_due > 0:
            raise JobError(
                f"After {attempts} attempts, the next backup is due in {seconds_until_due:.0f} s. "
                f"To take it sooner, run systemctl start {self.settings['backup_unit']} first."
            )
        self.store.require_room(self.store.database_size)
        # This run proves that the archive has not stopped.
        job = Backup({**self.backup_settings, "archive": None})
        job.run()
        self.result.update(gap_backups=attempts + 1, gap_backup_at=int(time.time()) + 1, gap_member=identity)
        # The backup job itself reports a failed rehearsal, a failed upload and v2 keys.
        if not job.has_all_steps_run:
            raise JobError(f"The backup has failed: {job.result['error']}")
        return job.result

    def _has_backup_since_attempt(self) -> bool:
        """Returns whether a backup was taken after this job's last attempt to take one."""
        backup = self._backup_status()
        return bool(backup and os.path.getmtime(backup["newest"]["path"]) > self.previous.get("gap_backup_at", 0))

    def _upload_pending(self, state: State) -> State:
        """Uploads the pending files in order, up to the first failure or the time limit. Returns the new state."""
        self.result["offsite_error"] = None
        deadline = time.monotonic() + _UPLOAD_SECONDS
        while state.pending and time.monotonic() < deadline:
            self.result["offsite_error"] = self._upload_file(state, state.pending[0])
            if self.result["offsite_error"]:
                break
            state = self._save_state(state._replace(pending=state.pending[1:]))
        return state

    def _upload_file(self, state: State, name: str) -> str | None:
        """Uploads the named file with the off-site command, if there is one. Returns the error message, or None."""
        # Retention may have deleted an earlier series.
        is_needed = state.is_in_series(name) or os.path.exists(self.store.path(name))
        if not (is_needed and self.destination.command):
            return None
        try:
            error = upload(self.store, name, self.destination)
        except (Refused, OSError) as problem:
            return error_text(problem)
        # A file whose name is not that of an increment is a backup.
        if not error and not parse_name(name):
            self._clear_upload_error(name)
        return error

    def _clear_upload_error(self, uploaded: str) -> None:
        """Clears the backup job's off-site error if the uploaded file is its newest backup."""
        backup = self._backup_status()
        # The status has a deadline until the backup job has finished.
        if backup and os.path.basename(backup["newest"]["path"]) == uploaded and "deadline" not in backup:
            self.warnings += update_last_run(
                self.store.directory, {"offsite_error": None}, owner_of(self.backup_settings)
            )

    def _record_progress(self, state: State) -> None:
        """Adds `saved_until`, `uploaded_until` and `succeeded_at` to the job's result, unless the archive has a gap."""
        if state.cluster_id != self.previous.get("cluster_id") or not self.destination.command:
            self.result.update(
                cluster_id=state.cluster_id, uploaded_until=None, uploaded_backup=None, uploaded_version=None
            )
        if self.result.get("gap", self.previous.get("gap")) or state.destination != self.destination.digest:
            return
        self.result["saved_until"] = int(state.saved_until)
        if self.destination.command and not state.pending:
            self.result.update(
                uploaded_until=int(state.saved_until),
                uploaded_backup=state.base.name,
                uploaded_version=state.etcd_version,
            )
        if not any(map(self.result.get, ("error", "offsite_error", "skipped"))):
            self.result["succeeded_at"] = int(time.time())
