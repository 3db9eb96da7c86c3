# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the snapshot of a restore, and verifies it on the machine that has it."""

from __future__ import annotations

import functools
import os
import typing as t
from pathlib import Path

from ...module_utils._core.archive.listing import Location
from ...module_utils._core.backup.later_writes.state import KnownState
from ...module_utils._core.backup.snapshots import Snapshot
from ...module_utils._core.output.report import refusal_result
from ...module_utils._core.records.snapshots import FoundFile, HostFile, Listing, SelectionData
from ...module_utils._core.refusals.refusal import IDENTITY_UNUSABLE, Refusal
from ...module_utils._core.role.data import key_history, replay, restore_source
from ...module_utils._core.role.data.key_commands import with_identity_text
from ...module_utils._core.role.run.consents import with_forget
from ...module_utils._core.role.run.group import query_host
from ...module_utils._core.role.run.state import Run
from ...module_utils._functions import member_backups
from ...module_utils._functions.transfers import refusing_os_errors
from ...module_utils._operations.archive.bucket import Bucket, Selected
from ...module_utils._operations.archive.bucket_files import parse_location
from ...module_utils._operations.backup.age import is_encrypted
from ...module_utils._operations.backup.catalog import build_listing, is_replayed
from ...module_utils._operations.backup.encrypted import decrypt_into
from ...module_utils._operations.backup.saved_history import continues_history
from ...module_utils._operations.backup.snapshot_input import open_snapshot, refusals_naming
from ...module_utils._operations.backup.snapshot_records import SUFFIX, read_record, record_warnings, snapshot_data
from ...module_utils._operations.backup.verification import read_snapshot, with_name
from ...module_utils._operations.cluster.exceptions import Refused
from ...module_utils._operations.data.known_state import named_state
from ...module_utils._operations.restore.contents import read_contents
from .. import _plaintext
from .._call import Call
from .._compat import Data
from .._progress import progress
from .._scope import CONTROLLER, reads
from .._step import End, Result, Step
from . import restore_plan, snapshot_files
from .snapshot_files import snapshot_limits

_ON_CONTROLLER: Data = {"host": "", "is_encrypted": False, "is_live": False, "replay": None, "selection": None}


def list_backups(step: Step, host: str, directory: str = "", path: str = "", count_keys: bool = False) -> Listing:
    return step.call(Call(member_backups.list_backups, directory=directory, path=path, count_keys=count_keys).on(host))


def list_all_backups(step: Step, run: Run, counts_keys: bool) -> tuple[Listing, dict[str, Listing]]:
    """Returns the backups and saved histories on the controller, and the backups on each reachable host."""
    path = run.options.get("restore_from", "")
    on_hosts = {
        member.host: list_backups(step, member.host, member.options["backup_host_dir"], path, counts_keys)
        for member in restore_source.searched_hosts(run)
    }
    on_controller = build_listing(run.options["backup_dir"], "", counts_keys)
    histories = build_listing(key_history.directory(run), "", counts_keys)
    on_controller["backups"] += histories["backups"]
    on_controller["problem"] = on_controller["problem"] or histories["problem"]
    return on_controller, on_hosts


def locate(step: Step, run: Run) -> tuple[str, FoundFile] | None:
    """Returns the host that has the snapshot to restore and the file there, or None if the controller has it.

    If no machine has it, refuses with a list of the existing backups. `run` is that of a reachable host.
    """
    path = run.options.get("restore_from", "")
    if parse_location(path):
        return None
    hosts = restore_source.searched_hosts(run)
    is_local = os.path.lexists(path)
    if is_local and not is_replayed(path):
        return None
    holders = restore_source.hosts_with_snapshot(
        {member.host: list_backups(step, member.host, path=path) for member in hosts if path}
    )
    # The controller may be the host that has saved the result of a replay.
    if is_local and all(file["is_replayed"] for _host, file in holders):
        return None
    if not holders:
        step.refuse(restore_source.no_snapshot_refusal(run, *list_all_backups(step, run, counts_keys=True)))
    step.warn(*restore_source.choice_warnings(path, holders))
    return holders[0]


@reads(CONTROLLER)
def verify(step: Step) -> Result:
    """Finds the snapshot to restore, decrypts it if needed, and verifies it. Returns its description and origin."""
    location = parse_location(step.run.options.get("restore_from", ""))
    if location and step.run.options["restore_revision"]:
        step.refuse(restore_source.needs_file_refusal(location))
    if location:
        return _select_from(step, location)
    located = locate(step, step.run)
    path = os.path.abspath(step.run.options["restore_from"])
    origin: Data = {**_ON_CONTROLLER, "host": located[0] if located else ""}
    file = path
    with refusing_os_errors(path):
        if located:
            host, host_file = located
            on_host: HostFile = {"host": host, "path": path, "is_temporary": False}
            description = describe_on_host(step, on_host, path)
            if description:
                return {**origin, **description}
            file = _fetch_with_record(step, on_host, host_file)
        if is_encrypted(file):
            origin["is_encrypted"] = True
            try:
                with progress(lambda: f"Decrypting {path}"), refusals_naming(file, path):
                    file = decrypt_into(file, _plaintext.new_directory(), step.identity())
            except Refused as refused:
                if refused.refusal.code != IDENTITY_UNUSABLE:
                    raise
                live = _read_from_cluster(step, file, refused.refusal)
                return {**origin, "is_live": True, **_describe_on_controller(step, live, path, is_local=False)}
        return {**origin, **_describe_on_controller(step, file, path, is_local=not located)}


