# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The subcommand `life-cycles`: generates life cycles, or replays them."""

from __future__ import annotations

import argparse
import hashlib
import os
import shlex
import tempfile
import threading
import time
import traceback
from collections.abc import Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from dataclasses import dataclass, field
from pathlib import Path
from random import Random, SystemRandom

from etcd_testbed import archives
from etcd_testbed.backend import BackendUnavailable
from etcd_testbed.docker.preflight import engine_for_labs
from etcd_testbed.images import recipe
from tests.support.ansible_playbook import ROOT, environment_for_commit
from tools import ansible_startup

from .generator import NAMES, Coverage, draw_step
from .life import Life, LifeCycleAborted
from .oracle import PROPERTIES
from .site import VERSIONS, new_site
from .steps import Step, take_step

OUTPUT = ROOT / "tests" / "output" / "life-cycles"
LAST_STEP = Step("repair", {"lost_hosts": "return"})


@dataclass
class Search:
    """A search for violations, which runs life cycles in threads and collects their results."""

    mirror: Path
    environment: Mapping[str, str]
    names: Sequence[str] = tuple(NAMES)
    replay_options: str = ""
    deadline: float = float("inf")
    coverage: Coverage = field(default_factory=Coverage)
    findings: list[str] = field(default_factory=list)
    is_interrupted: bool = False
    steps: int = 0
    steps_at_last_finding: int = 0
    _lock: threading.Lock = field(default_factory=threading.Lock)

    def generate_steps(self, life: Life, seed: int, length: int) -> Iterator[Step]:
        """Yields up to `length` steps, each drawn after the previous step has run, and then a final repair."""
        random = Random(seed)
        step = Step("start", {"version": random.choice(VERSIONS)})
        yield step
        for _ in range(length - 1):
            if time.monotonic() > self.deadline:
                break
            with self._lock:
                step = draw_step(life, step, self.coverage, self.names, random)
            yield step
        yield LAST_STEP

    def run_life_cycle(self, name: str, steps_of) -> None:
        """Runs one life cycle on new hosts. `steps_of` takes the Life, and returns the steps."""
        if self.is_interrupted or time.monotonic() > self.deadline:
            return
        OUTPUT.mkdir(parents=True, exist_ok=True)
        with ExitStack() as stack:
            folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="life-")))
            site = stack.enter_context(new_site(folder, self.mirror, self.environment))
            life, taken = Life(site, stack.enter_context((OUTPUT / f"{name}.log").open("w"))), []
            for step in steps_of(life):
                taken.append(step)
                if not self._take_last_step(name, life, taken) or self.is_interrupted:
                    break

    def _take_last_step(self, name: str, life: Life, taken: list[Step]) -> bool:
        """Runs the last step of `taken`, records new violations, and returns whether the life cycle can continue."""
        earlier_violations, began, continues = len(life.violations), time.monotonic(), False
        life.log(f"{len(taken) - 1}: {taken[-1]}")
        try:
            take_step(life, taken[-1])
            continues = True
        except LifeCycleAborted:
            life.log_journals()
        except Exception:  # noqa: BLE001 - a finding like any other, and the other life cycles continue
            life.report([("harness", traceback.format_exc())])
        with self._lock:
            self.steps += len(taken) > 1
            self.coverage.add(taken)
            print(f"{name} {len(taken) - 1:3} {taken[-1]} ({time.monotonic() - began:.0f} s)", flush=True)
            for violated, text in list(life.violations)[earlier_violations:]:
                replay = f"life-cycles{self.replay_options} --replay {shlex.quote('; '.join(map(str, taken)))}"
                self.findings.append(f"{name}: {violated}: {text}\n    python -m tests.robustness {replay}")
                self.steps_at_last_finding = self.steps
                print(f"VIOLATION in {name} of {violated}: {text}", flush=True)
        return continues

    def __str__(self) -> str:
        since = self.steps - self.steps_at_last_finding
        totals = f"{self.steps} steps, {len(self.findings)} violations, {since} steps since the last one"
        return "\n".join([*self.findings, totals, str(self.coverage), f"Logs: {OUTPUT}"])


