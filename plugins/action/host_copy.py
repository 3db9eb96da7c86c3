# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import os
import typing as t

from ansible.plugins.action import copy

from ..module_utils._core.state.sizes import size_text
from ..plugin_utils._progress import progress
from ..plugin_utils._secrecy import conceal_commands


class ActionModule(copy.ActionModule):  # type: ignore[misc]
    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        conceal_commands(self._connection)
        source, host = self._task.args.get("src", ""), (task_vars or {}).get("inventory_hostname")
        with progress(lambda: f"Copying {os.path.basename(source)} ({size_text(os.path.getsize(source))}) to {host}"):
            return t.cast("dict[str, t.Any]", super().run(tmp, task_vars))
