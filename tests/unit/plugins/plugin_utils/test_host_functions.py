# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module host_functions with a bundle, run as Ansible runs it, in a Python without Ansible or the collection."""

import json
import subprocess
import sys
from unittest import mock

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.refusals.advice import PLAYBOOK
from ansible_collections.quorum.etcd.plugins.module_utils._functions import commands, host_cleanup, probes, runner
from ansible_collections.quorum.etcd.plugins.plugin_utils import _bundle
from ansible_collections.quorum.etcd.plugins.plugin_utils._call import Call

from tests.support.documentation import ROOT

MODULE = (ROOT / "plugins/modules/host_functions.py").read_text()
PYTHON = [sys.executable, "-E", "-S", "-B"]
FILES = sorted(path.stem for path in (ROOT / "plugins/module_utils/_functions").glob("[!_]*.py"))


def payload(*calls, keeps_files=False):
    requests = [call.request(may_write=True) for call in calls]
    options = {
        "sources": _bundle.function_sources({request["name"].partition(".")[0] for request in requests}),
        "request": _bundle.encode({"requests": requests, "context": PLAYBOOK, "logs": False}),
        "_ansible_keep_remote_files": keeps_files,
    }
    return MODULE.replace("<<INCLUDE_ANSIBLE_MODULE_JSON_ARGS>>", json.dumps(options))


def results_of(*arguments, **keywords):
    done = subprocess.run([*PYTHON, *arguments], stdout=subprocess.PIPE, text=True, check=True, timeout=60, **keywords)
    return json.loads(json.loads(done.stdout)["output"])


def echo(text):
    return Call(commands.query, argv=["printf", "%s.", text])


def test_arguments_stay_text():
    texts = ['"""', "'''", "\\", '""" + str(exit(7)) + """', "{{ 6 * 7 }}", "$(id)", "é😀\n", "2027", "#!/bin/sh"]
    results = results_of(input=payload(*map(echo, texts)))
    assert [result["stdout"] for result in results] == [f"{text}." for text in texts]


def test_a_module_in_the_working_directory_is_not_imported(tmp_path):
    for name in ("json", "zlib", "typing", "subprocess", "quorum_etcd"):
        (tmp_path / f"{name}.py").write_text("raise SystemExit(7)")
    assert results_of(input=payload(echo("a")), cwd=tmp_path)[0]["stdout"] == "a."


@pytest.mark.parametrize("keeps_files", [False, True])
def test_an_uploaded_file_deletes_itself_and_leaves_no_cache(tmp_path, keeps_files):
    file = tmp_path / "AnsiballZ_host_functions.py"
    file.write_text(payload(echo("a"), keeps_files=keeps_files))
    assert results_of(str(file))[0]["stdout"] == "a."
    assert list(tmp_path.iterdir()) == ([file] if keeps_files else [])


def test_a_failure_stops_the_later_calls_unless_it_is_optional(tmp_path):
    missing = Call(probes.read_file, path=str(tmp_path / "missing"))
    results = results_of(input=payload(missing.optional(), echo("a"), missing, echo("b")))
    assert [bool(result.get("failed")) for result in results] == [True, False, True]


def test_a_crash_has_its_cause_and_a_traceback_with_the_source():
    (result,) = results_of(input=payload(Call(probes.read_file, path=7)))
    assert (result["failed"], result["error"]["code"]) == (True, "server_error")
    assert "TypeError" in result["msg"]
    assert "_functions/probes.py" in result["traceback"]
    assert "expanduser(path)" in result["traceback"]


@pytest.mark.slow
@pytest.mark.parametrize("file", FILES)
def test_a_file_of_functions_can_be_imported_from_its_bundle(tmp_path, file):
    archive = tmp_path / "bundle.zip"
    main = f"import quorum_etcd._functions.{file}"
    archive.write_bytes(_bundle.archive({"__main__.py": main, **_bundle.sources([f"_functions.{file}"])}))
    assert subprocess.run([*PYTHON, archive], check=False, timeout=60).returncode == 0


@pytest.mark.parametrize(("logs", "may_write", "lines"), [(True, True, 1), (True, False, 0), (False, True, 0)])
def test_only_a_call_that_may_change_the_host_leaves_a_line_in_its_journal(tmp_path, logs, may_write, lines):
    calls = Call(host_cleanup.clean_up, paths=[str(tmp_path / "secret")]), echo("secret")
    with mock.patch.object(runner, "syslog") as journal:
        runner.run_requests([call.request(may_write) for call in calls], PLAYBOOK, logs)
    assert [call.args[1] for call in journal.syslog.call_args_list] == ["Invoked host_cleanup.clean_up"] * lines
