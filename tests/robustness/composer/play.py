# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Executes a timeline on a new cluster."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
import threading
import time
from collections import Counter
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path

from etcd_testbed import Cluster, releases
from etcd_testbed.member import MemberExited
from etcd_testbed.startup import FAST_TIMING
from etcd_testbed.waiting import NotInTime
from tests.robustness.template.system import SEED

from .faults import inject_faults
from .judgement import is_set_up
from .timeline import Timeline

ROOT = Path(__file__).resolve().parents[3]
CHECKER = ROOT / "tests" / "robustness" / "template" / "checker.py"
COMMAND_SECONDS = 90.0
"""The timeout for a command. It allows for a member that waits for faults to end in order to join and leave."""
LINES_OF_LOG = 1000


@dataclass
class Outcome:
    """The commands and faults that a timeline executed, and its failures other than those of assertions."""

    commands: Counter[str] = field(default_factory=Counter)
    killed: int = 0
    """How many of the commands were killed."""
    faults: Counter[str] = field(default_factory=Counter)
    problems: list[str] = field(default_factory=list)
    assertions: list[str] = field(default_factory=list)
    """The lines that the SDK wrote."""

    def __str__(self) -> str:
        return f"{self.commands.total()} commands, {self.faults.total()} faults, {len(self.problems)} problems"


class _CommandRunner:
    """A runner that passes the cluster to commands in environment variables and records how they exit."""

    def __init__(self, timeline: Timeline, folder: Path, environment: Mapping[str, str], outcome: Outcome) -> None:
        self._timeline = timeline
        self._folder = folder
        self._environment = environment
        self._outcome = outcome

    def run(self, *commands: Path, killed_after: float | None = None) -> None:
        """Runs the commands in parallel and waits for them. Kills those that still run after `killed_after` seconds."""
        running = [(command.name, self._start(command)) for command in commands]
        deadline = time.monotonic() + (killed_after or COMMAND_SECONDS)
        for name, process in running:
            try:
                code = process.wait(max(0.0, deadline - time.monotonic()))
            except subprocess.TimeoutExpired:
                os.killpg(process.pid, signal.SIGKILL)
                process.wait()
                self._outcome.killed += 1
                if killed_after is None:
                    self._add_problem(f"{name} did not end in {COMMAND_SECONDS:g} s")
            else:
                if code:
                    self._add_problem(f"{name} ended with {code}; what it said is in {self._folder}")

    def run_sequentially(self, commands: Sequence[Path]) -> None:
        for command in commands:
            self.run(command)

    def _start(self, command: Path) -> subprocess.Popen[bytes]:
        self._outcome.commands[command.name] += 1
        name = f"{command.stem}-{self._outcome.commands[command.name]}"
        with (self._folder / f"{name}.log").open("wb") as log:
            return subprocess.Popen(
                [command],
                env={**self._environment, SEED: f"{self._timeline.name}/{name}"},
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=subprocess.STDOUT,
                start_new_session=True,
            )

    def _add_problem(self, problem: str) -> None:
        self._outcome.problems.append(f"{self._timeline.name}: {problem}")


def play(timeline: Timeline, folder: Path, release: str | None = None) -> Outcome:
    """Executes the timeline on a new cluster, and leaves all logs and output in `folder`."""
    folder.mkdir(parents=True)
    outcome = Outcome()
    assertions = folder / "assertions.jsonl"
    # The strict check refuses changes for five seconds after each start, and is tested elsewhere.
    with Cluster(version=release, strict=False, partitionable=True) as cluster:
        commands = _CommandRunner(timeline, folder, _environment(cluster, folder, assertions), outcome)
        commands.run(CHECKER)
        if is_set_up(assertions.read_text().splitlines()):
            _run_commands_with_faults(timeline, cluster, commands, outcome)
        else:
            outcome.problems.append(f"{timeline.name}: nobody signalled that the setup is complete; nothing was run")
        for name, lines in cluster.log_tails(LINES_OF_LOG).items():
            (folder / f"{name}.log").write_text(lines)
    outcome.assertions = assertions.read_text().splitlines()
    return outcome


def _run_commands_with_faults(timeline: Timeline, cluster: Cluster, commands: _CommandRunner, outcome: Outcome) -> None:
    if timeline.first:
        commands.run(timeline.first)
    drivers_ended = threading.Event()
    with ThreadPoolExecutor(2) as pool:
        faults = pool.submit(inject_faults, cluster, timeline.faults, drivers_ended)
        anytime = pool.submit(commands.run_sequentially, timeline.anytime)
        try:
            for drivers in timeline.rounds[:-1]:
                commands.run(*drivers)
            commands.run(*timeline.rounds[-1], killed_after=timeline.killed_after)
            anytime.result()
        finally:
            drivers_ended.set()
    try:
        outcome.faults = faults.result()
    except (MemberExited, NotInTime) as problem:
        outcome.problems.append(f"{timeline.name}: {problem}")
    if timeline.ending:
        commands.run(timeline.ending)


def _environment(cluster: Cluster, folder: Path, assertions: Path) -> dict[str, str]:
    programs = (releases.find(cluster.version).etcd.parent, Path(sys.executable).parent)
    return {
        **os.environ,
        **FAST_TIMING,
        "PATH": os.pathsep.join([*map(str, programs), os.environ.get("PATH", os.defpath)]),
        "PYTHONPATH": os.pathsep.join([str(ROOT), str(ROOT / ".cache" / "collections")]),
        "ETCDCTL_ENDPOINTS": ",".join(cluster.endpoints),
        "ANTITHESIS_SDK_LOCAL_OUTPUT": str(assertions.resolve()),
        "TRAFFIC_HISTORY": str((folder / "traffic.jsonl").resolve()),
    }
