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
    """The action of the module member_discovery_info. It parses the YAML files that the module finds on the host.

    A manifest can name another file, so the module runs again until no file is left unparsed.
    """

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        conceal_commands(self._connection)
        result = super().run(tmp, task_vars)
        documents: dict[str, t.Any] = {}
        while True:
            discovery = self._execute_module(
                module_args={**self._task.args, "documents": documents}, task_vars=task_vars
            )
            discovery.pop("invocation", None)
            if not discovery.get("unparsed"):
                return {**result, **discovery}
            documents.update({path: _parse_yaml(text) for path, text in discovery["unparsed"].items()})


def _parse_yaml(text: str) -> t.Any:
    """Returns a YAML document as JSON-compatible values, or None if it is invalid."""
    try:
        return json.loads(json.dumps(yaml.safe_load(text.encode()), default=str))
    except (yaml.YAMLError, TypeError, ValueError):
        # etcd and the kubelet cannot start with an invalid file either, so it counts as empty.
        return None
