# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import importlib
import pkgutil
import typing as t

from ansible_collections.quorum.etcd.plugins.module_utils._client.errors import EtcdError
from ansible_collections.quorum.etcd.plugins.module_utils._module.results import failure
from ansible_collections.quorum.etcd.plugins.module_utils._operations.cluster.exceptions import Refused
from ansible_collections.quorum.etcd.plugins.plugin_utils import _leases, _steps
from ansible_collections.quorum.etcd.plugins.plugin_utils._action import Action, Result
from ansible_collections.quorum.etcd.plugins.plugin_utils._step import End, Step

# Imported once by Ansible's main process, and not by the worker of each task.
_FILES = {
    one.name: importlib.import_module(f"{_steps.__name__}.{one.name}") for one in pkgutil.iter_modules(_steps.__path__)
}


def find_step(name: str) -> t.Callable[..., Result]:
    """`members.restart` is the function `restart` in plugin_utils/_steps/members.py."""
    file, _dot, function = name.partition(".")
    return t.cast("t.Callable[..., Result]", getattr(_FILES[file], function))


class ActionModule(Action):
    def execute(self, task_vars: dict[str, t.Any]) -> Result:
        step = Step(self, task_vars)
        try:
            result = find_step(self._task.args["name"])(step, **self._task.args.get("options", {}))
        except End as end:
            result = end.result
        except (Refused, EtcdError) as cause:
            result = {"failed": True, **failure(cause)}
        if result.get("failed") and not self._task.ignore_errors:
            _leases.update(step.host, has_failed=True)
        return step.result(result)
