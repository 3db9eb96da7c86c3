# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import os
import re
import typing as t

from ..module_utils._core.output.report import refusal_result
from ..module_utils._core.refusals.refusal import BINARY_UNAVAILABLE, Refusal
from ..module_utils._core.state.sizes import size_text
from ..module_utils._module.member_binaries import OPTIONS
from ..plugin_utils._action import Action, Result
from ..plugin_utils._progress import progress
from ..plugin_utils._transfer import Transfer, at_link_speed


class ActionModule(Action):
    """Transfers the archive to the task's temporary directory on the host, and runs the module."""

    TRANSFERS_FILES = True

    def execute(self, task_vars: dict[str, t.Any]) -> Result:
        _valid, arguments = self.validate_argument_spec(argument_spec=OPTIONS)
        host, directory = task_vars["inventory_hostname"], self._connection._shell.tmpdir
        diff = {
            "before": "",
            "after": f"the binaries of the archive in {arguments['dest'] or arguments['staging_dir']}\n",
        }
        try:
            result: Result = {"changed": True} if self._task.check_mode else self._unpack(arguments, task_vars)
        finally:
            self._remove_tmp_path(directory)
        if result.get("failed"):
            cause = result.get("msg", "")
            return {
                "failed": True,
                "msg": f"Cannot stage the etcd binaries on {host}. No member was restarted. {cause}",
            }
        return {**result, "diff": [*result["diff"], diff] if result.get("diff") else diff}

    def _unpack(self, arguments: Result, task_vars: dict[str, t.Any]) -> Result:
        source, checksum, host = arguments["archive"], arguments["checksum"], task_vars["inventory_hostname"]
        is_url, shell = re.match("(https?|ftp)://", source), self._connection._shell
        if not (is_url or os.path.isfile(source)):
            message, step = f"there is no file {source} on the controller", "Correct etcd_cluster_archive."
            return {"failed": True, **refusal_result(Refusal(BINARY_UNAVAILABLE, message, step))}
        copy = shell.join_path(shell.tmpdir, "archive.tar.gz")
        if not is_url:
            transfer = Transfer(os.path.getsize(source), is_upload=True, is_compressed=True)
            reporting = progress(lambda: f"Copying the archive ({size_text(transfer.size)}) to {host}")
            with reporting, at_link_speed(self, task_vars, transfer):
                self._transfer_file(source, copy)
            self._fixup_perms2((shell.tmpdir, copy), execute=False)
        if is_url or "://" in checksum:
            request = {"url": source if is_url else f"file://{copy}", "dest": copy, "checksum": checksum}
            with progress(lambda: f"Downloading the archive to {host}"):
                fetched: Result = self._execute_module("ansible.legacy.get_url", request, task_vars=task_vars)
            if fetched.get("failed"):
                return fetched
        given = {name: value for name, value in arguments.items() if value is not None}
        return t.cast(Result, self._execute_module(module_args={**given, "archive": copy}, task_vars=task_vars))
