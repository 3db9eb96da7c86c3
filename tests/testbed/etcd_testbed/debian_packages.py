# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fetches the etcd packages of a Debian suite into the user's cache, without installing them.

Queries apt for the configured mirror, so both source file formats work. apt uses a private state directory, which
leaves the system's lists and packages unchanged.
"""

from __future__ import annotations

import os
import re
import shutil
from contextlib import suppress
from pathlib import Path

from . import release_cache
from .release_cache import FetchFailed, keep, working_folder

SOURCE = "Debian "
"""Prefix of the source name, followed by the suite."""
DEVELOPMENT_SUITES = ("forky",)
"""Unreleased suites. Their Release file expires if a mirror is not updated for a week."""
KEYRING = Path("/usr/share/keyrings/debian-archive-keyring.gpg")
SECONDS_FOR_APT = 300


def fetch(suite: str, version: str) -> str:
    """Caches the suite's etcd, then raises FetchFailed if it is another version. Takes no lock."""
    fetched = _fetch_suite(suite)
    if fetched != version:
        raise FetchFailed(f"the package now contains {fetched}")
    return fetched


def _fetch_suite(suite: str) -> str:
    """Caches the suite's etcd from the first mirror that works, and returns its version."""
    *earlier_mirrors, last_mirror = _configured_mirrors()
    for mirror in earlier_mirrors:
        with suppress(FetchFailed):
            return _fetch_from(mirror, suite)
    return _fetch_from(last_mirror, suite)


def _fetch_from(mirror: str, suite: str) -> str:
    with working_folder(suite) as folder:
        _update(folder, suite, mirror)
        _apt(folder, "download", "etcd-server", "etcd-client", cwd=folder)
        for package in folder.glob("*.deb"):
            _run(["dpkg", "-x", str(package), str(folder / "root")])
        return keep(folder / "root" / "usr" / "bin", SOURCE + suite)


def _configured_mirrors() -> list[str]:
    """Returns the URLs of the configured apt archives that have a ``main`` component, in order.

    The signature check later determines whether an archive is Debian's.
    """
    if not shutil.which("apt-get") or not shutil.which("dpkg"):
        raise FetchFailed("apt-get and dpkg are needed, and this machine has none")
    # --print-uris supports both source file formats, and needs neither downloaded lists nor root.
    output = _run(["apt-get", "update", "--print-uris"])
    mirrors = re.findall(r"^'(\S+?)dists/[a-z]+/main/binary-", output, re.MULTILINE)
    if not mirrors:
        raise FetchFailed("apt has no source of Debian's main archive configured")
    return list(dict.fromkeys(mirrors))


def _update(folder: Path, suite: str, mirror: str) -> None:
    """Sets up a private apt state in ``folder``, and downloads the suite's package lists into it."""
    key = f"[signed-by={KEYRING}] " if KEYRING.exists() else ""
    (folder / "sources.list").write_text(f"deb {key}{mirror} {suite} main\n")
    (folder / "status").touch()
    (folder / "lists").mkdir()
    try:
        _apt(folder, "update")
    except FetchFailed as problem:
        if suite not in DEVELOPMENT_SUITES or "expired" not in str(problem):
            raise
        (folder / "apt.conf").write_text('Acquire::Check-Valid-Until "false";\n')
        _apt(folder, "update")


def _apt(folder: Path, *command: str, cwd: Path | None = None) -> str:
    """Runs apt-get with the private state in ``folder``, and returns its output."""
    options = {
        "Dir::State": folder,
        "Dir::State::lists": folder / "lists",
        "Dir::State::status": folder / "status",
        "Dir::Cache": folder / "cache",
        "Dir::Etc::sourcelist": folder / "sources.list",
        "Dir::Etc::sourceparts": "-",
        "Dir::Etc::preferences": "-",
        "Dir::Etc::preferencesparts": "-",
        "Acquire::Languages": "none",
        "Acquire::IndexTargets::deb::DEP-11::DefaultEnabled": "false",
        "Acquire::IndexTargets::deb::Contents-deb::DefaultEnabled": "false",
        "APT::Sandbox::User": "root" if os.geteuid() == 0 else "",
        "APT::Update::Error-Mode": "any",
    }
    arguments = [argument for name, value in options.items() for argument in ("-o", f"{name}={value}")]
    if (folder / "apt.conf").exists():
        arguments += ["-c", str(folder / "apt.conf")]
    return _run(["apt-get", "--quiet", *arguments, *command], cwd=cwd)


def _run(command: list[str], cwd: Path | None = None) -> str:
    return release_cache.run(f"{Path(command[0]).name} {command[-1]}", command, SECONDS_FOR_APT, cwd)
