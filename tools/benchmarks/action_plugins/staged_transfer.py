# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An action that moves one file as the role's steps do, so that the transfer can be timed without a cluster."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible_collections.quorum.etcd.plugins.module_utils._functions import transfers
from ansible_collections.quorum.etcd.plugins.plugin_utils._action import Action, Result
from ansible_collections.quorum.etcd.plugins.plugin_utils._call import Call


class ActionModule(Action):
    """Copies `src` to `dest`, in the `direction` upload or fetch."""

    def execute(self, task_vars: dict[str, Any]) -> Result:
        source, destination = self._task.args["src"], self._task.args["dest"]
        target = self.target(task_vars["inventory_hostname"])
        with target.staging() as staging:
            if self._task.args["direction"] == "upload":
                staging.upload(source)
                place = Call(transfers.place, path=staging.path, is_temporary=True, target=destination)
                return target.call([place.request(may_write=True)])[0]
            stage = Call(transfers.stage_for_fetch, path=source, is_temporary=True, staging=staging.path)
            (result,) = target.call([stage.request(may_write=True)])
            if not result.get("failed"):
                Path(destination).touch(0o600)
                staging.fetch(destination, result["staged_size"])
            return result
