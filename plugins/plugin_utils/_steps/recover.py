# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of `recover`, which choose a survivor and save its data. The steps in restore.py then restore it."""

from __future__ import annotations

import typing as t

from ...module_utils._core.backup.later_writes.state import KnownState
from ...module_utils._core.backup.recovery import START
from ...module_utils._core.records.cluster import Membership
from ...module_utils._core.refusals.refusal import INVALID_VARIABLE, QUORUM_ALIVE, Refusal
from ...module_utils._core.role.data import disposal, later_states, restoration
from ...module_utils._core.role.install.files import recovery_marker
from ...module_utils._core.role.run import conditions, host_prerequisites
from ...module_utils._core.role.run.names import check_survivor_name, survivor_name
from ...module_utils._core.role.run.requests import recovery_hosts
from ...module_utils._core.role.run.state import Run
from ...module_utils._functions import etcd_data_dir_info, recovery_plan
from ...module_utils._functions.transfers import refusing_os_errors
from ...module_utils._operations.backup import snapshot_records
from ...module_utils._operations.backup.encrypted import store_encrypted
from ...module_utils._operations.backup.verification import read_snapshot
from ...module_utils._operations.data.member_data import stored_key_count
from ...module_utils._operations.host import git_ignore
from ...module_utils._operations.restore.contents import read_contents
from .. import _plaintext
from .._backup import Storage
from .._call import Call
from .._compat import Data
from .._play import strategy_problems
from .._scope import EACH_HOST, QUERY_HOST, SURVIVOR, reads, writes
from .._step import End, Result, Step
from . import backup, discard, later_writes, members, protections, restore_plan
from .change import data_paths
from .cluster import status_call
from .restore import require_space


def read_data_dir_call(run: Run) -> Call[Result]:
    """Returns the call that reads the member's data directory, including all keys."""
    # All keys are read, because a member with one damaged page cannot return.
    return Call(etcd_data_dir_info.describe_data_dir, **data_paths(run), count_keys=True)


@reads(EACH_HOST)
def read_data_dir(step: Step) -> Result:
    """Returns the state of this host's data directory, from which the survivor is chosen."""
    return step.call(read_data_dir_call(step.run))


def _request_plan(step: Step, known: t.Iterable[KnownState]) -> Data:
    """Returns the plan of a recovery that loses no write of the known states."""
    run = step.run
    call = Call(
        recovery_plan.plan_recovery,
        connection=step.connection,
        hosts=recovery_hosts(run),
        unreachable=run.lost_hosts,
        survivor=survivor_name(run),
        database_only=run.options["recover_database_only"],
        accept=run.options["accept"],
        cluster_name=run.options["name"],
        known_states=[state._asdict() for state in known],
    )
    (result,) = step.calls(call)
    return result


@reads(QUERY_HOST)
def plan_recovery(step: Step, after_stop: bool = False) -> Result:
    """Plans the recovery from a lost quorum, and chooses the survivor whose data is restored.

    With `after_stop`, plans again once the members are stopped, and refuses if the quorum has returned.
    """
    run = step.run
    step.require(check_survivor_name(run))
    step.require(strategy_problems(step.task))
    # Once the members are stopped, a refusal would only prolong the outage.
    known = [] if after_stop else later_states.known_states(run)
    try:
        result = _request_plan(step, known)
    except End as end:
        if not later_writes.may_be_overturned(run, end.result, known):
            raise
        result = _request_plan(step, later_writes.decrypted(step, known))
    recovers = result["action"] == "recover"
    if after_stop and not recovers:
        message = "lost members have returned, and the cluster has quorum again. No data was replaced"
        step.refuse(Refusal(QUORUM_ALIVE, message, "Run the playbook again to start the members that it stopped."))
    # A real run names the data in the plan of the new cluster, but must get any consent before its trial.
    if recovers and not after_stop:
        planned = discard.assess(step, list(run.reachable), responds=False)
        survivor = run.of(run.host_of[result["survivor"]]).data_dir["directory"]
        text = disposal.plan_text(planned) + restoration.survivor_access_text(run, survivor) if run.check_mode else ""
        step.extend_plan(text)
        result["text"] += text
    remaining_work = "" if recovers else restoration.remaining_work_text(run)
    if not result["changed"]:
        text = "The cluster has quorum and a healthy member on every reachable host."
        result.update(step.show(f"{text} {remaining_work or 'There is nothing to recover.'}"))
    elif remaining_work:
        step.extend_plan(f"\n{remaining_work}\n")
        result["text"] += f"\n{remaining_work}\n"
    if not after_stop and (recovers or remaining_work):
        result.update(protections.review(step, stores_backup=recovers))
    return result


