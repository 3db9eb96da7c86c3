# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Reads a member's log from the journal, from its own log files, or from those of its pod."""

from __future__ import annotations

import contextlib
import glob
import os
import re
import time
import typing as t

from ..._core.diagnosis.crashes import WINDOW_SECONDS, crashes_in, with_oom_kills
from ..._core.records.evidence import Crash
from ..host.programs import Runner

# After a fault, Go prints the stack of every goroutine.
_LINES = 5000
_TAIL_BYTES = 512 * 1024
_POD_LOGS = "/var/log/pods"
_CRI_PREFIX = re.compile(r"^\S+ std(out|err) [FP] ")
_TIME = re.compile(r"\d+\.\d+")
_FIRST_LINE = re.compile(r'"Running: "|\tRunning: |etcd Version: ')


def time_text(seconds: float) -> str:
    return time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime(seconds))


def _journal(run: Runner, *options: str) -> list[str]:
    command = ["timeout", "10", "journalctl", "--quiet", "--all", "--no-pager", f"--lines={_LINES}", *options]
    return run(command)[1].splitlines()


def _since(seconds: float) -> str:
    return f"--since=@{time.time() - seconds:.0f}"


def unit_log(run: Runner, unit: str, seconds: float | None = None) -> list[str]:
    return _journal(run, f"--unit={unit}", "--output=cat", *([_since(seconds)] if seconds else [])) if unit else []


def crashes(run: Runner, unit: str) -> list[Crash]:
    options = ("--output=short-unix", _since(WINDOW_SECONDS))
    name = unit if unit.endswith(".service") else f"{unit}.service"
    found = crashes_in(_journal(run, *options, "_PID=1", f"UNIT={name}")) if unit else []
    kernel = _journal(run, *options, "--priority=err", "_TRANSPORT=kernel") if found else []
    return [{"time": time_text(seconds), "reason": reason} for seconds, reason in with_oom_kills(found, kernel)]


def last_written(run: Runner, unit: str, paths: t.Iterable[str], manifest: str) -> float:
    """The time of the last line in any of the logs. 0 if there is none."""
    lines = _journal(run, f"--unit={unit}", "--output=short-unix", "--lines=1") if unit else []
    times = [float(found[0]) for found in map(_TIME.match, lines) if found]
    with contextlib.suppress(OSError):
        times += map(os.path.getmtime, filter(os.path.isfile, (*paths, *_pod_logs(manifest))))
    return max(times, default=0.0)


def file_log(paths: t.Iterable[str], manifest: str) -> list[str]:
    """The lines of the latest process. Empty if no file can be read."""
    with contextlib.suppress(OSError):
        for path in sorted(filter(os.path.isfile, (*paths, *_pod_logs(manifest))), key=os.path.getmtime)[-1:]:
            with open(path, "rb") as file:
                file.seek(max(os.path.getsize(path) - _TAIL_BYTES, 0))
                text = file.read(_TAIL_BYTES).decode("utf-8", "replace")
            lines = [_CRI_PREFIX.sub("", line) for line in text.splitlines()]
            return lines[max((number for number, line in enumerate(lines) if _FIRST_LINE.search(line)), default=0) :]
    return []


def _pod_logs(manifest: str) -> list[str]:
    """The directories are named NAMESPACE_POD-NODE_UID. The shortest name is not that of etcd-events."""
    stem = os.path.splitext(os.path.basename(manifest))[0]
    pods = glob.glob(f"{_POD_LOGS}/*_{glob.escape(stem)}-*_*") if stem else []
    name = min((pod.rpartition("_")[0] for pod in pods), key=len, default="")
    return glob.glob(f"{glob.escape(name)}_*/*/*.log") if name else []
