# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Adds releases to the user's cache by an atomic rename from a staging directory."""

from __future__ import annotations

import os
import shutil
import subprocess
import tempfile
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress
from pathlib import Path

from . import catalogue, releases

SECONDS_FOR_VERSION = 30
PROGRAMS = ("etcd", "etcdctl", "etcdutl")


class FetchFailed(Exception):
    """Fetching a release from one source failed. The message is one line."""


@contextmanager
def working_folder(name: str) -> Iterator[Path]:
    """Creates a staging directory in the cache, after removing those left by killed processes.

    The caller must hold the lock for this name.
    """
    releases.CACHE.mkdir(parents=True, exist_ok=True)
    for leftover in releases.CACHE.glob(f".{name}-*"):
        shutil.rmtree(leftover, ignore_errors=True)
    with tempfile.TemporaryDirectory(prefix=f".{name}-", dir=releases.CACHE) as folder:
        yield Path(folder)


def keep(programs: Path, source: str) -> str:
    """Moves the etcd binaries into the cache, and returns their version.

    An existing release is renamed first, so running processes are unaffected.
    """
    response = run("etcd --version", [str(programs / "etcd"), "--version"], SECONDS_FOR_VERSION)
    version = catalogue.reported_version(response)
    if version is None:
        raise FetchFailed(f"the etcd binary from {source} does not report its version: {response.strip()[:80]}")
    prepared = programs.parent / "prepared"
    prepared.mkdir()
    for program in PROGRAMS:
        if (programs / program).exists():
            shutil.move(programs / program, prepared / program)
    (prepared / "source").write_text(source + "\n")
    target = releases.CACHE / version
    with suppress(FileNotFoundError):
        target.rename(prepared.with_name("replaced"))
    prepared.rename(target)
    return target.name


def run(
    step: str,
    command: list[str],
    seconds: float,
    cwd: Path | None = None,
    environment: Mapping[str, str] | None = None,
) -> str:
    """Runs a command and returns its output. Raises FetchFailed with the step name on failure or timeout."""
    try:
        result = subprocess.run(
            command,
            cwd=cwd,
            capture_output=True,
            text=True,
            timeout=seconds,
            check=False,
            env={**os.environ, "LC_ALL": "C.UTF-8", **(environment or {})},
        )
    except subprocess.TimeoutExpired:
        raise FetchFailed(f"`{step}` took longer than {seconds:.0f} s") from None
    if result.returncode != 0:
        lines = result.stderr.splitlines()
        causes = [line for line in lines if line.startswith("E:")] or lines[-2:] or ["no output"]
        raise FetchFailed(f"{step}: {' '.join(' '.join(causes).split())[:300]}")
    return result.stdout
