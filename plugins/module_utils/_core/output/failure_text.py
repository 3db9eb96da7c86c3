# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Renders the result of a failed task as a few short lines."""

from __future__ import annotations

import typing as t

from ..refusals.advice import PLAYBOOK, wording
from .failed_result import cause_in, kind_of, standard_message
from .lines import indentation_of, labeled_lines, wrap

Result = t.Mapping[str, t.Any]

# Without -vvv, Ansible prints no `diff` of a failed task, but registers it.
_UNPRINTED = "diff"
_WHOLE = "whole_result"
# Ansible puts a prefix of this length before the first line.
_PREFIX = " " * len("[ERROR]: Task failed: ")


def failure_text(result: Result) -> str:
    """Returns a failed task's result as text: the cause, the quorum before and after the change, and the next step."""
    if _has_own_message(result):
        return _wrap_message(str(result.get("msg", "")))
    reason = result[kind_of(result)]
    arithmetic = reason.get("arithmetic") or {}
    sections = {
        "Now": _quorum_lines(arithmetic.get("before")),
        "After": _quorum_lines(arithmetic.get("after")),
        "Next": [wording(reason["next_step"], PLAYBOOK)],
    }
    return "\n".join([_wrap_message(cause_in(result)), *labeled_lines(sections)])


def _has_own_message(result: Result) -> bool:
    """Returns whether `msg` says more than the refusal or the error does."""
    return not kind_of(result) or result.get("msg") != standard_message(result, PLAYBOOK)


def _wrap_message(text: str) -> str:
    """Wraps each line of an error message, leaving room for Ansible's prefix before the first."""
    first_line, *later_lines = text.split("\n")
    wrapped = wrap(first_line, _PREFIX)
    for line in later_lines:
        wrapped += wrap(line, rest=indentation_of(line)) or [""]
    return "\n".join(wrapped).lstrip()


def _quorum_lines(quorum: Result | None) -> list[str]:
    if not quorum:
        return []
    return [f"{quorum['healthy']} of {quorum['voters']} voters healthy, {quorum['size']} needed"]


def brief_result(result: Result) -> dict[str, t.Any]:
    """Returns a failed result of which Ansible prints only the cause, because its full text was already shown."""
    cause = str(result.get("msg", "")) if _has_own_message(result) else cause_in(result)
    codes = {kind: {"code": result[kind]["code"]} for kind in ("refusal", "error") if result.get(kind)}
    kept = {name: result[name] for name in ("changed", "ran_on", "warnings", "deprecations") if name in result}
    # Ansible has its own types for these, which are valid only at the top of a result.
    whole = {name: value for name, value in result.items() if name not in ("exception", "warnings", "deprecations")}
    return {"failed": True, "msg": cause.partition("\n")[0], **codes, **kept, _UNPRINTED: {_WHOLE: whole}}


def whole_result(registered: dict[str, t.Any]) -> dict[str, t.Any]:
    """Returns a registered result as its task has produced it, also if it is a `brief_result`."""
    unprinted = registered.get(_UNPRINTED)
    if isinstance(unprinted, dict) and _WHOLE in unprinted:
        return {**registered, **unprinted[_WHOLE]}
    return registered
