# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the user's command that copies a backup off-site."""

from __future__ import annotations

import os
import re
import typing as t

from ..._core.backup.backups import offsite_seconds
from ..._core.options.offsite_command import problem_of
from ..._core.refusals.advice import PLAYBOOK, Advice, wording
from ..host.user_command import run_user_command


def copy_offsite(command: t.Sequence[str], path: str, timeout: float, context: str = PLAYBOOK) -> str | None:
    """Runs the user's off-site command, if any, with `{path}` and `{name}` filled in for this file. Raises OSError.

    Returns why the command failed, or None. The text omits the arguments, which may contain secrets.
    """
    if not command:
        return None
    # The settings of a timer may be from an earlier release.
    problem = problem_of(command)
    if problem:
        return f"The command was not run. {problem}"
    placeholders = {"path": path, "name": os.path.basename(path)}
    arguments = [re.sub(r"\{(path|name)\}", lambda match: placeholders[match[1]], word) for word in command]
    seconds = offsite_seconds(os.path.getsize(path), timeout)
    option = wording(Advice("offsite_timeout", "etcd_cluster_backup_offsite_timeout"), context)
    return run_user_command(arguments, seconds, f"Check the destination, or raise {option}")
