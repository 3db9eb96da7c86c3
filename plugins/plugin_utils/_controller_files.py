# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Access to the inventory and the controller's files, for the validation of the role's variables."""

from __future__ import annotations

import contextlib
import os
import typing as t
from pathlib import Path

from ansible.errors import AnsibleError

from ..module_utils._core.options.controller import Controller
from ..module_utils._core.options.play_hosts import play_hosts_of

# Ansible's search for a file, which takes a directory name such as "files" and a path.
Search = t.Callable[[str, str], str]


def describe_controller(
    task_vars: t.Mapping[str, t.Any], may_be_absent: list[str], search: Search, derive: t.Callable[[str], t.Any]
) -> Controller:
    """Returns a task's view of the inventory, the play and the controller's files.

    The hosts in `may_be_absent` count as part of the run even if the play lacks them. `derive` evaluates an internal
    variable of the role.
    """
    return Controller(
        host=task_vars["inventory_hostname"],
        groups=task_vars["groups"],
        hosts_in_run=[*task_vars["ansible_play_batch"], *may_be_absent],
        find_file=lambda path: _find_file(path, search),
        absolute_path=_absolute_path,
        inventory_dirs=lambda: derive("inventory_dirs"),
        former_ca_dirs=lambda: [path for path in derive("former_ca_dirs") if os.path.exists(path)],
        play=play_hosts_of(task_vars),
    )


def _find_file(path: str, search: Search) -> str:
    """Returns a file's absolute path, or "". Searches where the copy module does, then in the working directory."""
    if not path:
        return ""
    with contextlib.suppress(AnsibleError):
        path = search("files", path)
    path = _absolute_path(path)
    return path if os.path.isfile(path) else ""


def _absolute_path(path: str) -> str:
    return str(Path(os.path.expanduser(path)).absolute())
