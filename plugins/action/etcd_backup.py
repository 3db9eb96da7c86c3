# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import contextlib
import os
import typing as t

from ansible.utils.display import Display

from ..module_utils._client.errors import EtcdError
from ..module_utils._core.backup.encryption import check_plain_backup, plain_upload
from ..module_utils._core.backup.snapshots import Retention, Snapshot
from ..module_utils._core.options import age_keys, converters, offsite_command
from ..module_utils._core.refusals.advice import render_advice
from ..module_utils._module.option_forms import InvalidOption, parse_options
from ..module_utils._functions.failures import failure_result
from ..module_utils._operations.backup.age import check_recipients, is_encrypted
from ..module_utils._operations.backup.backups import (
    STAGING_NAME,
    rehearsal_status,
    remove_outdated,
    staging_file,
    store_snapshot,
    verify_fetched,
)
from ..module_utils._operations.backup.catalog import build_listing
from ..module_utils._operations.backup.encrypted import decrypt, decrypt_into, plain_backup_warnings, store_encrypted
from ..module_utils._operations.backup.offsite import copy_offsite
from ..module_utils._operations.backup.snapshot_input import open_snapshot, refusals_naming
from ..module_utils._operations.backup.snapshot_records import record_warnings, snapshot_data
from ..module_utils._operations.backup.verification import path_error
from ..module_utils._operations.cluster.exceptions import Refused
from ..module_utils._operations.host import git_ignore
from ..module_utils._operations.host.job_status import update_last_run
from ..plugin_utils import _drill, _plaintext
from ..plugin_utils._action import Action, Result
from ..plugin_utils._progress import progress
from ..plugin_utils._staging import fetch, upload

CONTROLLER_OPTIONS = {
    "keep": {"type": "int"},
    "keep_days": {"type": "float"},
    "src": {"type": "path"},
    "identity": {"type": "path"},
    "max_size": {"context": {"form": "size"}},
    "skip_hash_check": {"type": "bool"},
    "offsite_timeout": {"type": "float"},
}
_ONLY_ON_CONTROLLER: t.Mapping[str, converters.Converter] = {
    "offsite_command": offsite_command.convert,
    "recipients": age_keys.public_keys,
    "identity": age_keys.key_path,
}


