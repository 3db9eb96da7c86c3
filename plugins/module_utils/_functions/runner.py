# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs functions for a module or for the role, and converts what they return or raise to JSON results."""

from __future__ import annotations

import importlib
import json
import syslog
import typing as t

from .._core.refusals.advice import MODULE, render_advice
from .results import Result

Function = t.Callable[..., t.Mapping[str, t.Any]]

JOURNAL_IDENTIFIER = "ansible-quorum.etcd"


class Request(t.TypedDict):
    """One call of a function of this package, such as `member_data.describe`."""

    name: str
    args: Result
    check_mode: bool
    # Whether a failure keeps the following calls from running.
    required: bool


def run_requests(requests: t.Iterable[Request], context: str, logs: bool) -> str:
    """Runs the calls in order until a required one fails. Returns the list of their results as JSON.

    `context` selects the wording of advice. With `logs`, each call that may change the host is noted in its journal.
    """
    results = []
    for request in requests:
        function = function_named(request["name"])
        if logs and may_change(function) and not request["check_mode"]:
            # Before the call, so that a killed one is noted too. The arguments may be secret.
            syslog.openlog(JOURNAL_IDENTIFIER)
            syslog.syslog(syslog.LOG_INFO, f"Invoked {request['name']}")
        results.append(run_function(function, request["args"], request["check_mode"], context))
        if request["required"] and results[-1].get("failed"):
            break
    return json.dumps(results)


def function_named(name: str) -> Function:
    """Imports and returns a function such as `member_data.describe`."""
    file, _dot, function = name.rpartition(".")
    return t.cast(Function, getattr(importlib.import_module(f".{file}", __package__), function))


def may_change(function: Function) -> bool:
    """Returns whether a function can change a host or a cluster. Exactly those have the parameter `check_mode`."""
    return "check_mode" in function.__annotations__


def run_function(function: Function, args: t.Mapping[str, t.Any], check_mode: bool, context: str) -> Result:
    """Returns a function's result, or the failure for its exception, with any advice worded for `context`.

    The function gets `check_mode` and `context` if it has such a parameter.
    """
    settings = {"check_mode": check_mode, "context": context}
    given = {**args, **{name: value for name, value in settings.items() if name in function.__annotations__}}
    try:
        result = {"changed": False, **function(**given)}
    except Exception as cause:  # noqa: BLE001  # pylint: disable=broad-except  # a crash becomes a result too
        # Only a failure needs it, and it imports much of the core.
        from .failures import exception_result  # pylint: disable=import-outside-toplevel

        result = exception_result(cause)
    return t.cast(Result, render_advice(result, context, keeps_remedies=context != MODULE))
