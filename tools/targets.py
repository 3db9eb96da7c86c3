# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`python -m tools.targets [TARGET]...`: runs `ansible-test integration --venv` on the targets of
`tests/integration/targets`, one for each module.

ansible-test runs one target at a time. So some of them run beside the others, in copies of the collection. A copy has
what users install, the targets, and the test bed that starts their clusters.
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
from tests.ansible_playbook import end_workers

from .lint import sanity
from .lint.gate import ROOT, GateFailed, end_all, run

TARGETS = ROOT / "tests" / "integration" / "targets"
NOT_INSTALLED = (
    "tests/integration/targets",
    "tests/integration/integration.cfg",
    "tests/integration/requirements.txt",
    "tests/testbed",
)
"""What the targets need beside what users install."""
PYTHON = f"{sys.version_info.major}.{sys.version_info.minor}"
SECONDS = 1200
COPIES = min(os.cpu_count() or 1, 4)
"""Each begins with a virtual environment of its own, which takes as long as some targets."""
BEGINNING = re.compile(r"^Running (\S+) integration test role$", re.MULTILINE)


@dataclass(frozen=True)
class Ended:
    """How a target ended: `report` is empty when it passed."""

    target: str
    seconds: int
    report: str = ""


def all_targets() -> list[str]:
    """Those that ansible-test runs when it is asked for none: the `setup_` ones are parts of others."""
    return sorted(folder.name for folder in TARGETS.iterdir() if not folder.name.startswith("setup_"))


def ends_of(targets: Sequence[str], passed: Mapping[str, int], output: str) -> list[Ended]:
    """How each target ended, by the seconds of those that passed. One that has not run has failed, whatever
    ansible-test says of the whole.
    """
    _start, *parts = BEGINNING.split(output)
    said = dict(zip(parts[::2], parts[1::2], strict=True))
    return [
        Ended(target, passed[target]) if target in passed else Ended(target, 0, said.get(target, output).strip())
        for target in targets
    ]


def lay_out(folder: Path) -> Path:
    """The collection as ansible-test wants it."""
    collection = sanity.unpack(folder)
    for name in NOT_INSTALLED:
        copy = shutil.copytree if (ROOT / name).is_dir() else shutil.copy
        (collection / name).parent.mkdir(parents=True, exist_ok=True)
        copy(ROOT / name, collection / name)
    return collection


def prepare_home(folder: Path, settings_of_pip: Path) -> Path:
    """A home folder for one run of ansible-test, which puts keys there. The test bed finds etcd's releases in it."""
    home = folder / "home"
    home.mkdir()
    for name in (".config", ".pip"):
        (home / name).symlink_to(settings_of_pip / name)
    (home / ".cache").mkdir()
    (home / ".cache" / "quorum-etcd").symlink_to(cache.folder())
    sanity.place_pip_stand_ins(home)
    return home


def run_targets(targets: Sequence[str], folder: Path, settings_of_pip: Path) -> list[Ended]:
    """Runs the targets one after the other in a copy of the collection of their own."""
    collection, home = lay_out(folder), prepare_home(folder, settings_of_pip)
    options = ["--venv", "--python", PYTHON, "--color", "no", "--continue-on-error"]
    try:
        output = run(["ansible-test", "integration", *options, *targets], collection, {"HOME": str(home)}, SECONDS)
    except GateFailed as failure:
        output = str(failure)
    finally:
        # A run that was broken off has not taken its cluster down.
        end_workers(os.fsencode(f"HOME={home}\0"))
    results = [json.loads(path.read_text()) for path in (collection / "tests/output/data").glob("integration-*.json")]
    passed = {name: target["run_time_seconds"] for result in results for name, target in result["targets"].items()}
    return ends_of(targets, passed, output)


def run_in_copies(targets: Sequence[str]) -> list[Ended]:
    """Runs the targets, each copy its share of them."""
    with cache.locked("ansible-test", sanity.SECONDS):
        home = sanity.home()
    with tempfile.TemporaryDirectory(prefix="quorum-etcd-targets-") as folder, ThreadPoolExecutor() as workers:
        running = [
            workers.submit(run_targets, targets[number::COPIES], Path(folder, str(number)), home)
            for number in range(min(COPIES, len(targets)))
        ]
        try:
            return sorted((end for share in running for end in share.result()), key=lambda end: end.target)
        except KeyboardInterrupt:
            end_all()
            raise


def main(chosen: Sequence[str]) -> int:
    targets = chosen or all_targets()
    print(f"ansible-test integration --venv --python {PYTHON}: {len(targets)} targets ...", flush=True)
    started = time.monotonic()
    ended = run_in_copies(targets)
    failed = [end for end in ended if end.report]
    for end in ended:
        print(f"{'FAILED' if end.report else 'ok':6} {end.target:24} {end.seconds:3} s")
    for report in dict.fromkeys(end.report for end in failed):
        print(f"\n{report}")
    print(f"\nIt took {time.monotonic() - started:.0f} s.\n{len(ended) - len(failed)} passed, {len(failed)} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    # SIGTERM like Ctrl-C: what was started ends, and the copies go.
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        sys.exit(main(sys.argv[1:]))
    except (GateFailed, cache.CacheUnusable) as problem:
        sys.exit(f"error: {problem}")
    except KeyboardInterrupt:
        sys.exit(130)
