# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Snapshot transfers between the controller and a module, through the task's temporary directory on the host.

The fetch module is not used: with become, it holds the whole file in memory on both the host and the controller.
"""

from __future__ import annotations

import os
import typing as t

from ..module_utils._core.state.sizes import size_text
from ..module_utils._functions.failures import failure_result
from ..module_utils._operations.backup.backups import STAGING_NAME
from ..module_utils._operations.backup.disk_space import require_disk_space
from ..module_utils._operations.cluster.exceptions import Refused
from ._action import Action, Result
from ._progress import progress
from ._transfer import Transfer, at_link_speed

# The module that would check the disk space is about this large itself.
_UNCHECKED_BYTES = 1024 * 1024


def upload(action: Action, variables: Result, path: str, staging: str) -> None:
    """Copies a snapshot to the host. Raises OSError."""
    size = os.path.getsize(path)
    reporting = progress(lambda: f"Copying the snapshot ({size_text(size)}) to the host")
    with reporting, at_link_speed(action, variables, Transfer(size, is_upload=True)):
        action._transfer_file(path, staging)


def fetch(action: Action, variables: Result, staging: str, path: str, size: int) -> None:
    """Copies a snapshot from the host. Raises Refused and OSError."""
    require_disk_space(path, size)
    reporting = progress(lambda: f"Fetching the snapshot: {size_text(os.path.getsize(path))} of {size_text(size)}")
    with reporting, at_link_speed(action, variables, Transfer(size, is_upload=False)):
        action._connection.fetch_file(staging, path)


class StagingAction(Action):
    """An action that copies a snapshot to the host before its module runs, or from the host afterward.

    The module finds the controller's file `src` at `staging`. What it leaves there is fetched to `dest`. With
    `keep_staged`, that file stays on the host instead, and the caller must discard it. Only temporary files are
    written, so all this also happens in check mode.
    """

    _supports_check_mode = True

    def execute(self, task_vars: dict[str, t.Any]) -> Result:
        """Runs the module with a temporary directory on the host, which is deleted unless `keep_staged` is set."""
        arguments = self._task.args
        if not any(map(arguments.get, ("src", "dest", "keep_staged"))):
            return t.cast(Result, self._execute_module(task_vars=task_vars))
        shell = self._connection._shell
        directory = shell.tmpdir or self._make_tmp_path()
        staging = shell.join_path(directory, STAGING_NAME)
        result: Result = {}
        try:
            result = self._transfer({**arguments, "staging": staging}, task_vars)
            if arguments.get("keep_staged") and not result.get("failed"):
                result["staged"] = staging
                # Ansible would delete the directory after the task.
                shell.tmpdir = None
        except Refused as refused:
            result = {"failed": True, **failure_result(refused)}
        finally:
            if "staged" not in result:
                self._remove_tmp_path(directory, force=True)
        return result

    def _transfer(self, arguments: Result, task_vars: dict[str, t.Any]) -> Result:
        """Uploads any `src` if the host has room, runs the module, and fetches its output to any `dest`."""
        source = arguments.get("src")
        staging = arguments["staging"]
        if source:
            size = os.path.getsize(source)
            if size > _UNCHECKED_BYTES:
                space_check: Result = self._execute_module(
                    module_args={**arguments, "staging_size": size}, task_vars=task_vars
                )
                if space_check.get("failed"):
                    return space_check
            upload(self, task_vars, source, staging)
            self._fixup_perms2((self._connection._shell.tmpdir, staging))
        result: Result = self._execute_module(module_args=arguments, task_vars=task_vars)
        if arguments.get("dest") and not result.get("failed"):
            fetch(self, task_vars, staging, arguments["dest"], result["staged_size"])
        return result
