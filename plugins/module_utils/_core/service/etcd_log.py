# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Finds errors in etcd's output, or in that of `journalctl --unit etcd --output cat`."""

from __future__ import annotations

import itertools
import re
import typing as t

_CAPNSLOG = re.compile(r"\d (?P<level>[CEWNID]) \| (?P<text>.*)")
_CAPNSLOG_LEVELS = {"C": "fatal", "E": "error", "W": "warn"}
_CONSOLE = re.compile(r"\d\S+\t(?P<level>[a-z]+)\t(?:\S+\t)??(?P<caller>\S+:\d+)\t(?P<msg>[^\t]*)")
_JSON_FIELD = re.compile(r'"(level|caller|msg|error|panic)": ?"((?:[^"\\]|\\.)*)"')
_ESCAPE = re.compile(r"\\(?:u([0-9a-fA-F]{4})|[nrt]|(.))")

_FATAL_LEVELS = ("fatal", "panic")
_COMPLAINT_LEVELS = (*_FATAL_LEVELS, "dpanic", "error", "warn")
# Fatal at any level: etcd 3.5 and newer log a flag error as a warning.
_FATAL = re.compile(
    r"panic: |fatal error: |runtime(/cgo)?: (failed to create|pthread_create failed)|failed to verify flags"
    r"|(etcdmain: )?error verifying flags|flag provided but not defined|flag needs an argument"
    r"|invalid (boolean )?value .* for |.*member has been permanently removed"
)
# etcd logs this once, and keeps waiting for its database.
LOCKED = "flocked by another process"
# Logged during a normal start or shutdown.
_ROUTINE = re.compile(
    r"simple token is not cryptographically signed|(?i:deprecated)|recognized (and used )?environment variable"
    r"|found invalid file|check file permission|no data-dir provided|'data-dir' was empty|not recommended"
    r"|strongly discouraged|ignoring (client|peer) auto TLS|is HTTP while|ignored file in WAL"
    r"|exceeds the (maximum|recommended)|exceeded recommended|use of closed network connection|[Ss]erver closed"
    r"|server is stopp|restored last compact revision|failed to detect default host|chown: "
)
_ROUTINE_CALLERS = ("embed/", "etcdmain/config.go", "flags/")

_NOT_STARTED = r"(Assertion|Dependency) failed for |Condition check resulted in |.* skipped.* condition check"
_NEW_ATTEMPT = re.compile(rf"Starting .*\.\.\.$|{_NOT_STARTED}")
_STARTED = "Started "
_STOP = re.compile(r"Stopping .*\.\.\.$")
_FROM_SYSTEMD = re.compile(r"\S+\.service:|Start(ing|ed) |Stopp(ing|ed) ")
_ERROR_EXIT = "Main process exited, code=exited, status=1/"
# The most specific reason comes first.
_SYSTEMD_REASONS = (
    r"\S+: .*(OOM killer|'oom-kill')",
    r"\S+: Failed (at step|to (load environment|run|spawn))",
    _NOT_STARTED,
    r"\S+: (start\S* operation timed out|Watchdog timeout|Service reached runtime time limit|.* Refusing\.)",
    r"\S+: (Main|Control) process exited, (?!code=exited, status=0/)",
    r"\S+: Failed with result ",
)


class _Entry(t.NamedTuple):
    """`level` is empty for a line in none of etcd's log formats."""

    level: str
    text: str
    caller: str = ""

    @property
    def is_fatal(self) -> bool:
        return self.level in _FATAL_LEVELS or bool(_FATAL.match(self.text))

    @property
    def is_complaint(self) -> bool:
        routine = _ROUTINE.search(self.text) or (self.level == "warn" and self.caller.startswith(_ROUTINE_CALLERS))
        return self.is_fatal or LOCKED in self.text or (self.level in _COMPLAINT_LEVELS and not routine)


