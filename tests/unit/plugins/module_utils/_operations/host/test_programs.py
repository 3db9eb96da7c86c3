# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The one way in which programs are found, run and ended."""

import os
import select

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host import programs
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.user_command import run_user_command


def test_the_local_directories_follow_a_secure_path(monkeypatch):
    monkeypatch.setenv("PATH", "/sbin:/bin:/usr/sbin:/usr/bin")
    assert programs.search_path().startswith("/sbin:/bin:/usr/sbin:/usr/bin:/usr/local/sbin:/usr/local/bin:")


@pytest.mark.parametrize("path", ["", "/nowhere"])
def test_modules_and_user_commands_find_a_program_outside_of_path(tmp_path, monkeypatch, path):
    (tmp_path / "ctr").write_text("#!/bin/sh\necho found\n")
    (tmp_path / "ctr").chmod(0o755)
    monkeypatch.setenv("PATH", path)
    monkeypatch.setattr(programs, "_DIRECTORIES", (str(tmp_path),))

    assert programs.run_in_task(["ctr"]) == (0, "found\n", "")
    assert run_user_command(["ctr"], 60, "") is None


def test_the_error_of_a_command_that_retries_is_shown_once():
    attempts = [f"ERROR : Attempt {number}/3 failed: connection refused" for number in (1, 2, 3)]
    lines = ["No configuration", *attempts, "Failed to copy: connection refused"]
    error = run_user_command(["sh", "-c", r'printf "%s\n" "$@"; exit 1', "sh", *lines], 60, "")
    assert error.endswith(": No configuration Failed to copy: connection refused")


def test_arguments_are_literal_and_any_output_is_text():
    command = ["sh", "-c", r'echo "$@"; printf "\377" >&2; exit 3', "sh", "$HOME", "~"]
    assert programs.run_program(command) == (3, "$HOME ~\n", "\N{REPLACEMENT CHARACTER}")


def test_missing_program_fails_like_in_a_shell(tmp_path):
    assert programs.run_program([str(tmp_path / "missing")])[:2] == (127, "")


def test_timeout_also_kills_the_children(tmp_path):
    os.mkfifo(tmp_path / "held")
    with open(tmp_path / "held", "rb", opener=lambda path, flags: os.open(path, flags | os.O_NONBLOCK)) as held:
        command = ["sh", "-c", 'sleep 120 > "$0" & wait', held.name]
        assert programs.run_program(command, seconds=0.5)[0] != 0
        # The pipe ends when its writer has exited.
        assert select.select([held], [], [], 60)[0]
