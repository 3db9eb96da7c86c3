# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Paths, result types and process handling shared by the lint gates."""

from __future__ import annotations

import contextlib
import os
import shlex
import signal
import subprocess
import threading
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
COLLECTIONS = ROOT / ".cache" / "collections"
COLLECTION = COLLECTIONS / "ansible_collections" / "quorum" / "etcd"
BIN = ROOT / ".venv" / "bin"


class GateFailed(Exception):
    """A gate failed. The message is the report to print."""


class GateSkipped(Exception):
    """A gate did not need to run. The message is the reason."""


@dataclass(frozen=True)
class GateResult:
    """The result of one gate. `report` is empty unless it failed, and `skip_reason` unless it was skipped."""

    gate: str
    report: str
    seconds: float
    skip_reason: str = ""

    @property
    def status_line(self) -> str:
        if self.skip_reason:
            return f"skipped {self.gate}: {self.skip_reason}"
        return f"{'FAILED' if self.report else 'ok':6} {self.gate:20} {self.seconds:5.1f} s"


def run(
    command: Sequence[str | Path], cwd: Path = ROOT, environment: Mapping[str, str] | None = None, timeout: float = 1800
) -> str:
    """Runs a tool from the virtual environment and returns its output. Raises GateFailed if it fails."""
    argv = [str(word) for word in command]
    argv[0] = str(BIN / argv[0]) if (BIN / argv[0]).exists() else argv[0]
    settings = {
        **os.environ,
        "PATH": f"{BIN}{os.pathsep}{os.environ.get('PATH', os.defpath)}",
        "ANSIBLE_COLLECTIONS_PATH": str(COLLECTIONS),
        "ANSIBLE_HOME": str(ROOT / ".ansible"),
        "NO_COLOR": "1",
        **(environment or {}),
    }
    try:
        output, code = _run_in_a_group(argv, cwd, settings, timeout)
    except FileNotFoundError as error:
        raise GateFailed(f"{argv[0]} was not found: {error}") from error
    except subprocess.TimeoutExpired as error:
        raise GateFailed(
            f"{shlex.join(argv)} timed out after {timeout:.0f} s. Output:\n{error.output or 'nothing'}"
        ) from error
    if code:
        raise GateFailed(f"$ {shlex.join(argv)}\n{output.rstrip()}\nexit code {code}")
    return output


_running: set[subprocess.Popen[str]] = set()
_interrupted = threading.Event()


def _run_in_a_group(argv: Sequence[str], cwd: Path, environment: Mapping[str, str], timeout: float) -> tuple[str, int]:
    """Returns the output and exit code. Uses a process group, so that the tool's children can be killed too."""
    with subprocess.Popen(
        argv,
        cwd=cwd,
        env=dict(environment),
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        start_new_session=True,
    ) as process:
        _running.add(process)
        if _interrupted.is_set():
            # The process started after the run was interrupted.
            _kill(process)
        try:
            output, _stderr = process.communicate(timeout=timeout)
        except subprocess.TimeoutExpired as error:
            _kill(process)
            output, _stderr = process.communicate()
            raise subprocess.TimeoutExpired(error.cmd, error.timeout, output) from None
        finally:
            _running.discard(process)
    return output, process.returncode


def _kill(process: subprocess.Popen[str]) -> None:
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGKILL)


def kill_all() -> None:
    """Kills all running tools, and any that start later."""
    _interrupted.set()
    for process in tuple(_running):
        _kill(process)
