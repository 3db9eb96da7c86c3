# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The adapter through which operations run commands with an AnsibleModule."""

from __future__ import annotations

import os
import typing as t

from .._core.config.architecture import architecture_environment
from .._operations.host.programs import search_path

if t.TYPE_CHECKING:
    from ansible.module_utils.basic import AnsibleModule

    from .._operations.host.programs import Runner

# The exit code of a shell for a missing program.
_COMMAND_NOT_FOUND = 127


def runner_of(module: AnsibleModule) -> Runner:
    """Returns a function that runs a command through the module, and returns its exit code, stdout and stderr."""

    environment = {"PATH": search_path(), **architecture_environment(os.uname().machine)}

    def run(command: list[str]) -> tuple[int, str, str]:
        try:
            return module.run_command(command, environ_update=environment, handle_exceptions=False)  # type: ignore[no-any-return]
        except OSError as error:
            return _COMMAND_NOT_FOUND, "", str(error)

    return run
