# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run identity, and detection of dead runs on the controller."""

from __future__ import annotations

import os
import subprocess
import sys
import time
from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.lease import controller
from ansible_collections.quorum.etcd.plugins.module_utils._operations.lease.controller import (
    Processes,
    current_run,
    is_dead_local_run,
)

SLEEPER = [sys.executable, "-c", "import time; time.sleep(60)"]


def run_of(process: int, play_id: str = "play 1", **others):
    return current_run(process, "quorum.etcd.deploy", "Deploy", play_id, **others)


@pytest.fixture
def sleeper():
    with subprocess.Popen(SLEEPER) as process:
        yield process
        process.kill()


def test_run_id_is_per_process_not_per_play(sleeper):
    mine, again, other = run_of(os.getpid()), run_of(os.getpid(), "play 2"), run_of(sleeper.pid)
    assert mine.run_id == again.run_id != other.run_id
    assert mine.shares_controller_with(other)
    assert (mine.process, mine.playbook, mine.play) == (os.getpid(), "quorum.etcd.deploy", "Deploy")
    assert all((mine.host, mine.user, mine.since, mine.process_start, mine.boot_id, mine.pid_namespace))


def test_running_process_is_alive(sleeper):
    assert not is_dead_local_run(run_of(sleeper.pid), run_of(os.getpid()))


def test_killed_process_is_dead_before_and_after_it_is_reaped(sleeper):
    other = run_of(sleeper.pid)
    sleeper.kill()
    deadline = time.monotonic() + 10
    while Path(f"/proc/{sleeper.pid}/stat").read_text().split()[2] != "Z" and time.monotonic() < deadline:
        time.sleep(0.01)
    assert is_dead_local_run(other, run_of(os.getpid()))
    sleeper.wait()
    assert is_dead_local_run(other, run_of(os.getpid()))


def test_pid_reuse_is_detected(sleeper):
    earlier = replace(run_of(sleeper.pid), process_start="1")
    assert is_dead_local_run(earlier, run_of(os.getpid()))


@pytest.mark.parametrize("elsewhere", [{"boot_id": "another"}, {"pid_namespace": "pid:[1]"}, {"boot_id": ""}])
def test_process_on_another_controller_is_not_considered_dead(sleeper, elsewhere):
    other = replace(run_of(sleeper.pid), **elsewhere)
    sleeper.kill()
    sleeper.wait()
    assert not is_dead_local_run(other, run_of(os.getpid()))


def test_hidden_process_is_not_considered_dead(tmp_path, monkeypatch):
    """/proc may hide other users' processes (hidepid)."""

    def refuse(process: int, signal: int) -> None:
        raise PermissionError

    monkeypatch.setattr(controller.os, "kill", refuse)
    assert not Processes(str(tmp_path)).is_dead(4711, "1")


@pytest.mark.parametrize("shown", [None, "1"], ids=["no /proc", "the /proc of another namespace"])
def test_run_is_identified_by_its_play_without_a_usable_proc(tmp_path, shown):
    if shown:
        (tmp_path / "self").symlink_to(shown)
    processes = Processes(str(tmp_path))
    mine = run_of(os.getpid(), processes=processes)
    other = run_of(os.getpid(), "play 2", processes=processes)
    assert (mine.boot_id, mine.pid_namespace, mine.process_start) == ("", "", "")
    assert mine.run_id != other.run_id
    assert not mine.shares_controller_with(other)
    assert not is_dead_local_run(other, mine, processes)


def test_sudo_run_reports_the_invoking_user(monkeypatch):
    assert controller._user({"SUDO_USER": "alice"}) == "alice"
    assert controller._user({}) not in ("", "alice")
    monkeypatch.setattr(controller.os, "getuid", lambda: 123456789)
    assert controller._user({}) == "123456789"
