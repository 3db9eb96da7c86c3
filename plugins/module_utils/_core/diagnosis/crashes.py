# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds a member's crashes in systemd's messages about its unit."""

from __future__ import annotations

import re
import typing as t

# The time in seconds since the epoch, and the reason.
Crash = t.Tuple[float, str]

WINDOW_SECONDS = 24 * 3600
# A unit of the type `simple` counts as started even if etcd fails to start.
_STARTUP_SECONDS = 10
_OOM_KILL_SECONDS = 30
_LINE = re.compile(r"(\d+\.\d+) \S+ [^:]+: (.*)")
_EXIT = re.compile(r"Main process exited, code=(\w+), status=(?!0/)")


def crashes_in(unit_log: t.Iterable[str]) -> list[Crash]:
    """Those since the last deliberate stop, from `journalctl --output short-unix`. A failed start is no crash."""
    found: list[Crash] = []
    started, previous = 0.0, ""
    for time, text in _entries(unit_log):
        ended = _EXIT.search(text)
        if text.startswith("Start"):
            started = time if text.startswith("Started ") else float("inf")
        elif text.startswith("Stopped ") and "Scheduled restart job" not in previous:
            found = []
        elif ended and (ended[1] != "exited" or time - started > _STARTUP_SECONDS):
            found.append((time, text))
        elif found and "'oom-kill'" in text:
            found[-1] = time, text
        previous = text
    return found


def with_oom_kills(crashes: t.Iterable[Crash], kernel_log: t.Iterable[str]) -> list[Crash]:
    """systemd reports an OOM kill only with cgroup v2, and not within a container that the unit has started."""
    kills = [(time, text) for time, text in _entries(kernel_log) if re.search(r"Killed process \d+ \(etcd\)", text)]
    return [
        (crashed, next((text for killed, text in kills if abs(crashed - killed) < _OOM_KILL_SECONDS), reason))
        for crashed, reason in crashes
    ]


def _entries(lines: t.Iterable[str]) -> t.Iterator[tuple[float, str]]:
    return ((float(found[1]), found[2]) for found in map(_LINE.match, lines) if found)
