# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Saves the history of the running cluster's keys, and searches the history of a backup."""

from __future__ import annotations

import contextlib
import typing as t

from ...module_utils._core.records.keys import KeyHistoryData
from ...module_utils._core.role.data import key_history
from ...module_utils._core.role.data.restore_source import older_backups_text
from ...module_utils._functions import member_keys
from ...module_utils._functions.transfers import refusing_os_errors
from ...module_utils._operations.backup.backups import staging_file, store_snapshot
from ...module_utils._operations.backup.encrypted import store_encrypted
from ...module_utils._operations.backup.saved_history import state_digest
from ...module_utils._operations.host import git_ignore
from ...module_utils._operations.keys.history import search_history
from .. import _plaintext
from .._call import Call
from .._progress import progress
from .._scope import QUERY_HOST, reads
from .._step import Result, Step
from . import protections, restore_source, snapshot_files
from .snapshot_files import take_snapshot


@reads(QUERY_HOST)
def save(step: Step) -> Result:
    """Saves a snapshot on the controller, and lists its deletions and the earlier backups. No host is changed."""
    run = step.run
    step.require(key_history.check_directory(run))
    protections.require_recipients(step, run)
    result: Result = {}
    if run.check_mode:
        step.add_plan(key_history.plan_text(run))
    else:
        result = _save_and_list(step)
    on_controller, on_hosts = restore_source.list_all_backups(step, run, counts_keys=False)
    on_controller["backups"] = [backup for backup in on_controller["backups"] if backup["path"] != result.get("path")]
    step.show(older_backups_text(run, on_controller, on_hosts))
    return result


def _save_and_list(step: Step) -> Result:
    """Takes and stores the snapshot, and shows its deletions. Returns them with the snapshot's path."""
    run = step.run
    directory = key_history.directory(run)
    with refusing_os_errors(directory), _stored_snapshot(step, directory) as (path, plain_path):
        step.add_plan(key_history.plan_text(run))
        step.show(f"The history is saved in {path}.")
        with progress(lambda: "Searching the history"):
            history = search_history(plain_path)
    step.show(key_history.history_text(run, path, history))
    step.show(key_history.saved_text(run, path, history["last_revision"]))
    return {"path": path, "history": history}


@contextlib.contextmanager
def _stored_snapshot(step: Step, directory: str) -> t.Iterator[tuple[str, str]]:
    """Stores a new snapshot in the directory, encrypted for any recipients. Yields its path and a plain file."""
    recipients = step.run.options["backup_recipients"]
    git_ignore.ignore_directory(step.run.options["backup_dir"], git_ignore.BACKUPS)
    git_ignore.ignore_directory(directory, git_ignore.BACKUPS)
    if not recipients:
        with staging_file(directory, 0) as path:
            stored = store_snapshot(take_snapshot(step, path), directory)
        yield stored.path, stored.path
        return
    # Other programs may copy the backup directory, so it never has plaintext.
    with _plaintext.temporary_directory() as work_dir, staging_file(work_dir, 0) as path:
        snapshot = take_snapshot(step, path)
        digest = state_digest(snapshot, snapshot.revision or 0)
        yield store_encrypted(snapshot, directory, recipients, key_digest=digest).path, path


def search(step: Step) -> KeyHistoryData:
    """Searches the history of the run's backup, on the machine that has its file."""
    run = step.run
    patterns = run.options.get("restore_keys") or []
    revision = key_history.selected_revision(run)
    on_host = run.snapshot_contents["on_host"]
    if on_host:
        call = Call(member_keys.search, path=on_host["path"], patterns=patterns, revision=revision)
        return step.call(call.on(on_host["host"]))["found"]
    with snapshot_files.on_controller(step) as file, progress(lambda: "Searching the history"):
        return search_history(file, patterns, revision)
