# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import typing as t

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase
from ansible_collections.quorum.etcd.plugins.module_utils._core.output.report import refusal_result
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.refusal import Refusal
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.context import OPTIONS, Context
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.registry import CHECKS

ARGUMENTS = {"name": {"type": "str", "required": True, "choices": sorted(CHECKS)}}


class ActionModule(ActionBase):  # type: ignore[misc]
    """Fails with the first refusal, or else the messages, of a check in the core."""

    TRANSFERS_FILES = False
    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        result = super().run(tmp, task_vars)
        _valid, arguments = self.validate_argument_spec(argument_spec=ARGUMENTS)
        if not task_vars or OPTIONS not in task_vars:
            raise AnsibleActionFail("This action works only in the role etcd_cluster.")
        problems = list(CHECKS[arguments["name"]](Context(task_vars, self._templar.template)))
        for refusal in (one for one in problems if isinstance(one, Refusal)):
            return {**result, "changed": False, "failed": True, **refusal_result(refusal)}
        message = "\n".join(problems)
        return {**result, "changed": False, **({"failed": True, "msg": message} if message else {})}
