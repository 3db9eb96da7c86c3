# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates the system account of a member."""

from __future__ import annotations

import typing as t

from .atomic import flush
from .host_files import Difference, HostFileProblem
from .system_facts import has_group, has_user

if t.TYPE_CHECKING:
    from .programs import Runner

# useradd and groupadd flush these and their shadow files, but not the directory in which they rename them.
_ACCOUNT_FILES = ("/etc/passwd", "/etc/group")


def ensure_account(run: Runner, user: str, group: str, home: str, check: bool) -> list[Difference]:
    """Creates the group and the user if they are missing, unless `check` is set, and returns the differences.

    An existing user or group is left unchanged, because it may be in use. Raises HostFileProblem.
    """
    commands = {}
    if not has_group(group):
        commands[f"group {group}"] = ["groupadd", "--system", "--", group]
    if not has_user(user):
        details = [f"--gid={group}", f"--home-dir={home}", "--no-create-home", "--shell=/usr/sbin/nologin"]
        commands[f"user {user}"] = ["useradd", "--system", *details, "--", user]
    if not check:
        for name, command in commands.items():
            code, _output, errors = run(command)
            if code:
                raise HostFileProblem(f"cannot create the {name}: {errors.strip()}", "Create it, then retry")
        try:
            flush(*_ACCOUNT_FILES)
        except OSError as error:
            raise HostFileProblem(f"{error.filename}: {error.strerror}", "Check the disk, then retry") from error
    return [Difference(name, "absent", "present") for name in commands]
