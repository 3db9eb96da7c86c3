# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import typing as t

from ansible.errors import AnsibleActionFail

from ..module_utils._core.role.clients import client_checks
from ..module_utils._core.role.existing import adoption
from ..module_utils._core.role.run import cluster_checks
from ..module_utils._core.role.run.state import OPTIONS
from ..plugin_utils._action import Action, Result
from ..plugin_utils._role_values import VALUES
from ..plugin_utils._scope import EACH_HOST, reads
from ..plugin_utils._step import End, Step

# The checks that need nothing but the state of the run.
_RULES = (
    adoption.adoptable_group,
    client_checks.client_preflight,
    cluster_checks.check_monitoring_targets,
    cluster_checks.check_plan_scope,
    cluster_checks.check_reachable_hosts,
    cluster_checks.check_tls_options,
)
CHECKS = {rule.__name__: rule for rule in _RULES}
ARGUMENTS = {
    "name": {"type": "str", "required": True, "choices": sorted(CHECKS)},
    "value": {"type": "str", "choices": sorted(VALUES)},
}


class ActionModule(Action):
    """Runs the role's check `name`, and fails with its refusals. If it passes, returns the requested role `value`."""

    _requires_connection = False

    def execute(self, task_vars: dict[str, t.Any]) -> Result:
        _valid, arguments = self.validate_argument_spec(argument_spec=ARGUMENTS)
        if OPTIONS not in task_vars:
            raise AnsibleActionFail("This action works only in the role etcd_cluster.")
        step = Step(self, task_vars, reads(EACH_HOST))
        try:
            step.require(CHECKS[arguments["name"]](step.run))
        except End as end:
            return step.result(end.result)
        if not arguments["value"]:
            return step.result({})
        compute_value = VALUES[arguments["value"]]
        return step.result({"value": compute_value(step.run)})
