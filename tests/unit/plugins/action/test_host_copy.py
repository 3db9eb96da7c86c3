# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""host_copy leaves its work to ansible.builtin.copy, unless it need not compare the files."""

import functools
import os
from types import SimpleNamespace

import pytest
from ansible.plugins.action import copy
from ansible_collections.quorum.etcd.plugins.action import host_copy

from tests.unit.plugins.module_utils._module.host_tasks import OWNER, fake_action, mode_of, run_task, staging_in


@pytest.mark.option("src", "dest", "owner", "group", "mode", "check_mode")
def test_task_is_passed_on_unchanged(monkeypatch):
    options = {"src": __file__, "dest": "/etc/copy", "owner": "etcd", "group": "kv", "mode": "0600"}
    monkeypatch.setattr(copy.ActionModule, "run", lambda action, *_arguments: vars(action._task))
    monkeypatch.setattr(host_copy, "conceal_commands", lambda _connection: None)
    action = object.__new__(host_copy.ActionModule)
    action._task = SimpleNamespace(args=dict(options), check_mode=True)
    action._connection = None
    assert action.run() == {"args": options, "check_mode": True}


def replacing(tmp_path, check_mode=False, **options):
    """Returns the action without a comparison."""
    (tmp_path / "source").write_text("new")
    given = {"src": tmp_path / "source", "dest": tmp_path / "copy", "compare": False, **OWNER, **options}
    run_module = functools.partial(run_task, "host_copy")
    action = fake_action(host_copy.ActionModule, run_module, given, check_mode, staging_in(tmp_path).parent)
    action._connection.exec_command = None
    return action


@pytest.fixture
def usual_umask():
    before = os.umask(0o022)
    yield
    os.umask(before)


@pytest.mark.option("compare")
@pytest.mark.usefixtures("usual_umask")
@pytest.mark.parametrize(("mode", "expected"), [(None, 0o600), ("0640", 0o640)])
def test_without_a_comparison_the_upload_is_moved_into_place(tmp_path, mode, expected):
    assert replacing(tmp_path, mode=mode).run()["changed"]
    assert ((tmp_path / "copy").read_text(), mode_of(tmp_path / "copy")) == ("new", expected)
    assert sorted(os.listdir(tmp_path)) == ["copy", "source"]


def test_a_missing_source_fails_and_leaves_nothing(tmp_path):
    assert replacing(tmp_path, src=tmp_path / "missing").run()["failed"]
    assert os.listdir(tmp_path) == ["source"]


def test_check_mode_is_left_to_copy(tmp_path, monkeypatch):
    monkeypatch.setattr(copy.ActionModule, "run", lambda action, *_arguments: action._task.args)
    assert set(replacing(tmp_path, check_mode=True).run()) == {"src", "dest", "owner", "group"}
