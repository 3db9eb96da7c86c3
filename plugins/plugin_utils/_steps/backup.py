# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Backups to the controller."""

from __future__ import annotations

from ...module_utils._core.role.data import disposal
from ...module_utils._core.role.protection import encryption
from ...module_utils._core.state.versions import may_have_v2_keys
from .._action import Result
from .._scope import BACKUP_HOST, writes
from .._step import End, Step, without_failure
from . import discard, protections
from .change import data_paths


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
    args = {
        "dest": options["backup_dir"],
        "keep": backup["keep"],
        "keep_days": backup["keep_days"] or None,
        "src": backup["src"] or None,
        "rehearse_with": step.run.of(step.host).desired["backup"]["rehearse_with"] or None,
        "stall_timeout": options["stall_timeout"],
        "max_size": options["restore_max_size"],
        "skip_hash_check": options["restore_skip_hash_check"],
        "offsite_command": [] if is_withheld else options["backup_offsite_command"],
        "offsite_timeout": options["backup_offsite_timeout"],
        "recipients": options["backup_recipients"],
        "identity": options["backup_identity"] or None,
    }
    result = step.call(step.etcd("etcd_backup", **{**args, **_data_dir_options(step)})._replace(required=False))
    if result.get("failed"):
        _handle_failure(step, result)
    if not backup["src"] and may_have_v2_keys(step.run.of(step.host).observed["version"]):
        keys = disposal.v2_keys_text(step.run, {step.host: discard.read_stored_data(step, step.host)})
        if keys:
            step.require(disposal.check_v2_backup(step.run, keys))
            step.warn(f"Backups contain only v3 data. They leave out {keys}.")
    return without_failure(result)


def _data_dir_options(step: Step) -> Result:
    """Returns the options with which etcd_backup reads this host's data directory, or {} to use the snapshot API."""
    run = step.run.of(step.host)
    if not disposal.decided_disposal(run)["backup_host"]:
        return {}
    source = {**data_paths(run), "program": run.desired["binary"]}
    if not run.observed["version"]:
        # After `uninstall` has removed the binary, only the database can be used. A clean stop has committed it.
        return {**source, "database_only": True, "rehearse_with": None}
    if run.observed["host"]["running"]:
        # The module copies a running member's data only with a rehearsal.
        return {**source, "rehearse_with": source["program"]}
    return source


def _handle_failure(step: Step, result: Result) -> None:
    """Ends the step with the failed result of etcd_backup, or only warns if the run may continue."""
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
