# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import typing as t

from ..plugin_utils import _preload  # noqa: F401  # pylint: disable=unused-import

# isort: split
from ..module_utils._client.errors import EtcdError
from ..module_utils._functions.failures import exception_result, failure_result
from ..module_utils._functions.results import Failed
from ..module_utils._operations.cluster.exceptions import Refused
from ..plugin_utils import _leases
from ..plugin_utils._action import Action, Result
from ..plugin_utils._compat import Loop
from ..plugin_utils._scope import STEPS, Scope
from ..plugin_utils._step import Aborted, End, Step
from ..plugin_utils._steps import diagnosis, lease

ARGUMENTS = {"name": {"type": "str", "required": True}, "options": {"type": "dict", "default": {}}}


class ActionModule(Action):
    """The action that runs one step of the role: the function in plugin_utils/_steps that `name` selects."""

    def execute(self, task_vars: dict[str, t.Any]) -> Result:
        """Renews the run leases that the step needs, runs the step, and adds a diagnosis if it fails."""
        _valid, arguments = self.validate_argument_spec(argument_spec=ARGUMENTS)
        function, scope = STEPS[arguments["name"]]
        step = Step(self, task_vars, scope)
        # An exception, such as that of an unreachable host, is a failure too.
        Loop.previous_item_failed = True
        try:
            result = _run(step, scope, lambda: function(step, **arguments["options"]))
        except Aborted as aborted:
            result = aborted.result
        Loop.previous_item_failed = bool(result.get("failed"))
        if result.get("failed") and not self._task.ignore_errors:
            _leases.update(step.host, has_failed=True)
            result = dict(diagnosis.explain_failure(step, arguments["name"], result))
        return step.result(result)


def _run(step: Step, scope: Scope, function: t.Callable[[], t.Mapping[str, t.Any]]) -> Result:
    """Returns the result or the failure of a step. Raises Aborted if the run has lost a lease."""
    try:
        if scope.place.renews_all:
            lease.renew_all(step)
        elif scope.renews_lease and not step.on_controller:
            lease.renew(step)
        if scope.place.condition:
            step.when(step.host == scope.place.host(step.run), scope.place.condition)
        result = dict(function())
    except End as end:
        result = end.result
    except (Refused, EtcdError) as cause:
        result = {"failed": True, **failure_result(cause)}
    except Failed as cause:
        result = exception_result(cause)
    step.send_deferred()
    return result
