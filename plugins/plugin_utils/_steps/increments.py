# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Bundles the increments (files of archived WAL entries) beside a backup, and copies them to the host that reads them.

Writes only temporary files.
"""

from __future__ import annotations

from ...module_utils._core.archive.target import fork_refusal
from ...module_utils._core.backup.later_writes.latest import find_latest
from ...module_utils._core.backup.later_writes.refusal import latest_step
from ...module_utils._core.backup.later_writes.state import DATABASE, INCREMENT
from ...module_utils._core.backup.point_in_time import END, Choice
from ...module_utils._core.records.snapshots import ArchiveData, Bundle, HostFile
from ...module_utils._core.refusals import terms
from ...module_utils._core.refusals.advice import advise, in_order
from ...module_utils._core.refusals.refusal import Refusal
from ...module_utils._core.role.data import later_states, replay
from ...module_utils._core.role.data.latest_restore import with_confirmations
from ...module_utils._core.role.run.state import Run
from ...module_utils._functions import increments, transfers
from ...module_utils._functions.member_logs import ArchivedData
from .._call import Call
from .._step import Step
from . import later_writes, snapshot_files


def collect_bundle(step: Step) -> Bundle | None:
    """Returns the verified increments that continue the backup, in one file on its machine, or None without any."""
    selection = step.run.source.get("selection")
    bundle = selection["bundle"] if selection else _collect_on_host(step)
    if bundle is None:
        return None
    archive = bundle["archive"]
    if archive["gap"]:
        step.warn(f"The archive has a gap after entry {archive['last_index']}: {archive['gap']}.")
    if archive["fork"] and step.run.options["restore_until"] != END:
        step.warn(f"The archive has forked: {archive['fork']}.")
    return bundle


def choose_source(step: Step, bundle: Bundle | None) -> Choice | Refusal:
    """Selects the last entry to replay and its sources. Refuses `end` if any other file shows later writes."""
    run = step.run
    choice = replay.choose_source(run, bundle)
    if run.options["restore_until"] != END:
        return choice
    archive = bundle["archive"] if bundle else None
    if isinstance(choice, Refusal):
        return _with_other_sources(run, choice, archive)
    result = later_states.end_state(run, archive, choice)
    fork = fork_refusal(archive, run.options["accept"])
    # The consent to a fork also covers changes of users, so its refusal must show those that may be lost.
    is_refused = fork is not None and not fork.is_accepted(run.options["accept"])
    is_replayed_later = not is_refused and (replay.has_binary(run, choice) or not run.check_mode)
    if is_replayed_later and result != later_states.backup_state(run):
        result = later_states.with_latest_users(run, result)
    later_writes.require_complete(step, result, fork=fork)
    return choice


def _with_other_sources(run: Run, refusal: Refusal, archive: ArchiveData | None) -> Refusal:
    """Adds the advice to use a file or a member's database with later writes to the refusal of a replay to `end`."""
    result = later_states.end_state(run, archive, None)
    later = later_states.lacking_states(run, result, later_states.known_states(run))
    successors = later_states.successor_states(run, result)
    latest = find_latest(result, successors or later, later_states.stored_states(run))
    if latest and latest.until == END:
        if latest.state.restore_from == run.options["restore_from"]:
            return refusal
        step = latest_step(with_confirmations(run, latest))
        return refusal._replace(next_step=in_order(step, refusal.next_step))
    databases = [state for state in (*successors, *later[:1]) if state.kind == DATABASE]
    if databases and not run.operation.copies_keys:
        recovery = advise("To keep the later writes in {}, run {}.", databases[0].label, terms.RECOVER)
        return refusal._replace(next_step=in_order(recovery, refusal.next_step))
    return refusal


def _collect_on_host(step: Step) -> Bundle | None:
    """Verifies any increments around a host's plain backup, and combines them in a temporary file there."""
    run = step.run
    host = run.source["host"]
    has_increments = any(state.kind == INCREMENT and state.host == host for state in later_states.stored_states(run))
    if not (has_increments and snapshot_files.path_on(run, host)):
        return None
    names = ("path", "size", "sha256", "cluster_id", "taken_at", "members")
    snapshot = {name: dict(run.snapshot["snapshot"])[name] for name in names}
    with step.staging(host) as staging:
        call = Call(
            increments.collect,
            snapshot=snapshot,
            until=run.options["restore_until"],
            stops_at_target=replay.stops_at_target(run),
            staging=staging.path,
        )
        archive = step.call(call.on(host))["archive"]
        if not archive:
            return None
        return {"archive": archive, "file": "", "copies": [snapshot_files.keep(host, staging)]}


def provide_bundle(step: Step, bundle: Bundle | None, host: str) -> ArchivedData | None:
    """Copies the file of archived WAL entries to the host, unless the host already has it.

    Returns its location and its last entry, or None if there are no archived entries.
    """
    if not (bundle and bundle["archive"]["count"]):
        return None
    archive = bundle["archive"]
    existing = [copy for copy in bundle["copies"] if copy["host"] == host]
    copy = existing[0] if existing else _send_bundle(step, bundle, host)
    return {"path": copy["path"], "last_index": archive["last_index"], "last_digest": archive["last_digest"]}


def _send_bundle(step: Step, bundle: Bundle, host: str) -> HostFile:
    """Copies the file of archived WAL entries to a host through the controller. Records and returns the new copy."""
    if not bundle["file"]:
        bundle["file"] = snapshot_files.fetch_file(step, bundle["copies"][0])
    sha256 = bundle["archive"]["sha256"]
    with step.staging(host) as staging:
        snapshot_files.upload(step, host, bundle["file"], staging)
        verification = Call(transfers.verify_copy, path=staging.path, sha256=sha256, label="the copy of the increments")
        step.call(verification.on(host))
        copy = snapshot_files.keep(host, staging)
    bundle["copies"].append(copy)
    return copy
