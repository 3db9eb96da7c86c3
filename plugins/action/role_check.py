# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import typing as t

from ansible.errors import AnsibleActionFail

from ..module_utils._core.refusals.refusal import Refusal
from ..module_utils._core.role.clients import client_checks
from ..module_utils._core.role.existing import adoption
from ..module_utils._core.role.run import cluster_checks
from ..module_utils._core.role.run.state import OPTIONS, Run
from ..plugin_utils._action import Action, Result
from ..plugin_utils._role_values import VALUES
from ..plugin_utils._scope import EACH_HOST, reads
from ..plugin_utils._step import End, Step

# The checks that need nothing but the state of the run, by their released values of the option `name`.
CHECKS: t.Mapping[str, t.Callable[[Run], t.Iterable[Refusal]]] = {
    "adoptable_group": adoption.adoptable_group,
    "client_preflight": client_checks.client_preflight,
    "monitoring_targets": cluster_checks.check_monitoring_targets,
    "plan_scope": cluster_checks.check_plan_scope,
    "reachable_hosts": cluster_checks.check_reachable_hosts,
    "tls_options": cluster_checks.check_tls_options,
}
ARGUMENTS = {
    "name": {"type": "str", "required": True, "choices": sorted(CHECKS)},
    "value": {"type": "str", "choices": sorted(VALUES)},
}


class ActionModule(Action):
    """The action that runs the role's check `name`. It fails with the refusals, or returns the requested `value`."""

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
