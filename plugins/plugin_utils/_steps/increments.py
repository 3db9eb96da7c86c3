# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collects the increments beside a backup, and brings them to the host that reads them. Writes only temporary files."""

from __future__ import annotations

import functools
import os

from ...module_utils._core.records.snapshots import Bundle, HostFile
from ...module_utils._core.role.data import replay
from ...module_utils._operations.archive.collect import Request, collect
from ...module_utils._operations.host.stored_format import warning_text
from .._action import Result
from .._progress import progress
from .._step import Call, Step
from . import snapshot_files
from .change import data_paths


def collected(step: Step) -> Bundle | None:
    """Verifies the increments on the machine that has the backup. Returns None if there are none."""
    run = step.run
    if not run.source.get("has_increments"):
        return None
    if run.source["host"] and not snapshot_files.path_on(run, run.source["host"]):
        refusal = replay.needs_controller(run)
        if run.options["restore_until"]:
            step.refuse(refusal)
        step.warn(warning_text(refusal))
        return None
    bundle = _collect_on_host(step) if run.source["host"] else _collect_on_controller(step)
    archive = bundle["archive"]
    if archive["gap"]:
        step.warn(f"The archive has a gap after entry {archive['last_index']}: {archive['gap']}.")
    return bundle


def _request(step: Step, snapshot: str) -> Request:
    run = step.run
    return Request(
        snapshot=snapshot,
        directory=os.path.dirname(run.snapshot["snapshot"]["path"]),
        wanted=replay.wanted_backup(run),
        until=run.options["restore_until"],
        # The other runs also search the later writes.
        stops_at_target=not (run.check_mode or run.operation.copies_keys),
    )


def _collect_on_controller(step: Step) -> Bundle:
    identity = step.identity()
    # Ansible Vault would otherwise decrypt the key for every increment.
    identity = identity._replace(read=functools.lru_cache(maxsize=None)(identity.read))
    with snapshot_files.on_controller(step) as snapshot, progress(lambda: "Verifying the increments"):
        file = snapshot_files.new_file()
        archive, warnings = collect(_request(step, snapshot), file, identity)
    for warning in warnings:
        step.warn(warning)
    return {"archive": archive, "file": file, "copies": []}


def _collect_on_host(step: Step) -> Bundle:
    host = step.run.source["host"]
    request = _request(step, snapshot_files.path_on(step.run, host))
    result = _stage(step, host, state="collected", request={**request._asdict(), "wanted": request.wanted._asdict()})
    return {"archive": result["archive"], "file": "", "copies": [snapshot_files.kept(step, host, result)]}


def archived_on(step: Step, bundle: Bundle | None, host: str) -> Result | None:
    """Gives the host a copy of the bundle unless it has one, and returns the option `archived` of member_replay."""
    if not (bundle and bundle["archive"]["count"]):
        return None
    archive = bundle["archive"]
    copy = next((copy for copy in bundle["copies"] if copy["host"] == host), None) or _send(step, bundle, host)
    return {"path": copy["path"], "last_index": archive["last_index"], "last_digest": archive["last_digest"]}


def _send(step: Step, bundle: Bundle, host: str) -> HostFile:
    if not bundle["file"]:
        bundle["file"] = snapshot_files.fetched(step, bundle["copies"][0])
    result = _stage(step, host, state="received", src=bundle["file"], sha256=bundle["archive"]["sha256"])
    copy = snapshot_files.kept(step, host, result)
    bundle["copies"].append(copy)
    return copy


def _stage(step: Step, host: str, **args: object) -> Result:
    return step.call(Call("member_replay", {**data_paths(step.run.of(host)), **args, "keep_staged": True}, host=host))
