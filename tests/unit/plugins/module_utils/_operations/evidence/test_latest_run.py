# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lines of earlier runs, and the current failures that look like them. Times are seconds since ORIGIN."""

from __future__ import annotations

import json
import os
import subprocess
import time
from datetime import datetime, timedelta, timezone

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.evidence import (
    collect,
    latest_run,
    logs,
    ports,
    process,
)
from ansible_collections.quorum.etcd.plugins.module_utils._operations.evidence.collect import Subject, collect_evidence
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.restart_loop import survives
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.service import Service

from tests.unit.plugins.module_utils._operations.data import test_offline as offline
from tests.unit.plugins.module_utils._operations.evidence.test_collect import REQUEST

ORIGIN = 1_700_000_000
NOW = 1000
CRC = "walpb: crc mismatch"
PORT = "bind: address already in use"
BEHIND = "tocommit(90) is out of range"
REMOVED = "the member has been permanently removed from the cluster"
STARTUP = "simple token is not cryptographically signed"
SLOW = "slow fdatasync"
DRIFT = "prober found high clock drift"
LOCKED = "db file is flocked by another process, or taking too long"
LEVELS = {CRC: "fatal", PORT: "fatal", BEHIND: "panic", LOCKED: "info"}

STARTING = "Starting etcd.service..."
STARTED = "Started etcd.service."
STOPPING = "Stopping etcd.service..."
STOPPED = "Stopped etcd.service."
EXITED = "etcd.service: Main process exited, code=exited, status=1/FAILURE"
KILLED = "etcd.service: Main process exited, code=killed, status=9/KILL"
ENDED = "etcd.service: Deactivated successfully."
RETRY = "etcd.service: Scheduled restart job, restart counter is at 1."
FAILED = {9: STARTING, 11: EXITED}
RETRIED = {**FAILED, 16: RETRY, 17: STARTING}


def formatted(seconds, message, style="json"):
    moment = datetime.fromtimestamp(ORIGIN + seconds, timezone(timedelta(hours=-5)))
    stamp = moment.strftime("%Y-%m-%dT%H:%M:%S.%f%z")
    level = LEVELS.get(message, "warn")
    if style == "console":
        return f"{stamp}\t{level}\tetcdserver/server.go:1\t{message}\nmain.main\n\tmain.go:1"
    logged = moment.timestamp() if style == "epoch" else stamp
    line = json.dumps({"level": level, "ts": logged, "caller": "a.go:1", "msg": message}, separators=(",", ":"))
    return f"{moment.isoformat()} stderr F {line}" if style == "pod" else line


class Host:
    def __init__(self, folder):
        self.folder = folder
        self.disk = offline.Disk(folder)
        self.disk.read()
        self.write_data(0)
        self.journal = {}
        self.booted = 0
        self.main_pid = 0
        self.request = {**REQUEST, "log_files": [str(folder / "etcd.log")], "manifest": "etcd.yaml"}

    def write_data(self, seconds):
        for path in self.disk.data_dir.rglob("*"):
            os.utime(path, (ORIGIN + seconds,) * 2)

    def log(self, lines, style="json", name="etcd.log"):
        path = self.folder / (f"pods/kube-system_etcd-n1_1/etcd/{name}" if style == "pod" else name)
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text("".join(f"{formatted(*line, style)}\n" for line in lines.items()))
        os.utime(path, (ORIGIN + max(lines, default=NOW),) * 2)

    def run(self, command):
        if command[:2] == ["systemctl", "show"]:
            return 0, f"ActiveState=activating\nMainPID={self.main_pid}", ""
        records = (
            json.dumps({"__REALTIME_TIMESTAMP": f"{(ORIGIN + seconds) * 1e6:.0f}", "MESSAGE": message})
            for seconds, message in sorted(self.journal.items())
        )
        return 0, "\n".join(records) * ("--output=json" in command), ""

    def evidence(self, state="inactive"):
        subject = Subject(Service(state=state), str(self.disk.data_dir), "", {}, [])
        return collect_evidence(self.run, self.request, subject, 0)

    def running(self, age, state="active"):
        return latest_run.of_running(self.run, self.request, Service(state=state), age)


