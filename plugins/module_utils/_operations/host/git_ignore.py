# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the collection's data and keys out of git, with a .gitignore in their directory."""

from __future__ import annotations

import contextlib
import os
import typing as t
from pathlib import Path

from .atomic import flush, replacing
from .file_facts import read_text_if_exists

# The collection's files in each kind of directory, including temporary ones, as patterns of a .gitignore.
STAGING = (".arriving-*",)
BACKUPS = ("????-??-??T??-??-??Z*.db*", *STAGING, "/last_run*.json*", "/.restored-revision*")
CAS = ("/ca.key*", "/ca.crt*", "/peer-ca.key*", "/peer-ca.crt*", "/new-prepared", "/new-trusted", "/new-signing")
CLIENT = ("/client.key*", "/client.env*", "/etcd3.yml*")
_NAME = ".gitignore"


def ignore_directory(directory: str, patterns: t.Sequence[str]) -> None:
    """Creates a private directory if it is missing, and makes git ignore it. Raises OSError.

    If it has a .gitignore, or other files than those that match the patterns, only the matching files are ignored.
    """
    os.makedirs(directory, 0o700, exist_ok=True)
    # A killed run may have left the temporary file.
    if all(_matches(directory, (*patterns, f"/{_NAME}.new"))):
        with replacing(os.path.join(directory, _NAME), 0o600) as file:
            # Whatever the umask, a group that shares the directory must be able to read it.
            os.fchmod(file.fileno(), 0o644)
            file.write(b"*\n")
    else:
        ignore_files(directory, patterns)


def ignore_files(directory: str, patterns: t.Sequence[str]) -> None:
    """Appends the missing patterns to the directory's .gitignore, if it is in a git checkout. Raises OSError."""
    if not checkout_of(directory):
        return
    path = os.path.join(directory, _NAME)
    lines = (read_text_if_exists(path) or "").splitlines()
    missing = [pattern for pattern in patterns if pattern not in lines]
    if missing and "*" not in lines:
        with open(path, "a", encoding="utf-8") as file:
            file.write("\n".join(["", "# Data and keys of quorum.etcd", *missing, ""]))
        flush(path)


def ignore_existing(directory: Path, patterns: t.Sequence[str]) -> None:
    """Makes git ignore a directory that has some of these files, unless it is read-only or another user's."""
    with contextlib.suppress(OSError):
        if any(any(directory.glob(pattern.lstrip("/"))) for pattern in patterns):
            ignore_directory(str(directory), patterns)


def checkout_of(directory: str) -> str:
    """Returns the root of the git checkout that contains the directory; empty if there is none."""
    real = Path(directory).resolve()
    return next((str(parent) for parent in (real, *real.parents) if os.path.exists(parent / ".git")), "")


def _matches(directory: str, patterns: t.Sequence[str]) -> t.Iterator[bool]:
    """Yields for each file in and below the directory whether it, or its own directory, matches one of the patterns."""
    for parent, _directories, names in os.walk(directory):
        for name in names:
            path = Path("/", os.path.relpath(parent, directory), name)
            yield any(path.match(pattern) or path.parent.match(pattern) for pattern in patterns)
