# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A step that only asks what a module would do does not cause that module's warnings."""

from unittest import mock

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._module.run import run_module
from ansible_collections.quorum.etcd.plugins.plugin_utils._scope import EACH_HOST, reads
from ansible_collections.quorum.etcd.plugins.plugin_utils._step import Call, Step

from tests.unit.plugins.module_utils._core.role.runs import Run


@pytest.mark.parametrize(("methods", "warnings"), [(["call"], 1), (["probe"], 0), (["probe", "call"], 1)])
def test_the_module_itself_withholds_its_warnings(methods, warnings):
    module = mock.Mock(params={})
    action = mock.MagicMock()
    action._task.environment = []

    def run_on_host(*_arguments):
        environment = {name: value for part in action._task.environment for name, value in part.items()}
        with mock.patch.dict("os.environ", environment):
            run_module(module, lambda: {"warnings": ["The change would leave two members."]})
        return {}

    action.target.return_value.run = run_on_host
    step = Step(action, Run().context()._variables, reads(EACH_HOST))
    for method in methods:
        getattr(step, method)(Call("etcd_cluster_plan", {}))
    assert module.warn.call_count == warnings
