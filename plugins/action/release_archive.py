# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import typing as t

from ansible_collections.quorum.etcd.plugins.plugin_utils._action import Action, Result
from ansible_collections.quorum.etcd.plugins.plugin_utils._mirror import MirrorError, Release

ARGUMENTS = {
    **{name: {"type": "str", "required": True} for name in ("version", "architecture", "mirror")},
    "checksum": {"type": "str", "default": ""},
    "dest": {"type": "path", "required": True},
}


class ActionModule(Action):
    _requires_connection = False

    def execute(self, task_vars: dict[str, t.Any]) -> Result:  # noqa: ARG002
        _valid, arguments = self.validate_argument_spec(argument_spec=ARGUMENTS)
        release = Release(arguments["mirror"], arguments["version"], arguments["architecture"])
        try:
            checksum = release.checksum(arguments["checksum"])
            path, changed = release.provide(checksum, arguments["dest"], self._task.check_mode)
        except MirrorError as error:
            return {"failed": True, "msg": str(error)}
        return {"changed": changed, "path": path, "checksum": checksum, "diff": {"before": "", "after": f"{path}\n"}}
