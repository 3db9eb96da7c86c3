# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import json
import typing as t

import yaml
from ansible.plugins.action import ActionBase

from ..plugin_utils._secrecy import conceal_commands


class ActionModule(ActionBase):  # type: ignore[misc]
    """Parses the YAML files that the module finds. A manifest can name another file, so it may ask more than once."""

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        conceal_commands(self._connection)
        result = super().run(tmp, task_vars)
        documents: dict[str, t.Any] = {}
        while True:
            found = self._execute_module(module_args={**self._task.args, "documents": documents}, task_vars=task_vars)
            found.pop("invocation", None)
            if not found.get("unparsed"):
                return {**result, **found}
            documents.update({path: _parse(text) for path, text in found["unparsed"].items()})


def _parse(text: str) -> t.Any:
    """etcd and the kubelet cannot start with an invalid file either, so it counts as empty."""
    try:
        return json.loads(json.dumps(yaml.safe_load(text.encode()), default=str))
    except (yaml.YAMLError, TypeError, ValueError):
        return None
