# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the SSH connection prints and logs at -vvvv while an action of the collection uses it."""

from __future__ import annotations

import importlib
import json
import pkgutil
import sys
from types import SimpleNamespace

import pytest
from ansible.errors import AnsibleConnectionFailure
from ansible.playbook.play_context import PlayContext
from ansible.plugins.action import ActionBase
from ansible.plugins.loader import connection_loader
from ansible.utils.display import Display
from ansible_collections.quorum.etcd.plugins import action
from ansible_collections.quorum.etcd.plugins.plugin_utils import _secrecy
from ansible_collections.quorum.etcd.plugins.plugin_utils._action import Action
from ansible_collections.quorum.etcd.plugins.plugin_utils._target import Target

SECRET = "planted-secret"
RESULT = json.dumps({"content": SECRET})
URL = f"https://user:{SECRET}@mirror.example/etcd"
COMMAND = f"TOKEN={SECRET} python3"


@pytest.fixture(params=[(4, 4), (0, 4)], ids=["screen", "log only"])
def shown(request, monkeypatch):
    """The verbose messages for the screen and the log."""
    messages, display = [], Display()
    monkeypatch.setattr(display, "verbosity", request.param[0])
    monkeypatch.setattr(display, "log_verbosity", request.param[1])
    for method in ("_verbose_display", "_verbose_log"):
        monkeypatch.setattr(display, method, lambda message, **_options: messages.append(message))
    return messages


@pytest.fixture
def ssh(tmp_path):
    """Returns an SSH connection whose client is a shell script."""

    def connect(script=f"echo '{RESULT}'"):
        program = tmp_path / "ssh"
        program.write_text(f"#!/bin/sh\n{script}\n")
        program.chmod(0o700)
        connection = connection_loader.get("ssh", PlayContext())
        connection.set_options(direct={"host": "n1", "ssh_executable": str(program), "ssh_args": ""})
        return connection

    return connect


def execute(connection):
    return connection.exec_command(COMMAND, sudoable=False)


def has_secret(messages):
    return any(SECRET in message for message in messages)


def test_the_command_and_its_output_are_returned_but_not_shown(ssh, shown):
    execute(ssh())
    assert has_secret(shown)
    shown.clear()
    connection = ssh()
    _secrecy.conceal_commands(connection)
    assert execute(connection) == (0, f"{RESULT}\n".encode(), b"")
    assert shown
    assert not has_secret(shown)


def test_a_connection_can_be_reused_for_any_number_of_loop_items(ssh, shown):
    connection = ssh()
    for _item in range(sys.getrecursionlimit()):
        _secrecy.conceal_commands(connection)
    assert execute(connection)[0] == 0
    assert not has_secret(shown)


@pytest.mark.usefixtures("shown")
def test_an_unreachable_host_keeps_its_cause_and_the_verbosity_returns(ssh):
    before = Display().verbosity, Display().log_verbosity
    connection = ssh("echo 'Permission denied (publickey).' >&2; exit 255")
    _secrecy.conceal_commands(connection)
    with pytest.raises(AnsibleConnectionFailure, match="publickey"):
        execute(connection)
    assert (Display().verbosity, Display().log_verbosity) == before


class Printing(Action):
    def execute(self, task_vars):
        execute(self._connection)
        return task_vars["result"]


def run_action(connection, result):
    task = SimpleNamespace(async_val=0, check_mode=False, args={}, ignore_errors=False, no_log=False)
    return Printing(task, connection, PlayContext(), None, None, None).run(task_vars={"result": result})


def actions_with_a_connection():
    names = (f"{action.__name__}.{file.name}" for file in pkgutil.iter_modules(action.__path__))
    classes = (importlib.import_module(name).ActionModule for name in names)
    return [one for one in classes if getattr(one, "_requires_connection", True)]


class Started(Exception):
    pass


@pytest.mark.parametrize("plugin", actions_with_a_connection(), ids=lambda one: one.__module__.rpartition(".")[2])
def test_every_action_conceals_its_connection_before_the_first_command(plugin, ssh, shown, monkeypatch):
    def run(self, *_arguments):
        execute(self._connection)
        raise Started

    monkeypatch.setattr(ActionBase, "run", run)
    with pytest.raises(Started):
        plugin(SimpleNamespace(args={}), ssh(), PlayContext(), None, None, None).run(task_vars={})
    assert shown
    assert not has_secret(shown)


@pytest.mark.parametrize(
    ("result", "is_hidden"),
    [
        ({"desired": {}, "skipped": True}, True),
        ({"archives": [{"mirror": URL}]}, True),
        ({"diff": {"after": f"HTTPS_PROXY={URL}"}}, True),
        ({"endpoints": ["https://n1:2379", "https://n2:2379"], "holder": "ann@laptop"}, False),
        ({"desired": {}, "failed": True}, False),
    ],
)
def test_the_options_and_urls_with_credentials_are_registered_but_not_shown(ssh, result, is_hidden):
    assert run_action(ssh(), result) == {**result, **({"_ansible_no_log": True} if is_hidden else {})}


def test_the_options_of_a_host_outside_the_limit_are_shown_without_credentials():
    options = {"desired": {}, "mirror": URL, "archive": "", "backup_host_offsite_command": ["upload", SECRET]}
    assert _secrecy.without_credentials(options) == {
        **options,
        "mirror": "https://mirror.example/etcd",
        "backup_host_offsite_command": [],
    }


def test_the_warnings_of_a_hidden_result_are_shown(ssh, monkeypatch):
    warnings = []
    monkeypatch.setattr(Display(), "warning", warnings.append)
    run_action(ssh(), {"desired": {}, "warnings": ["careful"]})
    assert warnings == ["careful"]


def test_a_target_conceals_its_connection_and_a_result_that_was_cut_off(ssh, shown, monkeypatch):
    def run(target, *_arguments):
        _code, stdout, stderr = execute(target.connection)
        return {"failed": True, "msg": "unparsed", "module_stdout": stdout.decode(), "module_stderr": stderr.decode()}

    monkeypatch.setattr(Target, "_run", run)
    connection = ssh(f"echo banner; echo '{RESULT[:-2]}'; echo Killed >&2")
    result = Target(None, connection, None, None, {}).run("ansible.legacy.slurp", {}, check_mode=True)
    assert not has_secret([*shown, json.dumps(result)])
    assert result["module_stdout"].startswith("banner\n")
    assert (result["failed"], result["msg"], result["module_stderr"]) == (True, "unparsed", "Killed\n")


def test_a_failure_names_a_url_without_its_credentials():
    assert _secrecy.redacted_failure({"failed": True, "msg": URL})["msg"] == "https://mirror.example/etcd"
