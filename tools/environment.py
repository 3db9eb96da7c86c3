# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prepares the checkout for the make targets: creates the virtual environment and the collection's import path.

Runs before anything is installed, so it must work on any Python 3 with only the standard library. Returns within
milliseconds if the environment is up to date.
"""

import contextlib
import fcntl
import hashlib
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import time
import zipfile

ROOT = pathlib.Path(__file__).resolve().parent.parent
VENV = ROOT / ".venv"
REQUIREMENTS = ROOT / "tests" / "requirements.txt"
TESTBED = ROOT / "tests" / "testbed" / "pyproject.toml"
CACHE = ROOT / ".cache"
LOG = CACHE / "install.log"
COLLECTIONS_LOG = CACHE / "install-collections.log"
TREE = CACHE / "collections" / "ansible_collections" / "quorum" / "etcd"
# Installing all 92 collections of the `ansible` package is slower than everything else, so only a few are extracted.
BUNDLE = ROOT / "tests" / "collections.txt"
COLLECTIONS = ("ansible.posix", "community.crypto", "community.docker", "community.library_inventory_filtering_v1")
PROGRESS_INTERVAL = 10
COLUMNS = 79
OLDEST = (3, 15)
CANDIDATES = ("python3", "python3.15", "python")


class Missing(Exception):
    """A prerequisite is missing. The message names it and how to get it."""


def version_of(python):
    """The (major, minor) of an interpreter, or None if it does not run (such as an inactive pyenv shim)."""
    try:
        answer = subprocess.run(
            [python, "-c", "import sys; print('%d %d' % sys.version_info[:2])"],
            stdout=subprocess.PIPE,
            stderr=subprocess.DEVNULL,
            check=True,
            timeout=30,
        )
    except (OSError, subprocess.SubprocessError):
        return None
    major, minor = answer.stdout.split()
    return int(major), int(minor)


def find_interpreter():
    """$PYTHON if it is set, otherwise the first sufficiently recent interpreter on PATH."""
    chosen = os.environ.get("PYTHON")
    # make puts the environment first in PATH, where it would hide the interpreter that replaces it.
    search_path = os.pathsep.join(entry for entry in os.get_exec_path() if entry != str(VENV / "bin"))
    seen = []
    names = [chosen] if chosen else CANDIDATES
    for name in names:
        path = shutil.which(name, path=search_path)
        version = version_of(path) if path else None
        if version and version >= OLDEST:
            return path
        if version:
            seen.append("%s is %d.%d" % ((path,) + version))
    raise Missing(
        "Python %d.%d or newer is needed%s (%s): install it, or run: make PYTHON=/path/to/python3"
        % (OLDEST + (" as PYTHON" if chosen else "", ", ".join(seen) or "none found"))
    )


def require_venv(python):
    """Debian ships ensurepip in a separate package."""
    probe = subprocess.run([python, "-c", "import ensurepip, venv"], stderr=subprocess.DEVNULL, check=False)
    if probe.returncode:
        raise Missing(
            "%s cannot create virtual environments: apt-get install python3-venv (Debian, Ubuntu), or select "
            "another: make PYTHON=/path/to/python3" % python
        )


def wanted_stamp():
    """A hash that changes whenever the environment needs an update."""
    files = REQUIREMENTS.read_bytes() + TESTBED.read_bytes()
    return hashlib.sha256(files + wanted_collections().encode() + str(VENV).encode()).hexdigest()


def wanted_collections() -> str:
    return "%s: %s" % (BUNDLE.read_text(), " ".join(COLLECTIONS))


def has_wanted_python():
    """Whether the environment has an interpreter, and if $PYTHON is set, that one."""
    current = os.path.realpath(str(VENV / "bin" / "python"))
    if not os.environ.get("PYTHON"):
        return os.access(current, os.X_OK)
    # $PYTHON can be a wrapper, such as a pyenv shim.
    wanted = subprocess.check_output([find_interpreter(), "-c", "import sys; print(sys.executable)"])
    return current == os.path.realpath(os.fsdecode(wanted.strip()))


def is_ready():
    stamp = VENV / ".requirements"
    return stamp.is_file() and stamp.read_text() == wanted_stamp() and has_wanted_python()


class LoggedProcess:
    """A long-running command that writes to a log. On failure, the error quotes the log."""

    def __init__(self, command, log):
        self._log = log
        with log.open("ab") as output:
            # pip resolves the test bed's relative path against the working directory.
            self._process = subprocess.Popen(
                command, cwd=str(ROOT), stdin=subprocess.DEVNULL, stdout=output, stderr=subprocess.STDOUT
            )

    def __enter__(self):
        return self

    def __exit__(self, *_):
        if self._process.poll() is None:
            self._process.kill()
            self._process.wait()

    def wait(self, failure):
        while self._process.poll() is None:
            try:
                self._process.wait(PROGRESS_INTERVAL)
            except subprocess.TimeoutExpired:
                print(("  in progress: %s" % (self._lines() or ["starting"])[-1])[:COLUMNS].rstrip(), flush=True)
        if self._process.returncode:
            lines = self._lines()
            reasons = [line for line in lines if line.lower().startswith("error")] or lines[-3:]
            raise Missing("%s (full log: %s):\n  %s" % (failure, self._log.relative_to(ROOT), "\n  ".join(reasons)))

    def _lines(self):
        return [line.strip() for line in self._log.read_text(errors="replace").splitlines() if line.strip()]


def run_logged(command: "list[str]", failure: str) -> None:
    with LoggedProcess(command, LOG) as running:
        running.wait(failure)


def pip_of(python: "str | pathlib.Path") -> "list[str]":
    return [str(python), "-m", "pip", "--disable-pip-version-check", "--no-input"]


def download_command(pip: "list[str]", directory: "str | pathlib.Path") -> "list[str]":
    """The command that downloads the wheel with the collections."""
    return [*pip, "download", "--no-deps", "--only-binary", ":all:", "--dest", str(directory), "-r", str(BUNDLE)]


def install():
    """Creates or updates the virtual environment."""
    if not has_wanted_python() or not version_of(str(VENV / "bin" / "python")):
        make_venv()
    pip = pip_of(VENV / "bin" / "python")
    # Skip bytecode compilation: most modules are never imported.
    command = [*pip, "install", "--no-compile", "--progress-bar", "off", "-r", str(REQUIREMENTS)]
    with contextlib.ExitStack() as stack:
        directory = stack.enter_context(tempfile.TemporaryDirectory(dir=str(CACHE)))
        download = download_command(pip, directory)
        bundle = None if has_collections() else stack.enter_context(LoggedProcess(download, COLLECTIONS_LOG))
        run_logged(command, "installing %s failed" % REQUIREMENTS.relative_to(ROOT))
        if bundle:
            bundle.wait("downloading %s failed" % BUNDLE.relative_to(ROOT))
            unpack_collections(pathlib.Path(directory))
    (VENV / ".requirements").write_text(wanted_stamp())


def make_venv():
    python = find_interpreter()
    require_venv(python)
    shutil.rmtree(str(VENV), ignore_errors=True)
    run_logged([python, "-m", "venv", str(VENV)], "creating the virtual environment failed")


def has_collections():
    stamp = VENV / ".collections"
    return stamp.is_file() and stamp.read_text() == wanted_collections()


def unpack_collections(directory):
    """Extracts the collections into site-packages, where Ansible finds them through sys.path."""
    (wheel,) = directory.glob("*.whl")
    (packages,) = VENV.glob("lib/python3.*/site-packages")
    extract_collections(wheel, packages)
    (VENV / ".collections").write_text(wanted_collections())


def extract_collections(wheel: pathlib.Path, packages: pathlib.Path) -> None:
    with zipfile.ZipFile(str(wheel)) as archive:
        for collection in COLLECTIONS:
            place = "ansible_collections/%s/" % collection.replace(".", "/")
            shutil.rmtree(str(packages / place), ignore_errors=True)
            archive.extractall(str(packages), [name for name in archive.namelist() if name.startswith(place)])


def link_tree() -> None:
    """Symlinks the checkout as `ansible_collections/<namespace>/<name>`, the layout that Ansible requires."""
    TREE.parent.mkdir(parents=True, exist_ok=True)
    if TREE.is_symlink() and TREE.resolve() == ROOT:
        return
    replacement = TREE.with_name("etcd.%d" % os.getpid())
    replacement.symlink_to(ROOT)
    replacement.rename(TREE)


def prepare():
    link_tree()
    if is_ready():
        return
    with (CACHE / "install.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if is_ready():
            return
        print("Installing into .venv; this takes 30 s or more (see .cache/install.log) ...", flush=True)
        started = time.monotonic()
        for log in (LOG, COLLECTIONS_LOG):
            log.write_bytes(b"")
        install()
        print("Installed in %.0f s." % (time.monotonic() - started), flush=True)


if __name__ == "__main__":
    try:
        prepare()
    except Missing as problem:
        sys.exit("error: %s" % problem)
