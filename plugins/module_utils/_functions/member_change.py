# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stages, activates, commits or rolls back a change to a member's files."""

from __future__ import annotations

import os
import typing as t

from .._client.errors import EtcdError
from .._operations.cluster.exceptions import Refused
from .._operations.discovery.schedule import is_role_file
from .._operations.host.atomic import flush
from .._operations.host.history import encode_history
from .._operations.host.host_files import HostFileProblem
from .._operations.host.proc import replaced_binary
from .._operations.host.programs import run_in_task
from .._operations.host.restart_loop import find_running_service
from .._operations.host.service import find_service
from .._operations.service.activation import UNLESS_READY, Activation
from .._operations.service.staged_files import Change
from . import change_checks, host_files
from .change_access import ChangeAccess, opened_change
from .failures import failure_result
from .results import Outcome, Result

if t.TYPE_CHECKING:
    from .._core.records.checks import CertificateOptions, HandshakeOptions, PreflightOptions
    from .._core.records.desired import DirectoryData, FileData, RenameData
    from .._core.records.hosts import HistoryRecord


class History(t.TypedDict):
    """A record for the host's history file. Its cluster ID is taken from the member's data."""

    path: str
    record: HistoryRecord
    data_dir: str
    wal_dir: str


class State(Outcome):
    """What is left of a change after a call."""

    pending: bool
    # The path of each staged file, by its live path.
    staged: dict[str, str]


class Staged(State):
    changed_paths: list[str]


def stage(
    *,
    change: ChangeAccess,
    program: str,
    settings_file: str,
    data_dir: str,
    directories: t.Sequence[DirectoryData] = (),
    files: t.Sequence[FileData] = (),
    renames: t.Sequence[RenameData] = (),
    secrets: t.Mapping[str, str] | None = None,
    obsolete: t.Sequence[str] = (),
    certificates: t.Sequence[CertificateOptions] = (),
    preflight: PreflightOptions | None = None,
    always_test: bool = False,
    check_mode: bool = False,
) -> Staged:
    """Writes the files that differ beside the live ones, deletes the `obsolete` ones, and checks the result.

    The `preflight` runs only if something changes, unless `always_test`. A failure discards the staged files.
    """
    with opened_change(change) as opened:
        requested = host_files.parse_paths(directories, files, renames, secrets)
        differences = host_files.ensure_paths(requested, check=True)
        _hide_foreign_units(differences["diff"])
        if not check_mode:
            if differences["changed"] or replaced_binary(find_service(run_in_task, opened.service).pid):
                opened.program = program
                opened.settings_file = settings_file
                opened.data_dir = data_dir
                _stage_paths(opened, differences["changed_paths"], requested)
            else:
                opened.discard()
        changed = _remove_obsolete(obsolete, check_mode) or differences["changed"]
        warnings = _check_staged_files(opened, certificates, preflight if changed or always_test else None, check_mode)
        return {
            **_state(opened, changed, differences["diff"]),
            "changed_paths": differences["changed_paths"],
            "warnings": warnings,
        }


def activate(
    *,
    change: ChangeAccess,
    only: t.Sequence[str] | None = None,
    handshakes: HandshakeOptions | None = None,
    check_mode: bool = False,
) -> State:
    """Verifies the `handshakes`, and moves the staged files, or `only` some, into place. The old ones are kept."""
    with opened_change(change) as opened:
        if check_mode:
            return _state(opened, os.path.exists(opened.record))
        if handshakes:
            change_checks.verify_handshakes(handshakes)
        return _state(opened, bool(opened.activate(only)))


def start(
    *,
    change: ChangeAccess,
    listen_urls: t.Sequence[str],
    restart: str = UNLESS_READY,
    peer_urls: t.Sequence[str] = (),
    live_files: t.Sequence[FileData] = (),
    check_mode: bool = False,
) -> State:
    """Writes `live_files` without staging, and starts the member with its staged files. See `Activation.start`."""
    with opened_change(change) as opened:
        if check_mode:
            is_stopped = not find_running_service(run_in_task, opened.service).pid
            return _state(opened, is_stopped or os.path.exists(opened.record))
        diffs = _write_files(live_files)
        started = Activation(run_in_task, opened, change["wait_timeout"]).start(restart, peer_urls, listen_urls)
        return _state(opened, started or bool(diffs), diffs)


