# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Renders the result of a failed task as a few short lines."""

from __future__ import annotations

import typing as t

from ..refusals.refusal import sentence
from .lines import labeled, wrap

Result = t.Mapping[str, t.Any]

# Ansible puts a prefix of this length before the first line.
_PREFIX = " " * len("[ERROR]: Task failed: ")


def failure_text(result: Result) -> str:
    """The cause, the quorum arithmetic and the next step."""
    reason, message = result.get("refusal") or result.get("error"), str(result.get("msg", ""))
    # A message may say more than its refusal, for example where a backup was saved.
    if not reason or not message.endswith(f"{sentence(reason['message'])} {reason['next_step']}"):
        return _paragraphs(message)
    arithmetic = reason.get("arithmetic") or {}
    sections = {
        "Now": _quorum(arithmetic.get("before")),
        "After": _quorum(arithmetic.get("after")),
        "Next": [reason["next_step"]],
    }
    return "\n".join([_paragraphs(message[: -len(reason["next_step"]) - 1]), *labeled(sections)])


def _paragraphs(text: str) -> str:
    first, *others = text.split("\n")
    return "\n".join(
        [*wrap(first, _PREFIX), *(line for other in others for line in wrap(other, rest=_indent(other)))]
    ).lstrip()


def _indent(line: str) -> str:
    return line[: len(line) - len(line.lstrip())]


def _quorum(quorum: Result | None) -> list[str]:
    return [f"{quorum['healthy']} of {quorum['voters']} voters healthy, {quorum['size']} needed"] if quorum else []


def brief_result(result: Result) -> dict[str, t.Any]:
    """What remains of the result once its text is shown: the cause, without the next step."""
    reason, message = result.get("refusal") or result.get("error") or {}, str(result.get("msg", ""))
    next_step = f" {reason.get('next_step')}"
    cause = (message[: -len(next_step)] if message.endswith(next_step) else message).partition("\n")[0]
    codes = {kind: {"code": result[kind]["code"]} for kind in ("refusal", "error") if result.get(kind)}
    kept = {name: result[name] for name in ("changed", "ran_on", "warnings", "deprecations") if name in result}
    return {"failed": True, "msg": cause, **codes, **kept}
