# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One fault, planted in a copy of the checkout, and the tests that have to notice it."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
import time
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from tempfile import TemporaryDirectory

from .faults import Fault

ROOT = Path(__file__).resolve().parents[2]
NOT_COPIED = {ROOT / name for name in (".git", ".venv", ".ansible", ".cache", ".hypothesis", "build", "tests/output")}
LINK = Path(".cache/collections/ansible_collections/quorum/etcd")
"""Where Python finds the collection, below the checkout."""

UNIT = "tests/unit/plugins/module_utils"
MODULES = "tests/integration/modules"


@dataclass(frozen=True)
class Part:
    """A part of the code that faults are planted in, and the arguments of pytest for it, stage by stage: what is quick
    comes first.
    """

    name: str
    folder: str
    stages: tuple[tuple[str, ...], ...]


PARTS = (
    Part(
        "The planner",
        "plugins/module_utils/_core",
        (
            (
                f"{UNIT}/_core/member/test_cases.py",
                f"{UNIT}/_core/state/test_quorum.py",
                f"{UNIT}/_core/member/test_gate.py",
                f"{UNIT}/_core/member/test_join_version.py",
            ),
            ("tests/unit/test_small_scope.py", f"{UNIT}/_operations/member/test_apply.py", f"{UNIT}/_core"),
        ),
    ),
    Part(
        "The apply loop",
        "plugins/module_utils/_operations",
        (
            (f"{UNIT}/_operations/member/test_apply.py",),
            (
                f"{MODULES}/test_member_add.py",
                f"{MODULES}/test_member_promote.py",
                f"{MODULES}/test_member_remove.py",
                f"{MODULES}/test_member_update.py",
                f"{MODULES}/test_member_endpoints.py",
                "--quick",
            ),
        ),
    ),
    Part("The exhaustive check", "tests/small_scope", (("tests/unit/test_small_scope.py",),)),
    Part(
        "The checker of traffic",
        "tests/robustness/traffic",
        (
            ("tests/unit/robustness/test_judgement.py", "tests/unit/robustness/test_judgement_of_member_lists.py"),
            ("tests/integration/robustness/test_traffic.py",),
        ),
    ),
)

ALL_PASSED, SOME_FAILED = 0, 1
FAILURE = re.compile(r"(?:FAILED|ERROR) (tests/.+?::.+?)(?: - .*)?")


class NotPlanted(Exception):
    """The code that a fault is about is not there any more."""


class NoVerdict(Exception):
    """pytest ended without having run the tests."""


@dataclass(frozen=True)
class Verdict:
    """What came of a fault: the test that caught it, empty where none did, and how many seconds that took."""

    fault: Fault
    caught_by: str
    seconds: float

    def __str__(self) -> str:
        """The test without its folders, as `pytest -k` finds it."""
        file, _, test = self.caught_by.partition("::")
        return f"{Path(file).name}::{test}" if self.caught_by else "NOT CAUGHT"


def planted(fault: Fault, source: str) -> str:
    """The source with the fault. Raises NotPlanted."""
    found = source.count(fault.right)
    if found == 1:
        return source.replace(fault.right, fault.wrong)
    raise NotPlanted(
        f"{fault.name!r}: {fault.file} has its old text {found} times instead of once; write the fault anew in "
        f"tools/mutation/faults.py, or delete it if nobody can make it any more. The text:\n{fault.right}"
    )


def _not_copied(directory: str, names: list[str]) -> list[str]:
    return [name for name in names if Path(directory, name) in NOT_COPIED]


@contextmanager
def checkout_with(fault: Fault | None) -> Iterator[Path]:
    """A copy of the checkout, with a fault in it, or as it is. Raises NotPlanted."""
    with TemporaryDirectory(prefix="quorum-etcd-fault-") as folder:
        copy = Path(folder)
        shutil.copytree(ROOT, copy, ignore=_not_copied, dirs_exist_ok=True)
        (copy / LINK).parent.mkdir(parents=True)
        (copy / LINK).symlink_to(copy)
        if fault:
            place = copy / fault.file
            place.write_text(planted(fault, place.read_text(encoding="utf-8")), encoding="utf-8")
        yield copy


def first_failure(checkout: Path, arguments: Sequence[str], seconds: float) -> str:
    """The first test that fails there, empty if none does. Raises NoVerdict."""
    command = [sys.executable, "-m", "pytest", "-x", "-q", "--hypothesis-seed=0", *arguments]
    environment = {**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(checkout / LINK.parents[2])}
    try:
        done = subprocess.run(
            command, cwd=checkout, env=environment, capture_output=True, text=True, timeout=seconds, check=False
        )
    except subprocess.TimeoutExpired:
        raise NoVerdict(f"pytest {' '.join(arguments)} did not end within {seconds:.0f} s") from None
    failures = [found[1] for line in done.stdout.splitlines() if (found := FAILURE.fullmatch(line))]
    if done.returncode == ALL_PASSED:
        return ""
    if done.returncode == SOME_FAILED and failures:
        return failures[0]
    raise NoVerdict(f"pytest {' '.join(arguments)} ended with code {done.returncode}:\n{done.stdout}{done.stderr}")


def part_of(fault: Fault) -> Part:
    return next(part for part in PARTS if fault.file.startswith(f"{part.folder}/"))


def judge(fault: Fault, seconds: float) -> Verdict:
    """Runs the tests that could catch it, each stage for at most so long, until one fails. Raises NotPlanted and
    NoVerdict.
    """
    began = time.monotonic()
    with checkout_with(fault) as checkout:
        failures = (first_failure(checkout, arguments, seconds) for arguments in part_of(fault).stages)
        caught_by = next(filter(None, failures), "")
    return Verdict(fault, caught_by, time.monotonic() - began)


def failures_without_a_fault(verdicts: Iterable[Verdict], seconds: float) -> str:
    """The first of the tests that caught something which fails without any fault too; empty if none does."""
    tests = sorted({verdict.caught_by for verdict in verdicts if "::" in verdict.caught_by})
    if not tests:
        return ""
    with checkout_with(None) as checkout:
        return first_failure(checkout, tests, seconds)
