# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make bare`: verifies that a clean clone works for an unprivileged user with only git, make and Python.

CI already covers the same as root. The collection's unit tests are omitted, because they do not depend on the machine.

The first command installs its dependencies from the package mirrors. The others run without a network, so any further
download fails.
"""

from __future__ import annotations

import json
import os
import re
import shutil
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from dataclasses import asdict
from pathlib import Path

from etcd_testbed import cache
from tools.environment import ROOT

from .first_process import CommandResult, Job
from .root_folder import NAMESPACES, BootstrapFailed, PrerequisiteMissing, cached_tar

USER, UID = "tester", 1000
COMMANDS = ("make demo", "make quick", "make molecule", "make images")
MACHINE_INDEPENDENT_TESTS = (
    "tests/unit/plugins",
    "tests/unit/test_*.py",
)
ONLINE = 1
SECONDS = 900.0
COLUMNS = 80
LAST_LINES = 60
LOGS = ROOT / "tests" / "output" / "bare"
MOUNT_POINT = LOGS / "machine"
COLOUR = re.compile(r"\x1b\[[0-9;]*m")
CLONE = "git clone"


def find_problems(result: CommandResult, output: str) -> list[str]:
    problems = [f"leftover process: {process}" for process in result.left_running]
    problems += [f"file owned by another user: {path}" for path in result.foreign_files]
    if result.exit_code:
        problems.append(f"exit code {result.exit_code}")
    else:
        problems += EXPECTED.get(result.command, lambda _: [])(COLOUR.sub("", output).splitlines())
    return problems


def _demo_problems(lines: list[str]) -> list[str]:
    problems = [f"a line of {len(line)} columns: {line}" for line in lines if len(line) > COLUMNS]
    lost = [line for line in lines if re.fullmatch(r"\s*0  acknowledged writes lost", line)]
    return problems if lost else [*problems, "the output does not report 0 lost writes"]


def _expect_missing_engine(prefix: str) -> Callable[[list[str]], list[str]]:
    def problems(lines: list[str]) -> list[str]:
        messages = [
            line for line in lines if line.startswith(f"{prefix}: ") and not line.startswith(f"{prefix}: skipped: ")
        ]
        return (
            []
            if len(messages) == 1 and "docker" in messages[0].lower()
            else [f"expected one line about the missing Docker engine, got: {messages}"]
        )

    return problems


EXPECTED: dict[str, Callable[[list[str]], list[str]]] = {
    "make demo": _demo_problems,
    "make molecule": _expect_missing_engine("molecule"),
    "make images": _expect_missing_engine("images"),
}


def require_namespaces() -> None:
    if os.geteuid() != 0:
        raise PrerequisiteMissing("creating a bare machine requires root; run: sudo make bare")
    tried = subprocess.run(
        [*NAMESPACES, "--net", "true"], stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
    )
    if tried.returncode:
        raise PrerequisiteMissing(
            f"cannot create namespaces ({tried.stderr.strip()}); run it in a virtual machine or a privileged container"
        )


def run_all(tar: Path) -> Iterator[CommandResult]:
    """Runs all commands on a new bare machine and yields each result."""
    pip_cache = cache.folder() / "bare" / "pip" / USER
    pip_cache.mkdir(parents=True, exist_ok=True)
    ignored = [f"--ignore-glob={path}" for path in MACHINE_INDEPENDENT_TESTS]
    job = Job(
        USER, UID, str(tar), str(MOUNT_POINT), str(pip_cache), str(LOGS), COMMANDS, ONLINE, SECONDS, " ".join(ignored)
    )
    command = [*NAMESPACES, sys.executable, "-m", "tools.bare_machine.first_process"]
    with subprocess.Popen(command, cwd=ROOT, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        assert process.stdin
        assert process.stdout
        process.stdin.write(json.dumps(asdict(job)) + "\n")
        process.stdin.flush()
        for line in process.stdout:
            yield CommandResult(**json.loads(line))


class Report:
    """Prints and counts the result of each command."""

    def __init__(self) -> None:
        self.passed = self.failed = 0

    def run(self, tar: Path) -> None:
        missing = [CLONE, *COMMANDS]
        for result in run_all(tar):
            missing.pop(0)
            self._print_result(result)
        for command in missing:
            self._print_status(command, False, "was not run")

    def _print_result(self, result: CommandResult) -> None:
        output = Path(result.log).read_text(errors="replace")
        problems = find_problems(result, output)
        self._print_status(result.command.partition(" --")[0], not problems, f"{result.seconds:6.1f} s")
        if problems:
            print("\n".join([*(f"  {fault}" for fault in problems), *output.splitlines()[-LAST_LINES:]]))
            print(f"full log: {Path(result.log).relative_to(ROOT)}", flush=True)

    def _print_status(self, command: str, passed: bool, remark: str) -> None:
        if command != CLONE or not passed:
            self.passed, self.failed = self.passed + passed, self.failed + (not passed)
        print(f"{'ok' if passed else 'FAILED':6} {command:24} {remark}", flush=True)


def progress(line: str) -> None:
    print(f"bare: {line}", flush=True)


def main() -> int:
    started = time.monotonic()
    try:
        require_namespaces()
        tar = cached_tar(progress)
    except PrerequisiteMissing as absent:
        print(f"bare: {absent}", file=sys.stderr)
        return 1 if os.environ.get("CI") else 0
    except BootstrapFailed as broken:
        print(f"bare: {broken}", file=sys.stderr)
        return 1
    shutil.rmtree(LOGS, ignore_errors=True)
    MOUNT_POINT.mkdir(parents=True)
    progress(f"Debian with git, make and Python; the user {USER}")
    report = Report()
    report.run(tar)
    progress(f"{time.monotonic() - started:.0f} s")
    print(f"{report.passed} passed, {report.failed} failed")
    return 1 if report.failed else 0


if __name__ == "__main__":
    sys.exit(main())
