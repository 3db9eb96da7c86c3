# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads ``releases.toml``: the etcd releases that the tests need, and their sources."""

from __future__ import annotations

import re
from pathlib import Path

import tomllib

FILE = Path(__file__).with_name("releases.toml")
OLDEST_TESTED_MINOR = (3, 4)
OLDEST_MAINTAINED = (3, 5, 30)
"""Older releases have membership bugs that the collection warns about or works around."""
LATEST = "latest"
VERSION = r"\d+\.\d+\.\d+(?:-(?:alpha|beta|rc)\.\d+)?"
"""The pattern of an exact version, which may be a pre-release such as `3.8.0-alpha.0`."""


def numbers(version: str) -> tuple[int, ...]:
    """Parses a version such as `3.5.30` into a comparable tuple. A pre-release has the numbers of its release."""
    return tuple(int(part) for part in version.partition("-")[0].split("."))


def is_pre_release(version: str) -> bool:
    return "-" in version


def precedence(version: str) -> tuple[tuple[int, ...], bool, str, int]:
    """Returns the sort key of an exact version. A pre-release comes before its release."""
    stage, _, number = version.partition("-")[2].partition(".")
    return numbers(version), not is_pre_release(version), stage, int(number or 0)


def reported_version(output: str) -> str | None:
    """Returns the version in the output of `etcd --version`, or None if it has none."""
    match = re.search(f"etcd Version: ({VERSION})", output)
    return match[1] if match else None


def minor(version: str) -> str:
    """Returns the minor version: `3.5` for `3.5.30`."""
    return ".".join(version.split(".")[:2])


def is_next(later: str, version: str) -> bool:
    """Returns whether the minor release of ``later`` comes right after that of ``version``."""
    major, number = numbers(version)[:2]
    return numbers(later)[:2] == (major, number + 1)


def load(file: Path = FILE) -> dict[str, tuple[str, ...]]:
    """Returns the sources of each release, by version."""
    return {version: tuple(sources) for version, sources in tomllib.loads(file.read_text()).items()}


def tested_minors() -> tuple[str, ...]:
    """Returns the minor versions on which every behavior test must pass, oldest first."""
    minors = (minor(version) for version in load())
    return tuple(
        dict.fromkeys(minor_version for minor_version in minors if numbers(minor_version) >= OLDEST_TESTED_MINOR)
    )


def exact(wanted: str) -> str:
    """Resolves a minor version (``3.6``) or ``latest`` to the newest match in the catalogue.

    Returns an exact version unchanged. Raises LookupError for an unknown minor version, and for any other text.
    """
    if re.fullmatch(VERSION, wanted):
        return wanted
    if not re.fullmatch(rf"\d+\.\d+|{LATEST}", wanted):
        raise LookupError(f"{wanted} is not an etcd version; use a form such as 3.6, 3.6.5 or 3.8.0-alpha.0")
    matching = [version for version in load() if wanted in (minor(version), LATEST)]
    if not matching:
        raise LookupError(f"etcd {wanted} is not in {FILE.name}; specify a full version, such as {wanted}.1")
    return max(matching, key=numbers)
