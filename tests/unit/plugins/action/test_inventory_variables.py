# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""inventory_variables, from its options to the files of an inventory."""

from types import SimpleNamespace

import pytest
import yaml
from ansible.plugins.action import ActionBase
from ansible_collections.quorum.etcd.plugins.action.inventory_variables import ActionModule

from tests.support.trees import read_tree, write_tree

EXISTING = {"group_vars/etcd.yml": b"kept: old\n"}
VARIABLES = {"groups": {"etcd": {"kept": "new", "added": 1}}, "hosts": {"h1": {"name": "n1"}}}


@pytest.fixture
def add(tmp_path, monkeypatch):
    write_tree(tmp_path, EXISTING)
    monkeypatch.setattr(ActionBase, "run", lambda *_arguments: {})

    def run(check_mode=False):
        action = object.__new__(ActionModule)
        action._task = SimpleNamespace(args={"directory": str(tmp_path), **VARIABLES}, check_mode=check_mode)
        return action.run()["changed"]

    return run


@pytest.mark.option("directory", "groups", "hosts")
def test_only_new_variables_are_appended(tmp_path, add):
    assert [add(), add()] == [True, False]
    assert {name: yaml.safe_load(text) for name, text in read_tree(tmp_path).items()} == {
        "group_vars/etcd.yml": {"kept": "old", "added": 1},
        "host_vars/h1.yml": {"name": "n1"},
    }


@pytest.mark.option("check_mode")
def test_check_mode_writes_nothing(tmp_path, add):
    assert (add(check_mode=True), read_tree(tmp_path)) == (True, EXISTING)
