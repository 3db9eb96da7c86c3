# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The init process (PID 1) of a bare machine. Runs one user's commands in order.

Its mount and PID namespaces are destroyed when it exits. It exits when stdin closes, so it cannot outlive its parent.
"""

from __future__ import annotations

import json
import os
import select
import shutil
import subprocess
import sys
import time
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass
from pathlib import Path

from . import checkout, furnishing

POLL_INTERVAL = 0.1
EXIT_TIMEOUT = 30.0
ORIGIN = "srv/origin.git"
CHECKOUT = "quorum.etcd"


@dataclass(frozen=True)
class Job:
    """The commands to run, and their user. The first `online` commands have a network; `pytest` is PYTEST_ADDOPTS."""

    user: str
    uid: int
    tar: str
    root: str
    pip_cache: str
    logs: str
    commands: Sequence[str]
    online: int
    seconds: float
    pytest: str


@dataclass(frozen=True)
class CommandResult:
    """A command's exit code, leftover processes, and files in the checkout that another user owns."""

    command: str
    exit_code: int
    seconds: float
    log: str
    left_running: Sequence[str]
    foreign_files: Sequence[str]


class Machine:
    """An unpacked root filesystem with one user."""

    def __init__(self, job: Job) -> None:
        self.job = job
        self.root = Path(job.root)
        self.home = "/root" if job.uid == 0 else f"/home/{job.user}"

    def set_up(self) -> None:
        furnishing.mount("-t", "tmpfs", "-o", "mode=755", "tmpfs", str(self.root))
        subprocess.run(
            [
                "tar",
                "--extract",
                "--preserve-permissions",
                "--numeric-owner",
                f"--file={self.job.tar}",
                f"--directory={self.root}",
            ],
            check=True,
        )
        furnishing.provision(self.root)
        if self.job.uid:
            self._run_as_root("useradd", "--create-home", f"--uid={self.job.uid}", self.job.user)
        home = self.root / self.home.lstrip("/")
        furnishing.copy_pip_settings(home)
        (home / ".cache" / "pip").mkdir(parents=True)
        checkout.store(self.root / ORIGIN)
        self._run_as_root("chown", "-R", f"{self.job.user}:", self.home, f"/{ORIGIN}")
        shutil.chown(self.job.pip_cache, self.job.uid, self.job.uid)
        furnishing.mount("--bind", self.job.pip_cache, str(home / ".cache" / "pip"))

    def clone(self) -> CommandResult:
        return self.run(f"git clone --quiet /{ORIGIN} {CHECKOUT}", directory=self.home, online=False)

    def run_all(self) -> Iterator[CommandResult]:
        for number, command in enumerate(self.job.commands):
            yield self.run(command, directory=f"{self.home}/{CHECKOUT}", online=number < self.job.online)

    def run(self, command: str, directory: str, online: bool) -> CommandResult:
        log = Path(self.job.logs, f"{self.job.user}-{'-'.join(command.split()[:2])}.log")
        started = time.monotonic()
        isolate = [] if online else ["unshare", "--net", sys.executable, "-m", "tools.bare_machine.loopback"]
        enter = ["chroot", f"--userspec={self.job.uid}:{self.job.uid}", "--groups=", str(self.root)]
        with log.open("wb") as output:
            process = subprocess.Popen(
                [
                    *isolate,
                    *enter,
                    "/usr/bin/env",
                    "-i",
                    *_assignments(self._environment()),
                    "sh",
                    "-c",
                    f"cd {directory} && exec {command}",
                ],
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=subprocess.STDOUT,
                start_new_session=True,
            )
            exit_code = self._wait(process.pid, started + self.job.seconds)
            process.returncode = exit_code
        return CommandResult(
            command, exit_code, time.monotonic() - started, str(log), self._kill_leftovers(), self._foreign_files()
        )

    def _environment(self) -> dict[str, str]:
        return {
            "HOME": self.home,
            "USER": self.job.user,
            "LOGNAME": self.job.user,
            "PATH": furnishing.PATH,
            "PYTEST_ADDOPTS": self.job.pytest,
            **furnishing.settings(),
        }

    def _run_as_root(self, *command: str) -> None:
        subprocess.run(["chroot", str(self.root), *command], env={"PATH": furnishing.PATH}, check=True)

    def _wait(self, wanted: int, deadline: float) -> int:
        """Waits for one process and, as PID 1, reaps orphans meanwhile."""
        while time.monotonic() < deadline:
            pid, status = os.waitpid(-1, os.WNOHANG)
            if pid == wanted:
                return os.waitstatus_to_exitcode(status)
            if not pid and select.select([sys.stdin], [], [], POLL_INTERVAL)[0]:
                sys.exit("the parent process has exited")
        return 124

    def _kill_leftovers(self) -> list[str]:
        deadline = time.monotonic() + EXIT_TIMEOUT
        while (left := self._others()) and time.monotonic() < deadline:
            _reap()
            time.sleep(POLL_INTERVAL)
        for pid in left:
            os.kill(pid, 9)
        while self._others():
            _reap()
            time.sleep(POLL_INTERVAL)
        return list(left.values())

    def _others(self) -> dict[int, str]:
        """The command lines of all other processes in the namespace, by PID."""
        found = {}
        for directory in (self.root / "proc").glob("[0-9]*"):
            try:
                words = (directory / "cmdline").read_text(errors="replace").split("\0")
            except OSError:
                continue
            if directory.name != "1":
                found[int(directory.name)] = " ".join(words).strip() or "(zombie)"
        return found

    def _foreign_files(self) -> list[str]:
        """Files in the checkout that another user owns."""
        top = self.root / self.home.lstrip("/") / CHECKOUT
        paths = (
            os.path.join(directory, name)
            for directory, directories, files in os.walk(top)
            for name in (*directories, *files)
        )
        return [os.path.relpath(path, top) for path in paths if os.lstat(path).st_uid != self.job.uid]


def _assignments(environment: Mapping[str, str]) -> list[str]:
    return [f"{name}={value}" for name, value in environment.items()]


def _reap() -> None:
    try:
        while os.waitpid(-1, os.WNOHANG)[0]:
            continue
    except ChildProcessError:
        return


def main(job: Job) -> None:
    machine = Machine(job)
    machine.set_up()
    cloned = machine.clone()
    print(json.dumps(asdict(cloned)), flush=True)
    for result in machine.run_all() if cloned.exit_code == 0 else ():
        print(json.dumps(asdict(result)), flush=True)


if __name__ == "__main__":
    main(Job(**json.loads(sys.stdin.readline())))
