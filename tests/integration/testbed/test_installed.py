# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The test bed as somebody else has it: its wheel in an environment that holds nothing but what the wheel asks for, and
tests in a folder that knows nothing of this checkout. They are the examples of its README.

Nothing is fetched: what the wheel depends on is copied from the environment of these tests.
"""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
import venv
from collections.abc import Iterator
from importlib.metadata import Distribution, distribution
from pathlib import Path

import pytest
from packaging.requirements import Requirement

from etcd_testbed import releases
from tools.release import build_wheel

PROJECT = Path(__file__).resolve().parents[2] / "testbed"
EXTRAS = ("docker", "testinfra")
SECONDS = 300.0
PYTEST = "python -m pytest -p no:cacheprovider"
PIP = (sys.executable, "-m", "pip", "--isolated", "--quiet", "--disable-pip-version-check")


def run(*command: str | Path, **options: object) -> str:
    done = subprocess.run(command, capture_output=True, text=True, timeout=SECONDS, check=False, **options)  # type: ignore[call-overload]
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


@pytest.fixture(scope="module")
def programs(tmp_path_factory) -> Path:
    """The programs of a new environment in which the wheel is installed, with its extras."""
    wheel, place = build_wheel(tmp_path_factory.mktemp("wheels")), tmp_path_factory.mktemp("environment")
    venv.create(place, symlinks=True)
    [packages] = place.glob("lib/python*/site-packages")
    for needed in needed_by(distribution("etcd-testbed"), EXTRAS):
        copy(needed, packages)
    # With no index to ask, pip refuses where anything that the wheel depends on is not there.
    run(*PIP, "--python", place, "install", "--no-index", "--no-compile", f"{wheel}[{','.join(EXTRAS)}]")
    return place / "bin"


def needed_by(
    package: Distribution, extras: tuple[str, ...] = (), seen: set[str] | None = None
) -> Iterator[Distribution]:
    """What a package depends on here, and what that depends on."""
    seen = set() if seen is None else seen
    for line in package.requires or ():
        requirement = Requirement(line)
        wanted = requirement.marker is None or any(
            requirement.marker.evaluate({"extra": extra}) for extra in (*extras, "")
        )
        if wanted and requirement.name not in seen:
            seen.add(requirement.name)
            needed = distribution(requirement.name)
            yield needed
            yield from needed_by(needed, tuple(requirement.extras), seen)


def copy(package: Distribution, packages: Path) -> None:
    for file in package.files or ():
        if ".." not in file.parts and "__pycache__" not in file.parts:
            target = packages / file
            target.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(str(package.locate_file(file)), target)


@pytest.fixture
def stranger(programs, tmp_path):
    """Runs a program of that environment in an empty folder, as somebody would who has never seen this checkout."""
    releases.find()
    folder = tmp_path / "foreign"
    folder.mkdir()
    environment = {name: value for name, value in os.environ.items() if not name.startswith(("PYTHON", "PYTEST"))}
    environment |= {"PATH": f"{programs}:{os.defpath}", "TMPDIR": str(tmp_path)}

    def call(*command: str) -> str:
        return run(*command, cwd=folder, env=environment)

    call.folder = folder
    yield call
    call("etcd-testbed", "down", "--all")


def example(language: str, containing: str) -> str:
    """The first such block of code of the README."""
    blocks = re.findall(rf"^```{language}\n(.*?)^```", (PROJECT / "README.md").read_text(), re.DOTALL | re.MULTILINE)
    return next(block for block in blocks if containing in block)


def test_five_lines_are_a_test_with_a_real_cluster(stranger):
    lines = example("python", "etcd_cluster")
    assert len([line for line in lines.splitlines() if line.strip()]) <= 5
    (stranger.folder / "test_mine.py").write_text(lines)
    assert "1 passed" in stranger("sh", "-c", PYTEST)


def test_plain_python_has_one_too(stranger):
    (stranger.folder / "mine.py").write_text(example("python", "with Cluster("))
    assert stranger("python", "mine.py") == "value\n"


def test_nothing_of_this_checkout_is_in_it(stranger):
    found = stranger("python", "-c", "import etcd_testbed, sys; print(etcd_testbed.__file__, *sys.path)")
    assert str(PROJECT.parents[1]) not in found


def test_its_command_is_there(stranger):
    assert stranger("etcd-testbed", "--help").startswith("usage: etcd-testbed ")


def test_members_logs_are_shown_while_the_test_runs(stranger):
    (stranger.folder / "test_mine.py").write_text(
        "import pathlib\n"
        "def test_that_ends_when_its_cluster_is_seen(etcd_cluster):\n"
        "    while 'etcd1 | ' not in pathlib.Path('seen').read_text():\n"
        "        pass\n"
    )
    stranger("sh", "-c", f"{PYTEST} --etcd-logs=live 2>seen")


def test_a_cluster_of_ones_own_is_verified(stranger):
    stranger("etcd-testbed", "up", "--detach", "--size", "1", "--name", "mine")
    verification = f"{PYTEST} --pyargs etcd_testbed.verification --hosts=local://"
    said = stranger("sh", "-c", f". $TMPDIR/quorum-etcd-testbed-*/clusters/mine.env && {verification}")
    assert " passed" in said
    assert "skipped" not in said
