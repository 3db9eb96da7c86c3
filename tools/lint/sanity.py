# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs `ansible-test sanity` on the shipped files. Needs a package index, GitHub on ansible-core 2.22, and no Docker.

Works around four behaviours of ansible-test:

- It downloads get-pip from its own server. A stub that uses ensurepip replaces it.
- It crashes if an interpreter on PATH does not run, such as an inactive pyenv shim.
- It requires the real path `ansible_collections/quorum/etcd`, so it runs on the unpacked artifact.
- In a directory that git ignores, it skips every target and reports success.
"""

from __future__ import annotations

import os
import re
import shutil
import subprocess
from collections.abc import Callable, Iterable
from pathlib import Path

from ansible_test._util.target.common.constants import CONTROLLER_PYTHON_VERSIONS, REMOTE_ONLY_PYTHON_VERSIONS

from etcd_testbed import cache

from .gate import BIN, GateFailed, run
from .package import build

# A run that omits any of these tests is incomplete.
ESSENTIAL = {
    "ansible-doc",
    "changelog",
    "compile",
    "ignores",
    "import",
    "no-assert",
    "pep8",
    "pylint",
    "runtime-metadata",
    "validate-modules",
    "yamllint",
}
SECONDS = 1800
GET_PIP_STUB = """\
import subprocess, sys
arguments = [a for a in sys.argv[1:] if a not in ("--no-setuptools", "--no-wheel")]
subprocess.check_call([sys.executable, "-m", "ensurepip", "--default-pip"], stdout=subprocess.DEVNULL)
sys.exit(subprocess.call([sys.executable, "-m", "pip", "install", "-q"] + arguments))
"""


def home() -> Path:
    """A cached home directory for ansible-test, shared between clones and separate from the user's.

    It includes the user's pip configuration, and the PIP_* variables, which ansible-test does not pass on.
    """
    directory = cache.folder() / "ansible-test"
    (directory / ".config").mkdir(parents=True, exist_ok=True)
    theirs, ours = Path.home() / ".config" / "pip", directory / ".config" / "pip"
    if theirs.is_dir() and not ours.exists():
        ours.symlink_to(theirs)
    settings = {
        name[4:].lower().replace("_", "-"): value
        for name, value in os.environ.items()
        if name.startswith("PIP_") and name != "PIP_CONFIG_FILE"
    }
    (directory / ".pip").mkdir(exist_ok=True)
    (directory / ".pip" / "pip.conf").write_text(
        "[global]\n" + "".join(f"{name} = {value}\n" for name, value in sorted(settings.items()))
    )
    return directory


def write_get_pip_stubs(directory: Path, programs: Path = BIN) -> None:
    """Writes the get-pip stub into ansible-test's download cache, once per pip version that it may request."""
    paths = programs.parent.glob("lib/*/site-packages/ansible_test/_internal/python_requirements.py")
    source = "".join(path.read_text() for path in paths)
    if not source:
        raise GateFailed(f"ansible-test is not installed in {programs.parent}.")
    cache = directory / ".ansible" / "test" / "cache"
    cache.mkdir(parents=True, exist_ok=True)
    for version in set(re.findall(r"""\bpip=['"]([0-9.]+)['"]""", source)):
        (cache / f"get_pip_{version.replace('.', '_')}.py").write_text(GET_PIP_STUB)


def real_interpreter(command: Path) -> Path | None:
    """The interpreter that a command resolves to, or None if it does not run."""
    done = subprocess.run(
        [command, "-c", "import sys; print(sys.executable)"], capture_output=True, text=True, check=False, timeout=30
    )
    return Path(done.stdout.strip()) if done.returncode == 0 else None


def managed_interpreters() -> list[Path]:
    """The bin directories of all pyenv interpreters, active or not."""
    pyenv = shutil.which("pyenv")
    if not pyenv:
        return []
    prefix = subprocess.run([pyenv, "root"], capture_output=True, text=True, check=False).stdout.strip()
    return sorted(Path(prefix).glob("versions/*/bin"))


