# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make release VERSION=1.2.3`: runs `make test-all`, writes the changelog, builds the artifact and the test bed's
wheel, runs the demo from the artifact, and tags the commit.

With `--publish`, uploads the artifact of a tagged commit to Galaxy.
"""

from __future__ import annotations

import argparse
import os
import re
import shutil
import subprocess
import sys
import sysconfig
import tempfile
from pathlib import Path

from tests.support.ansible_playbook import INSTALLED

from . import matrix
from .ansible_startup import CACHE_VARIABLE
from .lint import package
from .lint.gate import GateFailed, run

ROOT = Path(__file__).resolve().parents[1]
ARTIFACTS = Path("build") / "release"
TESTBED = Path("tests") / "testbed"
VERSIONS = {Path("galaxy.yml"): "version: {}", TESTBED / "pyproject.toml": 'version = "{}"'}
"""The format of the version line in each file."""
CHANGELOG = ("python", "-m", "tools.changelog", "--final")
BUNDLED = sysconfig.get_path("purelib")
BUILD_WHEEL = "import sys; from flit_core import buildapi; buildapi.build_wheel(sys.argv[1])"
"""Calls the build backend directly, which avoids pip's download of an isolated build environment."""


class NotReady(Exception):
    """A release precondition is not met."""


def git(*words: str, root: Path = ROOT) -> str:
    return subprocess.run(["git", *words], cwd=root, check=True, capture_output=True, text=True).stdout.strip()


def require_ready(version: str, publish: bool, root: Path = ROOT) -> None:
    """Requires a valid version and a clean checkout. The tag must exist when publishing, and must not otherwise."""
    if not re.fullmatch(r"\d+\.\d+\.\d+", version):
        raise NotReady(f"{version!r} is not a valid version; use the form: make release VERSION=1.2.3")
    if git("status", "--porcelain", root=root):
        raise NotReady("the checkout has changes; commit or stash them")
    is_tagged = version in git("tag", "--points-at", "HEAD", root=root).splitlines()
    if publish and not is_tagged:
        raise NotReady(f"this commit has no tag {version}; create it with: make release VERSION={version}")
    if not publish and git("tag", "--list", version, root=root):
        raise NotReady(f"the tag {version} already exists; use the next version")


def require_all_tests(root: Path = ROOT) -> None:
    """Raises NotReady unless `make test-all` and every scenario pass. With `CI` set, a missing tool is a failure."""
    command = ["make", "test-all", "molecule", "PART=", "SCENARIO=", "CI=true"]
    if subprocess.run(command, cwd=root, check=False).returncode:
        raise NotReady("the tests failed; fix the failures above and run make release again")


def write_version(version: str, root: Path = ROOT) -> None:
    for file, line in VERSIONS.items():
        text = (root / file).read_text(encoding="utf-8")
        (root / file).write_text(re.sub(f"(?m)^{line.format('.*')}$", line.format(version), text), encoding="utf-8")


def require_version(version: str, root: Path = ROOT) -> None:
    for file, line in VERSIONS.items():
        if line.format(version) not in (root / file).read_text(encoding="utf-8").splitlines():
            raise NotReady(f"the version in {file} does not match the tag {version}")


def build_artifact(directory: Path) -> Path:
    """Empties the directory and builds the artifact into it."""
    shutil.rmtree(directory, ignore_errors=True)
    directory.mkdir(parents=True)
    return package.build(directory)


def build_wheel(directory: Path) -> Path:
    """Builds the test bed's wheel."""
    run(["python", "-c", BUILD_WHEEL, directory], ROOT / TESTBED)
    return next(directory.glob("etcd_testbed-*.whl"))


def install(artifact: Path, python: Path, directory: Path) -> dict[str, str]:
    """Installs the artifact with this Python's ansible-core.

    Returns the environment variables that make playbooks use it instead of the checkout.
    """
    command = (
        python,
        "-m",
        "ansible",
        "galaxy",
        "collection",
        "install",
        "--offline",
        "--no-deps",
        "-p",
        directory,
        artifact,
    )
    run(command, environment={"ANSIBLE_COLLECTIONS_PATH": str(directory)})
    # The demo needs the ansible.posix callback from this environment. The startup cache is disabled, because it is
    # specific to one ansible-core and Python.
    return {INSTALLED: f"{directory}{os.pathsep}{BUNDLED}", CACHE_VARIABLE: ""}


def smoke_test(artifact: Path, pair: matrix.Pair) -> None:
    """Installs the artifact with this ansible-core, and runs the demo from it."""
    print(
        f"release: the demo from {artifact.name}, with ansible-core {pair.core} on Python {pair.python} ...", flush=True
    )
    python = matrix.prepare(pair)
    with tempfile.TemporaryDirectory() as directory:
        run([python, "-m", "tools.demo"], environment=install(artifact, python, Path(directory)))


def galaxy() -> dict[str, str]:
    """The Galaxy settings as environment variables, which keeps the token out of the process list.

    Raises NotReady if ANSIBLE_GALAXY_TOKEN is not set.
    """
    token = os.environ.get("ANSIBLE_GALAXY_TOKEN")
    if not token:
        raise NotReady("ANSIBLE_GALAXY_TOKEN is not set; Galaxy shows the token under Collections, API token")
    return {
        "ANSIBLE_GALAXY_SERVER_LIST": "galaxy",
        "ANSIBLE_GALAXY_SERVER_GALAXY_URL": "https://galaxy.ansible.com/",
        "ANSIBLE_GALAXY_SERVER_GALAXY_TOKEN": token,
    }


def main() -> int:
    parser = argparse.ArgumentParser(prog="make release", description=__doc__)
    parser.add_argument("version", nargs="?", default="")
    parser.add_argument("--publish", action="store_true", help="upload the artifact of a tagged commit to Galaxy")
    options = parser.parse_args()
    needs_rollback = False
    try:
        require_ready(options.version, options.publish)
        pairs = (matrix.boundary_pair(0), matrix.boundary_pair(-1))
        if not options.publish:
            require_all_tests()
            needs_rollback = True
            write_version(options.version)
            run(CHANGELOG)
        require_version(options.version)
        with tempfile.TemporaryDirectory() as directory:
            package.check_import(Path(directory))
        artifact = build_artifact(ROOT / ARTIFACTS / options.version)
        wheel = build_wheel(artifact.parent)
        for pair in pairs:
            smoke_test(artifact, pair)
        if options.publish:
            run(["ansible-galaxy", "collection", "publish", artifact], environment=galaxy())
            print(f"release: {artifact.name} was published to Galaxy")
        else:
            git("commit", "--all", "--allow-empty", "--message", f"Release {options.version}")
            needs_rollback = False
            git("tag", options.version)
            print(f"release: built and tested {artifact.relative_to(ROOT)}; tagged this commit as {options.version}")
            print(f"release: the test bed is {wheel.relative_to(ROOT)}")
            print("release: to publish it, push the commit and the tag")
    except (NotReady, GateFailed, matrix.PythonMissing, subprocess.CalledProcessError) as problem:
        details = getattr(problem, "stderr", None) or ""
        print(f"error: {problem}\n{details}".rstrip(), file=sys.stderr)
        return 1
    finally:
        if needs_rollback:
            # The checkout was clean, so this discards only the changes of this run.
            git("restore", ".")
    return 0


if __name__ == "__main__":
    sys.exit(main())
