# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The program that takes backups on a host by itself. What a module does for Ansible, this does for systemd: from a
file with settings to a snapshot, and to a file with the result.

Imports nothing of Ansible: the lookup `backup_program` packs it with all that it imports.
"""

from __future__ import annotations

import contextlib
import json
import sys
import typing as t

from .._client.endpoint import Connection
from .._client.errors import EtcdError
from .._membership.snapshots import Retention, Snapshot
from .._operations.backups import place, remove_outdated, staging_path, unusable_records
from .._operations.endpoint_pool import EndpointPool
from .._operations.exceptions import Refused
from .._operations.scheduled_backups import read_last_run, write_last_run
from .._operations.snapshot import take_snapshot
from .._operations.snapshot_records import snapshot_data
from .._operations.stored_format import warning_text

_SECONDS_OF_SILENCE = 60.0


def main(arguments: t.Sequence[str]) -> int:
    """Takes a backup with the settings in this file, and returns the exit code."""
    with open(arguments[0], encoding="utf-8") as file:
        settings = json.loads("".join(line for line in file if not line.startswith("#")))
    directory = settings["directory"]
    previous = _previous_backup(directory)
    try:
        newest = snapshot_data(_back_up(settings))
        _save_result(directory, None, newest)
    except Exception as error:  # noqa: BLE001  # pylint: disable=broad-except  # whatever it was, somebody has to learn it
        words = _words(error)
        sys.stderr.write(f"{words}\n")
        # On a disk that is full there is no new result, by which `check` knows that a backup is missing.
        with contextlib.suppress(OSError):
            _save_result(directory, words, previous)
        return 1
    sys.stdout.write(f"{newest['path']}: {newest['size']} bytes, revision {newest['revision']}\n")
    return 0


def _previous_backup(directory: str) -> dict[str, t.Any] | None:
    """The newest backup according to the status file. An unusable file is logged, and does not stop the backup."""
    try:
        newest: dict[str, t.Any] | None = read_last_run(directory)["newest"]
    except Refused as refused:
        sys.stderr.write(f"{warning_text(refused.refusal)}\n")
        return None
    return newest


def _save_result(directory: str, error: str | None, newest: dict[str, t.Any] | None) -> None:
    # A status file in a newer format stays as it is. _previous_backup has logged it, and `check` reports it.
    with contextlib.suppress(Refused):
        write_last_run(directory, error, newest)


def _back_up(settings: t.Mapping[str, t.Any]) -> Snapshot:
    given, directory = settings["connection"], settings["directory"]
    with EndpointPool(Connection(**{**given, "endpoints": tuple(given["endpoints"])})) as pool:
        taken = take_snapshot(pool, staging_path(directory), _SECONDS_OF_SILENCE, check_mode=False)
    snapshot = place(t.cast(Snapshot, taken.snapshot), directory)
    retention = Retention(settings["keep"], settings["keep_days"] or None)
    remove_outdated(snapshot.path, snapshot.cluster_id, snapshot.revision, retention)
    for warning in unusable_records(snapshot.path, retention):
        sys.stderr.write(f"{warning}\n")
    return snapshot


def _words(error: Exception) -> str:
    if isinstance(error, Refused):
        return f"{error.refusal.message}. {error.refusal.next_step}"
    if isinstance(error, EtcdError):
        return f"{error.message}. {error.next_step}".strip()
    return f"{type(error).__name__}: {error}"
