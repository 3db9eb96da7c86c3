# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The transfer of a file between the controller and a host, through one of Ansible's temporary directories there.

The fetch module is not used: with become, it holds the whole file in memory on both the host and the controller.
"""

from __future__ import annotations

import os
import typing as t

from ..module_utils._core.state.sizes import size_text
from ..module_utils._operations.backup.backups import STAGING_NAME
from ..module_utils._operations.backup.disk_space import require_disk_space
from ._compat import Data
from ._progress import progress
from ._transfer import Transfer, at_link_speed


class Staging:
    """A temporary file at `path` on the host of an action. Its directory is deleted when the block ends.

    Only temporary files are written, so all this also happens in check mode.
    """

    def __init__(self, action: t.Any, variables: Data, name: str = STAGING_NAME) -> None:
        self._action = action
        self._variables = variables
        self._shell = action._connection._shell
        self._directory: str = self._shell.tmpdir or action._make_tmp_path()
        self._is_kept = False
        self.path: str = self._shell.join_path(self._directory, name)

    def __enter__(self) -> Staging:
        return self

    def __exit__(self, *_exception: object) -> None:
        if self._is_kept:
            # Ansible would delete the directory after the task.
            self._shell.tmpdir = None
        else:
            self._action._remove_tmp_path(self._directory, force=True)

    def keep(self) -> str:
        """Leaves the file on the host after the block, and returns its path. The caller must discard it."""
        self._is_kept = True
        return self.path

    def upload(self, source: str, title: str = "the snapshot", is_compressed: bool = False) -> None:
        """Copies a file of the controller to the host. Raises OSError."""
        transfer = Transfer(os.path.getsize(source), is_upload=True, is_compressed=is_compressed)
        host = self._variables["inventory_hostname"]
        reporting = progress(lambda: f"Copying {title} ({size_text(transfer.size)}) to {host}")
        with reporting, at_link_speed(self._action, self._variables, transfer):
            self._action._transfer_file(source, self.path)
        self._action._fixup_perms2((self._directory, self.path), execute=False)

    def fetch(self, path: str, size: int) -> None:
        """Copies the file, which has `size` bytes, to `path` on the controller. Raises Refused and OSError."""
        require_disk_space(path, size)
        reporting = progress(lambda: f"Fetching the snapshot: {size_text(os.path.getsize(path))} of {size_text(size)}")
        with reporting, at_link_speed(self._action, self._variables, Transfer(size, is_upload=False)):
            self._action._connection.fetch_file(self.path, path)
