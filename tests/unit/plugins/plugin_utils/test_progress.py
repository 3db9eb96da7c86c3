# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Progress messages during a long task."""

import threading
from types import SimpleNamespace

from ansible_collections.quorum.etcd.plugins.plugin_utils import _progress


def test_the_counter_runs_across_the_module_calls_of_a_task(monkeypatch):
    clock, shown = SimpleNamespace(now=100.0), []

    class Call(threading.Event):
        """Each module call takes six seconds."""

        def __init__(self):
            super().__init__()
            self.end = clock.now + 6

        def wait(self, timeout):
            clock.now = min(clock.now + timeout, self.end)
            return clock.now == self.end

    monkeypatch.setattr(_progress, "time", SimpleNamespace(monotonic=lambda: clock.now))
    monkeypatch.setattr(_progress, "threading", SimpleNamespace(Event=Call, Thread=threading.Thread))
    monkeypatch.setattr(_progress, "Display", lambda: SimpleNamespace(display=lambda text, stderr: shown.append(text)))
    monkeypatch.setattr(_progress, "task_start", _progress.functools.cache(_progress.task_start.__wrapped__))
    _progress.task_start()
    for name in "abcd":
        with _progress.progress(name.upper):
            pass
    assert shown == ["B (10 s)", "D (20 s)"]


def test_a_step_is_described_at_intervals_and_a_short_one_not_at_all(monkeypatch):
    seen, twice = [], threading.Event()
    monkeypatch.setattr(_progress, "report", lambda text: (seen.append(text), len(seen) > 1 and twice.set()))
    with _progress.progress(lambda: "short"):
        pass
    monkeypatch.setattr(_progress, "INTERVAL_SECONDS", 0.001)
    with _progress.progress(lambda: f"step {len(seen)}"):
        assert twice.wait(60)
    assert seen[:2] == ["step 0", "step 1"]
