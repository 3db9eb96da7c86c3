# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs `ansible-playbook` in a subprocess, as users do, and streams the result of each task."""

from __future__ import annotations

import contextlib
import json
import os
import signal
import subprocess
import sys
import time
import uuid
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from pathlib import Path
from typing import Any

from etcd_testbed import waiting
from tests.support.step_parts import PLUGINS
from tools import ansible_startup, ansible_warnings

ROOT = Path(__file__).resolve().parents[2]
COLLECTIONS = ROOT / ".cache" / "collections"
INSTALLED = "QUORUM_ETCD_COLLECTIONS"
"""The environment variable with a collections path to use instead of the checkout."""
PROGRAM = "QUORUM_ETCD_ANSIBLE_PLAYBOOK"
"""The environment variable with a program to run instead of this virtual environment's `ansible-playbook`."""
STOCK = "QUORUM_ETCD_STOCK_ANSIBLE"
"""The environment variable that turns off the speed-ups of tools/ansible_startup."""
SECONDS_TO_END = 10.0
MARK = "QUORUM_ETCD_PLAYBOOK_RUN"
"""The environment variable whose value identifies the processes of one run."""
OUTCOME_BY_EVENT = {
    "v2_runner_on_ok": "ok",
    "v2_runner_on_failed": "failed",
    "v2_runner_on_unreachable": "unreachable",
    "v2_runner_on_skipped": "skipped",
}


class PlaybookBroken(Exception):
    """A failure of ansible-playbook before it reported any task. The message is its output."""


@dataclass(frozen=True)
class TaskStarted:
    """The start of a task on all hosts of its batch."""

    name: str


@dataclass(frozen=True)
class TaskEnded:
    """The result of one task on one host.

    ``outcome``: ``ok``, ``failed``, ``unreachable`` or ``skipped``; ``result`` is what the module returned.
    """

    name: str
    host: str
    outcome: str
    seconds: float
    result: Mapping[str, Any] = field(default_factory=dict)

    @property
    def changed(self) -> bool:
        return bool(self.result.get("changed"))

    @property
    def was_skipped(self) -> bool:
        """Whether Ansible skipped the task, or the role's step had nothing to do."""
        return self.outcome == "skipped" or "skip_reason" in self.result


Event = TaskStarted | TaskEnded


class PlaybookRun:
    """One run of ``ansible-playbook`` on the checkout's collection; iterate over it for its events.

    ``directory`` is where Ansible may keep its temporary files; nothing is written anywhere else.
    """

    def __init__(self, arguments: Sequence[str], directory: Path, environment: Mapping[str, str] | None = None) -> None:
        program = os.environ.get(PROGRAM) or str(Path(sys.executable).with_name("ansible-playbook"))
        self._command = [program, *arguments]
        self._mark = uuid.uuid4().hex
        self._environment = {
            **_clean_environment(),
            **ansible_environment(directory),
            **(environment or {}),
            MARK: self._mark,
        }
        self.exit_code: int | None = None
        self.text: list[str] = []
        self.text_times: list[float] = []
        """When each line of `text` arrived, by the monotonic clock."""

    def __iter__(self) -> Iterator[Event]:
        process = None
        try:
            # With a separate session, Ctrl-C reaches only this process, which then stops Ansible and its workers.
            process = subprocess.Popen(
                self._command,
                env=self._environment,
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                text=True,
                start_new_session=True,
            )
            yield from self._events(process)
        except BaseException:
            _terminate_run(process, self._mark.encode())
            raise
        finally:
            if process is not None and process.stdout:
                process.stdout.close()

    def kill(self) -> None:
        """Kills Ansible and its workers, which ends the iteration. May be called from another thread."""
        end_workers(self._mark.encode())

    def _events(self, process: subprocess.Popen[str]) -> Iterator[Event]:
        """Yields the events in the process's output, and stores its plain text lines and exit code."""
        has_events = False
        for line in process.stdout or ():
            event = _parse_event(line)
            if event is not None:
                has_events = True
                yield event
            elif not line.startswith("{"):
                self.text.append(line)
                self.text_times.append(time.monotonic())
        self.exit_code = process.wait()
        if self.exit_code and not has_events:
            raise PlaybookBroken("".join(self.text).strip() or f"ansible-playbook ended with {self.exit_code}")


def run(arguments: Sequence[str], directory: Path, environment: Mapping[str, str] | None = None) -> list[TaskEnded]:
    """Runs a playbook to its end and returns the results of all tasks, including failed ones."""
    return [event for event in PlaybookRun(arguments, directory, environment) if isinstance(event, TaskEnded)]


