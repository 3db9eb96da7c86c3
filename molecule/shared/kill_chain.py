# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a playbook repeatedly, killing each run at a new point, until a run completes.

There is a kill point after each task that may have changed a host, and between the modules of a step that has changed
one. A kill elsewhere leaves the same state as one at the previous point. A task is a separate point for each member.
Each run resumes the killed one, passes the visited points, and is killed at the first new one.

`--draw N` kills at most N runs, each after a random number of new points. The seed is fixed and printed; set
QUORUM_ETCD_KILL_SEED to select other points.
"""

from __future__ import annotations

import argparse
import os
import random
import signal
import subprocess
import sys
from collections.abc import Iterable
from pathlib import Path

MAX_RUNS = 300
"""Exceeds the number of points. Stops a chain that makes no progress."""
RUN_TIMEOUT = 1800
MAX_POINTS_PER_RUN = 10
"""Maximum number of new points per run with --draw. Three such runs cover most of a version change."""
SEED = "QUORUM_ETCD_KILL_SEED"
DEFAULT_SEED = 7
CALLBACKS = Path(__file__).parent / "callbacks"


def main(*given: str) -> int:
    parser = argparse.ArgumentParser()
    parser.add_argument("--points", type=Path, required=True, help="file for the visited points; overwritten")
    parser.add_argument("--draw", type=int, help="maximum number of runs to kill, at random points")
    parser.add_argument("command", nargs=argparse.REMAINDER, help="playbook and arguments of ansible-playbook")
    args = parser.parse_args(given)
    args.points.parent.mkdir(parents=True, exist_ok=True)
    failures = args.points.with_name(args.points.name + ".failed")
    for each in (args.points, failures):
        each.unlink(missing_ok=True)
    seed = int(os.environ.get(SEED) or DEFAULT_SEED)
    if args.draw is not None:
        print(f"{SEED}={seed}", flush=True)
    for kill_at in kills(args.draw, seed):
        code = run(args.command, args.points, kill_at)
        if failures.exists():
            print(f"no task may fail; this one did: {failures.read_text()}")
            return 1
        if code == -signal.SIGKILL:
            print(f"killed {args.points.read_text().splitlines()[-1]}", flush=True)
        else:
            return code
    print(f"not done after {MAX_RUNS} runs")
    return 1


def kills(draw: int | None, seed: int) -> Iterable[int]:
    """Returns, for each run, the number of the new point at which to kill it. 0 lets the run complete."""
    if draw is None:
        return [1] * MAX_RUNS
    drawn = random.Random(seed)  # noqa: S311
    return [*(drawn.randint(1, MAX_POINTS_PER_RUN) for _ in range(draw)), 0]


def run(command: list[str], points: Path, kill_at: int) -> int:
    """Runs the playbook once, in its own process group."""
    return subprocess.run(
        [str(Path(sys.executable).with_name("ansible-playbook")), *command],
        env={
            **os.environ,
            "ANSIBLE_CALLBACK_PLUGINS": str(CALLBACKS),
            "ANSIBLE_CALLBACKS_ENABLED": "kill_points",
            "QUORUM_ETCD_KILL_POINTS": str(points),
            "QUORUM_ETCD_KILL_AT": str(kill_at),
        },
        start_new_session=True,
        timeout=RUN_TIMEOUT,
        check=False,
    ).returncode


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