def interpreter_path(scratch: Path, choose: Callable[[Iterable[str]], set[str]]) -> str:
    """A PATH that starts with the chosen `python3.N` commands and omits directories with broken interpreters."""
    broken = set()
    found: dict[str, Path] = {}
    directories = [Path(directory) for directory in os.environ.get("PATH", os.defpath).split(os.pathsep) if directory]
    for directory in [*managed_interpreters(), *directories]:
        for command in sorted(directory.glob("python3.[0-9]*")):
            if not re.fullmatch(r"python3\.\d+", command.name):
                continue
            real = real_interpreter(command)
            if real is None:
                broken.add(directory)
            else:
                found.setdefault(command.name, real)
    links = scratch / "interpreters"
    links.mkdir()
    for name in choose(found):
        (links / name).symlink_to(found[name])
    return os.pathsep.join(map(str, [links, *(directory for directory in directories if directory not in broken)]))


def unpack(scratch: Path) -> Path:
    """Unpacks the artifact in the layout that ansible-test requires, outside any git work tree."""
    collection = scratch / "ansible_collections" / "quorum" / "etcd"
    collection.mkdir(parents=True)
    shutil.unpack_archive(build(scratch), collection)
    inside = subprocess.run(
        ["git", "rev-parse", "--is-inside-work-tree"], cwd=collection, capture_output=True, check=False
    )
    if inside.returncode == 0:
        raise GateFailed(
            f"{collection} is inside a git work tree, where ansible-test skips every target: set TMPDIR to a "
            "directory outside it."
        )
    return collection


def require_complete_run(output: str) -> None:
    """Raises GateFailed if a successful run skipped all targets or a required test."""
    if "All targets skipped" in output:
        raise GateFailed(f"ansible-test skipped all targets and tested nothing:\n{output}")
    missing = ESSENTIAL - set(re.findall(r'Running sanity test "([^"]+)"', output))
    if missing:
        raise GateFailed(f"ansible-test did not run {', '.join(sorted(missing))}:\n{output}")


def findings(output: str) -> str:
    """The error lines of a failed run, or the whole output if there are none."""
    found = [line for line in output.splitlines() if line.startswith(("ERROR", "FATAL"))]
    return "\n".join(found) or output


def oldest_and_newest(interpreters: Iterable[str]) -> set[str]:
    """The oldest and the newest supported interpreter among those given."""
    supported = [f"python{version}" for version in (*REMOTE_ONLY_PYTHON_VERSIONS, *CONTROLLER_PYTHON_VERSIONS)]
    here = [name for name in supported if name in set(interpreters)]
    return {*here[:1], *here[-1:]}


def check(scratch: Path) -> None:
    """Runs the sanity tests on every supported Python that is installed."""
    _check(scratch, set)


def check_the_oldest_and_the_newest(scratch: Path) -> None:
    """Runs the sanity tests on the oldest and the newest supported Python that is installed."""
    _check(scratch, oldest_and_newest)


def check_with(programs: Path, scratch: Path) -> None:
    """Runs the ansible-test in that bin directory, on its own Python."""
    _check(scratch, lambda _interpreters: set(), programs)


def _check(scratch: Path, choose: Callable[[Iterable[str]], set[str]], programs: Path = BIN) -> None:
    collection = unpack(scratch)
    path = f"{programs}{os.pathsep}{interpreter_path(scratch, choose)}"
    try:
        # ansible-test does not lock its virtual environments while creating them.
        with cache.locked("ansible-test", SECONDS):
            directory = home()
            write_get_pip_stubs(directory, programs)
            output = run(
                [str(programs / "ansible-test"), "sanity", "--local", "--color", "no"],
                cwd=collection,
                environment={"HOME": str(directory), "PATH": path},
                timeout=SECONDS,
            )
    except cache.CacheUnusable as problem:
        raise GateFailed(str(problem)) from problem
    except GateFailed as failure:
        raise GateFailed(findings(str(failure))) from failure
    require_complete_run(output)