def playbook_output(arguments: Sequence[str], directory: Path) -> str:
    """Runs a playbook and returns its plain text output."""
    playbook = PlaybookRun(arguments, directory)
    list(playbook)
    return "".join(playbook.text)


def environment_for_commit(commit: str, directory: Path) -> dict[str, str]:
    """Extracts the collection of that commit, and returns the variables with which Ansible finds it."""
    target = directory / "ansible_collections" / "quorum" / "etcd"
    target.mkdir(parents=True)
    command = ["git", "archive", commit, "galaxy.yml", "meta", "playbooks", "plugins", "roles"]
    archive = subprocess.run(command, cwd=ROOT, stdout=subprocess.PIPE, check=True).stdout
    subprocess.run(["tar", "--extract"], cwd=target, input=archive, check=True)
    # Its warnings cannot be fixed, so they go to a log that is not checked.
    return {"ANSIBLE_COLLECTIONS_PATH": str(directory), "ANSIBLE_LOG_PATH": str(directory / "ansible.log")}


def ansible_environment(directory: Path) -> dict[str, str]:
    """Returns the environment variables for a local Ansible run that leaves files only in ``directory``."""
    return {
        "ANSIBLE_COLLECTIONS_PATH": os.environ.get(INSTALLED) or str(COLLECTIONS),
        "ANSIBLE_ACTION_PLUGINS": str(PLUGINS / "action"),
        "ANSIBLE_HOME": str(directory / "ansible"),
        "ANSIBLE_REMOTE_TMP": str(directory / "ansible" / "tmp"),
        "ANSIBLE_STDOUT_CALLBACK": "ansible.posix.jsonl",
        "ANSIBLE_PYTHON_INTERPRETER": sys.executable,
        "ANSIBLE_NOCOLOR": "1",
        "ANSIBLE_LOCALHOST_WARNING": "0",
        "ANSIBLE_INVENTORY_UNPARSED_WARNING": "0",
        "PYTHONUNBUFFERED": "1",
        **ansible_warnings.inherited(),
        **({} if os.environ.get(STOCK) else ansible_startup.environment()),
    }


def _clean_environment() -> dict[str, str]:
    """Returns the environment without the user's Ansible, etcd and etcdctl variables, which would affect the run."""
    return {name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "ETCDCTL_", "ETCD_"))}


def _parse_event(line: str) -> Event | None:
    """Parses a line from the jsonl callback. Returns None unless it is the start or the end of a task."""
    try:
        record = json.loads(line)
    except ValueError:
        return None
    if not isinstance(record, dict) or "_event" not in record:
        return None
    if record["_event"] == "v2_playbook_on_task_start":
        return TaskStarted(record["task"]["name"])
    outcome = OUTCOME_BY_EVENT.get(record["_event"])
    if outcome is None:
        return None
    (host, result), *_ = record["hosts"].items()
    return TaskEnded(record["task"]["name"], host, outcome, _elapsed_seconds(record["task"]["duration"]), result)


def _elapsed_seconds(duration: Mapping[str, str]) -> float:
    start, end = (datetime.fromisoformat(duration[when].rstrip("Z")) for when in ("start", "end"))
    return (end - start).total_seconds()


def _terminate_run(process: subprocess.Popen[str] | None, mark: bytes) -> None:
    """Terminates Ansible and its workers. `process` is None if the run was interrupted before Popen returned."""
    if process is not None and process.poll() is None:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGTERM)
        try:
            process.wait(SECONDS_TO_END)
        except subprocess.TimeoutExpired:
            os.killpg(process.pid, signal.SIGKILL)
            process.wait()
    end_workers(mark)


def end_workers(mark: bytes) -> None:
    """Kills the remaining processes of the run with this value of `MARK`, and waits until none is left."""
    # Each worker has its own session, and may briefly outlive its parent. A worker may also start after a scan.
    waiting.until(
        "Ansible's workers to end", lambda: "some run" if _kill_marked_processes(mark) else None, SECONDS_TO_END
    )


def _kill_marked_processes(mark: bytes) -> list[int]:
    """Kills the running processes that have the mark in their environment, and returns their PIDs."""
    marked = [
        int(process.name)
        for process in Path("/proc").glob("[0-9]*")
        if _is_running(int(process.name)) and mark in _environment_of(process)
    ]
    for pid in marked:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)
    return marked


def _environment_of(process: Path) -> bytes:
    try:
        return (process / "environ").read_bytes()
    except OSError:
        return b""  # The process has exited, or belongs to another user.


def _is_running(pid: int) -> bool:
    try:
        return Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[0] != "Z"
    except OSError:
        return False