@pytest.fixture
def host(tmp_path, monkeypatch):
    made = Host(tmp_path)
    monkeypatch.setattr(ports, "probe_peers", lambda *_arguments: [])
    monkeypatch.setattr(ports, "unresolved_names", lambda *_arguments: {})
    monkeypatch.setattr(logs, "_POD_LOGS", str(tmp_path / "pods"))
    monkeypatch.setattr(process, "boot_time", lambda: ORIGIN + made.booted)
    monkeypatch.setattr(time, "time", lambda: ORIGIN + NOW)
    return made


# etcd's lines, systemd's lines, and the reason for which the member is down.
HISTORIES = {
    "failed": ({10: CRC}, FAILED, CRC),
    "failed and stopped": ({10: CRC}, {**FAILED, 500: STOPPED}, CRC),
    "ran silently": ({10: CRC}, {**FAILED, 20: STARTING, 21: STARTED, 30: STOPPING, 31: STOPPED}, ""),
    "waited for quorum and was stopped": ({10: CRC}, {**RETRIED, 30: ENDED, 31: STOPPED}, ""),
    "ran and was terminated": ({10: PORT}, {**RETRIED, 18: STARTED, 30: ENDED}, ""),
    "ran and was killed": ({10: CRC}, {**RETRIED, 18: STARTED, 30: KILLED}, KILLED),
    "failed differently": ({10: CRC, 18: PORT}, {**RETRIED, 19: EXITED}, PORT),
    "exited slowly": ({10: BEHIND, 20: SLOW}, {9: STARTING, 200: EXITED}, BEHIND),
    "restarted by a script in the unit": ({10: CRC, 20: STARTUP}, {9: STARTED, 30: STOPPING}, ""),
    "ran outside the unit": ({10: CRC, 20: SLOW}, FAILED, ""),
    "killed, and the start has left the journal": ({10: CRC}, {500: KILLED}, KILLED),
    "no unit, failed": ({9: STARTUP, 10: BEHIND, 10.1: SLOW}, {}, BEHIND),
    "no unit, started at once": ({10: CRC, 10.1: STARTUP}, {}, ""),
    "no unit, logged later": ({10: BEHIND, 20: SLOW}, {}, ""),
    "no unit, failed differently at once": ({10: CRC, 10.1: PORT}, {}, PORT),
    "no unit, panicked later": ({10: PORT, 20: BEHIND}, {}, BEHIND),
    "no unit, removed": ({10: REMOVED, 17: SLOW}, {}, REMOVED),
    "no unit, rejoined": ({10: REMOVED, 500: SLOW}, {}, ""),
}


@pytest.mark.parametrize("style", ["json", "epoch", "console", "pod", "journal"])
@pytest.mark.parametrize("name", HISTORIES)
def test_only_the_latest_run_gives_the_reason(host, name, style):
    lines, journal, reason = HISTORIES[name]
    host.journal.update(journal)
    if style == "journal":
        host.journal.update({seconds: formatted(seconds, message) for seconds, message in lines.items()})
    else:
        host.log(lines, style)
    assert host.evidence()["exit_reason"] == reason


@pytest.mark.parametrize(("written", "reason"), [(10, PORT), (20, ""), (NOW + 60, PORT)])
def test_the_data_shows_a_run_that_logged_nothing(host, written, reason):
    host.log({10: PORT})
    host.write_data(written)
    assert host.evidence()["exit_reason"] == reason


@pytest.mark.parametrize(("state", "reason"), [("inactive", ""), ("failed", PORT), ("activating", PORT)])
def test_a_failure_dated_before_the_boot_counts_only_if_systemd_confirms_it(host, state, reason):
    host.log({10: PORT})
    host.booted = 100
    assert host.evidence(state)["exit_reason"] == reason


def test_damage_is_still_found_after_a_reboot(host):
    host.log({10: CRC})
    host.booted = 100
    next(host.disk.wal.iterdir()).write_bytes(b"damaged")
    assert host.evidence()["damage"]


