# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The execution of a task on behalf of a host that --limit excludes from the play."""

from __future__ import annotations

import typing as t

from ansible.errors import AnsibleConnectionFailure

from ..module_utils._core.output.report import refusal_result
from ..module_utils._core.refusals.refusal import HOST_UNREACHABLE, Refusal
from ..module_utils._core.role.run.state import EXCLUDED_HOST, PREFIX, Run

Variables = t.Dict[str, t.Any]

_SHARED_VARIABLES = (EXCLUDED_HOST, f"{PREFIX}excluded_options", f"{PREFIX}ca", "ansible_search_path")


def as_excluded_host(
    execute: t.Callable[[Variables], Variables], variables: Variables, of_host: Variables, templar: t.Any
) -> Variables:
    """Calls `execute` with `of_host`, the variables of a host outside --limit, instead of the task's `variables`.

    Returns its result, or a refusal if the host is unreachable.
    """
    host = variables[EXCLUDED_HOST]
    original = templar.available_variables
    host_variables = {
        **of_host,
        **{name: variables[name] for name in _SHARED_VARIABLES if name in variables},
        **Run(variables, templar.template).excluded.get(host, {}),
    }
    templar.available_variables = host_variables
    try:
        return execute(host_variables)
    except AnsibleConnectionFailure as error:
        refusal = Refusal(
            HOST_UNREACHABLE,
            f"{host} is outside the limit, but the safety checks cover the whole group, and it is unreachable: "
            + str(error).rstrip(". \r\n"),
            "Run this again. If the host is still unreachable, that run lists the choices.",
        )
        return {"failed": True, **refusal_result(refusal)}
    finally:
        templar.available_variables = original
