# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result fields that all functions share, and the exception for a failure without a code."""

from __future__ import annotations

import typing as t

Result = t.Dict[str, t.Any]


class Outcome(t.TypedDict, total=False):
    """The fields that Ansible reports. A function returns a failure instead of raising it to keep other fields."""

    changed: bool
    # One diff in Ansible's format, or a list of them.
    diff: Result | list[Result]
    warnings: list[t.Any]
    failed: bool
    msg: t.Any
    refusal: Result | None
    error: Result


class Failed(Exception):
    """A failure that has no code. The message gives the cause and the next step, and `fields` join the result."""

    def __init__(self, message: str, **fields: object) -> None:
        super().__init__(message)
        self.fields = fields
