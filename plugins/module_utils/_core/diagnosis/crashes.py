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
    """Returns a unit's crashes since its last deliberate stop, from the lines of `journalctl --output short-unix`."""
    crashes: list[Crash] = []
    started_at = 0.0
    previous_text = ""
    for time, text in _journal_entries(unit_log):
        process_exit = _EXIT.search(text)
        if text.startswith("Started "):
            started_at = time
        elif text.startswith("Start"):
            # The unit has not started yet, and a failed start is no crash.
            started_at = float("inf")
        elif text.startswith("Stopped ") and "Scheduled restart job" not in previous_text:
            crashes = []
        elif process_exit and (process_exit[1] != "exited" or time - started_at > _STARTUP_SECONDS):
            crashes.append((time, text))
        elif crashes and "'oom-kill'" in text:
            crashes[-1] = time, text
        previous_text = text
    return crashes


def with_oom_kills(crashes: t.Iterable[Crash], kernel_log: t.Iterable[str]) -> list[Crash]:
    """Returns the crashes, with the kernel's message as the reason of each that coincides with an OOM kill of etcd."""
    # systemd reports an OOM kill only with cgroup v2, and not within a container that the unit has started.
    kills = [
        (time, text) for time, text in _journal_entries(kernel_log) if re.search(r"Killed process \d+ \(etcd\)", text)
    ]
    explained = []
    for crashed_at, reason in crashes:
        kill_messages = (text for killed_at, text in kills if abs(crashed_at - killed_at) < _OOM_KILL_SECONDS)
        explained.append((crashed_at, next(kill_messages, reason)))
    return explained


def _journal_entries(lines: t.Iterable[str]) -> t.Iterator[tuple[float, str]]:
    """Returns the Unix time and the message of each journal line that has both."""
    return ((float(match[1]), match[2]) for match in map(_LINE.match, lines) if match)
