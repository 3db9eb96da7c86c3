# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import typing as t

from ansible.errors import AnsibleActionFail
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.report import refusal_result
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import Refusal
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.context import OPTIONS, Context
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.registry import CHECKS, VALUES
from ansible_collections.quorum.etcd.plugins.plugin_utils._action import Action, Result

ARGUMENTS = {
    "name": {"type": "str", "required": True, "choices": sorted(CHECKS)},
    "value": {"type": "str", "choices": sorted(VALUES)},
}


class ActionModule(Action):
    """Fails with the first refusal, or else the messages, of a check in the core."""

    TRANSFERS_FILES = False
    _requires_connection = False

    def execute(self, task_vars: dict[str, t.Any]) -> Result:
        _valid, arguments = self.validate_argument_spec(argument_spec=ARGUMENTS)
        if OPTIONS not in task_vars:
            raise AnsibleActionFail("This action works only in the role etcd_cluster.")
        context = Context(task_vars, self._templar.template)
        problems = list(CHECKS[arguments["name"]](context))
        for refusal in (one for one in problems if isinstance(one, Refusal)):
            return {"changed": False, "failed": True, **refusal_result(refusal)}
        if problems:
            return {"changed": False, "failed": True, "msg": "\n".join(problems)}
        return {"changed": False, **({"value": VALUES[arguments["value"]](context)} if arguments["value"] else {})}
