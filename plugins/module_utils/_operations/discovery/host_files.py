# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the host's files for the discovery of existing etcd instances, whose rules do no I/O themselves."""

from __future__ import annotations

import contextlib
import glob
import os
import stat
import typing as t

from ..._core.discovery.files import NotUnderstood
from ..._formats.bounded import read_bytes, read_start

# Not `decode_text`: discovery must not find settings or CAs in UTF-16, which systemd and etcd cannot read.
_ENCODING = "utf-8-sig"


def _read_regular_file(path: str) -> str | None:
    """Returns a file's text; None unless it is a regular file. Raises OSError and LimitExceeded."""
    try:
        if not stat.S_ISREG(os.stat(path).st_mode):
            return None
    except (FileNotFoundError, NotADirectoryError, ValueError):
        return None
    return read_bytes(path).decode(_ENCODING, "replace")


def read_text(path: str) -> str:
    """Returns the text of a regular file; empty if there is none or it is unreadable. Raises LimitExceeded."""
    with contextlib.suppress(OSError):
        return _read_regular_file(path) or ""
    return ""


def searched_text(path: str) -> str:
    """Returns the start of a file that may belong to another program, which is not refused for its size."""
    return read_start(path).decode(_ENCODING, "replace")


class HostFiles:
    """The access to this host's files with which discovery finds etcd's configuration.

    Only the controller parses YAML. `documents` has its results by path, and `unparsed` collects the texts that it
    still has to parse.
    """

    def __init__(self, documents: t.Mapping[str, t.Any]) -> None:
        self._documents = documents
        self.unparsed: dict[str, str] = {}

    def read(self, path: str) -> str | None:
        """Returns a file's text, or None if there is no such file. Raises NotUnderstood if it is unreadable."""
        try:
            return _read_regular_file(path)
        except OSError as error:
            raise NotUnderstood(f"{path} cannot be read: {error.strerror}") from error

    def script(self, path: str) -> str:
        """Returns the text of a file that starts with `#!`; empty for any other file."""
        if path.startswith(("/proc/", "/sys/")) or read_start(path, 2) != b"#!":
            return ""
        # A program may have its archive appended.
        return searched_text(path)

    def load(self, path: str) -> t.Any:
        """Returns a YAML file as the controller has parsed it. If it has not, queues the text and returns None."""
        if path not in self._documents:
            self.unparsed[path] = read_text(path)
        return self._documents.get(path)

    def glob(self, pattern: str) -> list[str]:
        return sorted(filter(os.path.isfile, glob.glob(pattern)))

    def is_executable(self, path: str) -> bool:
        return os.path.isfile(path) and os.access(path, os.X_OK)

    def is_public(self, path: str) -> bool:
        """Returns whether the path is a world-readable file."""
        return os.path.isfile(path) and bool(os.stat(path).st_mode & stat.S_IROTH)

    def owner_of(self, path: str) -> int:
        """Returns the UID of a file's owner, or that of root if the file cannot be found."""
        with contextlib.suppress(OSError):
            return os.stat(path).st_uid
        return 0

    def real_path(self, path: str) -> str:
        return os.path.realpath(path)