class ActionModule(Action):
    """The action that takes a snapshot on a host, fetches and verifies it, and removes old backups."""

    TRANSFERS_FILES = True
    _supports_check_mode = True

    def execute(self, task_vars: dict[str, t.Any]) -> Result:
        """Runs a drill on the controller if the task has `replay_with`, or else works with the task's host."""
        try:
            if self._task.args.get("replay_with") is not None:
                return _drill.run_drill(self, self._task.args, self._task.check_mode)
            return self._back_up_or_rehearse(_parse_arguments(self._task.args), task_vars)
        except InvalidOption as problem:
            return {"failed": True, "msg": str(problem)}
        except (Refused, EtcdError) as cause:
            return {"failed": True, **failure_result(cause)}
        finally:
            self._remove_tmp_path(self._connection._shell.tmpdir)

    def _back_up_or_rehearse(self, arguments: Result, task_vars: Result) -> Result:
        """Takes a backup into the controller's directory `dest`, or rehearses a restore of the backup `src`."""
        directory = os.path.expanduser(str(arguments.get("dest") or "").strip())
        if not os.path.isabs(directory):
            raise InvalidOption(_NO_DIRECTORY.format(directory))
        _plaintext.remove_leftovers()
        staging = self._connection._shell.join_path(self._connection._shell.tmpdir, STAGING_NAME)
        arguments = {**arguments, "dest": directory, "staging": staging}
        try:
            if arguments.get("src"):
                return self._rehearse_existing(arguments, task_vars)
            return self._back_up(arguments, task_vars)
        except OSError as error:
            raise path_error(directory, error) from error

    def _back_up(self, arguments: Result, task_vars: Result) -> Result:
        """Takes a snapshot on the host, and stores it in `dest` on the controller, encrypted for any recipients."""
        directory = arguments["dest"]
        recipients = arguments["recipients"]
        if recipients:
            check_recipients(recipients)
        lacks_recipients = not recipients and not converters.is_literal_empty_list(self._task.args.get("recipients"))
        if lacks_recipients and arguments["offsite_command"]:
            raise Refused(plain_upload("offsite_command"))
        with progress(lambda: "Taking the snapshot"):
            host_result = self._run_on_host(arguments, task_vars)
        if host_result.get("failed"):
            return host_result
        if lacks_recipients:
            refusal = check_plain_backup(build_listing(directory)["backups"], host_result["snapshot"])
            if refusal:
                raise Refused(refusal)
        if self._task.check_mode:
            return {**host_result, "diff": _backup_diff(f"a new file in {directory}")}
        git_ignore.ignore_directory(directory, git_ignore.BACKUPS)
        size = host_result["snapshot"]["size"]
        if not recipients:
            with staging_file(directory, size) as path:
                snapshot = store_snapshot(self._fetch_snapshot(arguments, task_vars, path, host_result), directory)
            return _finish_backup(snapshot, host_result, arguments, self.context)
        # Other programs may copy the backup directory, so it never has plaintext.
        with _plaintext.temporary_directory() as work_dir, staging_file(work_dir, size) as path:
            fetched = self._fetch_snapshot(arguments, task_vars, path, host_result)
            with progress(lambda: "Encrypting the backup"):
                snapshot = store_encrypted(fetched, directory, recipients)
        _warn(plain_backup_warnings(directory))
        decryption_failure = self._rehearse_decryption(snapshot, host_result, arguments)
        return _finish_backup(snapshot, {**host_result, **decryption_failure}, arguments, self.context)

    def _run_on_host(self, arguments: Result, task_vars: Result, **extra: t.Any) -> Result:
        """Runs the module etcd_backup on the host, and returns its result."""
        # The host logs module arguments, and does not need those that only the controller uses.
        host_arguments = {name: value for name, value in arguments.items() if name not in _ONLY_ON_CONTROLLER}
        return t.cast(Result, self._execute_module(module_args={**host_arguments, **extra}, task_vars=task_vars))

    def _fetch_snapshot(self, arguments: Result, task_vars: Result, path: str, host_result: Result) -> Snapshot:
        """Fetches the host's staged snapshot to `path`, and verifies the copy."""
        fetch(self, task_vars, arguments["staging"], path, host_result["snapshot"]["size"])
        return verify_fetched(path, host_result["snapshot"])

    def _rehearse_decryption(self, snapshot: Snapshot, host_result: Result, arguments: Result) -> Result:
        """Tests that `identity` decrypts a rehearsed backup. Returns the result fields of a failure, if any."""
        try:
            if host_result["rehearsed"] and arguments.get("identity"):
                # Only a decryption shows that somebody has the key.
                decrypt(snapshot.path, os.devnull, _plaintext.identity(arguments["identity"], self))
        except Refused as refused:
            return {"rehearsed": False, **render_advice(failure_result(refused), self.context)}
        return {}

    def _rehearse_existing(self, arguments: Result, task_vars: Result) -> Result:
        """Uploads the backup `src` to the host, rehearses its restore there, and records the result in `dest`."""
        path = arguments["src"]
        staging = arguments["staging"]
        plain_path = arguments["src"]
        with contextlib.ExitStack() as stack:
            if is_encrypted(path):
                work_dir = stack.enter_context(_plaintext.temporary_directory())
                plain_path = decrypt_into(path, work_dir, _plaintext.identity(arguments.get("identity", ""), self))
                stack.enter_context(refusals_naming(plain_path, path))
            skip_hash_check = arguments.get("skip_hash_check", False)
            snapshot = stack.enter_context(open_snapshot(plain_path, None, arguments.get("max_size"), skip_hash_check))
            stored_backup = snapshot if plain_path == path else path
            _warn(record_warnings(stored_backup))
            snapshot_fields = {
                "snapshot": snapshot_data(snapshot._replace(path=path)),
                "seconds": None,
                "bytes_per_second": None,
            }
            space_check = self._run_on_host(arguments, task_vars, staging_size=snapshot.size)
            if space_check.get("failed") or self._task.check_mode:
                return {**space_check, **snapshot_fields}
            upload(self, task_vars, snapshot.path, staging)
        self._fixup_perms2((self._connection._shell.tmpdir, staging))
        outcome = self._run_on_host(arguments, task_vars)
        error = None if outcome.get("rehearsed") else outcome["msg"]
        git_ignore.ignore_directory(arguments["dest"], git_ignore.BACKUPS)
        _warn(update_last_run(arguments["dest"], rehearsal_status(path, error), snapshot.peer_addresses))
        return {**outcome, **snapshot_fields, "failed": bool(error)}


