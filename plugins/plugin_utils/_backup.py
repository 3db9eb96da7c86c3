# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The controller's side of a backup, for etcd_backup and the role: fetches, verifies and stores a host's snapshot."""

from __future__ import annotations

import contextlib
import os
import typing as t

from ..module_utils._core.backup.encryption import check_plain_backup, plain_upload
from ..module_utils._core.backup.snapshots import Retention, Snapshot
from ..module_utils._core.refusals.advice import render_advice
from ..module_utils._functions.failures import failure_result
from ..module_utils._functions.results import Failed, Result
from ..module_utils._functions.transfers import refusing_os_errors
from ..module_utils._operations.backup.age import check_recipients, is_encrypted
from ..module_utils._operations.backup.backups import (
    rehearsal_status,
    remove_outdated,
    staging_file,
    store_snapshot,
    verify_fetched,
)
from ..module_utils._operations.backup.catalog import build_listing
from ..module_utils._operations.backup.encrypted import (
    Identity,
    decrypt,
    decrypt_into,
    plain_backup_warnings,
    store_encrypted,
)
from ..module_utils._operations.backup.offsite import copy_offsite
from ..module_utils._operations.backup.snapshot_input import open_snapshot, refusals_naming
from ..module_utils._operations.backup.snapshot_records import record_warnings, snapshot_data
from ..module_utils._operations.cluster.exceptions import Refused
from ..module_utils._operations.host import git_ignore
from ..module_utils._operations.host.job_status import update_last_run
from . import _plaintext
from ._progress import progress
from ._staging import Staging

_NO_DIRECTORY = (
    "The backup directory is {!r}. Use an absolute path on the controller (in the playbooks, set "
    "etcd_cluster_backup_dir)."
)


class Storage(t.NamedTuple):
    """How the controller stores a backup. The fields are the options of etcd_backup."""

    recipients: t.Sequence[str] = ()
    # Whether the user has confirmed that there are no recipients.
    allows_plaintext: bool = True
    retention: Retention = Retention()
    offsite_command: t.Sequence[str] = ()
    offsite_timeout: float = 0


class Caller(t.NamedTuple):
    """The task that takes or rehearses a backup. `context` selects the wording of advice."""

    staging: t.Callable[[], Staging]
    identity: Identity
    warn: t.Callable[[str], None]
    context: str
    check_mode: bool


