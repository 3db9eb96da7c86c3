# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replays a selected backup and its increments on this machine, and saves the result as an ordinary snapshot."""

from __future__ import annotations

import functools
import os
import shutil
import time
import typing as t

from ..._core.archive import drill
from ..._core.archive.increments import Header
from ..._core.backup.later_writes.state import KnownState
from ..._core.backup.point_in_time import END
from ..._core.backup.restore_checks import check_snapshot_version
from ..._core.backup.snapshot_refusals import unusable_path
from ..._core.backup.snapshots import Snapshot
from ..._core.records.snapshots import ReplayOrigin
from ..._core.refusals.refusal import Refusal
from ..._core.state.times import unix_time, utc_text
from ..._core.state.versions import parse
from ..archive.bucket import Selected
from ..archive.bundle import increments_in
from ..archive.known_states import with_decrypted
from ..backup.backups import staged_replacement
from ..backup.snapshot_records import SUFFIX, read_record, write_record
from ..backup.staging import copy_privately
from ..cluster.exceptions import Refused
from ..data.known_state import named_state
from ..host import git_ignore
from ..host.programs import binary_version, run_program, search_path
from .point_in_time import ReplayRequest, replay_backup
from .rehearsal import rehearse
from .replay_source import Archived, Source


class Drilled(t.NamedTuple):
    """The result of a replay: a temporary snapshot, its description, and warnings."""

    snapshot: Snapshot
    data: drill.DrillData
    warnings: list[str]


def needed_release(selected: Selected) -> drill.Needed:
    """Returns the etcd release for the selected files. Raises Refused if it is too new, and OSError."""
    backup = selected.snapshot
    refusal = check_snapshot_version(selected.path, backup.storage_version or backup.cluster_version, None)
    if refusal:
        raise Refused(refusal)
    headers = _headers(selected)
    # The newest version can replay the writes of the earlier ones.
    recorded = max((header.etcd_version for header in headers), key=lambda text: parse(text) or (), default="")
    return drill.needed_release(backup.cluster_version, recorded)


def _headers(selected: Selected) -> list[Header]:
    return [increment.header for increment in increments_in(selected.bundle)] if selected.archive["count"] else []


def find_binary(program: str, selected: Selected, needed: drill.Needed) -> tuple[str, list[str]]:
    """Returns the path of an etcd binary that can read the selected backup, and warnings. Raises Refused."""
    path = shutil.which(program, path=search_path())
    if path is None:
        raise Refused(drill.unusable_binary(program, "it does not exist, or is not executable", needed))
    version = binary_version(run_program, path)
    if not version:
        raise Refused(drill.unusable_binary(program, "it prints no etcd version", needed))
    backup = selected.snapshot
    outcome = drill.check_binary(selected.path, backup.storage_version or backup.cluster_version, needed, version)
    if isinstance(outcome, Refusal):
        raise Refused(outcome)
    return os.path.abspath(path), outcome


def replay_selected(selected: Selected, until: str, binary: str, release: str, accept: t.Sequence[str]) -> Drilled:
    """Replays and verifies the increments up to the target, and starts etcd on the result, beside the bundle.

    Raises Refused, EtcdError and OSError.
    """
    backup = selected.snapshot
    archive = selected.archive
    last_index = drill.target_index(until, archive)
    if isinstance(last_index, Refusal):
        raise Refused(last_index)
    # The replay changes a decrypted backup in place.
    start = named_state(selected.path, backup)
    directory = os.path.dirname(selected.bundle)
    path = os.path.join(directory, "replayed.db")
    copy_privately(backup.path, path, may_link=backup.path != selected.path)
    archived = Archived(selected.bundle, archive["last_index"], archive["last_digest"]) if archive["count"] else None
    replayed = replay_backup(path, ReplayRequest(Source(None, archived), last_index, binary, accept=accept))
    snapshot = t.cast(Snapshot, replayed.snapshot)._replace(cluster_id=backup.cluster_id, taken_at=backup.taken_at)
    accepted = _require_complete(selected, start, snapshot, accept) if until == END else ()
    rehearse(snapshot, binary, directory)
    used = [header for header in _headers(selected) if header.first <= last_index]
    ends_at = int(max([unix_time(backup.taken_at or ""), *(header.not_after for header in used)]))
    data: drill.DrillData = {
        "backup": selected.path,
        "cluster_id": backup.cluster_id,
        "etcd_version": release,
        "increments": len({header.last for header in used}),
        "last_index": last_index,
        "verified_index": replayed.verified_index,
        "revision": snapshot.revision,
        "key_count": snapshot.key_count,
        "ends_at": utc_text(ends_at),
        "age": int(time.time() - ends_at),
    }
    return Drilled(snapshot, data, [*accepted, *replayed.warnings])


def _require_complete(
    selected: Selected, backup: KnownState, replayed: Snapshot, accept: t.Sequence[str]
) -> tuple[str, ...]:
    """Raises Refused if another file shows writes that the replay lacks. Returns warnings if that is accepted."""
    result = named_state(replayed.path, replayed)
    check = functools.partial(
        drill.check_complete, backup, result, selected.archive, accept=accept, is_file=os.path.isfile
    )
    outcome = check(selected.states)
    if outcome:
        outcome = check(with_decrypted(selected.states, selected.identity, os.path.dirname(selected.bundle)))
    if isinstance(outcome, Refusal):
        raise Refused(outcome)
    return outcome


def require_output(path: str) -> None:
    """Refuses a path unless it is free, or has the result of an earlier replay. Raises Refused."""
    if not os.access(os.path.dirname(path), os.W_OK):
        step = "Create that directory, or set output to a path that this user may write."
        raise Refused(unusable_path(path, "its directory does not exist, or is not writable", step))
    record = read_record(path)
    if os.path.lexists(path) and not (record and record.replay):
        raise Refused(drill.occupied_output(path))


def save_output(snapshot: Snapshot, path: str, origin: ReplayOrigin) -> None:
    """Replaces the file at `path` with a temporary snapshot, and writes its record. Raises Refused."""
    with staged_replacement(path) as candidate:
        git_ignore.protect(path, path + SUFFIX)
        git_ignore.ignore_files(os.path.dirname(path), git_ignore.STAGING)
        copy_privately(snapshot.path, candidate, may_link=True)
        write_record(snapshot._replace(path=path), replay=origin)
