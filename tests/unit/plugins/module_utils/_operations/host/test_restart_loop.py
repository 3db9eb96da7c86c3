# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a unit runs at each moment of a restart loop. The clock advances only during sleep."""

from types import SimpleNamespace

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host import restart_loop
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.service import Service

FOREVER = float("inf")


class Unit:
    """A unit that starts a process at the time 0, and again `pause` seconds after each has lived for `life`."""

    def __init__(self, monkeypatch, now, life, pause=0.0, ready=False, has_restarted=False):
        self.now, self._life, self._period = now, life, life + pause
        self._ready, self._restarts = ready, int(has_restarted)
        monkeypatch.setattr(restart_loop, "time", SimpleNamespace(monotonic=lambda: self.now, sleep=self._sleep))
        monkeypatch.setattr(restart_loop, "state_and_age", self._state_and_age)

    def find(self):
        return restart_loop.find_running_service(self._systemctl, "etcd")

    def _sleep(self, seconds):
        self.now += seconds

    def _attempt(self):
        """Returns the number of the present attempt, its PID or 0, and its age."""
        number, age = (0, self.now) if self._life == FOREVER else divmod(self.now, self._period)
        return int(number), (100 + int(number) if age < self._life else 0), age

    def _state_and_age(self, pid):
        _number, current, age = self._attempt()
        return ("S", age) if pid == current else ("", 0.0)

    def _systemctl(self, _command):
        number, pid, _age = self._attempt()
        state = "active" if pid and self._ready else "activating"
        return 0, f"ActiveState={state}\nType=notify\nMainPID={pid}\nNRestarts={number + self._restarts}", ""


@pytest.mark.parametrize("pause", [0.0, 0.1, 5.0])
@pytest.mark.parametrize(("life", "first"), [(0.01, 0), (0.3, 0), (4.0, 1), (9.0, 1)])
def test_no_moment_of_a_loop_counts_as_running(monkeypatch, life, pause, first):
    period = life + pause
    for step in range(200):
        service = Unit(monkeypatch, (first + step / 100) * period, life, pause).find()
        assert (service.pid, service.state) == (0, "activating")


def test_a_retry_that_becomes_ready_and_then_crashes_does_not_run(monkeypatch):
    service = Unit(monkeypatch, 4, life=3, ready=True).find()
    assert (service.pid, service.state) == (0, "activating")


@pytest.mark.parametrize(
    ("age", "options", "end"),
    [
        (0.2, {"ready": True}, 0.2),
        (0.2, {}, 1),
        (3, {}, 3),
        (3, {"has_restarted": True}, 10),
        (60, {"has_restarted": True}, 60),
    ],
)
def test_a_process_that_stays_runs_and_only_a_doubtful_one_is_awaited(monkeypatch, age, options, end):
    unit = Unit(monkeypatch, age, FOREVER, **options)
    assert (unit.find().pid, unit.now) == (100, pytest.approx(end, abs=0.1))


def test_a_process_that_is_hidden_from_the_user_runs(monkeypatch):
    unit = Unit(monkeypatch, 60, FOREVER)
    monkeypatch.setattr(restart_loop, "state_and_age", lambda _pid: ("", 0.0))
    assert unit.find().pid == 100


def test_a_zombie_does_not_run(monkeypatch):
    unit = Unit(monkeypatch, 60, FOREVER)
    monkeypatch.setattr(restart_loop, "state_and_age", lambda _pid: ("Z", 60.0))
    assert unit.find().pid == 0


def test_the_attempt_that_ends_a_loop_runs(monkeypatch):
    monkeypatch.setattr(restart_loop, "state_and_age", {1: ("", 0.0), 2: ("S", 60.0)}.get)
    services = iter([Service(pid=1), Service(pid=2)])
    assert restart_loop.settled(services.__next__).pid == 2
