# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads and changes the refusal or the error in the result of a failed task."""

from __future__ import annotations

import typing as t

from ..refusals.advice import REMEDIES, Text, wording
from .report import cause_text

Result = t.Mapping[str, t.Any]


def kind_of(result: Result) -> str:
    """Returns the key under which a failed result has its reason: `refusal` or `error`. Empty if it has neither."""
    for kind in ("refusal", "error"):
        if isinstance(result.get(kind), dict):
            return kind
    return ""


def cause_in(result: Result) -> str:
    """Returns the sentence that states why a task failed, from the refusal or the error in its result."""
    kind = kind_of(result)
    return cause_text(kind, result[kind]["code"], result[kind]["message"])


def standard_message(result: Result, context: str) -> str:
    """Returns the `msg` that follows from a result's refusal or error: the cause, and then the next step.

    A task's actual `msg` may say more, such as where a backup was saved.
    """
    return f"{cause_in(result)} {wording(result[kind_of(result)]['next_step'], context)}"


def with_next_step(result: Result, step: Text, context: str, message: str = "") -> dict[str, t.Any]:
    """Returns a copy of a failed task's result with `step` as its next step and, if given, `message` as its cause.

    Both the `refusal` or `error` and `msg` are updated. `context` selects the wording in `msg`.
    """
    kind = kind_of(result)
    reason = {key: value for key, value in result[kind].items() if key != REMEDIES}
    reason.update(next_step=step, message=message or reason["message"])
    changed = {**result, kind: reason}
    old_message = wording(result.get("msg", ""), context)
    changed["msg"] = old_message.replace(standard_message(result, context), standard_message(changed, context))
    return changed
