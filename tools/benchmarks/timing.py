# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Times one `ansible-playbook` process from start to exit, and lists the tasks that it shows."""

from __future__ import annotations

import re
import time
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from tests.support.ansible_playbook import PlaybookRun

SETTINGS = {"ANSIBLE_STDOUT_CALLBACK": "ansible.builtin.default", "ANSIBLE_PIPELINING": "1"}
TASK_HEADER = re.compile(r"(?:TASK|RUNNING HANDLER) \[(.*)\]")


@dataclass(frozen=True)
class Timing:
    """All times are in seconds."""

    seconds: float
    startup: float
    """The time until the first task header."""
    tasks: Sequence[tuple[str, float]]
    """Each header's name, and the time until the next header or the exit."""
    output: str
    line_times: Sequence[float] = ()
    """The time until each line of the output."""

    def seconds_until(self, start: str) -> float:
        """Returns the time until the first line that begins with this text."""
        lines = zip(self.line_times, self.output.split("\n"), strict=True)
        return next(at for at, line in lines if line.startswith(start))

    @classmethod
    def from_output(cls, lines: Sequence[tuple[float, str]], start: float, end: float) -> Timing:
        """`lines` pairs each line of the default callback with the time at which it was printed."""
        headers = [(at, match[1]) for at, line in lines if (match := TASK_HEADER.match(line))]
        if not headers:
            raise RuntimeError("ansible-playbook ran no task")
        ends = [*(at for at, _name in headers[1:]), end]
        tasks = [(name, until - at) for (at, name), until in zip(headers, ends, strict=True)]
        output = "\n".join(line.rstrip("\n") for _at, line in lines)
        return cls(end - start, headers[0][0] - start, tasks, output, [at - start for at, _line in lines])


def timed(arguments: Sequence[str], directory: Path) -> Timing:
    """Raises PlaybookBroken, with the whole output, if the run fails."""
    run = PlaybookRun(arguments, directory, SETTINGS)
    start = time.monotonic()
    list(run)
    return Timing.from_output(list(zip(run.text_times, run.text, strict=True)), start, time.monotonic())