def build_mirror(folder: Path) -> Path:
    """Fills the folder with the release archives and checksums of the tested etcd versions, and returns it."""
    for version in VERSIONS:
        (folder / f"v{version}").mkdir(parents=True)
        archive = archives.pack(folder, version).rename(folder / f"v{version}/etcd-v{version}-linux-amd64.tar.gz")
        archive.with_name("SHA256SUMS").write_text(
            f"{hashlib.sha256(archive.read_bytes()).hexdigest()}  {archive.name}\n"
        )
    return folder


def parse_steps(text: str) -> list[Step]:
    """Parses steps that are separated by semicolons, and prepends `start` if it is missing."""
    try:
        steps = [Step.parse(step_text) for step_text in text.split(";") if step_text.strip()]
    except ValueError as error:
        raise argparse.ArgumentTypeError(str(error)) from None
    has_start = steps and steps[0].name == "start"
    return steps if has_start else [Step("start", {"version": VERSIONS[-1]}), *steps]


def run(arguments: argparse.Namespace) -> int:
    """Runs the life cycles, and returns the exit code: 1 for violations, 2 if Docker is required but unavailable."""
    try:
        engine_for_labs([recipe.image_name("systemd", recipe.SUITE)])
    except BackendUnavailable as missing:
        print(f"No life cycle has run: {missing}")
        return 0 if arguments.if_available and not os.environ.get("CI") else 2
    with tempfile.TemporaryDirectory(prefix="life-cycles-") as name, ansible_startup.shared_cache():
        folder = Path(name)
        search = Search(
            build_mirror(folder / "mirror"),
            environment_for_commit(arguments.commit, folder / "commit") if arguments.commit else {},
            [name for name in NAMES if name not in arguments.without],
            f" --commit {arguments.commit}" if arguments.commit else "",
            time.monotonic() + 60 * arguments.minutes,
        )
        lives = {
            f"replay-{number}": lambda life, steps=steps: steps for number, steps in enumerate(arguments.replay, 1)
        }
        runs = (0 if lives else 2) if arguments.runs is None else arguments.runs
        for seed in range(arguments.seed, arguments.seed + runs):
            lives[f"seed-{seed}"] = lambda life, seed=seed: search.generate_steps(life, seed, arguments.steps)
        with ThreadPoolExecutor(arguments.workers) as pool:
            try:
                list(pool.map(search.run_life_cycle, lives, lives.values()))
            except KeyboardInterrupt:
                print("Waiting for the current steps, then removing the hosts.", flush=True)
                search.is_interrupted = True
    print(f"\n{search}")
    return 1 if search.findings else 0


def add_arguments(parser: argparse.ArgumentParser) -> None:
    parser.epilog = "Properties: " + "; ".join(f"{name}: {text}" for name, text in PROPERTIES.items())
    parser.add_argument("--seed", type=int, default=SystemRandom().randrange(10**6), help="of the first life cycle")
    parser.add_argument("--runs", type=int, help="the number of generated life cycles; default: 2, or 0 with --replay")
    parser.add_argument("--steps", type=int, default=20, help="for each life cycle")
    parser.add_argument("--minutes", type=float, default=float("inf"), help="then only the final repairs follow")
    parser.add_argument("--workers", type=int, default=2)
    parser.add_argument("--commit", help="test the collection of this commit instead of the checkout")
    parser.add_argument("--without", nargs="+", choices=NAMES, default=[], metavar="STEP", help="never draw these")
    parser.add_argument(
        "--replay", type=parse_steps, action="append", default=[], metavar="STEPS", help="may be repeated"
    )
    parser.add_argument("--if-available", action="store_true", help="do not fail without Docker, unless CI is set")
    parser.set_defaults(act=run)