def _parse_arguments(task_args: Result) -> Result:
    """Returns the task's arguments, with those that the controller uses in canonical form. Raises InvalidOption."""
    for name in _drill.OWN_OPTIONS:
        if task_args.get(name) is not None:
            raise InvalidOption(f"{name} is an option of a drill, which needs replay_with")
    arguments = parse_options(CONTROLLER_OPTIONS, task_args, Display().warning)
    if arguments.get("src") and not arguments.get("rehearse_with"):
        raise InvalidOption("src needs rehearse_with for a backup, or replay_with for a directory")
    for name, minimum in (("offsite_timeout", 0), ("max_size", 1)):
        if arguments.get(name, minimum) < minimum:
            raise InvalidOption(f"{name} is {arguments[name]:g}: it must be a number of at least {minimum}")
    for name, convert in _ONLY_ON_CONTROLLER.items():
        try:
            arguments[name] = convert(arguments.get(name))
        except converters.ConversionError as problem:
            raise InvalidOption(f"{name} is invalid. {problem}") from None
    return arguments


def _finish_backup(snapshot: Snapshot, host_result: Result, arguments: Result, context: str) -> Result:
    """Copies a fetched backup off-site, records the outcome, and applies retention unless the rehearsal failed.

    Returns the task's result, which is a failure if the backup is stale, or its rehearsal or off-site copy has failed.
    """
    result = {**host_result, "snapshot": snapshot_data(snapshot), "removed": [], "diff": _backup_diff(snapshot.path)}
    failure = host_result["msg"] if "refusal" in host_result else None
    rehearsal_error = failure if arguments.get("rehearse_with") and not host_result["rehearsed"] else None
    timeout = arguments.get("offsite_timeout", 0)
    offsite_error = copy_offsite(arguments["offsite_command"], snapshot.path, timeout, context)
    status = {"offsite_error": offsite_error, "damaged_members": host_result["damaged_members"]}
    if rehearsal_error or host_result["rehearsed"]:
        status.update(rehearsal_status(snapshot.path, rehearsal_error))
    _warn(update_last_run(arguments["dest"], status, snapshot.peer_addresses))
    problems = []
    if rehearsal_error:
        problems.append(f"Its rehearsal failed, so no old backup was removed. {rehearsal_error}")
    elif failure:
        problems.append(f"No old backup was removed. {failure}")
    else:
        retention = Retention(arguments.get("keep"), arguments.get("keep_days"))
        result["removed"], warnings = remove_outdated(snapshot.path, snapshot.cluster_id, snapshot.revision, retention)
        _warn(warnings)
    if offsite_error:
        result["offsite_error"] = offsite_error
        problems.append(f"The off-site copy failed on the controller: {offsite_error}")
    if problems:
        result.update(failed=True, msg=" ".join([f"The backup was saved as {snapshot.path}.", *problems]))
    return result


def _warn(warnings: t.Iterable[str]) -> None:
    for warning in warnings:
        Display().warning(warning)


def _backup_diff(destination: str) -> dict[str, str]:
    return {"before": "", "after": f"a backup of the cluster: {destination}\n"}


_NO_DIRECTORY = (
    "The backup directory is {!r}. Use an absolute path on the controller (in the playbooks, set "
    "etcd_cluster_backup_dir)."
)
