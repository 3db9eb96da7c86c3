# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Playbook runs as an operator sees them: a command in a shell, with Ansible's default output."""

from __future__ import annotations

import contextlib
import os
import re
import shlex
from typing import Any

import pytest

from tests.support.ansible_playbook import PlaybookBroken, PlaybookRun
from tests.support.site import Site


class _ShellRun(PlaybookRun):
    def __init__(self, site: Site, command: str) -> None:
        super().__init__([], site.folder, {**site.environment, "ANSIBLE_STDOUT_CALLBACK": "default"})
        self._environment["PATH"] = os.pathsep.join([os.path.dirname(self._command[0]), os.environ["PATH"]])
        self._command = ["sh", "-c", command]


def run_in_shell(site: Site, command: str, succeeds: bool = True) -> str:
    """Returns the output of a command, and appends both to `terminal.log` in the site's folder."""
    run = _ShellRun(site, command)
    with contextlib.nullcontext() if succeeds else pytest.raises(PlaybookBroken):
        list(run)
    output = "".join(run.text)
    with (site.folder / "terminal.log").open("a") as log:
        log.write(f"$ {command}\n{output}\n")
    return output


def play_in_shell(site: Site, playbook: str, *options: str, **variables: Any) -> str:
    return run_in_shell(site, shlex.join(["ansible-playbook", *site.arguments(playbook, *options, **variables)]))


def undo_commands(output: str, target: str = "restore_until") -> list[str]:
    """Returns the printed restore commands that set the variable `target`, in order, without those that only list."""
    printed = re.findall(rf"^ +(ansible-playbook .*{target}.*restore_keys.*)$", output, re.MULTILINE)
    commands = [command for command in printed if "--check" not in command]
    assert commands, output
    return commands
