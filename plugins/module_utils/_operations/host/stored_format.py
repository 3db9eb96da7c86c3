# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Format versions of the JSON files that the collection stores. See docs/reference/stored-formats.md."""

from __future__ import annotations

import json
import typing as t

from ..._core.refusals.advice import PLAYBOOK, wording
from ..._core.refusals.refusal import FORMAT_TOO_NEW, RECORD_UNREADABLE, Refusal
from ..._formats.bounded import LimitExceeded, read_bytes
from ..cluster.exceptions import Refused
from .atomic import replace_file

VERSION_KEY = "format_version"

T = t.TypeVar("T")
Fields = t.Mapping[str, t.Any]


class StoredFormat(t.NamedTuple):
    """The versioned format of one kind of JSON file that the collection stores.

    `version` is the version that this release writes, and the newest that it reads. `if_newer` and `if_unreadable` tell
    the user what to do about a file that has a newer version, or that cannot be read.
    """

    name: str
    version: int
    if_newer: str
    if_unreadable: str

    def encode(self, fields: Fields) -> str:
        return json.dumps({VERSION_KEY: self.version, **fields}, indent=2) + "\n"

    def decode(self, path: str, content: bytes, parse: t.Callable[[Fields], T]) -> T:
        """Checks the format version of a JSON file's content, and returns what `parse` makes of it. Raises Refused."""
        try:
            fields = json.loads(content)
            if not isinstance(fields, dict):
                raise self.unreadable_error(path, "it is not a JSON object")
            self._check_version(path, fields.get(VERSION_KEY, 1))
            return parse(fields)
        except json.JSONDecodeError as error:
            raise self.unreadable_error(path, f"it is not valid JSON ({error})") from error
        except KeyError as error:
            raise self.unreadable_error(path, f"the field {error} is missing") from error
        except (TypeError, ValueError, OverflowError, RecursionError) as error:
            raise self.unreadable_error(path, str(error)) from error

    def read(self, path: str, parse: t.Callable[[Fields], T]) -> T | None:
        """Returns what `parse` makes of a JSON file's fields, or None if the file does not exist. Raises Refused."""
        try:
            content = read_bytes(path)
        except FileNotFoundError:
            return None
        except LimitExceeded as error:
            raise self.unreadable_error(path, error.reason) from error
        except OSError as error:
            raise self.unreadable_error(path, error.strerror or str(error)) from error
        return self.decode(path, content, parse)

    def require_replaceable(self, path: str) -> None:
        """Raises Refused if the file has a newer format. A damaged file may be replaced."""
        try:
            self.read(path, dict)
        except Refused as refused:
            if refused.refusal.code == FORMAT_TOO_NEW:
                raise

    def write(self, path: str, fields: Fields, mode: int) -> None:
        """Replaces the file atomically, unless it has a newer format. Raises Refused, OSError."""
        self.require_replaceable(path)
        replace_file(path, self.encode(fields), mode)

    def _check_version(self, path: str, version: object) -> None:
        """Refuses a format version that is invalid, or newer than this release reads."""
        if isinstance(version, bool) or not isinstance(version, int) or version < 1:
            raise self.unreadable_error(path, f"{VERSION_KEY} is not a positive integer")
        if version > self.version:
            message = (
                f"the {self.name} {path} has format version {version}, but this release of quorum.etcd supports only "
                f"versions up to {self.version}"
            )
            raise Refused(Refusal(FORMAT_TOO_NEW, message, self.if_newer))

    def unreadable_error(self, path: str, reason: str) -> Refused:
        message = f"the {self.name} {path} cannot be read: {reason}"
        return Refused(Refusal(RECORD_UNREADABLE, message, self.if_unreadable))


def field(fields: Fields, name: str, kind: type, nullable: bool = False) -> t.Any:
    """Returns a field after checking its type. Raises KeyError, TypeError."""
    value = fields[name]
    if isinstance(value, kind) or (nullable and value is None):
        return value
    raise TypeError(f"the field {name!r} is not of type {kind.__name__}")


def warning_text(refusal: Refusal) -> str:
    """Returns a refusal's code, message and next step as one warning, for a task that continues despite it."""
    return f"{refusal.code}: {refusal.message}. {wording(refusal.next_step, PLAYBOOK)}"
