# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Callback that kills ansible-playbook at the next kill point. See kill_chain.py."""

from __future__ import annotations

import os
import re
import signal
from pathlib import Path
from typing import Any

from ansible.plugins.callback import CallbackBase
from ansible_collections.quorum.etcd.plugins.module_utils._functions import runner
from ansible_collections.quorum.etcd.plugins.plugin_utils._call import Call
from ansible_collections.quorum.etcd.plugins.plugin_utils._step import Aborted, Step

LEASE_STEPS = ("lease.take", "lease.join", "hosts.inspect")
"""The steps that can take the lease, which they do not report as a change."""


class CallbackModule(CallbackBase):  # type: ignore[misc]
    """Records kill points and kills the run at the selected one.

    `QUORUM_ETCD_KILL_POINTS` is a file with the visited points, one per line. `QUORUM_ETCD_KILL_AT` is the number of
    the new point at which this run is killed. If `QUORUM_ETCD_KILL_AFTER` is set, only matching points count.
    """

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "kill_points"
    CALLBACK_NEEDS_ENABLED = True

    def __init__(self, *arguments: Any, **options: Any) -> None:
        super().__init__(*arguments, **options)
        self._file = Path(os.environ["QUORUM_ETCD_KILL_POINTS"])
        self._visited = set(self._file.read_text().splitlines()) if self._file.exists() else set()
        self._left = int(os.environ["QUORUM_ETCD_KILL_AT"])
        self._point = self._interrupted_at = ""
        self._takes_lease = self._has_changed = False
        self._calls = 0
        if not os.environ.get("QUORUM_ETCD_KILL_AFTER"):
            self._interrupt_steps()

    def _interrupt_steps(self) -> None:
        """In the workers, a step then ends before a call that follows a change, and the run is killed."""
        start, module = Step.start, Step.module

        def start_one_by_one(step: Step, *calls: Call[Any]) -> list[Any]:
            results: list[Any] = []
            for call in calls:
                request = call.request(step.may_write)
                has_changed = step.changed or any(result.get("changed") for result in results)
                if has_changed and runner.may_change(runner.function_named(call.name)) and not request["check_mode"]:
                    self._end_before(step, call.name)
                results += start(step, call)
                if call.required and results[-1].get("failed"):
                    break
            return results

        def module_or_end(step: Step, name: str, *arguments: Any, **options: Any) -> Any:
            if step.changed and step.may_write and not (options.get("check_mode") or options.get("host")):
                self._end_before(step, name)
            return module(step, name, *arguments, **options)

        Step.start, Step.module = start_one_by_one, module_or_end  # type: ignore[method-assign]

    def _end_before(self, step: Step, name: str) -> None:
        self._calls += 1
        point = f"{place_of(step.task, 'within')} before {name} #{self._calls}"
        if self._left == 1 and point not in self._visited:
            raise Aborted({"interrupted_at": point})

    def v2_playbook_on_task_start(self, task: Any, is_conditional: bool) -> None:  # noqa: ARG002
        if self._interrupted_at:
            self._visit(self._interrupted_at)
        if self._has_changed and re.search(os.environ.get("QUORUM_ETCD_KILL_AFTER", ""), self._point):
            self._visit(self._point)
        self._point, self._has_changed = f"{place_of(task, 'after')} ({task.name})", False
        self._takes_lease = task.args.get("name") in LEASE_STEPS

    def v2_runner_on_ok(self, result: Any) -> None:
        self._has_changed |= (self._takes_lease and "skip_reason" not in result._result) or result.is_changed()
        for one in (result._result, *result._result.get("results", ())):
            self._interrupted_at = one.get("interrupted_at", self._interrupted_at)

    def v2_runner_on_failed(self, result: Any, ignore_errors: bool = False) -> None:
        if not ignore_errors:
            self._record_failure(result)

    def v2_runner_on_unreachable(self, result: Any) -> None:
        self._record_failure(result)

    def _record_failure(self, result: Any) -> None:
        """Saves the failure to a file, because a failed run can still be killed during its cleanup."""
        text = result._result.get("msg", "")
        with failures_file(self._file).open("a") as file:
            print(f"{result._task.name} on {result._host.get_name()}: {text}", file=file)

    def _visit(self, point: str) -> None:
        if point in self._visited:
            return
        self._visited.add(point)
        with self._file.open("a") as file:
            print(point, file=file)
        self._left -= 1
        if not self._left:
            # No worker runs between tasks, so the process group contains all of the run's processes.
            os.killpg(0, signal.SIGKILL)


def failures_file(points: Path) -> Path:
    return points.with_name(points.name + ".failed")


def place_of(task: Any, position: str) -> str:
    """Identifies a task by its file, its line and, within a plan, the current move."""
    file, _, line = task.get_path().rpartition(":")
    move = task.get_vars().get("etcd_cluster__move")
    turn = f"{move['action']} {move['name'] or 'cluster'}: " if move else ""
    return f"{turn}{position} {Path(file).parent.name}/{Path(file).name}:{line}"
