# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps secrets from leaving in plaintext by accident, and shows the safeguards that the run removes."""

from __future__ import annotations

import typing as t
from pathlib import Path

from ...module_utils._core.refusals.refusal import Refusal
from ...module_utils._core.role.install import jobs
from ...module_utils._core.role.protection import encryption, removals
from ...module_utils._core.role.protection.marker import ABSENT, marker_file
from ...module_utils._core.role.run.state import Run
from ...module_utils._core.service.jobs import BACKUP, STATE_DIR
from ...module_utils._functions import host_files
from ...module_utils._operations.backup import catalog
from ...module_utils._operations.host import git_ignore
from .._call import Call
from .._scope import EACH_HOST, writes
from .._step import Result, Step


def require_recipients(step: Step, run: Run, upload_refusals: t.Iterable[Refusal] = ()) -> None:
    """Ends the run if the variables of `run` lack public keys that the cluster's backups or their uploads need."""
    for refusal in (*encryption.check_recipients_kept(run, catalog.build_listing), *upload_refusals):
        step.discard_changes()
        step.refuse(refusal)


def check_backup(step: Step, run: Run) -> None:
    """Ends the run if its backup to the controller would be stored or uploaded unencrypted by accident."""
    require_recipients(step, run, encryption.check_controller_upload(run))


def check_timer(step: Step) -> None:
    """Ends the run if it would schedule backups that are stored or uploaded unencrypted by accident."""
    run = step.run
    if encryption.schedules_backups(run) and run.desired["jobs"][BACKUP] in jobs.to_install(run):
        require_recipients(step, run, encryption.check_timer_upload(run))
    elif run.operation.reconciles:
        step.require(encryption.check_timer_upload(run))


def review(step: Step, stores_backup: bool = False, leaving: t.Container[str] = ()) -> Result:
    """Shows the safeguards that the run removes, such as backup timers, and returns them for the step's result.

    Every playbook calls this before its change. With `stores_backup`, first refuses a backup that would be
    unencrypted by accident. `leaving` has the hosts that lose all their timers.
    """
    if stores_backup:
        check_backup(step, step.run)
    if not (step.run.check_mode or step.run.operation.is_preview):
        _ignore_existing_directories(step.run)
    removed = removals.removed_protections(step.run, catalog.build_listing, stores_backup, leaving)
    text = removals.removals_text(removed)
    if step.has_plan:
        step.extend_plan(text)
    elif text:
        step.show(text)
    return {"removed_protections": [{**protection._asdict(), "hosts": hosts} for protection, hosts in removed.items()]}


def _ignore_existing_directories(run: Run) -> None:
    """Makes git ignore the backups, CAs and client keys that the controller already has."""
    for client in run.options.get("clients", ()):
        git_ignore.ignore_existing(Path(client["dest"]), git_ignore.CLIENT)
    places = {git_ignore.BACKUPS: run.options.get("backup_dir"), git_ignore.CAS: run.options.get("ca_dir")}
    for kind, place in places.items():
        if place:
            path = Path(place)
            # A default location also has the directories of other clusters, which may no longer exist.
            directories = path.parent.glob("*") if path.parent.name in ("etcd-backups", "etcd-ca") else [path]
            for directory in directories:
                git_ignore.ignore_existing(directory, kind)


def review_without_plan(step: Step) -> Result:
    """Checks the backup recipients, and shows the removed protections, for the playbooks `backup` and `maintain`."""
    run = step.run
    # These playbooks also apply the schedules on another tool's cluster.
    for member in run.everywhere:
        if encryption.schedules_backups(member):
            require_recipients(step, member, encryption.check_timer_upload(member))
    return review(step, stores_backup=run.operation.only_backs_up and not run.desired["backup"]["src"])


def due_marker_state(run: Run) -> str:
    """Returns ON or OFF if this host's record of backup encryption must change to that state, or else ABSENT."""
    return encryption.due_state(run, catalog.build_listing)


def marker_calls(run: Run, state: str) -> list[Call[Result]]:
    """Returns the call that records on the host that backup encryption is ON or OFF, or no call for ABSENT."""
    if state == ABSENT:
        return []
    return [Call(host_files.ensure, directories=[{"path": STATE_DIR}], files=[marker_file(run, state)])]


@writes(EACH_HOST)
def record_encryption(step: Step) -> Result:
    """Records on the host whether backups are encrypted, before a backup. A failure is only a warning."""
    run = step.run
    only_rehearses = run.desired["backup"]["src"] and not jobs.is_applied(run, BACKUP)
    step.when(run.maybe_observed and not only_rehearses, "this host is reachable, and the run stores a backup")
    calls = marker_calls(run, due_marker_state(run))
    step.when(calls, "encryption begins or ends")
    # A backup must also work without root, and on a full or read-only disk.
    result = step.call(calls[0].optional())
    if result.get("failed"):
        step.warn(f"Cannot record on {run.host} whether backups are encrypted: {result.get('msg')}")
    return {}
