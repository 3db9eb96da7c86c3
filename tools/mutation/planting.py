# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Injects one fault into a copy of the checkout, and runs the tests that should catch it."""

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

from . import step_faults
from .data_faults import DATA_FAULTS
from .fault import Fault
from .option_faults import OPTION_FAULTS
from .rule_faults import RULE_FAULTS

ROOT = Path(__file__).resolve().parents[2]
NOT_COPIED = {ROOT / name for name in (".git", ".venv", ".ansible", ".cache", ".hypothesis", "build", "tests/output")}
COLLECTION_LINK = Path(".cache/collections/ansible_collections/quorum/etcd")
"""The collection's import path, relative to the checkout."""

UNIT = "tests/unit/plugins/module_utils"
STEP_TESTS = "tests/unit/plugins/plugin_utils/_steps"
MODULES = "tests/integration/modules"


@dataclass(frozen=True)
class Part:
    """An area of the code, and the pytest arguments for each stage of its tests, fastest first."""

    name: str
    directory: str
    stages: tuple[tuple[str, ...], ...]


PARTS = (
    Part(
        "The planner",
        "plugins/module_utils/_core",
        (
            (
                f"{UNIT}/_core/member/test_addition.py",
                f"{UNIT}/_core/member/test_pending_changes.py",
                f"{UNIT}/_core/member/test_preconditions.py",
                f"{UNIT}/_core/member/test_promotion.py",
                f"{UNIT}/_core/member/test_removal.py",
                f"{UNIT}/_core/member/test_replacement.py",
                f"{UNIT}/_core/member/test_update.py",
                f"{UNIT}/_core/member/test_url_conflicts.py",
                f"{UNIT}/_core/member/test_voter_health.py",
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
        "The traffic checker",
        "tests/robustness/traffic",
        (
            ("tests/unit/robustness/test_judgement.py", "tests/unit/robustness/test_judgement_of_member_lists.py"),
            ("tests/integration/robustness/test_traffic.py",),
        ),
    ),
    Part("The role's steps", step_faults.DIRECTORY, ((STEP_TESTS,),)),
)
# These overlap the directories above, so their faults are selected by their lists.
DATA_PART = Part(
    "Deletion and replacement",
    "plugins/module_utils",
    ((f"{UNIT}/_operations", f"{UNIT}/_functions", f"{UNIT}/_module"),),
)
OPTION_PART = Part(
    "Options and requests",
    "plugins/module_utils",
    ((f"{UNIT}/_operations/cluster/test_lock.py", f"{UNIT}/_module/test_etcd_member.py"), (f"{UNIT}/_module",)),
)
RULE_PART = Part("The rule on later writes", "plugins", ((f"{MODULES}/test_disasters.py",),))

ALL_PASSED, SOME_FAILED = 0, 1
FAILURE_LINE = re.compile(r"(?:FAILED|ERROR) (tests/.+?::.+?)(?: - .*)?")


class StaleFault(Exception):
    """The source text that a fault replaces is missing or ambiguous."""


class NoVerdict(Exception):
    """pytest timed out, or exited without running the tests."""


@dataclass(frozen=True)
class Verdict:
    """The test that caught a fault (empty if none did), and the time taken."""

    fault: Fault
    caught_by: str
    seconds: float

    def __str__(self) -> str:
        """Returns the ID of the test that caught the fault, without its directory, or "NOT CAUGHT"."""
        file, _, test = self.caught_by.partition("::")
        return f"{Path(file).name}::{test}" if self.caught_by else "NOT CAUGHT"


def mutate(fault: Fault, source: str) -> str:
    """Returns the source with the fault injected. Raises StaleFault."""
    count = source.count(fault.original)
    if count == 1:
        return source.replace(fault.original, fault.replacement)
    raise StaleFault(
        f"{fault.name!r}: {fault.file} contains the original text {count} times instead of once; update the fault in "
        f"tools/mutation, or delete it if it no longer applies. The text:\n{fault.original}"
    )


def _ignored_names(directory: str, names: list[str]) -> list[str]:
    return [name for name in names if Path(directory, name) in NOT_COPIED]


@contextmanager
def checkout_with(fault: Fault | None) -> Iterator[Path]:
    """Yields a temporary copy of the checkout, with the fault applied if one is given. Raises StaleFault."""
    with TemporaryDirectory(prefix="quorum-etcd-fault-") as directory:
        copy = Path(directory)
        shutil.copytree(ROOT, copy, ignore=_ignored_names, dirs_exist_ok=True)
        (copy / COLLECTION_LINK).parent.mkdir(parents=True)
        (copy / COLLECTION_LINK).symlink_to(copy)
        if fault:
            path = copy / fault.file
            path.write_text(mutate(fault, path.read_text(encoding="utf-8")), encoding="utf-8")
        yield copy


def first_failure(checkout: Path, arguments: Sequence[str], seconds: float) -> str:
    """Runs pytest, and returns the first failing test, or an empty string if all pass. Raises NoVerdict."""
    command = [sys.executable, "-m", "pytest", "-x", "-q", "--hypothesis-seed=0", *arguments]
    environment = {**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(checkout / COLLECTION_LINK.parents[2])}
    try:
        process = subprocess.run(
            command, cwd=checkout, env=environment, capture_output=True, text=True, timeout=seconds, check=False
        )
    except subprocess.TimeoutExpired:
        raise NoVerdict(f"pytest {' '.join(arguments)} timed out after {seconds:.0f} s") from None
    failures = [match[1] for line in process.stdout.splitlines() if (match := FAILURE_LINE.fullmatch(line))]
    if process.returncode == ALL_PASSED:
        return ""
    if process.returncode == SOME_FAILED and failures:
        return failures[0]
    raise NoVerdict(
        f"pytest {' '.join(arguments)} exited with code {process.returncode}:\n{process.stdout}{process.stderr}"
    )


def part_of(fault: Fault) -> Part:
    """Returns the area of the code whose tests must catch the fault."""
    if fault in DATA_FAULTS:
        return DATA_PART
    if fault in OPTION_FAULTS:
        return OPTION_PART
    if fault in RULE_FAULTS:
        return RULE_PART
    return next(part for part in PARTS if fault.file.startswith(f"{part.directory}/"))


def run_fault(fault: Fault, seconds: float) -> Verdict:
    """Injects the fault into a copy of the checkout, and runs its test stages until a test fails.

    Each stage has a timeout of `seconds`. Raises StaleFault or NoVerdict.
    """
    started_at = time.monotonic()
    with checkout_with(fault) as checkout:
        failures = (first_failure(checkout, arguments, seconds) for arguments in part_of(fault).stages)
        caught_by = next(filter(None, failures), "")
    return Verdict(fault, caught_by, time.monotonic() - started_at)


def first_failure_without_fault(verdicts: Iterable[Verdict], seconds: float) -> str:
    """Returns the first test that caught a fault but also fails on unmodified code, or an empty string."""
    tests = sorted({verdict.caught_by for verdict in verdicts if "::" in verdict.caught_by})
    if not tests:
        return ""
    with checkout_with(None) as checkout:
        return first_failure(checkout, tests, seconds)
