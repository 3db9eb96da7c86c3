# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import typing as t

from ansible.errors import AnsibleActionFail

from ..module_utils._core.role.run.state import OPTIONS
from ..plugin_utils._action import Action, Result
from ..plugin_utils._scope import QUERY_HOST, reads
from ..plugin_utils._step import Step
from ..plugin_utils._steps.reports import summarize

ARGUMENTS: dict[str, t.Any] = {}


class ActionModule(Action):
    """The action that reports the summary of a run of the role."""

    def execute(self, task_vars: dict[str, t.Any]) -> Result:
        self.validate_argument_spec(argument_spec=ARGUMENTS)
        if OPTIONS not in task_vars:
            raise AnsibleActionFail("This action works only in the role etcd_cluster.")
        step = Step(self, task_vars, reads(QUERY_HOST))
        return step.result(summarize(step))
