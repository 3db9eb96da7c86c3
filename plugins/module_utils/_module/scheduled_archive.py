# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The job that saves a member's new writes as an increment, and uploads it.

It uses the settings of the backup job, so the two never have different recipients, commands or credentials.
"""

from __future__ import annotations

import contextlib
import os
import time
import typing as t

from .._client.errors import EtcdError
from .._core.archive.increments import parse_name
from .._core.archive.limits import seconds_between_backups
from .._core.backup.backups import backup_seconds, offsite_seconds
from .._core.refusals.refusal import FORMAT_TOO_NEW
from .._core.state.hosts import DATA
from .._core.state.model import hex_id
from .._formats.raft.continuation import MissingEntries
from .._operations.archive.capture import Commit, capture, query_commit
from .._operations.archive.directory import backup_file, locked, remove_orphans
from .._operations.archive.state import State, read_state, write_state
from .._operations.archive.store import Store
from .._operations.archive.upload import Destination, upload
from .._operations.cluster.endpoint_pool import EndpointPool
from .._operations.cluster.exceptions import Refused
from .._operations.data.data_dir import inspect_data_dir, wal_directory
from .._operations.data.database_file import database_path
from .._operations.host.job_status import read_last_run, update_last_run
from .job import Job, JobError, Settings, error_text, job_connection, read_settings

# Every run compiles what it imports, and few of them start a series or take a backup.
# pylint: disable=import-outside-toplevel

# A long backlog of uploads must not keep the next run from reading the WAL.
_UPLOAD_SECONDS = 60


class Archive(Job):
    def work(self) -> str:
        self._prepare()
        self.state = self._read_state()
        # Read first, so that the commit is not older than the backup.
        backup = self._newest_backup()
        self.commit = self._query_commit()
        try:
            self._save_writes(backup)
        except (JobError, Refused, OSError) as error:
            # What is already saved must still leave the host.
            self.result["error"] = error_text(error)
        if self.state:
            self._report(self._upload(self.state))
        return ""

    def _prepare(self) -> None:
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
        self.store = Store(self.backup_settings["directory"], f".{os.path.basename(self.settings['directory'])}", size)
        # It may wait for a scheduled backup, and then take one.
        self.limit_time(2 * (backup_seconds(size) + int(offsite_seconds(size, self.destination.timeout))))

    def _read_state(self) -> State | None:
        try:
            return read_state(self.settings["directory"])
        except Refused as refused:
            if refused.refusal.code == FORMAT_TOO_NEW:
                raise
            self.warnings.append(error_text(refused))
            return None

    def _keep(self, state: State) -> State:
        write_state(self.settings["directory"], state)
        self.state = state
        return state

    def _newest_backup(self) -> Settings | None:
        """Returns the status of the backup job, if its newest backup is of this cluster."""
        try:
            status = read_last_run(self.store.directory)
        except Refused:
            return None
        newest = status["newest"] or {}
        if newest.get("cluster_id") == self.cluster_id and os.path.exists(newest.get("path", "")):
            return status
        return None

    def _query_commit(self) -> Commit | None:
        """Returns None without quorum. The commits that the WAL records are still saved."""
        given = self.backup_settings["connection"]
        # A dead member would delay every run.
        endpoints = sorted(given["endpoints"], key=lambda url: url not in self.settings["client_urls"])
        options = {**given, "endpoints": endpoints, "request_timeout": self.settings["request_timeout"]}
        try:
            with job_connection(options) as connection, EndpointPool(connection) as pool:
                commit = query_commit(pool)
        except EtcdError as error:
            self.result["skipped"] = f"No member has confirmed the last commit: {error_text(error)}"
            return None
        if commit.cluster_id != self.cluster_id:
            raise JobError(f"The member is not in the cluster {commit.cluster_id}. Run quorum.etcd.status.")
        return commit

    def _save_writes(self, backup: Settings | None) -> None:
        try:
            state = self._capture(self.state or self._first_state(backup))
            state = self._follow_backup(state, backup)
            self._require_files(state)
        except MissingEntries as gap:
            self.result["gap"] = str(gap)
            self.warnings.append(f"The archive needs a new backup: {gap}.")
            self._start_again()
        self.result["gap"] = None

    def _first_state(self, backup: Settings | None) -> State:
        from .._operations.archive.series import has_same_history, start_series

        if not (backup and has_same_history(backup, self.settings["data_dir"], self.settings["wal_dir"])):
            raise MissingEntries("this host has no backup of the cluster")
        return start_series(backup, self.member_id, (), self.destination.digest)

    def _has_other_member(self, state: State) -> bool:
        return (state.cluster_id, state.member_id) != (self.cluster_id, self.member_id)

    def _capture(self, state: State) -> State:
        if self._has_other_member(state):
            raise MissingEntries("the member was replaced, or the cluster was restored")
        wal_dir = wal_directory(self.settings["data_dir"], self.settings["wal_dir"])
        with self._directory_lock():
            state, error = capture(state, wal_dir, self.store, self.commit)
        self._keep(state)
        if isinstance(error, MissingEntries):
            raise error
        if error:
            raise JobError(f"The WAL in {wal_dir} cannot be read: {error}. Check the disk, and replace the member.")
        if self.commit and state.read_index < self.commit.applied:
            self.result["skipped"] = f"The member has only the entries up to {state.read_index}."
        return state

    def _follow_backup(self, state: State, backup: Settings | None) -> State:
        """Switches to the newest scheduled backup. A new destination needs one, because it lacks the earlier files."""
        if not backup or os.path.basename(backup["newest"]["path"]) == backup_file(state.base.name):
            if state.destination != self.destination.digest:
                raise MissingEntries("the off-site command or the recipients have changed")
            return state
        from .._operations.archive.series import switch_series

        with self._directory_lock():
            state = self._keep(switch_series(state, backup, self.store, self.destination.digest))
            remove_orphans(self.store.directory, spared_backup=backup_file(state.base.name))
        self.result["gap_backups"] = 0
        return state

    def _require_files(self, state: State) -> None:
        """Requires the increments of this series that are not uploaded yet, and a backup."""
        for name in state.pending:
            if name.startswith(f"{state.base.name}.") and not os.path.exists(self.store.path(name)):
                raise MissingEntries(f"{name} was deleted before its upload")
        if os.path.exists(self.store.path(backup_file(state.base.name))):
            return
        # The retention of a backup that has just ended may have deleted it.
        with locked(self.store.directory):
            if not self._newest_backup():
                raise MissingEntries(f"the backup {state.base.name} was deleted")

    def _start_again(self) -> None:
        from .._operations.archive.series import start_series

        backup = self._take_backup()
        pending = self.state.pending if self.state else ()
        state = self._keep(start_series(backup, self.member_id, pending, self.destination.digest))
        self.commit = self._query_commit()
        try:
            self._capture(state)
        except MissingEntries as gap:
            raise JobError(f"The WAL does not continue the new backup either: {gap}. Raise max-wals.") from gap

    def _take_backup(self) -> Settings:
        from .scheduled_backup import Backup

        if self.commit is None:
            raise JobError(self.result["skipped"])
        attempts = self.previous.get("gap_backups", 0)
        identity = f"{self.cluster_id}/{self.member_id}"
        if self.previous.get("gap_member") != identity or self._has_backup_since_attempt():
            attempts = 0
        pause = seconds_between_backups(attempts) - abs(time.time() - self.previous.get("gap_backup_at", 0))
        if pause > 0:
            raise JobError(
                f"After {attempts} attempts, the next backup is due in {pause:.0f} s. To take it sooner, run "
                f"systemctl start {self.settings['backup_unit']} first."
            )
        self.store.require_room(self.store.database_size)
        job = Backup(self.backup_settings)
        job.run()
        self.result.update(gap_backups=attempts + 1, gap_backup_at=int(time.time()) + 1, gap_member=identity)
        if job.result["error"]:
            raise JobError(f"The backup has failed: {job.result['error']}")
        return job.result

    def _has_backup_since_attempt(self) -> bool:
        backup = self._newest_backup()
        return bool(backup and os.path.getmtime(backup["newest"]["path"]) > self.previous.get("gap_backup_at", 0))

    def _directory_lock(self) -> t.ContextManager[None]:
        """Excludes the backup job if the command copies the directory, whose files must not change meanwhile."""
        if self.destination.copies_directory:
            return locked(self.store.directory)
        return contextlib.nullcontext()

    def _upload(self, state: State) -> State:
        """Uploads the pending files in order, up to the first failure."""
        self.result["offsite_error"] = None
        deadline = time.monotonic() + _UPLOAD_SECONDS
        while state.pending and time.monotonic() < deadline:
            count = len(state.pending) if self.destination.copies_directory else 1
            with self._directory_lock():
                self.result["offsite_error"] = self._upload_files(state, state.pending[:count])
            if self.result["offsite_error"]:
                break
            state = self._keep(state._replace(pending=state.pending[count:]))
        return state

    def _upload_files(self, state: State, names: t.Sequence[str]) -> str | None:
        # Retention may have deleted an earlier series.
        needed = [
            name for name in names if name.startswith(f"{state.base.name}.") or os.path.exists(self.store.path(name))
        ]
        if not (needed and self.destination.command):
            return None
        try:
            error = upload(self.store, needed, self.destination)
        except (Refused, OSError) as problem:
            return error_text(problem)
        if not error and not all(map(parse_name, needed)):
            self._clear_upload_error(needed)
        return error

    def _clear_upload_error(self, uploaded: t.Container[str]) -> None:
        backup = self._newest_backup()
        if backup and os.path.basename(backup["newest"]["path"]) in uploaded and "deadline" not in backup:
            self.warnings += update_last_run(self.store.directory, {"offsite_error": None})

    def _report(self, state: State) -> None:
        if state.cluster_id != self.previous.get("cluster_id") or not self.destination.command:
            self.result.update(cluster_id=state.cluster_id, uploaded_until=None, uploaded_backup=None)
        if self.result.get("gap", self.previous.get("gap")) or state.destination != self.destination.digest:
            return
        self.result["saved_until"] = int(state.saved_until)
        if self.destination.command and not state.pending:
            self.result.update(uploaded_until=int(state.saved_until), uploaded_backup=state.base.name)
        if not any(map(self.result.get, ("error", "offsite_error", "skipped"))):
            self.result["succeeded_at"] = int(time.time())
