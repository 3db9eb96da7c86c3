# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Breaks the duration of a role run down into:

- `etcd`: starting or restarting etcd, and waiting until it is ready;
- `rule`: waits required by etcd or the role, as reported by the modules;
- `connection`: the duration of `ping`, once for each task that ran on a host;
- `ours`: the rest.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from tests.ansible_playbook import TaskEnded

ETCD_TASK_PREFIXES = (
    "Start",
    "Restart",
    "Wait until etcd",
    "Wait until all",
    "Wait until the started",
    "Wait for the return",
)


@dataclass(frozen=True)
class Split:
    """Seconds by category."""

    etcd: float
    rule: float
    connection: float
    ours: float

    @property
    def seconds(self) -> float:
        return self.etcd + self.rule + self.connection + self.ours


@dataclass(frozen=True)
class TaskTime:
    """A task's results on all hosts, and the seconds since the previous task finished."""

    name: str
    seconds: float
    ended: tuple[TaskEnded, ...]

    @property
    def rounds(self) -> int:
        """The number of sequential module executions: one, or one per loop item."""
        return max((_executions(one.result) for one in self.ended if one.outcome == "ok"), default=0)

    @property
    def waited(self) -> float:
        waits = [wait for one in self.ended for wait in one.result.get("waits") or ()]
        return min(self.seconds, sum(float(wait["seconds"]) for wait in waits))

    def etcd_seconds(self, rest: float) -> float:
        """etcd's share of `rest`: the reported restart time, or all of it if the task only starts or awaits etcd."""
        reported = [float(one.result["seconds"]) for one in self.ended if one.result.get("seconds")]
        if reported:
            return min(rest, sum(reported))
        is_etcd_task = self.rounds and self.name.rpartition(" : ")[2].startswith(ETCD_TASK_PREFIXES)
        return rest if is_etcd_task else 0.0


def _executions(result: Mapping[str, Any]) -> int:
    return sum("invocation" in one for one in result.get("results") or [result])


def split(tasks: Sequence[TaskTime], ping: float) -> Split:
    """`ping` is the duration of a ping task on the same hosts, in seconds."""
    etcd = rule = connection = ours = 0.0
    for task in tasks:
        transport = min(task.seconds - task.waited, task.rounds * ping)
        rest = task.seconds - task.waited - transport
        rule += task.waited
        connection += transport
        etcd += task.etcd_seconds(rest)
        ours += rest - task.etcd_seconds(rest)
    return Split(etcd, rule, connection, ours)
