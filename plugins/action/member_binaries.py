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
from ..module_utils._functions.member_binaries import OPTIONS
from ..plugin_utils._action import Action, Result
from ..plugin_utils._progress import progress
from ..plugin_utils._transfer import Transfer, at_link_speed


class ActionModule(Action):
    """The action that copies an etcd release archive to the host, where the module member_binaries unpacks it."""

    TRANSFERS_FILES = True

    def execute(self, task_vars: dict[str, t.Any]) -> Result:
        _valid, arguments = self.validate_argument_spec(argument_spec=OPTIONS)
        host = task_vars["inventory_hostname"]
        directory = self._connection._shell.tmpdir
        diff = {
            "before": "",
            "after": f"the binaries of the archive in {arguments['dest'] or arguments['staging_dir']}\n",
        }
        result: Result = {"changed": True}
        try:
            if not self._task.check_mode:
                result = self._transfer_and_unpack(arguments, task_vars)
        finally:
            self._remove_tmp_path(directory)
        if result.get("failed"):
            cause = result.get("msg", "")
            return {
                "failed": True,
                "msg": f"Cannot stage the etcd binaries on {host}. No member was restarted. {cause}",
            }
        if result.get("diff"):
            return {**result, "diff": [*result["diff"], diff]}
        return {**result, "diff": diff}

    def _transfer_and_unpack(self, arguments: Result, task_vars: dict[str, t.Any]) -> Result:
        """Uploads or downloads the archive to the host, and runs the module on that copy."""
        source = arguments["archive"]
        checksum = arguments["checksum"]
        host = task_vars["inventory_hostname"]
        is_url = re.match("(https?|ftp)://", source)
        shell = self._connection._shell
        if not (is_url or os.path.isfile(source)):
            message = f"there is no file {source} on the controller"
            next_step = "Correct etcd_cluster_archive."
            return {"failed": True, **refusal_result(Refusal(BINARY_UNAVAILABLE, message, next_step))}
        remote_path = shell.join_path(shell.tmpdir, "archive.tar.gz")
        if not is_url:
            transfer = Transfer(os.path.getsize(source), is_upload=True, is_compressed=True)
            reporting = progress(lambda: f"Copying the archive ({size_text(transfer.size)}) to {host}")
            with reporting, at_link_speed(self, task_vars, transfer):
                self._transfer_file(source, remote_path)
            self._fixup_perms2((shell.tmpdir, remote_path), execute=False)
        # get_url also verifies an uploaded archive whose checksum is a URL.
        if is_url or "://" in checksum:
            url = source if is_url else f"file://{remote_path}"
            request = {"url": url, "dest": remote_path, "checksum": checksum}
            with progress(lambda: f"Downloading the archive to {host}"):
                fetched: Result = self._execute_module("ansible.legacy.get_url", request, task_vars=task_vars)
            if fetched.get("failed"):
                return fetched
        options = {name: value for name, value in arguments.items() if value is not None}
        return t.cast(
            Result, self._execute_module(module_args={**options, "archive": remote_path}, task_vars=task_vars)
        )
