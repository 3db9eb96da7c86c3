# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Bundles the increments (files of archived WAL entries) beside a backup, and copies them to the host that reads them.

Writes only temporary files.
"""

from __future__ import annotations

import os

from ...module_utils._core.archive.neighbors import further_refusal, with_other_directories
from ...module_utils._core.backup.point_in_time import Choice
from ...module_utils._core.records.snapshots import Bundle, HostFile
from ...module_utils._core.refusals.refusal import Refusal
from ...module_utils._core.role.data import replay, restore_source
from ...module_utils._operations.archive.bucket import further_than
from ...module_utils._operations.archive.collect import Request, collect
from ...module_utils._operations.backup.verification import path_error
from ...module_utils._operations.host.stored_format import warning_text
from .. import _plaintext
from .._action import Result
from .._progress import progress
from .._step import Call, Step
from . import snapshot_files
from .change import data_paths


def collect_bundle(step: Step) -> Bundle | None:
    """Verifies and bundles the archived WAL increments on the machine that has the backup.

    Returns None if there are none, or if they cannot be read there.
    """
    run = step.run
    if not run.source.get("has_increments"):
        return None
    if run.source["host"] and not snapshot_files.path_on(run, run.source["host"]):
        refusal = replay.needs_controller_refusal(run)
        if run.options["restore_until"]:
            step.refuse(refusal)
        step.warn(warning_text(refusal))
        return None
    selection = run.source.get("selection")
    if selection:
        bundle = selection["bundle"]
    else:
        bundle = _collect_on_host(step) if run.source["host"] else _collect_on_controller(step)
    archive = bundle["archive"]
    if archive["gap"]:
        step.warn(f"The archive has a gap after entry {archive['last_index']}: {archive['gap']}.")
    if archive["fork"]:
        step.warn(f"The archive has forked: {archive['fork']}.")
    return bundle


def choose_source(step: Step, bundle: Bundle | None) -> Choice | Refusal:
    """Selects the last entry to replay and its sources. Refuses `end` if files near the backup have later writes."""
    choice = replay.choose_source(step.run, bundle)
    reach = replay.reach_of(step.run, choice, bundle)
    if reach is None:
        return choice
    try:
        with _plaintext.temporary_directory() as work, progress(lambda: "Looking for later increments"):
            further = further_than(reach, step.identity(), work)
    except OSError as error:
        raise path_error(reach.path, error) from error
    if further is None:
        return choice
    if isinstance(choice, Refusal):
        return with_other_directories(choice, further, reach)
    refusal = further_refusal(further, reach)
    if not refusal.is_accepted(step.run.options["accept"]):
        step.show(restore_source.further_text(step.run, further.location))
        step.refuse(refusal)
    step.warn(f"Accepted {refusal.code}: {refusal.message}.")
    return choice


def _collection_request(step: Step, snapshot: str) -> Request:
    """Returns the request for the archived WAL entries after a backup. `snapshot` is the backup's unencrypted file."""
    run = step.run
    return Request(
        snapshot=snapshot,
        directory=os.path.dirname(run.snapshot["snapshot"]["path"]),
        wanted=replay.wanted_backup(run),
        until=run.options["restore_until"],
        stops_at_target=replay.stops_at_target(run),
    )


def _collect_on_controller(step: Step) -> Bundle:
    """Verifies the archived WAL entries on the controller, and combines them in a temporary file there."""
    with snapshot_files.on_controller(step) as snapshot, progress(lambda: "Verifying the increments"):
        file = snapshot_files.new_file()
        archive, warnings = collect(_collection_request(step, snapshot), file, step.identity())
    for warning in warnings:
        step.warn(warning)
    return {"archive": archive, "file": file, "copies": []}


def _collect_on_host(step: Step) -> Bundle:
    """Verifies the archived WAL entries on the host of the backup, and combines them in a temporary file there."""
    host = step.run.source["host"]
    request = _collection_request(step, snapshot_files.path_on(step.run, host))
    result = _stage_on_host(
        step, host, state="collected", request={**request._asdict(), "wanted": request.wanted._asdict()}
    )
    return {"archive": result["archive"], "file": "", "copies": [snapshot_files.track_staged_file(step, host, result)]}


def provide_bundle(step: Step, bundle: Bundle | None, host: str) -> Result | None:
    """Copies the file of archived WAL entries to the host, unless the host already has it.

    Returns the option `archived` of member_replay, or None if there are no archived entries.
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
    result = _stage_on_host(step, host, state="received", src=bundle["file"], sha256=bundle["archive"]["sha256"])
    copy = snapshot_files.track_staged_file(step, host, result)
    bundle["copies"].append(copy)
    return copy


def _stage_on_host(step: Step, host: str, **args: object) -> Result:
    """Runs member_replay so that its output stays in a temporary file on the host."""
    return step.call(Call("member_replay", {**data_paths(step.run.of(host)), **args, "keep_staged": True}, host=host))
