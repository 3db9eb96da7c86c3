# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The cause of a failed start. etcd_logs/ holds output of real starts, without most lines of the level info."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.service.etcd_log import (
    Line,
    current_complaints,
    failure_cause,
    last_rejection,
)

IN_USE = "listen tcp 127.0.0.1:2380: bind: address already in use"
FROM_ETCD = {
    "console": IN_USE,
    "flag": "not defined: -nope",
    "format": "unknown log format: text",
    "level-3.4.23": 'panic: unknown level "loud"',
    "level-3.7.3": 'panic: unrecognized level: "loud"',
    "mode-3.7.3": 'unknown auto-compaction-mode "Periodic"',
    "port-3.4.23": IN_USE,
    "port-3.7.3": IN_USE,
    "runtime": "fatal error: failed to reserve",
    "stderr-mode-3.4.23": 'unknown auto-compaction-mode "Periodic"',
    "stderr-port-3.4.23": IN_USE,
    "url-3.4.23": "URL must not contain a path",
}
FROM_SYSTEMD = {
    "assertion": "Assertion failed",
    "condition": "ConditionPathExists=/missing",
    "dependency": "Dependency failed",
    "status": "status=1/FAILURE",
    "step": "Failed at step CHDIR",
}


def log(name):
    return (Path(__file__).parent / "etcd_logs" / f"{name}.txt").read_text().splitlines()


def complaints(lines):
    return current_complaints([Line(0.0, line) for line in lines])


@pytest.mark.parametrize(("name", "cause"), {**FROM_ETCD, **FROM_SYSTEMD}.items())
def test_cause_is_found(name, cause):
    assert cause in failure_cause(log(name))


@pytest.mark.parametrize("name", FROM_ETCD)
def test_complaints_end_with_the_cause(name):
    assert FROM_ETCD[name] in complaints(log(name))[-1]


@pytest.mark.parametrize("name", ["healthy-3.4.23", "healthy-3.7.3", "stderr-healthy-3.4.23"])
def test_startup_warnings_are_not_a_cause(name):
    assert (failure_cause(log(name)), complaints(log(name)), last_rejection(log(name))) == ("", [], "")


@pytest.mark.parametrize("name", [*FROM_SYSTEMD, "healthy-3.7.3"])
def test_earlier_failure_is_ignored(name):
    assert failure_cause(log("format") + log(name)) == failure_cause(log(name))


def test_restart_loop_reports_the_attempt_that_failed():
    retry = ["etcd.service: Scheduled restart job, restart counter is at 1.", "Starting etcd.service..."]
    assert IN_USE in failure_cause(log("port-3.7.3") + retry)


def test_oom_kill_is_preferred_to_exit_status():
    killed = "etcd.service: A process of this unit has been killed by the OOM killer."
    exited = "etcd.service: Main process exited, code=killed, status=9/KILL"
    assert failure_cause([*log("healthy-3.7.3"), killed, exited]) == killed


def test_last_warning_is_used_without_a_fatal_line():
    warning = r'{"level":"warn","msg":"server error","error":"a \u003c b\nc","truncated":"'
    assert failure_cause([*log("healthy-3.7.3"), warning]) == "server error: a < b c"


def test_rejected_connection_is_not_a_cause():
    lines = ['{"level":"warn","caller":"embed/config_logging.go:1","msg":"rejected connection","error":"EOF"}']
    assert (failure_cause(lines), last_rejection(lines)) == ("", "rejected connection: EOF")


@pytest.mark.parametrize("ending", ["Deactivated successfully.", "Succeeded."])
def test_a_start_that_is_reported_after_the_exit_is_no_new_attempt(ending):
    """A removed member of etcd 3.4 reports that it is ready, and exits with 0."""
    removed = "the member has been permanently removed from the cluster"
    lines = ["Starting etcd.service...", removed, f"etcd.service: {ending}", "Started etcd.service."]
    assert failure_cause(lines) == removed
    assert failure_cause([*lines, "Started etcd.service."]) == ""


def test_a_repeated_complaint_is_listed_where_it_last_occurs():
    lines = [f'{{"level": "warn", "msg": "{text}"}}' for text in ("first", "second", "first")]
    assert complaints(lines) == ["second", "first"]


@pytest.mark.parametrize("line", ["{", "[]", "3", "{}", '{"level": "fatal"}'])
def test_an_unrecognized_line_is_no_complaint(line):
    assert complaints([line]) == []


@pytest.mark.parametrize(
    "fields",
    [
        '"caller":"v3rpc/interceptor.go:197","msg":"request stats","time spent":"2s"',
        '"caller":"etcdhttp/metrics.go:1","msg":"/health error","status-code":503',
        '"caller":"etcdhttp/health.go:1","msg":"Health check error","status-code":503',
        '"msg":"rejected connection on peer endpoint","error":"EOF"',
    ],
)
def test_a_warning_that_names_no_cause_is_left_out(fields):
    cause = '{"level":"warn","msg":"slow fdatasync"}'
    assert complaints([cause, f'{{"level":"warn",{fields}}}']) == ["slow fdatasync"]
