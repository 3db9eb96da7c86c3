# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a member's log from the journal, from its own log files, or from those of its pod."""

from __future__ import annotations

import contextlib
import glob
import heapq
import json
import os
import re
import time
import typing as t
from datetime import datetime

from ..._core.diagnosis.crashes import WINDOW_SECONDS, crashes_in, with_oom_kills
from ..._core.records.evidence import Crash
from ..._core.service.etcd_log import Line
from ..host.programs import Runner

# After a fault, Go prints the stack of every goroutine.
_LINES = 5000
_TAIL_BYTES = 512 * 1024
_POD_LOGS = "/var/log/pods"
_CRI_PREFIX = re.compile(r"^\S+ std(out|err) [FP] ")
# A line of a pod or in the console format begins with its time. In JSON, it follows the level.
_TIME = re.compile(
    r'(?:\{"level":"\w+","ts":"?)?'
    r"(?:(?P<date>\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?P<fraction>\.\d+)?(?P<zone>Z|[+-]\d\d:?\d\d)|(?P<epoch>\d{10}\.\d+))"
)


def time_text(seconds: float) -> str:
    return time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime(seconds))


def _read_journal(run: Runner, *options: str) -> list[str]:
    """Returns the last lines that journalctl prints with these options."""
    command = ["timeout", "10", "journalctl", "--quiet", "--all", "--no-pager", f"--lines={_LINES}", *options]
    return run(command)[1].split("\n")


def _since_option(seconds: float) -> str:
    """Returns the journalctl option that selects the entries that are at most `seconds` old."""
    return f"--since=@{time.time() - seconds:.0f}"


def member_log(run: Runner, request: t.Mapping[str, t.Any], seconds: float | None = None) -> list[Line]:
    """Returns a member's journal and log file, merged by time so that systemd's messages delimit the runs in both.

    `request` names the member's `unit`, `log_files` and pod `manifest`. If `seconds` is set, older lines are omitted.
    """
    since = time.time() - seconds if seconds else 0.0
    journal = _unit_log(run, request["unit"], seconds)
    file_lines = _file_log([*request["log_files"], *_pod_logs(request["manifest"])], since)
    # Unlike a sort, this keeps the order of each log if the clock was set back.
    lines = heapq.merge(journal, file_lines, key=lambda line: line.time)
    return [line for line in lines if line.time >= since]


def _unit_log(run: Runner, unit: str, seconds: float | None) -> t.Iterator[Line]:
    """Yields the lines in a unit's journal with their times. If `seconds` is set, older lines are omitted."""
    if not unit:
        return
    # The other formats with a time replace the tabs of etcd's console format.
    options = [f"--unit={unit}", "--output=json"]
    if seconds:
        options.append(_since_option(seconds + 1))
    for output in _read_journal(run, *options):
        try:
            record = json.loads(output)
            microseconds = int(record.get("_SOURCE_REALTIME_TIMESTAMP") or record["__REALTIME_TIMESTAMP"])
            message = record["MESSAGE"]
            if not isinstance(message, str):
                message = bytes(message).decode("utf-8", "replace")
        except (KeyError, TypeError, ValueError):
            continue  # cut off by the timeout, or without a message
        for text in message.splitlines():
            yield Line(microseconds / 1e6, text)


def crashes(run: Runner, unit: str) -> list[Crash]:
    """Returns the time and reason of a unit's recent crashes, from the messages of systemd and the kernel."""
    if not unit:
        return []
    options = ("--output=short-unix", _since_option(WINDOW_SECONDS))
    name = unit if unit.endswith(".service") else f"{unit}.service"
    exits = crashes_in(_read_journal(run, *options, "_PID=1", f"UNIT={name}"))
    if not exits:
        return []
    kernel_log = _read_journal(run, *options, "--priority=err", "_TRANSPORT=kernel")
    return [{"time": time_text(seconds), "reason": reason} for seconds, reason in with_oom_kills(exits, kernel_log)]


def _file_log(paths: t.Iterable[str], since: float) -> list[Line]:
    """Returns the last lines of the most recently written log among `paths`, and of its last rotated part.

    Skips a part that was not written after `since`. The result is empty if no file can be read.
    """
    lines: list[Line] = []
    with contextlib.suppress(OSError):
        logs = [_newest_parts(path) for path in paths]
        newest_log = max(logs, key=lambda parts: parts[-1:], default=[])
        for modified, path in newest_log:
            if modified >= since:
                lines += _file_lines(path, modified)
    return lines


def _newest_parts(path: str) -> list[tuple[float, str]]:
    """Returns the modification time and path of a log's last two uncompressed parts, the older one first."""
    stem, extension = os.path.splitext(path)
    # The names that logrotate, the kubelet and etcd give to the parts.
    name = re.compile(
        rf"{re.escape(path)}(\.\d+|[.-]\d{{4}}[\d-]+)?|{re.escape(stem)}-[\d-]+T[\d.-]+{re.escape(extension)}"
    )
    parts = [part for part in glob.glob(f"{glob.escape(stem)}*") if name.fullmatch(part) and os.path.isfile(part)]
    return sorted((os.path.getmtime(part), part) for part in parts)[-2:]


def _file_lines(path: str, modified: float) -> t.Iterator[Line]:
    """Yields the last lines of a log file with their times. If no line has a time, all get `modified`."""
    with open(path, "rb") as file:
        file.seek(max(os.path.getsize(path) - _TAIL_BYTES, 0))
        texts = file.read(_TAIL_BYTES).decode("utf-8", "replace").splitlines()
    times = [_time_of(text) for text in texts]
    latest = next(filter(None, times), modified)
    for logged, text in zip(times, texts):
        # A line without a time, as in a stack trace, gets that of the line before it.
        latest = logged or latest
        yield Line(latest, _CRI_PREFIX.sub("", text))


def _time_of(text: str) -> float | None:
    """Returns the timestamp of a log line in seconds since the epoch, or None if it has none."""
    match = _TIME.match(text)
    if not match:
        return None
    if match["epoch"]:
        return float(match["epoch"])
    try:
        moment = datetime.strptime(match["date"] + match["zone"], "%Y-%m-%dT%H:%M:%S%z")
    except ValueError:
        return None
    return moment.timestamp() + float(match["fraction"] or 0)


def _pod_logs(manifest: str) -> list[str]:
    """Returns the paths of the log files of the static pod that is named like the manifest file."""
    stem = os.path.splitext(os.path.basename(manifest))[0]
    if not stem:
        return []
    # The directories are named NAMESPACE_POD-NODE_UID.
    directories = glob.glob(f"{_POD_LOGS}/*_{glob.escape(stem)}-*_*")
    if not directories:
        return []
    # The pattern for etcd also matches etcd-events, whose name is longer.
    without_uid = min((directory.rpartition("_")[0] for directory in directories), key=len)
    return glob.glob(f"{glob.escape(without_uid)}_*/*/*.log")
