# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""commands, with real programs."""

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._functions import commands

from tests.integration.modules.driver import call_function
from tests.unit.plugins.module_utils._module.host_tasks import in_both_modes


@in_both_modes
def test_query_passes_its_arguments_without_a_shell(check_mode):
    result = call_function(commands.query, check_mode, argv=["echo", " $HOME", "~", "*", "a; b "])
    assert result.json == {"changed": False, "rc": 0, "stdout": " $HOME ~ * a; b ", "stderr": ""}


def test_command_has_the_environment_but_no_translation(monkeypatch):
    monkeypatch.setenv("LC_ALL", "de_DE.UTF-8")
    monkeypatch.setenv("OF_THE_PLAY", "kept")
    assert call_function(commands.query, argv=["printenv", "LC_ALL", "OF_THE_PLAY"])["stdout"] == "C\nkept"


def test_output_need_not_be_utf_8():
    assert call_function(commands.query, argv=["printf", r"\377text"])["stdout"].endswith("text")


@pytest.mark.parametrize("function", [commands.query, commands.run])
def test_exit_code_is_a_failure_that_keeps_the_output(function):
    result = call_function(function, argv=["sh", "-c", "echo out; echo cause >&2; exit 3"])
    assert (result.ok, result["rc"], result["stdout"], result["stderr"]) == (False, 3, "out", "cause")
    assert "exited with 3" in result.message


def test_missing_program_fails_with_an_exit_code(tmp_path):
    result = call_function(commands.query, argv=[tmp_path / "missing"])
    assert (result.ok, bool(result["rc"]), f"Cannot run {tmp_path}/missing" in result.message) == (False, True, True)


@in_both_modes
@pytest.mark.parametrize(("options", "changed"), [({}, True), ({"changes": False}, False)])
def test_command_runs_unless_in_check_mode(tmp_path, check_mode, options, changed):
    result = call_function(commands.run, check_mode, argv=["touch", tmp_path / "file"], **options)
    assert (result.changed, result["rc"], (tmp_path / "file").exists()) == (changed, 0, not check_mode)
