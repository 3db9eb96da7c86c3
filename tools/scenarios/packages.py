# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Downloads the packages that the scenarios need besides Molecule's, for an environment that `make` did not create.

They are unpacked in the checkout's cache, at the versions that `make` installs. None has compiled code, and their
dependencies come with ansible-core and the Docker driver.
"""

from __future__ import annotations

import contextlib
import hashlib
import importlib.util
import io
import sys
import tempfile
import zipfile
from pathlib import Path

from etcd_testbed import cache

from .. import environment

IMPORTED = ("trustme", "ansible_collections/community/docker", "ansible_collections/ansible/posix")
LOCK_TIMEOUT = 1800


def trustme_requirement() -> str:
    (pinned,) = (line for line in environment.REQUIREMENTS.read_text().splitlines() if line.startswith("trustme=="))
    return pinned


def directory() -> Path:
    """The directory for the current pins. The versions of the collections depend on that of Python."""
    pins = hashlib.sha256((trustme_requirement() + environment.wanted_collections()).encode()).hexdigest()
    return environment.CACHE / "packages" / f"python{sys.version_info.major}.{sys.version_info.minor}-{pins[:8]}"


def description() -> str:
    return f"trustme and community.docker from the Python package index into {directory()}"


def link_into(ephemeral_directory: Path, name: str = "packages") -> None:
    """Creates the link that the scenario has in PYTHONPATH. Its target exists only if a download was necessary."""
    link = ephemeral_directory / name
    link.unlink(missing_ok=True)
    link.symlink_to(directory())


def are_importable() -> bool:
    return all(any(Path(entry, name).is_dir() for entry in sys.path) for name in IMPORTED)


def fetch() -> None:
    """Fills the directory with an atomic rename, unless a concurrent run has done so."""
    target = directory()
    with cache.locked("scenario-packages", LOCK_TIMEOUT):
        if target.is_dir():
            return
        target.parent.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=target.parent) as scratch:
            _download_and_unpack(Path(scratch)).rename(target)


def _download_and_unpack(scratch: Path) -> Path:
    environment.LOG.write_bytes(b"")
    download = [*environment.download_command(_pip(scratch), scratch), trustme_requirement()]
    environment.run_logged(download, "downloading the packages failed; check that pip can reach a package index")
    unpacked = scratch / "unpacked"
    (trustme,) = scratch.glob("trustme-*.whl")
    with zipfile.ZipFile(trustme) as archive:
        archive.extractall(unpacked)
    (bundle,) = scratch.glob("ansible-*.whl")
    environment.extract_collections(bundle, unpacked)
    return unpacked


def _pip(scratch: Path) -> list[str]:
    """This environment's pip, or a temporary one: uv and pipx create environments without it."""
    if importlib.util.find_spec("pip"):
        return environment.pip_of(sys.executable)
    environment.run_logged(
        [sys.executable, "-m", "venv", str(scratch / "venv")], "this environment has no pip; install it there"
    )
    return environment.pip_of(scratch / "venv" / "bin" / "python")


if __name__ == "__main__":
    try:
        # Ansible would show the progress lines only after the download.
        with contextlib.redirect_stdout(io.StringIO()):
            fetch()
    except (environment.Missing, cache.CacheUnusable) as problem:
        sys.exit(str(problem))