def failure_cause(lines: t.Sequence[str]) -> str:
    """The line that explains why the latest start failed; empty if there is none."""
    latest = _last_attempts(lines)[1]
    return exit_reason(lines) or next((entry.text for entry in reversed(latest) if entry.is_complaint), "")


def exit_reason(lines: t.Sequence[str]) -> str:
    """The line that explains why the latest process has ended; empty if it runs, or was stopped on request."""
    previous, latest = _last_attempts(lines)
    # In a restart loop, the latest attempt may not have failed yet.
    is_retry = any("Scheduled restart job" in entry.text for entry in previous)
    running = list(itertools.takewhile(lambda entry: not _STOP.match(entry.text), latest))
    has_recovered = len(running) < len(latest) and any(entry.text.startswith(_STARTED) for entry in running)
    return _exit_reason(running) or (_exit_reason(previous) if is_retry and not has_recovered else "")


def _last_attempts(lines: t.Sequence[str]) -> tuple[list[_Entry], list[_Entry]]:
    previous: list[_Entry] = []
    latest: list[_Entry] = []
    is_starting = False
    for entry in _entries(lines):
        if not entry.level and (_NEW_ATTEMPT.match(entry.text) or entry.text.startswith(_STARTED)):
            # A unit of the type `simple` is only ever reported as started.
            if not (is_starting and entry.text.startswith(_STARTED)):
                previous, latest = latest, []
            is_starting = entry.text.startswith("Starting ")
        latest.append(entry)
    return previous, latest


def complaints(lines: t.Sequence[str]) -> list[str]:
    """etcd's panics, errors and warnings, without routine ones. Each is listed once, at its last occurrence."""
    return list(dict.fromkeys(entry.text for entry in reversed(_entries(lines)) if entry.is_complaint))[::-1]


def last_rejection(lines: t.Sequence[str]) -> str:
    """Why etcd last rejected a connection; empty if it rejected none. The client is not given this reason."""
    return next((entry.text for entry in reversed(_entries(lines)) if "rejected connection" in entry.text), "")


def _exit_reason(attempt: t.Sequence[_Entry]) -> str:
    # The first fatal line: Go repeats a logged panic without its error field.
    reasons = [entry.text for entry in attempt if entry.is_fatal]
    reasons += [entry.text for reason in _SYSTEMD_REASONS for entry in attempt if re.match(reason, entry.text)]
    return reasons[0] if reasons else ""


def _entries(lines: t.Sequence[str]) -> list[_Entry]:
    entries = [entry for entry in map(_parse, lines) if entry.text]
    # etcd 3.4 writes to the journal without levels, so its fatal line is the one before the exit.
    for index, (entry, following) in enumerate(zip(entries, entries[1:])):
        if _ERROR_EXIT in following.text and not (
            entry.level or _FROM_SYSTEMD.match(entry.text) or _ROUTINE.search(entry.text)
        ):
            entries[index] = entry._replace(level="fatal")
    return entries


def _parse(line: str) -> _Entry:
    if line.startswith(("\t", "go.etcd.io/", "runtime.", "main.")):
        return _Entry("", "")  # part of a stack trace
    console = _CONSOLE.match(line)
    if console or line.startswith("{"):
        # Not a JSON parser: this also reads a line that the journal has truncated.
        fields = {name: _ESCAPE.sub(_unescape, value) for name, value in reversed(_JSON_FIELD.findall(line))}
        fields.update(console.groupdict() if console else {})
        text = ": ".join(filter(None, map(fields.get, ("msg", "error", "panic"))))
        return _Entry(fields.get("level", "info"), text, fields.get("caller", ""))
    capnslog = _CAPNSLOG.search(line)
    if capnslog:
        return _Entry(_CAPNSLOG_LEVELS.get(capnslog["level"], "info"), capnslog["text"])
    return _Entry("", line.strip())


def _unescape(escape: t.Match[str]) -> str:
    return chr(int(escape[1], 16)) if escape[1] else escape[2] or " "
