# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a function with the options of a module, and exits the module with the result."""

from __future__ import annotations

import typing as t

from .._client.net.addresses import InvalidEndpoint
from .._core.refusals.advice import MODULE, render_advice
from .._core.state.model import STALLING_DISKS
from .._functions.runner import Function, run_function
from .arguments import CONNECTION, connection_options, environment_warnings, range_problem

if t.TYPE_CHECKING:
    from ansible.module_utils.basic import AnsibleModule


def run_module(module: AnsibleModule, function: Function, **extra: object) -> None:
    """Calls the function with the options that are set and with `extra`, and exits the module with its result.

    The connection options become the argument `connection`. An exception fails the module with a message, a code and
    the next step; never with a traceback.
    """
    for warning in environment_warnings(module.params):
        module.warn(warning)
    problem = range_problem(module.params)
    if problem:
        module.fail_json(msg=problem, changed=False, done=[])
    try:
        result = run_function(function, {**_arguments(module.params), **extra}, module.check_mode, MODULE)
    except InvalidEndpoint as cause:
        from .._functions.failures import exception_result  # pylint: disable=import-outside-toplevel

        result = render_advice(exception_result(cause), MODULE)
    for name in ("traceback", STALLING_DISKS):
        # Only the role reads these.
        result.pop(name, None)
    for warning in result.pop("warnings", ()):
        module.warn(warning)
    if result.pop("failed", False):
        module.fail_json(**result)
    module.exit_json(**result)


def _arguments(params: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    """Returns a function's arguments for a module's options. Raises InvalidEndpoint."""
    given = {name: value for name, value in params.items() if value is not None}
    if "endpoints" not in params:
        # Such a module may have its own option with the name of a connection option, such as root_password_file.
        return given
    arguments = {name: value for name, value in given.items() if name not in CONNECTION}
    return {**arguments, "connection": connection_options(params)}
