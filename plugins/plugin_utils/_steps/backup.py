# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Backups to the controller."""

from __future__ import annotations

import typing as t

from ...module_utils._client.errors import EtcdError
from ...module_utils._core.backup.snapshots import Retention
from ...module_utils._core.refusals.advice import render_advice
from ...module_utils._core.refusals.refusal import V2_KEYS
from ...module_utils._core.role.data import disposal
from ...module_utils._core.role.protection import encryption
from ...module_utils._core.state.versions import may_have_v2_keys
from ...module_utils._functions import etcd_backup
from ...module_utils._functions.failures import exception_result
from ...module_utils._functions.results import Failed
from ...module_utils._operations.cluster.exceptions import Refused
from .._backup import Backups, Caller, Storage
from .._call import Call
from .._compat import Data
from .._scope import BACKUP_HOST, writes
from .._step import End, Result, Step, without_failure
from . import discard, protections
from .change import data_paths
from .snapshot_files import snapshot_limits


@writes(BACKUP_HOST)
def take(step: Step) -> Result:
    """Stores a backup on the controller, or test-restores an existing one. Reports v2 keys, which backups omit."""
    options = step.run.options
    backup = step.run.desired["backup"]
    if not backup["src"]:
        protections.check_backup(step, step.run)
    is_withheld = encryption.withholds_upload(step.run)
    if is_withheld and not backup["src"]:
        step.warn("The backup is not copied off-site, because etcd_cluster_backup_recipients is blank or not set.")
    rehearse_with = step.run.of(step.host).desired["backup"]["rehearse_with"]
    if backup["src"]:
        result = _rehearse(step, backup["src"], rehearse_with)
    else:
        storage = Storage(
            recipients=options["backup_recipients"],
            retention=Retention(backup["keep"], backup["keep_days"] or None),
            offsite_command=[] if is_withheld else options["backup_offsite_command"],
            offsite_timeout=options["backup_offsite_timeout"],
        )
        result = store(step, options["backup_dir"], _source(step, rehearse_with), storage)
    if result.get("failed"):
        _handle_failure(step, result)
    if not backup["src"] and may_have_v2_keys(step.run.of(step.host).observed["version"]):
        keys = disposal.v2_keys_text(step.run, {step.host: discard.read_stored_data(step, step.host)})
        if keys:
            step.require(disposal.check_v2_backup(step.run, keys))
            step.warn(f"Backups contain only v3 data. They leave out {keys}.")
    return without_failure(result)


class Source(t.TypedDict, total=False):
    """How a host takes a snapshot: from the data directory if that is set, and otherwise from the running cluster."""

    data_dir: str
    wal_dir: str
    program: str
    database_only: bool
    rehearse_with: str
    stall_timeout: float
    accept: list[str]


def _source(step: Step, rehearse_with: str) -> Source:
    """Returns the source of the run's backup."""
    run = step.run.of(step.host)
    source: Source = {"rehearse_with": rehearse_with, "stall_timeout": step.run.options["stall_timeout"]}
    if not disposal.decided_disposal(run)["backup_host"]:
        return source
    source = {**source, **data_paths(run), "program": run.desired["binary"]}
    if not run.observed["version"]:
        # After `uninstall` has removed the binary, only the database can be used. A clean stop has committed it.
        return {**source, "database_only": True, "rehearse_with": ""}
    if run.observed["host"]["running"]:
        # A running member's data is copied only with a rehearsal.
        return {**source, "rehearse_with": source["program"]}
    return source


def store(step: Step, directory: str, source: Source, storage: Storage) -> Data:
    """Takes a snapshot on the step's host, and stores it on the controller. The result may be a failure."""
    # The role has its own rules for v2 keys, and saves the v3 data in any case.
    source = {**source, "accept": [*source.get("accept", ()), V2_KEYS]}

    def stage(staging: str) -> Data:
        return step.start(Call(etcd_backup.stage_backup, staging=staging, connection=step.connection, **source))[0]

    return _run(step, directory, lambda backups: backups.take(stage, storage, bool(source.get("rehearse_with"))))


def _rehearse(step: Step, path: str, binary: str) -> Data:
    """Rehearses the restore of a backup on the step's host. The result may be a failure."""

    def check_room(staging: str, size: int) -> Data:
        return step.start(Call(etcd_backup.check_room, staging=staging, size=size))[0]

    def rehearse(staging: str) -> Data:
        return step.start(Call(etcd_backup.rehearse_staged, staging=staging, rehearse_with=binary))[0]

    limits = snapshot_limits(step.run)
    directory = step.run.options["backup_dir"]
    return _run(step, directory, lambda backups: backups.rehearse(path, check_room, rehearse, **limits))


def _run(step: Step, directory: str, operation: t.Callable[[Backups], Data]) -> Data:
    """Returns the result or the failure of an operation on a backup directory."""
    caller = Caller(step.staging, step.identity(), step.warn, step.context, check_mode=not step.may_write)
    try:
        result = operation(Backups(directory, caller))
    except (Refused, EtcdError, Failed) as cause:
        result = render_advice(exception_result(cause), step.context, keeps_remedies=True)
    return step.collect(result, required=False)


def _handle_failure(step: Step, result: Result) -> None:
    """Ends the step with the result of a failed backup, or only warns if the run may continue."""
    run = step.run
    is_saved = "snapshot" in result
    message = result.get("msg", "")
    if not disposal.may_continue_after_failed_backup(run, is_saved, result.get("refusal", {}).get("code", "")):
        if not run.operation.only_backs_up:
            step.warn("The backup has failed. To continue without one, use -e etcd_cluster_backup_before_change=false.")
        raise End(result)
    if is_saved:
        # `check` reports a failed rehearsal or off-site copy.
        step.warn(message)
    else:
        step.warn(disposal.missing_backup_text(run, disposal.decided_disposal(run), message.rstrip(".")))