def test_a_stop_does_not_hide_that_the_files_were_replaced(host):
    host.log({10: CRC})
    host.journal = {**FAILED, host.disk.wal.stat().st_ctime - ORIGIN + 60: STOPPED}
    assert host.evidence()["data_is_newer"]


@pytest.mark.parametrize("name", ["etcd.log.1", "etcd.log-20231114", "etcd-2023-11-14T22-13-30.000.log"])
@pytest.mark.parametrize(("later", "reason"), [({}, CRC), ({20: SLOW}, ""), ({20: PORT}, PORT)])
def test_a_rotated_file_is_part_of_the_log(host, name, later, reason):
    host.log({10: CRC}, name=name)
    host.log(later)
    assert host.evidence()["exit_reason"] == reason


@pytest.mark.parametrize("name", ["etcd-events.log", "etcd-2.log", "etcd.log.2.gz"])
def test_other_files_are_not_read(host, name):
    host.log({10: CRC}, name=name)
    assert host.evidence()["exit_reason"] == ""


def test_an_earlier_container_is_not_read(host):
    host.log({10: CRC}, "pod", "0.log")
    host.log({}, "pod", "1.log")
    assert host.evidence()["exit_reason"] == ""


def test_unusual_journal_records(host):
    host.journal = {9: None, 10: list(b"panic: \xff")}
    assert host.evidence()["exit_reason"] == "panic: \ufffd"


@pytest.mark.parametrize("style", ["json", "pod"])
@pytest.mark.parametrize(
    ("age", "state", "journal", "startup"),
    [(20, "active", {}, {}), (0, "activating", {NOW - 20: STARTING}, {}), (0, "running", {}, {NOW - 20: STARTUP})],
)
def test_complaints_are_those_of_the_running_process(host, style, age, state, journal, startup):
    host.journal = journal
    host.log({NOW - 30: LOCKED, NOW - 20.1: SLOW, **startup, NOW - 5: DRIFT}, style)
    assert host.running(age, state).complaints == [DRIFT]


@pytest.mark.parametrize(("state", "expected"), [("activating", [LOCKED]), ("active", [])])
def test_an_old_complaint_counts_while_the_member_is_starting(host, state, expected):
    host.log({NOW - 490: LOCKED})
    assert host.running(500, state).complaints == expected


@pytest.mark.parametrize(("survives", "reason"), [(True, ""), (False, PORT)])
def test_a_retry_is_judged_by_its_own_outcome(host, monkeypatch, survives, reason):
    def wait(_pid, _seconds):
        if not survives:
            host.log({10: CRC, 18: PORT})
        return survives

    monkeypatch.setattr(latest_run, "survives", wait)
    host.journal = RETRIED
    host.log({10: CRC})
    latest = host.running(1, "activating")
    assert (latest.is_settled, latest.failure.reason) == (survives, reason)


def test_the_writes_of_a_retry_that_began_during_the_inspection_are_not_new_data(host, monkeypatch):
    def fail_again(_pid, _seconds):
        host.log({10: CRC, host.disk.wal.stat().st_ctime - ORIGIN + 60: CRC})
        return False

    monkeypatch.setattr(collect, "state_and_age", {0: ("", 0), 42: ("R", 0.1)}.get)
    monkeypatch.setattr(latest_run, "survives", fail_again)
    host.journal = RETRIED
    host.log({10: CRC})
    host.main_pid = 42
    found = host.evidence("activating")
    assert (found["exit_reason"], found["data_is_newer"]) == (CRC, False)


def test_a_first_attempt_is_not_awaited(host, monkeypatch):
    monkeypatch.delattr(latest_run, "survives")
    host.journal = {**FAILED, 17: STARTED}
    assert host.running(1).failure.reason == ""


def test_the_wait_for_a_process_ends():
    with subprocess.Popen(["cat"], stdin=subprocess.PIPE) as child:
        assert survives(child.pid, 0.01)
    assert not survives(child.pid, 60)
    assert 0 < process.boot_time() < time.time()
