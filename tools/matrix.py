# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`python -m tools.matrix [--sanity] [CORE-PYTHON]...`: runs the unit tests, or `ansible-test sanity`, on supported
ansible-core and Python pairs.

Each ansible-core from 2.18 uses the oldest and the newest installed Python that it supports.
Environments are cached in `.cache/matrix`. Naming an unavailable pair is an error.
"""

from __future__ import annotations

import hashlib
import os
import re
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path

from etcd_testbed import cache

from .lint.gate import GateFailed
from .lint.sanity import check_with, managed_interpreters

ROOT = Path(__file__).resolve().parent.parent
ENVIRONMENTS = ROOT / ".cache" / "matrix"
REQUIREMENTS = ROOT / "tests" / "requirements.txt"
CORES = {
    "2.14": ("3.9", "3.10", "3.11"),
    "2.15": ("3.9", "3.10", "3.11"),
    "2.16": ("3.10", "3.11", "3.12"),
    "2.17": ("3.10", "3.11", "3.12"),
    "2.18": ("3.11", "3.12", "3.13"),
    "2.19": ("3.11", "3.12", "3.13"),
    "2.20": ("3.12", "3.13", "3.14"),
    "2.21": ("3.12", "3.13", "3.14"),
    "2.22": ("3.13", "3.14", "3.15"),
}
"""The controller Python versions per ansible-core (from its `requires-python` and classifiers)."""
NEEDED = (
    "pytest",
    "hypothesis",
    "trustme",
    "cryptography",
    "docker",
    "etcd3",
    "protobuf",
    "grpcio",
    "-e ./tests/testbed",
)
"""Prefixes of the locked requirements that the unit tests need."""
PLAYBOOKS_ONLY = ("2.14", "2.15", "2.16", "2.17")
"""Only playbooks test these versions. The unit tests and the sanity tests need a newer ansible-core and Python."""
RHEL_9_CRYPTOGRAPHY = "cryptography==36.*"
TESTS = ("tests/unit/plugins", "tests/unit/test_role.py", "tests/unit/test_role_options.py")
"""The tests of shipped code. The tooling is tested on one pair only."""

SECONDS_TO_INSTALL = 600
SANITY = "--sanity"


class PythonMissing(Exception):
    """No installed Python supports an ansible-core version."""


@dataclass(frozen=True)
class Pair:
    """An ansible-core, and the Python that runs it."""

    core: str
    python: str
    interpreter: Path

    @property
    def name(self) -> str:
        return f"{self.core}-{self.python}"

    @property
    def environment(self) -> Path:
        return ENVIRONMENTS / self.name

    @property
    def runs_unit_tests(self) -> bool:
        return self.core not in PLAYBOOKS_ONLY

    @property
    def requirements(self) -> list[str]:
        if not self.runs_unit_tests:
            return [f"ansible-core=={self.core}.*", RHEL_9_CRYPTOGRAPHY if self.python == "3.9" else "cryptography"]
        lines = [line for line in REQUIREMENTS.read_text().splitlines() if line.startswith(NEEDED)]
        return [f"ansible-core=={self.core}.*", *lines]


def installed() -> dict[str, Path]:
    """The installed interpreters by version, such as 3.12."""
    directories = [
        *managed_interpreters(),
        *(Path(directory) for directory in os.environ.get("PATH", "").split(os.pathsep)),
    ]
    found: dict[str, Path] = {}
    for directory in directories:
        for path in directory.glob("python3.[0-9]*"):
            version = re.fullmatch(r"python(3\.\d+)", path.name)
            if version and _runs(path):
                found.setdefault(version[1], path)
    return found


def _runs(interpreter: Path) -> bool:
    return subprocess.run([interpreter, "-c", "import venv"], capture_output=True, check=False).returncode == 0


def pairs() -> list[Pair]:
    """The pairs whose Python is installed."""
    available = installed()
    chosen = []
    for core, pythons in CORES.items():
        usable = [python for python in pythons if python in available]
        chosen += [Pair(core, python, available[python]) for python in dict.fromkeys(usable[:1] + usable[-1:])]
    return chosen


def boundary_pair(which: int) -> Pair:
    """The oldest ansible-core with its oldest Python (0), or the newest with its newest (-1)."""
    return pair_for(list(CORES)[which], which)


def pair_for(core: str, which: int = 0) -> Pair:
    """An ansible-core with its oldest (0) or newest (-1) installed Python."""
    available = [pair for pair in pairs() if pair.core == core]
    if not available:
        raise PythonMissing(
            f"ansible-core {core} needs Python {' or '.join(CORES[core])}, and none of them is installed"
        )
    return available[which]


def prepare(pair: Pair) -> Path:
    """Creates or updates the pair's environment and returns its Python. Raises CalledProcessError."""
    with cache.locked(f"matrix-{pair.name}", SECONDS_TO_INSTALL):
        python, stamp = pair.environment / "bin" / "python", pair.environment / "stamp"
        wanted = hashlib.sha256("\n".join(pair.requirements).encode()).hexdigest()
        if not stamp.exists() or stamp.read_text() != wanted:
            subprocess.run(
                [pair.interpreter, "-m", "venv", "--clear", pair.environment], check=True, capture_output=True
            )
            pip = [str(python), "-m", "pip", "install", "--quiet", "--disable-pip-version-check"]
            requirements = pair.environment / "requirements.txt"
            requirements.write_text("\n".join(pair.requirements))
            command = [*pip, "-r", str(requirements)]
            # Retry once: older pip versions do not resume an interrupted download.
            if subprocess.run(command, cwd=ROOT, capture_output=True, check=False).returncode:
                subprocess.run(command, cwd=ROOT, check=True, capture_output=True, text=True)
            stamp.write_text(wanted)
    return python


