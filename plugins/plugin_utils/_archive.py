# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this plugin util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Transfers a release archive to the task's temporary directory on a host."""

from __future__ import annotations

import os
import re
import typing as t

from ..module_utils._core.state.sizes import size_text
from ._action import Action, Result
from ._progress import progress


def deliver(action: Action, source: str, checksum: str, task_vars: dict[str, t.Any]) -> Result:
    """Returns the copy as `path`, or a failure."""
    shell, host = action._connection._shell, task_vars["inventory_hostname"]
    is_url = re.match("(https?|ftp)://", source)
    if not (is_url or os.path.isfile(source)):
        return {"failed": True, "msg": f"There is no file {source} on the controller."}
    directory = shell.tmpdir or action._make_tmp_path()
    copy = shell.join_path(directory, "archive.tar.gz")
    if not is_url:
        with progress(lambda: f"Copying the archive ({size_text(os.path.getsize(source))}) to {host}"):
            action._transfer_file(source, copy)
        action._fixup_perms2((directory, copy), execute=False)
    if is_url or "://" in checksum:
        request = {"url": source if is_url else f"file://{copy}", "dest": copy, "checksum": checksum}
        with progress(lambda: f"Downloading the archive to {host}"):
            fetched: Result = action._execute_module("ansible.legacy.get_url", request, task_vars=task_vars)
        if fetched.get("failed"):
            return fetched
    return {"path": copy}
