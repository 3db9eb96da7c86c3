# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests whether etcd's user can start the off-site command and read its configuration, even before that user exists."""

from __future__ import annotations

import grp
import os
import pwd
import shutil
import subprocess
import typing as t

from ..._formats.bounded import open_file
from ..host.programs import search_path
from ..host.system_facts import has_group, has_user

# The ID of nobody, who has the same access as a user or a group that is yet to be created.
_NOBODY = 65534
_SECONDS = 60


def offsite_problem(files: t.Sequence[str], user: str, group: str, config_dir: str) -> str:
    """Returns why the user cannot run the first of these files, or read the others; empty if it can. Raises OSError.

    The mode of `config_dir` does not matter, because the role sets it.
    """
    name, *configurations = files
    program = shutil.which(name, path=search_path())
    if program is None:
        return f"{name} is not installed"
    if not _is_permitted("-x", program, user, group):
        return f"the user {user} may not run {program}"
    for path in configurations:
        if not os.path.exists(path):
            return f"{path} does not exist"
        if os.path.dirname(path) == config_dir and not os.path.islink(path) and os.access(path, os.R_OK):
            with open_file(path) as file:
                is_readable = _is_permitted("-r", "/dev/stdin", user, group, file)
        else:
            is_readable = _is_permitted("-r", path, user, group)
        if not is_readable:
            return f"the user {user} may not read {path}"
    return ""


def _is_permitted(access: str, path: str, user: str, group: str, stdin: t.IO[bytes] | None = None) -> bool:
    """Returns the result of `test` for the user, which includes any ACL. Only root can test for another user."""
    uid = pwd.getpwnam(user).pw_uid if has_user(user) else _NOBODY
    gid = grp.getgrnam(group).gr_gid if has_group(group) else _NOBODY
    groups = os.getgrouplist(user, gid)

    def switch_user() -> None:
        if os.geteuid() == 0:
            os.setgroups(groups)
            os.setgid(gid)
            os.setuid(uid)

    command = ["test", access, path]
    environment = {"PATH": search_path()}
    done = subprocess.run(command, env=environment, stdin=stdin, preexec_fn=switch_user, timeout=_SECONDS, check=False)
    return done.returncode == 0
