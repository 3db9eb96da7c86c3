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
from .._operations.cluster.exceptions import Refused
from .._operations.host.job_status import read_last_run, update_last_run

Settings = t.Mapping[str, t.Any]

_FAILURES = {"error": "", "rehearsal_error": "Restore rehearsal: ", "offsite_error": "Off-site copy: "}
_SIGNALS = {
    signal.SIGALRM: "the job exceeded its time limit. Check the load of the host and its disks.",
    signal.SIGTERM: "the service was stopped before it finished. Start it again.",
}


class Interrupted(Exception):
    """A signal has ended the job."""


class JobError(Exception):
    """The message has the cause and the next step."""


def read_settings(path: str) -> Settings:
    with open(path, encoding="utf-8") as file:
        return t.cast(Settings, json.loads("".join(line for line in file if not line.startswith("#"))))


class Job:
    """One run. `result` collects the changes to the status file, so a failure keeps what the earlier steps found."""

    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        self.previous: dict[str, t.Any] = {}
        self.result: dict[str, t.Any] = {"error": None, "deadline": None}
        self.warnings: list[str] = []

    def work(self) -> str:
        """Returns the lines for the log."""
        raise NotImplementedError

    def exclusive(self) -> t.ContextManager[None]:
        """Returns a lock for the whole run. systemd already starts no second instance of the same unit."""
        return contextlib.nullcontext()

    def run(self) -> int:
        """Returns the exit code."""
        with self.exclusive():
            return self._run()

    def _run(self) -> int:
        output = ""
        with contextlib.suppress(Refused):
            self.previous = read_last_run(self.settings["directory"])
        # On a frequent schedule, the deadline of a killed run is replaced before it passes.
        if "deadline" in self.previous:
            self._record({"error": "It was killed. Check the log of its service."})
        try:
            with _interruptible():
                output = self.work()
        except Exception as error:  # noqa: BLE001  # pylint: disable=broad-except  # `check` must report any failure
            self.result["error"] = error_text(error)
        self._record(self.result)
        for warning in dict.fromkeys(self.warnings):
            sys.stderr.write(f"{warning}\n")
        failures = " ".join(label + self.result[name] for name, label in _FAILURES.items() if self.result.get(name))
        if failures:
            # The role shows the last line of the log.
            sys.stderr.write(" ".join(failures.split()) + "\n")
            return 1
        sys.stdout.write(output)
        return 0

    def limit_time(self, seconds: int) -> None:
        """The recorded deadline lets `check` report a run that was killed."""
        signal.alarm(seconds)
        self._record({"deadline": int(time.time()) + seconds})

    def _record(self, changes: Settings) -> None:
        self.warnings += update_last_run(self.settings["directory"], changes)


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
def job_connection(given: t.Mapping[str, t.Any]) -> t.Iterator[Connection]:
    """The key `-` is read from standard input, where systemd provides a file that only root may open."""
    options = {**given, "endpoints": tuple(given["endpoints"])}
    if "root_password_file" in options:
        options.update(root_login(options.pop("root_password_file")))
    with contextlib.ExitStack() as stack:
        if given.get("client_key") == "-":
            key = stack.enter_context(os.fdopen(os.memfd_create("key"), "wb", buffering=0))
            if sys.stdin.buffer.seekable():
                # A job may connect more than once.
                sys.stdin.buffer.seek(0)
            key.write(sys.stdin.buffer.read())
            options["client_key"] = f"/proc/self/fd/{key.fileno()}"
        yield Connection(**options)


def error_text(error: Exception) -> str:
    if isinstance(error, JobError):
        return str(error)
    if isinstance(error, Refused):
        return f"{error.refusal.message}. {wording(error.refusal.next_step, PLAYBOOK)}"
    if isinstance(error, EtcdError):
        return f"{error.message}. {wording(error.next_step, PLAYBOOK)}".strip()
    return f"{type(error).__name__}: {error}"
