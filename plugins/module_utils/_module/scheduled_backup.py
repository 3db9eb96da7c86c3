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
import os
import signal
import sys
import time
import typing as t

from .._client.endpoint import Connection
from .._client.errors import EtcdError
from .._client.password_file import root_login
from .._core.backup.backups import backup_seconds, offsite_seconds
from .._core.backup.snapshots import Retention, Snapshot
from .._core.refusals.advice import PLAYBOOK, wording
from .._operations.backup.backups import rehearsal_status, remove_outdated, staging_path, store_snapshot
from .._operations.backup.offsite import copy_offsite
from .._operations.backup.scheduled_backups import read_last_run, update_last_run
from .._operations.backup.snapshot import take_snapshot
from .._operations.backup.snapshot_records import snapshot_data
from .._operations.cluster.endpoint_pool import EndpointPool
from .._operations.cluster.exceptions import Refused
from .._operations.cluster.observe import observe
from .._operations.cluster.waiting import SLOWEST_BYTES_PER_SECOND
from .._operations.restore.rehearsal import rehearse

# For the settings that a backup.conf of an earlier release lacks.
_DEFAULTS = {"stall_timeout": 60, "rehearse_with": "", "member_paths": (), "offsite_command": (), "offsite_timeout": 0}
_FAILURES = {"error": "", "rehearsal_error": "Restore rehearsal: ", "offsite_error": "Off-site copy: "}
_SIGNALS = {
    signal.SIGALRM: "the backup exceeded its time limit. Check the load of the host and its disks.",
    signal.SIGTERM: "the backup service was stopped before it finished. Start it again.",
}


class Interrupted(Exception):
    """A signal has ended the backup."""


def main(arguments: t.Sequence[str]) -> int:
    """Takes a backup with the settings in this file, and returns the exit code."""
    with open(arguments[0], encoding="utf-8") as file:
        backup = _Backup({**_DEFAULTS, **json.loads("".join(line for line in file if not line.startswith("#")))})
    result = backup.result
    try:
        with _interruptible():
            backup.run()
    except Exception as error:  # noqa: BLE001  # pylint: disable=broad-except  # whatever it was, somebody has to learn it
        result["error"] = _words(error)
    backup.record(result)
    for warning in dict.fromkeys(backup.warnings):
        sys.stderr.write(f"{warning}\n")
    failures = " ".join(label + result[name] for name, label in _FAILURES.items() if result.get(name))
    if failures:
        # The role shows the last line of the log.
        sys.stderr.write(" ".join(failures.split()) + "\n")
        return 1
    sys.stdout.write("{path}: {size} bytes, revision {revision}\n".format(**result["newest"]))
    return 0


class _Backup:
    """One run. `result` collects the changes to the status file, so a failure keeps what the earlier steps found."""

    def __init__(self, settings: t.Mapping[str, t.Any]) -> None:
        self._settings = settings
        self.result: dict[str, t.Any] = {"error": None, "deadline": None}
        self.warnings: list[str] = []

    def record(self, changes: t.Mapping[str, t.Any]) -> None:
        self.warnings += update_last_run(self._settings["directory"], changes)

    def run(self) -> None:
        settings = self._settings
        with contextlib.suppress(Refused):
            # On a frequent schedule, the deadline of a killed run is replaced before it passes.
            if "deadline" in read_last_run(settings["directory"]):
                self.record({"error": "It was killed. Check the log of the backup service."})
        snapshot = self._take()
        self.result.update(newest=snapshot_data(snapshot))
        self.result.update(self._rehearse(snapshot))
        self.result["offsite_error"] = copy_offsite(settings["offsite_command"], snapshot, settings["offsite_timeout"])
        if not self.result["rehearsal_error"]:
            retention = Retention(settings["keep"], settings["keep_days"] or None)
            self.warnings += remove_outdated(snapshot.path, snapshot.cluster_id, snapshot.revision, retention).warnings

    def _take(self) -> Snapshot:
        directory = self._settings["directory"]
        self._limit_time(0)
        with _connection(self._settings["connection"]) as connection, EndpointPool(connection) as pool:
            size = max((status.db_size for status in observe(pool).statuses), default=0)
            self._limit_time(size)
            silence = self._settings["stall_timeout"] + size / SLOWEST_BYTES_PER_SECOND
            taken = take_snapshot(pool, staging_path(directory), silence, check_mode=False)
        self.warnings += taken.warnings
        self.result["damaged_members"] = list(taken.damaged)
        return store_snapshot(t.cast(Snapshot, taken.snapshot), directory)

    def _limit_time(self, size: int) -> None:
        """The recorded deadline lets `check` report a run that was killed."""
        seconds = backup_seconds(size)
        if self._settings["offsite_command"]:
            seconds += int(offsite_seconds(size, self._settings["offsite_timeout"]))
        signal.alarm(seconds)
        self.record({"deadline": int(time.time()) + seconds})

    def _rehearse(self, snapshot: Snapshot) -> dict[str, t.Any]:
        if not self._settings["rehearse_with"]:
            return {"rehearsal_error": None}
        try:
            rehearse(snapshot, self._settings["rehearse_with"], member_paths=self._settings["member_paths"])
        except Refused as refused:
            return rehearsal_status(snapshot.path, _words(refused))
        return rehearsal_status(snapshot.path, None)


@contextlib.contextmanager
def _interruptible() -> t.Iterator[None]:
    def interrupt(number: int, _frame: object) -> None:
        raise Interrupted(_SIGNALS[signal.Signals(number)])

    with contextlib.ExitStack() as stack:
        stack.callback(signal.alarm, signal.alarm(0))
        for number in _SIGNALS:
            stack.callback(signal.signal, number, signal.signal(number, interrupt))
        yield


@contextlib.contextmanager
def _connection(given: t.Mapping[str, t.Any]) -> t.Iterator[Connection]:
    """The key `-` is read from standard input, where systemd provides a file that only root may open."""
    options = {**given, "endpoints": tuple(given["endpoints"])}
    if "root_password_file" in options:
        options.update(root_login(options.pop("root_password_file")))
    with contextlib.ExitStack() as stack:
        if given.get("client_key") == "-":
            key = stack.enter_context(os.fdopen(os.memfd_create("key"), "wb", buffering=0))
            key.write(sys.stdin.buffer.read())
            options["client_key"] = f"/proc/self/fd/{key.fileno()}"
        yield Connection(**options)


def _words(error: Exception) -> str:
    if isinstance(error, Refused):
        return f"{error.refusal.message}. {wording(error.refusal.next_step, PLAYBOOK)}"
    if isinstance(error, EtcdError):
        return f"{error.message}. {wording(error.next_step, PLAYBOOK)}".strip()
    return f"{type(error).__name__}: {error}"
