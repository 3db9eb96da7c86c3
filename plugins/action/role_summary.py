# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import typing as t

from ansible import constants
from ansible.errors import AnsibleActionFail
from ansible.utils.display import Display
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.changes import reported
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.context import OPTIONS, Context
from ansible_collections.quorum.etcd.plugins.module_utils._core.role.summary import summary, summary_text
from ansible_collections.quorum.etcd.plugins.plugin_utils._action import Action, Result


class ActionModule(Action):
    _requires_connection = False

    def execute(self, task_vars: dict[str, t.Any]) -> Result:
        self.validate_argument_spec(argument_spec={})
        if OPTIONS not in task_vars:
            raise AnsibleActionFail("This action works only in the role etcd_cluster.")
        context = Context(task_vars, self._templar.template)
        data = summary(context)
        text = summary_text(data)
        if text:
            # Text would corrupt the output of a JSON callback.
            Display().display(text, stderr="json" in constants.DEFAULT_STDOUT_CALLBACK)
        result = {"changed": False, "summary": data, "reported": reported(context)}
        if context.desired["read_only"]:
            return result
        stats = {"etcd_clusters": {context.options["group"]: data}}
        return {**result, "ansible_stats": {"data": stats, "per_host": False, "aggregate": True}}