def commit(
    *,
    change: ChangeAccess,
    only: t.Sequence[str] | None = None,
    handshakes: HandshakeOptions | None = None,
    live_files: t.Sequence[FileData] = (),
    history: History | None = None,
    check_mode: bool = False,
) -> State:
    """Verifies the `handshakes`, writes `live_files`, commits the staged files or `only` some, and writes `history`."""
    with opened_change(change) as opened:
        if check_mode:
            return _state(opened, os.path.exists(opened.record))
        if handshakes:
            change_checks.verify_handshakes(handshakes)
        diffs = _write_files(live_files)
        committed = Activation(run_in_task, opened, change["wait_timeout"]).commit(only)
        if history:
            diffs += _write_history(history)
        return _state(opened, bool(committed or diffs), diffs)


def roll_back(*, change: ChangeAccess, cause: str, check_mode: bool = False) -> State:
    """Restarts the member with its previous files where that is safe. Except in check mode, it fails with `cause`."""
    with opened_change(change) as opened:
        if check_mode:
            return _state(opened, os.path.exists(opened.record))
        raise Activation(run_in_task, opened, change["wait_timeout"]).roll_back(cause)


def resolve(*, change: ChangeAccess, check_mode: bool = False) -> State:
    """Ends a change that has failed or was interrupted. See `Activation.resolve`."""
    with opened_change(change) as opened:
        existed = os.path.exists(opened.record)
        try:
            if not check_mode:
                Activation(run_in_task, opened, change["wait_timeout"]).resolve()
        except EtcdError as error:
            # The caller has failed already, or is about to plan the repair.
            return {**_state(opened, existed), "warnings": [failure_result(error)["msg"]]}
        return _state(opened, existed)


def _state(change: Change, changed: bool, diffs: t.Sequence[Result] = ()) -> State:
    return {"changed": changed, "diff": list(diffs), "pending": os.path.exists(change.record), "staged": change.staged}


def _write_files(files: t.Sequence[FileData], directories: t.Sequence[DirectoryData] = ()) -> list[Result]:
    """Writes files and directories in place, and returns their diffs."""
    return host_files.ensure_paths(host_files.parse_paths(directories, files), check=False)["diff"]


def _write_history(history: History) -> list[Result]:
    """Writes the history file and returns the diffs. A host without data gets none."""
    text = encode_history(history["record"], history["data_dir"], history["wal_dir"])
    if not text:
        return []
    return _write_files([{"path": history["path"], "content": text}], [{"path": os.path.dirname(history["path"])}])


def _hide_foreign_units(diffs: t.Iterable[Result]) -> None:
    """Removes the text of another tool's unit, whose variables may be secrets. The plan lists what changes."""
    for diff in diffs:
        if diff["before"] and diff["before_header"].endswith(".service") and not is_role_file(diff["before_header"]):
            diff["before"] = "the unit of another tool\n"


def _stage_paths(change: Change, paths: t.Container[str], requested: host_files.Paths) -> None:
    """Stages those of the requested directories, files and binaries that have one of the `paths`."""
    try:
        change.stage(
            [directory for directory in requested.directories if directory.path in paths],
            [file for file in requested.files if file.path in paths],
            [binary for binary in requested.renames if binary.path in paths],
        )
    except (OSError, HostFileProblem):
        change.discard()
        raise


def _check_staged_files(
    change: Change, certificates: t.Sequence[CertificateOptions], preflight: PreflightOptions | None, check_mode: bool
) -> list[str]:
    """Runs the certificate and preflight checks, and returns their warnings. A failure discards the staged files."""
    try:
        if certificates and not check_mode:
            change_checks.check_certificates(certificates, change.staged)
        if not preflight:
            return []
        return change_checks.run_preflight(preflight, {} if check_mode else change.staged)
    except (EtcdError, Refused):
        if not check_mode:
            change.discard()
        raise


def _remove_obsolete(paths: t.Sequence[str], check_mode: bool) -> bool:
    """Deletes the files and empty directories among `paths`, and returns whether there were any.

    Symbolic links, and paths whose parent is a symbolic link, are left alone.
    """
    changed = False
    for path in paths:
        is_directory = os.path.isdir(path)
        is_linked = os.path.islink(path) or os.path.islink(os.path.dirname(path))
        if is_linked or not os.path.exists(path) or (is_directory and os.listdir(path)):
            continue
        changed = True
        if check_mode:
            continue
        if is_directory:
            os.rmdir(path)
        else:
            os.unlink(path)
        flush(path)
    return changed
