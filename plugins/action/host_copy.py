# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import os
import typing as t

from ansible.module_utils.parsing.convert_bool import boolean
from ansible.plugins.action import copy

from ..module_utils._core.state.sizes import size_text
from ..module_utils._functions.failures import failure_result
from ..module_utils._operations.backup.backups import STAGING_NAME
from ..module_utils._operations.backup.verification import path_error
from ..plugin_utils._progress import progress
from ..plugin_utils._secrecy import conceal_commands
from ..plugin_utils._transfer import Transfer, at_link_speed


class ActionModule(copy.ActionModule):  # type: ignore[misc]
    """Ansible's `copy` with progress messages. `compare: false` uploads the file without comparing checksums."""

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        conceal_commands(self._connection)
        self._variables = task_vars or {}
        compare = boolean(self._task.args.pop("compare", True))
        source = self._task.args.get("src", "")
        host = self._variables.get("inventory_hostname")
        with progress(lambda: f"Copying {os.path.basename(source)} ({size_text(os.path.getsize(source))}) to {host}"):
            if compare or self._task.check_mode:
                return t.cast("dict[str, t.Any]", super().run(tmp, task_vars))
            return self._replace(source)

    def _replace(self, source: str) -> dict[str, t.Any]:
        """Uploads the file and moves it into place. `copy` would also compute three checksums of it."""
        shell = self._connection._shell
        directory = shell.tmpdir or self._make_tmp_path()
        staging = shell.join_path(directory, STAGING_NAME)
        try:
            self._transfer_file(source, staging)
            self._fixup_perms2((directory, staging), execute=False)
            arguments = {**self._task.args, "src": staging}
            return t.cast("dict[str, t.Any]", self._execute_module(module_args=arguments, task_vars=self._variables))
        except OSError as error:
            return {"failed": True, **failure_result(path_error(source, error))}
        finally:
            self._remove_tmp_path(directory, force=True)

    def _transfer_file(self, local_path: str, remote_path: str) -> str:
        """Uploads a file. `copy` calls this only if the host lacks its content."""
        with at_link_speed(self, self._variables, Transfer(os.path.getsize(local_path), is_upload=True)):
            return t.cast(str, super()._transfer_file(local_path, remote_path))