def _read_from_cluster(step: Step, file: str, cause: Refusal) -> str:
    """Returns a new snapshot of the cluster, if that has the selected revision of a saved history. Raises OSError.

    Otherwise refuses for the `cause` that keeps the `file` from being decrypted.
    """
    run = step.run
    record = read_record(file)
    revision = key_history.selected_revision(run)
    if not (record and record.key_digest and revision and run.operation.copies_keys):
        step.refuse(cause)
    with step.on(query_host(run)):
        live = snapshot_files.take_snapshot(step, snapshot_files.new_file())
    if not continues_history(live, record, revision):
        step.show(with_identity_text(run))
        message = f"{cause.message}, and the running cluster does not have revision {revision} of that history"
        step.refuse(cause._replace(message=message))
    return live.path


def _select_from(step: Step, location: Location) -> Result:
    """Selects and verifies a backup and its increments in a directory. Returns the same as `verify`."""
    with refusing_os_errors(location.directory):
        selected = _search_directory(step, location)
        file = selected.snapshot.path
        snapshot = snapshot_data(selected.snapshot._replace(path=selected.path))
        database = read_contents(file, file, selected.snapshot.key_count)
        contents = restore_plan.describe_contents(step, snapshot, database, file)
    selection = _selection(selected, [*selected.states, *selected.others], location)
    origin = {**_ON_CONTROLLER, "is_encrypted": file != selected.path}
    return {"snapshot": snapshot, **contents, **origin, "selection": selection}


def _selection(selected: Selected | None, states: t.Iterable[KnownState], location: Location | None) -> SelectionData:
    """Describes the files that belong to a backup. `location` is None if the user has named the backup itself."""
    return {
        "bundle": {"archive": selected.archive, "file": selected.bundle, "copies": []} if selected else None,
        "reason": selected.reason if selected else "",
        "is_directory": location is not None,
        "label": location.label if location else "",
        "states": [state._asdict() for state in states],
        "others": [state.path for state in selected.others] if selected else [],
    }


def _search_around(step: Step, path: str, snapshot: Snapshot) -> SelectionData:
    """Describes the files around the backup at `path`, and bundles its increments if the run reads them."""
    run = step.run
    until = run.options["restore_until"]
    stops = replay.stops_at_target(run)
    bucket = Bucket(Location(os.path.dirname(path)), step.identity(), _plaintext.new_directory(), backup=path)
    selected = None
    if until or not stops:
        selected = bucket.continue_backup(path, snapshot, until, stops)
        step.warn(*bucket.warnings)
    return _selection(selected, bucket.survey.states_around(named_state(path, snapshot)), None)


def _search_directory(step: Step, location: Location) -> Selected:
    """Returns what restores the target from a directory. If that is refused or unset, lists the directory first."""
    run = step.run
    until = run.options["restore_until"]
    with progress(lambda: f"Reading {location.directory}"):
        bucket = Bucket(location, step.identity(), _plaintext.new_directory())
        try:
            if not until:
                raise Refused(restore_source.no_target_refusal(location))
            return bucket.select(until, run.operation.copies_keys, replay.stops_at_target(run))
        except Refused as refused:
            listing = step.show(restore_source.directory_text(run, bucket.clusters, location))
            refusal = restore_source.with_other_backups(run, refused.refusal)
            result = {"failed": True, **refusal_result(refusal), **listing}
            raise End(with_forget(result, run) if until else result) from None
        finally:
            step.warn(*bucket.warnings)


def _fetch_with_record(step: Step, on_host: HostFile, original: FoundFile) -> str:
    """Fetches a backup with its metadata record and modification time, and returns the copy's path. Raises OSError."""
    file = snapshot_files.fetch_file(step, on_host)
    os.utime(file, (original["modified"], original["modified"]))
    if original["record"]:
        Path(file + SUFFIX).write_text(original["record"], "utf-8")
    return file


def _describe_on_controller(step: Step, file: str, path: str, is_local: bool) -> Result:
    """Verifies a snapshot file on the controller, and returns its description. Results and messages call it `path`.

    `is_local` says that this is a path on the controller, and not on a host.
    """
    read = functools.partial(read_snapshot, counts_keys=True)
    opened = open_snapshot(file, **snapshot_limits(step.run), read=read)
    with progress(lambda: f"Verifying {path}"), refusals_naming(file, path), opened as verified:
        for warning in record_warnings(verified):
            step.warn(warning.replace(file, path))
        plain = with_name(verified, path)
        snapshot = snapshot_data(plain._replace(path=path))
        database = read_contents(file, plain.path, plain.key_count)
        contents = restore_plan.describe_contents(step, snapshot, database, file)
        return {"snapshot": snapshot, **contents, "selection": _search_around(step, path, plain) if is_local else None}


def describe_on_host(step: Step, file: HostFile, path: str, required: bool = True) -> Data:
    """Verifies a snapshot on its host, and returns its description under the name `path`.

    Returns {} unless the file is a plain snapshot: a database with its checksum, not encrypted or compressed.
    """
    result = step.call(Call(member_backups.describe, path=file["path"]).optional(not required).on(file["host"]))
    if not result.get("snapshot"):
        return {}
    return description_of(step, result, file, path)


def description_of(step: Step, result: Result, file: HostFile, path: str) -> Data:
    """Returns the description of a host's snapshot under the name `path`, from the call that verified it."""
    snapshot = {**result["snapshot"], "path": path}
    return {"snapshot": snapshot, **restore_plan.describe_contents(step, snapshot, result["contents"], "", file)}
