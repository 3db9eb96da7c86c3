# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds errors in etcd's output, or in its unit's journal, and tells the runs of the process apart."""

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
_REMOVED = "member has been permanently removed"
# Fatal at any level: etcd 3.5 and newer log a flag error as a warning.
_FATAL = re.compile(
    r"panic: |fatal error: |runtime(/cgo)?: (failed to create|pthread_create failed)|failed to verify flags"
    r"|(etcdmain: )?error verifying flags|flag provided but not defined|flag needs an argument"
    rf"|invalid (boolean )?value .* for |.*{_REMOVED}"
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
# These follow from a slow request, a health check or a probe of a port, and name no cause.
_UNINFORMATIVE = re.compile(r"request stats|/health error|Health check error|rejected connection[\w ]*: EOF")
_ROUTINE_CALLERS = ("embed/", "etcdmain/config.go", "flags/")

_NOT_STARTED = r"(Assertion|Dependency) failed for |Condition check resulted in |.* skipped.* condition check"
_NEW_ATTEMPT = re.compile(rf"Starting .*\.\.\.$|{_NOT_STARTED}")
_STARTED = "Started "
_STOP = re.compile(r"Stopping .*\.\.\.$")
_FROM_SYSTEMD = re.compile(r"\S+\.service:|Start(ing|ed) |Stopp(ing|ed) ")
_MAIN_EXIT = "Main process exited"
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

_EXIT = re.compile(r"\S+\.service: (Main process exited|Deactivated successfully|Succeeded)")
# etcd logs these only while it starts: the first two at the level info, the others as warnings.
_STARTUP = re.compile(
    r"Running: |(etcdmain: )?etcd Version: |Running http and grpc server on single port"
    r"|(auth: )?simple token is not cryptographically signed"
)
# How long a process can outlive its fatal line. An orderly shutdown or a core dump takes longer.
_EXIT_SECONDS = 2.0
_SLOW_EXIT_SECONDS = 60.0


class Line(t.NamedTuple):
    """A line of a log, with its time in seconds since the epoch."""

    time: float
    text: str


class Failure(t.NamedTuple):
    """Why and when a process has ended. `is_retried`: systemd has begun another attempt, which has not failed."""

    reason: str = ""
    time: float = 0.0
    is_retried: bool = False

    def is_superseded(self, booted: float, data_written: float) -> bool:
        """Returns whether the member has run since this failure, perhaps silently, or its host has booted since.

        This applies only to a member that nothing is starting. The arguments are Unix times.
        """
        return self.is_retried or self.time < booted or self.time + _EXIT_SECONDS < data_written


class _Entry(t.NamedTuple):
    """A parsed log line. `level` is empty for a line in none of etcd's log formats."""

    level: str
    text: str
    caller: str = ""
    time: float = 0.0

    @property
    def is_fatal(self) -> bool:
        return self.level in _FATAL_LEVELS or bool(_FATAL.match(self.text))

    @property
    def is_complaint(self) -> bool:
        """Whether the line reports a problem, unlike the warnings of a normal start or shutdown."""
        if self.is_fatal or LOCKED in self.text:
            return True
        is_routine = _ROUTINE.search(self.text) or (self.level == "warn" and self.caller.startswith(_ROUTINE_CALLERS))
        return self.level in _COMPLAINT_LEVELS and not (is_routine or _UNINFORMATIVE.fullmatch(self.text))


def failure_cause(lines: t.Sequence[str]) -> str:
    """Returns the log line that explains why etcd's latest start failed; empty if there is none."""
    reason = exit_reason(lines)
    if reason:
        return reason
    _previous, latest = _last_attempts(_undated(lines))
    for entry in reversed(latest):
        if entry.is_complaint:
            return entry.text
    return ""


def exit_reason(lines: t.Sequence[str]) -> str:
    """Returns the log line that explains why etcd has last exited; empty if it runs, or was stopped on request."""
    return last_failure(_undated(lines)).reason


def last_failure(lines: t.Sequence[Line]) -> Failure:
    """Returns why and when the latest etcd process in a log has failed. The reason is empty if it has not.

    In a restart loop whose latest attempt has not failed, this is the failure of the previous attempt.
    """
    previous, latest = _last_attempts(lines)
    before_stop = list(itertools.takewhile(lambda entry: not _STOP.match(entry.text), latest))
    failure = _failure_of(before_stop)
    is_retry = any("Scheduled restart job" in entry.text for entry in previous)
    has_recovered = len(before_stop) < len(latest) and any(entry.text.startswith(_STARTED) for entry in before_stop)
    if failure.reason or has_recovered or not is_retry:
        return failure
    return _failure_of(previous)._replace(is_retried=True)


def _last_attempts(lines: t.Sequence[Line]) -> tuple[list[_Entry], list[_Entry]]:
    """Returns the log entries of the previous attempt to run etcd, and those of the latest attempt.

    systemd's messages delimit the attempts. Where those are missing, etcd's own lines do.
    """
    previous: list[_Entry] = []
    latest: list[_Entry] = []
    first_fatal: _Entry | None = None
    is_starting = False
    is_supervised = False
    for entry in _parse_lines(lines):
        if not entry.level and (_NEW_ATTEMPT.match(entry.text) or entry.text.startswith(_STARTED)):
            # A unit of the type `simple` is only ever reported as started.
            is_new_attempt = not (is_starting and entry.text.startswith(_STARTED))
            is_starting = entry.text.startswith("Starting ")
            is_supervised = True
        elif _STARTUP.match(entry.text):
            is_new_attempt = first_fatal is not None or not is_supervised
        else:
            is_new_attempt = first_fatal is not None and not is_supervised and _is_of_later_process(entry, first_fatal)
        if is_new_attempt:
            previous = latest
            latest = []
            first_fatal = None
        latest.append(entry)
        if first_fatal is None and entry.is_fatal:
            first_fatal = entry
        if _EXIT.match(entry.text):
            # After an exit with 0 during ExecStartPost, systemd still reports that attempt as started.
            is_starting = is_starting and _MAIN_EXIT not in entry.text
            is_supervised = False
    return previous, latest


def _is_of_later_process(entry: _Entry, fatal: _Entry) -> bool:
    """Returns whether the process that logged `fatal` had ended before `entry` was logged."""
    elapsed = entry.time - fatal.time
    if entry.level and _REMOVED not in fatal.text:
        is_second_exit = bool(entry.caller) and entry.level == fatal.level == "fatal"
        return is_second_exit or elapsed > _EXIT_SECONDS
    shows_process = bool(entry.level or entry.is_fatal or _EXIT.match(entry.text))
    return shows_process and elapsed > _SLOW_EXIT_SECONDS


def current_complaints(lines: t.Sequence[Line]) -> list[str]:
    """Returns the panics, errors and warnings of the latest etcd process, without routine ones.

    Each is listed once, where it last occurs.
    """
    _previous, latest = _last_attempts(lines)
    latest_first = dict.fromkeys(entry.text for entry in reversed(latest) if entry.is_complaint)
    return list(reversed(latest_first))


def last_rejection(lines: t.Sequence[str]) -> str:
    """Returns why etcd last rejected a connection, which the client is not told; empty if it rejected none."""
    entries = _parse_lines(_undated(lines))
    return next((entry.text for entry in reversed(entries) if "rejected connection" in entry.text), "")


def _failure_of(attempt: t.Sequence[_Entry]) -> Failure:
    """Returns why and when one attempt to run etcd has failed, from its log entries. Empty if it has not failed."""
    # The first fatal line: Go repeats a logged panic without its error field.
    reasons = [entry for entry in attempt if entry.is_fatal]
    for pattern in _SYSTEMD_REASONS:
        reasons += [entry for entry in attempt if re.match(pattern, entry.text)]
    if not reasons:
        return Failure()
    # systemd's later messages, such as that of a stop, can follow a repair.
    of_process = [entry for entry in attempt if entry.level or _EXIT.match(entry.text)]
    return Failure(reasons[0].text, max(entry.time for entry in (reasons[0], *of_process)))


def _undated(lines: t.Sequence[str]) -> list[Line]:
    return [Line(0.0, line) for line in lines]


def _parse_lines(lines: t.Sequence[Line]) -> list[_Entry]:
    """Parses log lines, and omits empty lines and stack traces."""
    parsed = (_parse_line(line.text)._replace(time=line.time) for line in lines)
    entries = [entry for entry in parsed if entry.text]
    # etcd 3.4 writes to the journal without levels, so its fatal line is the one before the exit.
    for index, (entry, following) in enumerate(zip(entries, entries[1:])):
        if _ERROR_EXIT not in following.text:
            continue
        if not (entry.level or _FROM_SYSTEMD.match(entry.text) or _ROUTINE.search(entry.text)):
            entries[index] = entry._replace(level="fatal")
    return entries


def _parse_line(line: str) -> _Entry:
    """Parses a line in etcd's JSON, console or capnslog format. Any other line gets no level."""
    if line.startswith(("\t", "go.etcd.io/", "runtime.", "main.")):
        return _Entry("", "")  # part of a stack trace
    console = _CONSOLE.match(line)
    if console or line.startswith("{"):
        # Not a JSON parser: this also reads a line that the journal has truncated.
        fields = {name: _ESCAPE.sub(_unescape, value) for name, value in reversed(_JSON_FIELD.findall(line))}
        if console:
            fields.update(console.groupdict())
        text = ": ".join(filter(None, map(fields.get, ("msg", "error", "panic"))))
        return _Entry(fields.get("level", "info"), text, fields.get("caller", ""))
    capnslog = _CAPNSLOG.search(line)
    if capnslog:
        return _Entry(_CAPNSLOG_LEVELS.get(capnslog["level"], "info"), capnslog["text"])
    return _Entry("", line.strip())


def _unescape(escape: t.Match[str]) -> str:
    """Returns the character for a JSON escape sequence. Line breaks and tabs become spaces."""
    code_point, character = escape.groups()
    if code_point:
        return chr(int(code_point, 16))
    return character or " "
