# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The access to a host's files that discovery needs, and the errors of a configuration that it cannot read."""

from __future__ import annotations

import typing as t


class NotUnderstood(Exception):
    """The error for an etcd instance whose settings cannot be determined. The message is the cause."""


class WouldNotStart(NotUnderstood):
    """The error for an instance whose next start would fail, or would use a unit that systemd has not loaded yet."""


class Files(t.Protocol):
    """Read-only access to a host's files."""

    def read(self, path: str) -> str | None:
        """Returns a file's text, or None if there is no such file. Raises NotUnderstood if it is unreadable."""

    def script(self, path: str) -> str:
        """Returns a file's text if it starts with `#!`; otherwise an empty string."""

    def load(self, path: str) -> t.Any:
        """Returns the parsed YAML file; None if it is missing, unreadable or invalid."""

    def glob(self, pattern: str) -> list[str]: ...

    def is_executable(self, path: str) -> bool: ...

    def is_public(self, path: str) -> bool:
        """Returns whether every user may read the file."""

    def owner_of(self, path: str) -> int:
        """Returns the UID of a file's owner, or that of root if the file cannot be found."""

    def real_path(self, path: str) -> str: ...


def required_text(files: Files, path: str) -> str:
    """Returns the text of a file that etcd needs to start. Raises NotUnderstood if it is missing or unreadable."""
    text = files.read(path)
    if text is None:
        raise WouldNotStart(f"{path} does not exist")
    return text
