# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The base of the scheduled jobs: settings, a connection, a time limit and a status file."""

from __future__ import annotations

import contextlib
import json
import os
import signal
import sys
import time
import typing as t

from .._client.auth.password_file import root_login
from .._client.endpoint import Connection
from .._client.errors import EtcdError
from .._core.refusals.advice import PLAYBOOK, wording
from .._formats.bounded import read_bytes, read_stream
from .._operations.cluster.exceptions import Refused
from .._operations.host.job_status import Owner, read_last_run, update_last_run

Settings = t.Mapping[str, t.Any]

_FAILURE_LABELS = {"error": "", "rehearsal_error": "Restore rehearsal: ", "offsite_error": "Off-site copy: "}
_SIGNAL_MESSAGES = {
    signal.SIGALRM: "the job exceeded its time limit. Check the load of the host and its disks.",
    signal.SIGTERM: "the service was stopped before it finished. Start it again.",
}


class Interrupted(Exception):
    """The exception for a signal that ends a scheduled job: its time limit has passed, or its service is stopped."""


class JobError(Exception):
    """A failure of a scheduled job. The message has the cause and the next step."""


def read_settings(path: str) -> Settings:
    """Reads a job's settings from a JSON file that may have comment lines."""
    lines = read_bytes(path).splitlines()
    return t.cast(Settings, json.loads(b"\n".join(line for line in lines if not line.startswith(b"#"))))


def owner_of(settings: Settings) -> Owner:
    """Returns the owner of a job's status file. Only a backup has one: other jobs share no directory."""
    return t.cast(Owner, settings.get("owner", ()))


class Job:
    """One run of a job that a systemd timer starts.

    `previous` is the status file from before the run. `result` collects the changes to that file, so a failure keeps
    what the earlier steps found.
    """

    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        self.previous: dict[str, t.Any] = {}
        self.result: dict[str, t.Any] = {"error": None, "deadline": None}
        self.warnings: list[str] = []

    def work(self) -> str:
        """Does the job's work, and returns the text to log after a success."""
        raise NotImplementedError

    def exclusive(self) -> t.ContextManager[None]:
        """Returns the lock to hold during the run. The default is none: systemd starts no second instance of a unit."""
        return contextlib.nullcontext()

    def run(self) -> int:
        """Runs the job, records its result in the status file, and returns the process's exit code."""
        with self.exclusive():
            return self._run_and_record()

    def _run_and_record(self) -> int:
        """Does the work, saves its result or error in the status file, and returns the exit code."""
        output = ""
        with contextlib.suppress(Refused):
            self.previous = read_last_run(self.settings["directory"], owner_of(self.settings))
        # On a frequent schedule, the deadline of a killed run is replaced before it passes.
        if "deadline" in self.previous:
            self._update_status({"error": "The job was killed. Check the log of its service."})
        try:
            with _interruptible():
                output = self.work()
        except Exception as error:  # noqa: BLE001  # pylint: disable=broad-except  # `check` must report any failure
            self.result["error"] = error_text(error)
        self._update_status(self.result)
        return self._log_result(output)

    def _log_result(self, output: str) -> int:
        """Prints the warnings, and then the failures or else `output`. Returns the exit code."""
        for warning in dict.fromkeys(self.warnings):
            sys.stderr.write(f"{warning}\n")
        failures = " ".join(
            label + self.result[name] for name, label in _FAILURE_LABELS.items() if self.result.get(name)
        )
        if failures:
            # The role shows the last line of the log.
            sys.stderr.write(" ".join(failures.split()) + "\n")
            return 1
        sys.stdout.write(output)
        return 0

    def limit_time(self, seconds: int) -> None:
        """Schedules the job's interruption in `seconds`, replacing any earlier time limit."""
        signal.alarm(seconds)
        # The recorded deadline lets the playbook `check` report a run that was killed.
        self._update_status({"deadline": int(time.time()) + seconds})

    def _update_status(self, changes: Settings) -> None:
        self.warnings += update_last_run(self.settings["directory"], changes, owner_of(self.settings))


@contextlib.contextmanager
def _interruptible() -> t.Iterator[None]:
    """Makes SIGALRM and SIGTERM raise Interrupted in the block, then restores the previous handlers and alarm."""

    def interrupt(number: int, _frame: object) -> None:
        raise Interrupted(_SIGNAL_MESSAGES[signal.Signals(number)])

    with contextlib.ExitStack() as stack:
        previous_alarm = signal.alarm(0)
        stack.callback(signal.alarm, previous_alarm)
        for number in _SIGNAL_MESSAGES:
            previous_handler = signal.signal(number, interrupt)
            stack.callback(signal.signal, number, previous_handler)
        yield


@contextlib.contextmanager
def job_connection(settings: t.Mapping[str, t.Any]) -> t.Iterator[Connection]:
    """Yields the etcd connection that a job's connection settings describe.

    The client key `-` is read from standard input, where systemd provides a file that only root may open.
    """
    options = {**settings, "endpoints": tuple(settings["endpoints"])}
    if "root_password_file" in options:
        options.update(root_login(options.pop("root_password_file")))
    with contextlib.ExitStack() as stack:
        if settings.get("client_key") == "-":
            key = stack.enter_context(os.fdopen(os.memfd_create("key"), "wb", buffering=0))
            if sys.stdin.buffer.seekable():
                # A job may connect more than once.
                sys.stdin.buffer.seek(0)
            key.write(read_stream(sys.stdin.buffer, "the client key"))
            options["client_key"] = f"/proc/self/fd/{key.fileno()}"
        yield Connection(**options)


def error_text(error: Exception) -> str:
    """Returns an exception's message for a job's log and status file, with the next step if it has one."""
    if isinstance(error, JobError):
        return str(error)
    if isinstance(error, Refused):
        return f"{error.refusal.message}. {wording(error.refusal.next_step, PLAYBOOK)}"
    if isinstance(error, EtcdError):
        return f"{error.message}. {wording(error.next_step, PLAYBOOK)}".strip()
    return f"{type(error).__name__}: {error}"
