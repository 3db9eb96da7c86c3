# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import os
import typing as t
from pathlib import Path

from ..module_utils._core.state.sizes import size_text
from ..module_utils._functions.release_archive import OPTIONS, PARTIAL_SUFFIX
from ..plugin_utils._action import Action, Result
from ..plugin_utils._progress import progress


class ActionModule(Action):
    """The action that downloads an etcd release to the controller.

    A module does the download, because on macOS a network call can crash Ansible's forked worker.
    """

    _requires_connection = False

    def execute(self, task_vars: dict[str, t.Any]) -> Result:  # noqa: ARG002
        _valid, args = self.validate_argument_spec(argument_spec=OPTIONS)
        algorithm, _colon, source = args["checksum"].partition(":")
        args.update(mirror=_absolute_location(args["mirror"]), dest=_absolute_location(args["dest"]))
        if "/" in source:
            args["checksum"] = f"{algorithm}:{_absolute_location(source)}"
        # The play's proxy variables are those of the hosts.
        self._task.environment = []
        with progress(lambda: f"Downloading etcd {args['version']}: {_downloaded_size(args['dest'])}"):
            return self.controller.run("quorum.etcd.release_archive", args, self._task.check_mode, module_only=True)


def _absolute_location(location: str) -> str:
    """Returns a path as an absolute path, and a URL unchanged."""
    if "://" in location:
        return location
    # A local module runs in the playbook's directory, not in the user's.
    return os.path.abspath(os.path.expanduser(location))


def _downloaded_size(directory: str) -> str:
    """Returns the total size of the unfinished downloads in a directory, as text."""
    return size_text(sum(file.stat().st_size for file in Path(directory).glob(f".*{PARTIAL_SUFFIX}")))