@reads(QUERY_HOST)
def resume_recovery(step: Step) -> Result:
    """Returns a plan that changes no member, if an earlier run has already recovered the data.

    With that plan, the run still sets up the files, the history, the clients and the timers.
    """
    run = step.run
    no_work = {"needs_staging": False, "needs_completion": False}
    step.when(restoration.is_resumed(run), "the data is already recovered", keep=no_work)
    status = step.probe(status_call(step.connection).optional(run.recovery["action"] == START))
    planned = restoration.plan_without_moves(run, t.cast(Membership, status))
    return {**planned, **conditions.conditions(run.updated(plan=planned))}


@writes(EACH_HOST)
def end_recovery(step: Step) -> Result:
    """Deletes the file that marks the recovery or restore as unfinished on this host."""
    step.when(step.run.maybe_plan and not step.run.check_mode, "the run has finished a recovery or restore")
    step.remove(recovery_marker(step.run))
    return {}


@writes(SURVIVOR)
def save_survivor(step: Step, is_trial: bool = False) -> Result:
    """Saves the survivor's data as a snapshot on the controller, and returns the snapshot's description.

    A trial snapshot is rehearsed before any member is stopped. The final snapshot replaces it.
    """
    run = step.run
    survivor = run.of(step.host)
    if not run.options["backup_dir"]:
        next_step = f"Set it to a directory on the controller in which to save the data of {survivor.member_name}."
        step.refuse(Refusal(INVALID_VARIABLE, "etcd_cluster_backup_dir is empty", next_step))
    # Delete the trial snapshot first, so that the final snapshot needs no more disk space than the trial.
    if step.may_write and not is_trial:
        snapshot_records.remove_snapshot(run.snapshot["snapshot"]["path"])
    _plaintext.remove()
    binary = survivor.desired["binary"]
    encrypts = step.may_write and run.options["backup_recipients"]
    # The run keeps the plaintext until it ends, so a recovery needs no private key.
    directory = _plaintext.new_directory() if encrypts else run.options["backup_dir"]
    source: backup.Source = {
        "data_dir": survivor.options["data_dir"],
        "wal_dir": survivor.desired["custom_wal_dir"],
        "database_only": run.recovery["database_only"],
        "accept": run.options["accept"],
        "program": binary,
        "rehearse_with": binary if is_trial else "",
    }
    # The run needs the plain file, and its plan has verified the recipients.
    result = step.collect(backup.store(step, directory, source, Storage()))
    file = result["snapshot"]["path"]
    if encrypts:
        result["snapshot"]["path"] = _store_encrypted(run, file)
    # The members are stopped for the final one, so only the trial is read for the plan.
    if is_trial:
        database = read_contents(file, file, stored_key_count(file))
        described = restore_plan.describe_contents(step, result["snapshot"], database, file)
        contents: Result = {**described, **restore_plan.survivor_times(step)}
    else:
        contents = run.snapshot_contents
    return {**contents, **result, "file": file}


def _store_encrypted(run: Run, file: str) -> str:
    """Stores an encrypted copy of a snapshot in the backup directory, and returns the copy's path."""
    with refusing_os_errors(run.options["backup_dir"]):
        git_ignore.ignore_directory(run.options["backup_dir"], git_ignore.BACKUPS)
        return store_encrypted(read_snapshot(file), run.options["backup_dir"], run.options["backup_recipients"]).path


@reads(EACH_HOST)
def require_recovery_space(step: Step) -> Result:
    """Refuses the recovery while members still run if this host lacks the disk space for the restore.

    `restore.stage` checks the space only after the members are stopped.
    """
    step.when(any(host["running"] for host in step.run.hosts), "a member is still running")
    require_space(step, host_prerequisites.restore_bytes(step.run))
    return {}


@writes(EACH_HOST)
def stop_and_read(step: Step) -> Result:
    """Stops the member and reads its data directory again, since it may have received more entries meanwhile."""
    return step.calls(*members.stop_calls(step.run), read_data_dir_call(step.run))[-1]
