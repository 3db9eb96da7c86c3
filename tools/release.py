# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make release VERSION=1.2.3`: `make test-all`, the changelog, the artifact, the demo from it, and the tag.

The test bed's wheel lies beside the artifact.

With `--publish`, on a commit that has the tag, the artifact goes to Galaxy.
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

from tests.ansible_playbook import INSTALLED

from . import matrix
from .ansible_startup import KEPT
from .lint import package
from .lint.gate import GateFailed, run

ROOT = Path(__file__).resolve().parents[1]
ARTIFACTS = Path("build") / "release"
TESTBED = Path("tests") / "testbed"
VERSIONS = {Path("galaxy.yml"): "version: {}", TESTBED / "pyproject.toml": 'version = "{}"'}
"""The line that says which version it is, by its file."""
CHANGELOG = ("antsibull-changelog", "release", "--update-existing", "--refresh", "--reload-plugins")
BUNDLED = sysconfig.get_path("purelib")
BUILD_WHEEL = "import sys; from flit_core import buildapi; buildapi.build_wheel(sys.argv[1])"
"""What pip calls to build it, without the environment with flit_core that pip would fetch for it first."""


class NotReady(Exception):
    """The release cannot be made yet; the message says why, and what to do."""


def git(*words: str, root: Path = ROOT) -> str:
    return subprocess.run(["git", *words], cwd=root, check=True, capture_output=True, text=True).stdout.strip()


def require_ready(version: str, publish: bool, root: Path = ROOT) -> None:
    """Raises NotReady for what is no version, for changes that are not committed, and for a tag that is there too early
    or not yet.
    """
    if not re.fullmatch(r"\d+\.\d+\.\d+", version):
        raise NotReady(f"{version!r} is no version; one reads like 1.2.3: make release VERSION=1.2.3")
    if git("status", "--porcelain", root=root):
        raise NotReady("the checkout has changes; commit them, or put them away with git stash")
    is_tagged = version in git("tag", "--points-at", "HEAD", root=root).splitlines()
    if publish and not is_tagged:
        raise NotReady(f"this commit has no tag {version}; make it with: make release VERSION={version}")
    if not publish and git("tag", "--list", version, root=root):
        raise NotReady(f"the tag {version} is there already; take the next version")


def require_all_tests(root: Path = ROOT) -> None:
    """Raises NotReady unless every part of `make test-all` passes. With `CI` set, a missing program is a failure."""
    if subprocess.run(["make", "test-all", "PART=", "CI=true"], cwd=root, check=False).returncode:
        raise NotReady("make test-all failed; fix the failures above and run make release again")


def write_version(version: str, root: Path = ROOT) -> None:
    for file, line in VERSIONS.items():
        text = (root / file).read_text(encoding="utf-8")
        (root / file).write_text(re.sub(f"(?m)^{line.format('.*')}$", line.format(version), text), encoding="utf-8")


def require_version(version: str, root: Path = ROOT) -> None:
    for file, line in VERSIONS.items():
        if line.format(version) not in (root / file).read_text(encoding="utf-8").splitlines():
            raise NotReady(f"{file} has another version than {version}, which the tag has")


def build_anew(folder: Path) -> Path:
    """The artifact, in a folder that may have one of an earlier try."""
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    return package.build(folder)


def build_wheel(folder: Path) -> Path:
    """The test bed, as others install it."""
    run(["python", "-c", BUILD_WHEEL, folder], ROOT / TESTBED)
    return next(folder.glob("etcd_testbed-*.whl"))


def install(artifact: Path, python: Path, folder: Path) -> dict[str, str]:
    """Has the ansible-core of this Python install the artifact.

    With the settings that it returns, playbooks run from there, and nothing else of the collection is used.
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
        folder,
        artifact,
    )
    run(command, environment={"ANSIBLE_COLLECTIONS_PATH": str(folder)})
    # The demo reads Ansible's output through ansible.posix, which is installed here.
    # What other runs of Ansible have kept is for their own release and Python.
    return {INSTALLED: f"{folder}{os.pathsep}{BUNDLED}", KEPT: ""}


def try_out(artifact: Path, pair: matrix.Pair) -> None:
    """Installs the artifact with this ansible-core, and plays the demo with nothing else of the collection."""
    print(
        f"release: the demo from {artifact.name}, with ansible-core {pair.core} on Python {pair.python} ...", flush=True
    )
    python = matrix.prepare(pair)
    with tempfile.TemporaryDirectory() as folder:
        run([python, "-m", "tools.demo"], environment=install(artifact, python, Path(folder)))


def galaxy() -> dict[str, str]:
    """Settings with the token of ANSIBLE_GALAXY_TOKEN: as an argument, it would be seen in the list of processes.

    Raises NotReady where there is none.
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
    asked = parser.parse_args()
    is_half_done = False
    try:
        require_ready(asked.version, asked.publish)
        ends = (matrix.end(0), matrix.end(-1))
        if not asked.publish:
            require_all_tests()
            is_half_done = True
            write_version(asked.version)
            run(CHANGELOG)
        require_version(asked.version)
        with tempfile.TemporaryDirectory() as folder:
            package.check_import(Path(folder))
        artifact = build_anew(ROOT / ARTIFACTS / asked.version)
        wheel = build_wheel(artifact.parent)
        for pair in ends:
            try_out(artifact, pair)
        if asked.publish:
            run(["ansible-galaxy", "collection", "publish", artifact], environment=galaxy())
            print(f"release: {artifact.name} is on Galaxy")
        else:
            git("commit", "--all", "--message", f"Release {asked.version}")
            is_half_done = False
            git("tag", asked.version)
            print(
                f"release: {artifact.relative_to(ROOT)} is built and tried, and this commit has the tag {asked.version}"
            )
            print(f"release: the test bed is {wheel.relative_to(ROOT)}")
            print("release: to publish it, push the commit and the tag")
    except (NotReady, GateFailed, matrix.NotHere, subprocess.CalledProcessError) as problem:
        details = getattr(problem, "stderr", None) or ""
        print(f"error: {problem}\n{details}".rstrip(), file=sys.stderr)
        return 1
    finally:
        if is_half_done:
            # There were no changes before, so these are all of this run.
            git("restore", ".")
    return 0


if __name__ == "__main__":
    sys.exit(main())