class Backups:
    """A backup directory on the controller. Its methods return a task's result, and raise Refused and EtcdError."""

    def __init__(self, directory: str, caller: Caller) -> None:
        """Raises Failed unless the directory is absolute, or starts with `~`."""
        self._directory = os.path.expanduser(directory.strip())
        if not os.path.isabs(self._directory):
            raise Failed(_NO_DIRECTORY.format(self._directory))
        self._caller = caller
        _plaintext.remove_leftovers()

    def take(self, stage: t.Callable[[str], Result], storage: Storage, rehearses: bool) -> Result:
        """Stores the snapshot that `stage` saves at a path on the host. `rehearses` says that it tests a restore."""
        if storage.recipients:
            check_recipients(storage.recipients)
        lacks_recipients = not (storage.recipients or storage.allows_plaintext)
        if lacks_recipients and storage.offsite_command:
            raise Refused(plain_upload("offsite_command"))
        with refusing_os_errors(self._directory), self._caller.staging() as staging:
            with progress(lambda: "Taking the snapshot"):
                staged = stage(staging.path)
            if staged.get("failed"):
                return staged
            if lacks_recipients:
                refusal = check_plain_backup(build_listing(self._directory)["backups"], staged["snapshot"])
                if refusal:
                    raise Refused(refusal)
            if self._caller.check_mode:
                return {**staged, "diff": _backup_diff(f"a new file in {self._directory}")}
            snapshot = self._store(staging, staged["snapshot"], storage.recipients)
            if storage.recipients and staged["rehearsed"]:
                staged = {**staged, **self._rehearse_decryption(snapshot)}
            return self._finish(snapshot, staged, storage, rehearses)

    def rehearse(
        self,
        path: str,
        check_room: t.Callable[[str, int], Result],
        rehearse: t.Callable[[str], Result],
        max_size: int | None,
        skip_hash_check: bool,
    ) -> Result:
        """Uploads the backup at `path`, has the host rehearse its restore, and records the outcome.

        The two functions get the path of the upload on the host, and `check_room` also its size.
        """
        with refusing_os_errors(self._directory), self._caller.staging() as staging:
            with self._opened(path, max_size, skip_hash_check) as snapshot:
                described = snapshot_data(snapshot._replace(path=path))
                fields = {"snapshot": described, "seconds": None, "bytes_per_second": None}
                space_check = check_room(staging.path, snapshot.size)
                if space_check.get("failed") or self._caller.check_mode:
                    return {**space_check, **fields}
                staging.upload(snapshot.path)
            outcome = rehearse(staging.path)
            error = None if outcome.get("rehearsed") else outcome["msg"]
            git_ignore.ignore_directory(self._directory, git_ignore.BACKUPS)
            self._warn(update_last_run(self._directory, rehearsal_status(path, error), snapshot.peer_addresses))
        return {**outcome, **fields, "failed": bool(error)}

    @contextlib.contextmanager
    def _opened(self, path: str, max_size: int | None, skip_hash_check: bool) -> t.Iterator[Snapshot]:
        """Yields a stored backup as a verified plain snapshot, and warns of any problem with its record."""
        plain_path = path
        with contextlib.ExitStack() as stack:
            if is_encrypted(path):
                work_dir = stack.enter_context(_plaintext.temporary_directory())
                plain_path = decrypt_into(path, work_dir, self._caller.identity)
                stack.enter_context(refusals_naming(plain_path, path))
            snapshot = stack.enter_context(open_snapshot(plain_path, None, max_size, skip_hash_check))
            self._warn(record_warnings(snapshot if plain_path == path else path))
            yield snapshot

    def _store(self, staging: Staging, described: Result, recipients: t.Sequence[str]) -> Snapshot:
        """Fetches and verifies the host's snapshot, and stores it, encrypted for any recipients."""
        git_ignore.ignore_directory(self._directory, git_ignore.BACKUPS)
        size = described["size"]
        if not recipients:
            with staging_file(self._directory, size) as path:
                staging.fetch(path, size)
                return store_snapshot(verify_fetched(path, described), self._directory)
        # Other programs may copy the backup directory, so it never has plaintext.
        with _plaintext.temporary_directory() as work_dir, staging_file(work_dir, size) as path:
            staging.fetch(path, size)
            fetched = verify_fetched(path, described)
            with progress(lambda: "Encrypting the backup"):
                snapshot = store_encrypted(fetched, self._directory, recipients)
        self._warn(plain_backup_warnings(self._directory))
        return snapshot

    def _rehearse_decryption(self, snapshot: Snapshot) -> Result:
        """Tests that any identity decrypts a rehearsed backup. Returns the result fields of a failure, if any."""
        try:
            if self._caller.identity.path:
                # Only a decryption shows that somebody has the key.
                decrypt(snapshot.path, os.devnull, self._caller.identity)
        except Refused as refused:
            return {"rehearsed": False, **render_advice(failure_result(refused), self._caller.context)}
        return {}

    def _finish(self, snapshot: Snapshot, staged: Result, storage: Storage, rehearses: bool) -> Result:
        """Copies a stored backup off-site, records the outcome, and applies retention unless the rehearsal failed.

        Returns a failure if the backup is stale, or its rehearsal or off-site copy has failed.
        """
        result = {**staged, "snapshot": snapshot_data(snapshot), "removed": [], "diff": _backup_diff(snapshot.path)}
        failure = staged["msg"] if "refusal" in staged else None
        rehearsal_error = failure if rehearses and not staged["rehearsed"] else None
        offsite_error = copy_offsite(
            storage.offsite_command, snapshot.path, storage.offsite_timeout, self._caller.context
        )
        status = {"offsite_error": offsite_error, "damaged_members": staged["damaged_members"]}
        if rehearsal_error or staged["rehearsed"]:
            status.update(rehearsal_status(snapshot.path, rehearsal_error))
        self._warn(update_last_run(self._directory, status, snapshot.peer_addresses))
        problems = []
        if rehearsal_error:
            problems.append(f"Its rehearsal failed, so no old backup was removed. {rehearsal_error}")
        elif failure:
            problems.append(f"No old backup was removed. {failure}")
        else:
            removed, warnings = remove_outdated(
                snapshot.path, snapshot.cluster_id, snapshot.revision, storage.retention
            )
            result["removed"] = removed
            self._warn(warnings)
        if offsite_error:
            result["offsite_error"] = offsite_error
            problems.append(f"The off-site copy failed on the controller: {offsite_error}")
        if problems:
            result.update(failed=True, msg=" ".join([f"The backup was saved as {snapshot.path}.", *problems]))
        return result

    def _warn(self, warnings: t.Iterable[str]) -> None:
        for warning in warnings:
            self._caller.warn(warning)


def _backup_diff(destination: str) -> dict[str, str]:
    return {"before": "", "after": f"a backup of the cluster: {destination}\n"}
