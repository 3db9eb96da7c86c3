# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Moves the snapshot of a restore only to the machines that need it, and deletes the temporary files."""

from __future__ import annotations

import contextlib
import os
import typing as t
from pathlib import Path

from ansible.errors import AnsibleError

from ...module_utils._core.backup.snapshots import Snapshot
from ...module_utils._core.records.snapshots import HostFile
from ...module_utils._core.role.run.state import Run
from ...module_utils._functions import member_keys, transfers
from ...module_utils._functions.transfers import refusing_os_errors
from ...module_utils._operations.backup.backups import verify_fetched
from ...module_utils._operations.backup.snapshot_input import is_plain, open_snapshot
from ...module_utils._operations.backup.verification import require_unchanged
from ...module_utils._operations.host.release_archive import checksum_of
from .. import _plaintext
from .._call import Call
from .._compat import Data
from .._scope import CONTROLLER, reads
from .._staging import Staging
from .._step import Result, Step

# The check of the disk space would cost about as much as the upload of such a file.
_UNCHECKED_BYTES = 1024 * 1024


class Limits(t.TypedDict):
    max_size: int
    skip_hash_check: bool


def snapshot_limits(run: Run) -> Limits:
    """Returns the options for reading a snapshot: its maximum size, and whether to skip the hash check."""
    return {"max_size": run.options["restore_max_size"], "skip_hash_check": run.options["restore_skip_hash_check"]}


def path_on(run: Run, host: str) -> str:
    """Returns the path of the snapshot to restore on `host`, or "" if that host does not have it."""
    on_host = run.snapshot_contents["on_host"]
    if on_host and on_host["host"] == host:
        return on_host["path"]
    return ""


def new_file() -> str:
    """Returns an unused private path on the controller. Raises OSError."""
    return os.path.join(_plaintext.new_directory(), "snapshot.db")


def fetch_file(step: Step, on_host: HostFile) -> str:
    """Copies a host's file to a temporary file on the controller, and returns that path. Raises OSError."""
    file = new_file()
    Path(file).touch(0o600)
    with step.staging(on_host["host"]) as staging:
        call = Call(
            transfers.stage_for_fetch, path=on_host["path"], is_temporary=on_host["is_temporary"], staging=staging.path
        )
        staging.fetch(file, step.call(call.on(on_host["host"]))["staged_size"])
    return file


def take_snapshot(step: Step, path: str) -> Snapshot:
    """Takes a snapshot on the step's host, which verifies it, and fetches it to the controller's `path`."""
    Path(path).touch(0o600)
    timeout = step.run.options["stall_timeout"]
    with step.staging() as staging:
        call = Call(member_keys.save, connection=step.connection, staging=staging.path, stall_timeout=timeout)
        snapshot = step.call(call)["snapshot"]
        staging.fetch(path, snapshot["size"])
    return verify_fetched(path, snapshot)


def upload(step: Step, host: str, file: str, staging: Staging, copies: int = 1) -> None:
    """Copies a file to a host, if that has room for this number of copies."""
    size = os.path.getsize(file)
    if size > _UNCHECKED_BYTES:
        step.call(Call(transfers.make_room, staging=staging.path, size=copies * size).on(host))
    staging.upload(file)


def keep(host: str, staging: Staging) -> HostFile:
    """Leaves a temporary file on its host, and notes it for deletion when the run ends."""
    with refusing_os_errors("the controller's temporary directory"):
        _plaintext.note_host_file(host, staging.path)
    return {"host": host, "path": staging.keep(), "is_temporary": True}


@contextlib.contextmanager
def on_controller(step: Step) -> t.Iterator[str]:
    """Yields the snapshot as a plain file on the controller. An OSError in the block becomes a refusal."""
    contents = step.run.snapshot_contents
    snapshot = step.run.snapshot["snapshot"]
    with refusing_os_errors(snapshot["path"]):
        if contents["on_host"]:
            file = fetch_file(step, contents["on_host"])
            require_unchanged(file, snapshot["sha256"], snapshot["path"])
            yield file
        elif is_plain(contents["file"]):
            yield contents["file"]
        else:
            with open_snapshot(contents["file"], **snapshot_limits(step.run)) as unpacked:
                yield unpacked.path


@reads(CONTROLLER)
def fetch(step: Step) -> Result:
    """Returns the snapshot to restore, with a file on the controller if a host will need one."""
    run = step.run
    is_only_on_host = run.snapshot_contents["on_host"] and not run.snapshot_contents["file"]
    is_needed = is_only_on_host and len(run.hosts) > 1 and run.plan["restore"] and not run.check_mode
    step.when(is_needed, "only one of the hosts to restore has the snapshot", keep=run.snapshot)
    with on_controller(step) as file:
        return {**run.snapshot, "file": file}


def place_copy(step: Step, old_sha256: str, *then: Call[Result]) -> list[Data]:
    """Gives the host its copy of the snapshot, unless the one with `old_sha256` is the same file.

    Returns the results of the calls `then`, which follow in the same start.
    """
    run = step.run
    on_host = run.snapshot_contents["on_host"]
    file = run.snapshot_contents["file"]
    target = run.desired["snapshot_copy"]
    if on_host and on_host["host"] == run.host:
        call = Call(transfers.place, path=on_host["path"], is_temporary=on_host["is_temporary"], target=target)
        return step.calls(call, *then)[1:]
    with refusing_os_errors(file):
        if not step.may_write or (old_sha256 and checksum_of(file, "sha256") == f"sha256:{old_sha256}"):
            return step.calls(*then)
        with step.staging() as staging:
            staging.upload(file)
            return step.calls(Call(transfers.place, path=staging.path, is_temporary=True, target=target), *then)[1:]


@reads(CONTROLLER)
def clean_up(step: Step) -> Result:
    """Deletes the run's temporary snapshots on the controller and the hosts.

    Only warns of errors, because it also runs after a failure, whose cause it must not replace.
    """
    files = _plaintext.host_files()
    _plaintext.remove()
    for host, path in files:
        _discard(step, host, path)
    return {}


def _discard(step: Step, host: str, path: str) -> None:
    """Deletes a temporary file on a host. If that fails, asks the user to delete it."""
    try:
        result = step.call(Call(transfers.discard, path=path).optional().on(host))
    except AnsibleError as error:
        result = {"failed": True, "msg": str(error)}
    if result.get("failed"):
        step.warn(f"Delete the copy of the data in {os.path.dirname(path)} on {host}. {result.get('msg', '')}")
