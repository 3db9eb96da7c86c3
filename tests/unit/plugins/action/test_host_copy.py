# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""host_copy leaves its work to ansible.builtin.copy."""

from types import SimpleNamespace

import pytest
from ansible.plugins.action import copy
from ansible_collections.quorum.etcd.plugins.action import host_copy


@pytest.mark.option("src", "dest", "owner", "group", "mode", "check_mode")
def test_task_is_passed_on_unchanged(monkeypatch):
    options = {"src": __file__, "dest": "/etc/copy", "owner": "etcd", "group": "kv", "mode": "0600"}
    monkeypatch.setattr(copy.ActionModule, "run", lambda action, *_arguments: vars(action._task))
    monkeypatch.setattr(host_copy, "conceal_commands", lambda _connection: None)
    action = object.__new__(host_copy.ActionModule)
    action._task = SimpleNamespace(args=dict(options), check_mode=True)
    action._connection = None
    assert action.run() == {"args": options, "check_mode": True}
