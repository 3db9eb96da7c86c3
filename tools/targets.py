# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`python -m tools.targets [TARGET]...`: runs `ansible-test integration --venv` on `tests/integration/targets`.

ansible-test runs one target at a time, so the targets are spread over parallel copies of the collection. Each copy
contains the shipped files, the targets and the test bed.
"""

from __future__ import annotations

import json
import os
import re
import shutil
import signal
import sys
import tempfile
import time
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from etcd_testbed import cache
from tests.support.ansible_playbook import end_workers

from .lint import sanity
from .lint.gate import ROOT, GateFailed, kill_all, run

TARGETS = ROOT / "tests" / "integration" / "targets"
NOT_INSTALLED = (
    "tests/integration/targets",
    "tests/integration/integration.cfg",
    "tests/integration/requirements.txt",
    "tests/testbed",
)
"""The files that the targets need in addition to the artifact."""
PYTHON = f"{sys.version_info.major}.{sys.version_info.minor}"
SECONDS = 1200
COPIES = min(os.cpu_count() or 1, 4)
"""Limited, because creating each copy's virtual environment takes as long as several targets."""
TARGET_START = re.compile(r"^Running (\S+) integration test role$", re.MULTILINE)


@dataclass(frozen=True)
class TargetResult:
    """The result of a target. `report` is empty if it passed."""

    target: str
    seconds: int
    report: str = ""


def all_targets() -> list[str]:
    """All targets except the `setup_` dependencies."""
    return sorted(directory.name for directory in TARGETS.iterdir() if not directory.name.startswith("setup_"))


def parse_results(targets: Sequence[str], passed: Mapping[str, int], output: str) -> list[TargetResult]:
    """`passed` holds the duration of each passed target. Any other target failed, even if ansible-test succeeded."""
    _start, *parts = TARGET_START.split(output)
    outputs = dict(zip(parts[::2], parts[1::2], strict=True))
    return [
        TargetResult(target, passed[target])
        if target in passed
        else TargetResult(target, 0, outputs.get(target, output).strip())
        for target in targets
    ]


def copy_collection(directory: Path) -> Path:
    """Creates a copy of the collection in the layout that ansible-test requires."""
    collection = sanity.unpack(directory)
    for name in NOT_INSTALLED:
        copy = shutil.copytree if (ROOT / name).is_dir() else shutil.copy
        (collection / name).parent.mkdir(parents=True, exist_ok=True)
        copy(ROOT / name, collection / name)
    return collection


def prepare_home(directory: Path, pip_home: Path) -> Path:
    """Creates a home directory for one ansible-test run, which stores keys there, and links the etcd cache."""
    home = directory / "home"
    home.mkdir()
    for name in (".config", ".pip"):
        (home / name).symlink_to(pip_home / name)
    (home / ".cache").mkdir()
    (home / ".cache" / "quorum-etcd").symlink_to(cache.folder())
    sanity.write_get_pip_stubs(home)
    return home


def run_targets(targets: Sequence[str], directory: Path, pip_home: Path) -> list[TargetResult]:
    """Runs the targets in order, in a new copy of the collection."""
    collection, home = copy_collection(directory), prepare_home(directory, pip_home)
    options = ["--venv", "--python", PYTHON, "--color", "no", "--continue-on-error"]
    try:
        output = run(["ansible-test", "integration", *options, *targets], collection, {"HOME": str(home)}, SECONDS)
    except GateFailed as failure:
        output = str(failure)
    finally:
        # An interrupted run leaves its cluster running.
        end_workers(os.fsencode(f"HOME={home}\0"))
    results = [json.loads(path.read_text()) for path in (collection / "tests/output/data").glob("integration-*.json")]
    passed = {name: target["run_time_seconds"] for result in results for name, target in result["targets"].items()}
    return parse_results(targets, passed, output)


def run_in_copies(targets: Sequence[str]) -> list[TargetResult]:
    """Distributes the targets over parallel copies."""
    with cache.locked("ansible-test", sanity.SECONDS):
        home = sanity.home()
    with tempfile.TemporaryDirectory(prefix="quorum-etcd-targets-") as directory, ThreadPoolExecutor() as workers:
        running = [
            workers.submit(run_targets, targets[number::COPIES], Path(directory, str(number)), home)
            for number in range(min(COPIES, len(targets)))
        ]
        try:
            return sorted(
                (outcome for share in running for outcome in share.result()), key=lambda outcome: outcome.target
            )
        except KeyboardInterrupt:
            kill_all()
            raise


def main(chosen: Sequence[str]) -> int:
    targets = chosen or all_targets()
    print(f"ansible-test integration --venv --python {PYTHON}: {len(targets)} targets ...", flush=True)
    started = time.monotonic()
    outcomes = run_in_copies(targets)
    failed = [outcome for outcome in outcomes if outcome.report]
    for outcome in outcomes:
        print(f"{'FAILED' if outcome.report else 'ok':6} {outcome.target:24} {outcome.seconds:3} s")
    for report in dict.fromkeys(outcome.report for outcome in failed):
        print(f"\n{report}")
    print(
        f"\nFinished in {time.monotonic() - started:.0f} s.\n{len(outcomes) - len(failed)} passed, {len(failed)} failed"
    )
    return 1 if failed else 0


if __name__ == "__main__":
    # Handle SIGTERM like Ctrl-C, so that child processes and the copies are cleaned up.
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        sys.exit(main(sys.argv[1:]))
    except (GateFailed, cache.CacheUnusable) as problem:
        sys.exit(f"error: {problem}")
    except KeyboardInterrupt:
        sys.exit(130)