def run_tests(pair: Pair) -> bool:
    """Runs the unit tests on a pair. Prints a summary line, or the end of the output on failure."""
    started = time.monotonic()
    try:
        command = [str(prepare(pair)), "-m", "pytest", "-q", "-n", str(os.cpu_count() or 1), *TESTS]
        ran = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    except subprocess.CalledProcessError as error:
        print(f"FAILED {pair.name:10} cannot be installed: {(error.stderr or '').strip()[-2000:]}", flush=True)
        return False
    passed = ran.returncode == 0
    print(
        f"{'ok' if passed else 'FAILED':6} {pair.name:10} {time.monotonic() - started:6.1f} s  "
        f"{ran.stdout.strip().rpartition(chr(10))[2] if passed else ran.stdout[-4000:] + ran.stderr[-2000:]}",
        flush=True,
    )
    return passed


def run_sanity(pair: Pair) -> bool:
    """Runs the sanity tests of a pair's ansible-core. Prints a summary line, and the findings on failure."""
    started, problem = time.monotonic(), ""
    try:
        with tempfile.TemporaryDirectory(prefix="quorum-etcd-sanity-") as scratch:
            check_with(prepare(pair).parent, Path(scratch))
    except subprocess.CalledProcessError as error:
        problem = f"cannot be installed: {(error.stderr or '').strip()[-2000:]}"
    except GateFailed as failure:
        problem = str(failure)
    print(
        f"{'FAILED' if problem else 'ok':6} {pair.name:10} {time.monotonic() - started:6.1f} s  {problem}", flush=True
    )
    return not problem


def main(arguments: list[str]) -> int:
    available = [pair for pair in pairs() if pair.runs_unit_tests]
    wanted = [argument for argument in arguments if argument != SANITY]
    if arguments == [SANITY]:
        available = list({pair.core: pair for pair in available}.values())
    absent = sorted(set(wanted) - {pair.name for pair in available})
    if absent:
        print(
            f"not available: {', '.join(absent)}; use one of: {', '.join(pair.name for pair in available)}",
            file=sys.stderr,
        )
        return 2
    run = run_sanity if SANITY in arguments else run_tests
    results = [run(pair) for pair in available if not wanted or pair.name in wanted]
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
