# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A call of role_host behaves as the module does on its own. Each run is a process, as on a host."""

from __future__ import annotations

import json
import os
import socket
import subprocess
import sys
import time

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._module.role_host import MODULES
from ansible_collections.quorum.etcd.plugins.plugin_utils._host_code import with_code

from tests.documentation import ROOT

PACKAGE = "ansible_collections.quorum.etcd.plugins"
SECRET = "s3cr3t-value"
PROGRAM = """
import sys
from ansible.module_utils import basic
basic.has_journal = False
basic.AnsibleModule._log_to_syslog = lambda self, line: print(line, file=sys.stderr)
{prepare}
from {package}.modules.{module} import main
main()
"""
LOGIN = {"root_password": SECRET, "endpoints": f"https://{SECRET}"}


def run(module, arguments, prepare="", **environment):
    """The result and the syslog lines."""
    if module == "role_host":
        arguments = {**with_code(arguments["calls"]), **arguments}
    done = subprocess.run(
        [sys.executable, "-c", PROGRAM.format(package=PACKAGE, module=module, prepare=prepare)],
        input=json.dumps({"ANSIBLE_MODULE_ARGS": arguments}),
        env={**os.environ, "PYTHONPATH": str(ROOT / ".cache" / "collections"), **environment},
        capture_output=True,
        text=True,
        check=False,
    )
    return json.loads(done.stdout), done.stderr


def results_of(*calls, prepare="", **task):
    result, _log = run("role_host", {"calls": calls, **task}, prepare)
    assert not result.get("failed")
    assert abs(result["time"] - time.time()) < 60
    return result["results"]


def write(path, **call):
    return {"module": "etcd_host_files", "args": {"files": [{"path": str(path), "content": "a"}]}, **call}


@pytest.mark.parametrize(
    ("module", "arguments"),
    [
        ("etcd_data_dir_info", {"data_dir": "/missing//data/", "count_keys": "Yes"}),
        ("etcd_data_dir_info", {"data_dir": "/missing", "count_keys": "ture"}),
        ("etcd_gate", {"state": "stoppable"}),
        ("etcd_authentication", LOGIN),
        ("member_binaries", {}),
    ],
)
@pytest.mark.parametrize("environment", [{}, {"QUORUM_ETCD_CONTEXT": "playbook"}], ids=["module", "playbook"])
def test_result_and_log_are_those_of_the_module(module, arguments, environment):
    alone, logged = run(module, arguments, **environment)
    together, log = run("role_host", {"calls": [{"module": module, "args": arguments}]}, **environment)
    for key in ("invocation", "exception", "_ansible_new_secrets"):
        alone.pop(key, None)
    assert together["results"] == [{**alone, "warnings": []}]
    assert log == logged


def test_every_supported_module_validates_its_arguments():
    results = results_of(*({"module": name, "args": {"unknown": 1}, "required": False} for name in MODULES))
    assert [result["failed"] for result in results] == [True] * len(MODULES)
    assert [result["msg"] for result in results if "internal error" in result["msg"]] == []


@pytest.mark.parametrize("more", [{}, {"required": "perhaps"}], ids=["valid", "invalid"])
def test_secrets_are_neither_returned_nor_logged(more):
    result, log = run("role_host", {"calls": [{"module": "etcd_authentication", "args": LOGIN, **more}]})
    result.pop("_ansible_new_secrets", None)
    assert SECRET not in json.dumps(result) + log


def test_only_a_required_failure_stops_the_calls(tmp_path):
    first, second = tmp_path / "first", tmp_path / "second"
    results = results_of({"module": "unknown", "required": False}, write(first), {"module": "etcd_gate"}, write(second))
    assert [result.get("failed", False) for result in results] == [True, False, True]
    assert list(tmp_path.iterdir()) == [first]


@pytest.mark.parametrize("task", [False, True])
def test_a_call_can_override_the_check_mode_of_the_task(tmp_path, task):
    calls = [write(tmp_path / str(mode), check_mode=mode) for mode in (None, True, False)]
    assert all(result["changed"] and result["diff"] for result in results_of(*calls, _ansible_check_mode=task))
    assert {path.name for path in tmp_path.iterdir()} == ({"False"} if task else {"None", "False"})


def test_null_is_omitted_and_warnings_stay_with_their_call(tmp_path):
    numeric = {"module": "etcd_authentication", "args": {**LOGIN, "root_password": 12345}, "required": False}
    defaults = {"module": "etcd_data_dir_info", "args": {"data_dir": str(tmp_path), "count_keys": None, "other": None}}
    warned, quiet = results_of(numeric, defaults)
    assert (len(warned["warnings"]), quiet["warnings"], quiet.get("failed")) == (1, [], None)


def test_an_exception_fails_only_its_call(tmp_path):
    prepare = f"from {PACKAGE}.module_utils._module import etcd_data_dir_info as m; m.describe_data_dir = None"
    broken = {"module": "etcd_data_dir_info", "args": {"data_dir": "/missing"}}
    written, failed = results_of(write(tmp_path / "file"), broken, prepare=prepare)
    assert (written["changed"], failed["failed"]) == (True, True)
    assert "TypeError" in failed["msg"]


def test_only_called_modules_are_imported(tmp_path):
    prepare = "import atexit; atexit.register(lambda: print(*sys.modules, file=sys.stderr))"
    _result, log = run("role_host", {"calls": [write(tmp_path / "file")]}, prepare)
    assert [name for name in MODULES if f"{PACKAGE}.module_utils._module.{name}" in log.split()] == ["etcd_host_files"]


def test_a_port_is_open_only_while_something_listens():
    def is_open(port):
        args = {"host": "127.0.0.1", "port": port, "timeout": 1, "msg": "closed"}
        (result,) = results_of({"module": "open_port", "args": args})
        return not result.get("failed")

    with socket.socket() as server:
        server.bind(("127.0.0.1", 0))
        assert not is_open(server.getsockname()[1])
        server.listen()
        assert is_open(server.getsockname()[1])


def test_code_comes_from_the_archive_which_is_then_deleted(tmp_path):
    module = f"sys.modules['{PACKAGE}.module_utils._operations.host.host_files']"
    prepare = f"import atexit; atexit.register(lambda: print({module}.__file__, file=sys.stderr))"
    _result, log = run("role_host", {"calls": [write(tmp_path / "file")]}, prepare, TMPDIR=str(tmp_path))
    assert log.splitlines()[-1].startswith(str(tmp_path))
    assert list(tmp_path.iterdir()) == [tmp_path / "file"]


def test_code_is_required(tmp_path):
    result, _log = run("role_host", {"calls": [write(tmp_path / "file")], "code": None})
    assert result["failed"]
    assert "code" in result["msg"]
    assert not (tmp_path / "file").exists()
