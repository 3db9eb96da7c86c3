# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this plugin util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Backups to the controller."""

from __future__ import annotations

from .._action import Result
from .._scope import QUERY_HOST, writes
from .._step import End, Step, tolerated


@writes(QUERY_HOST)
def take(step: Step) -> Result:
    options, backup = step.run.options, step.run.desired["backup"]
    args = {
        "dest": options["backup_dir"],
        "keep": backup["keep"],
        "keep_days": backup["keep_days"] or None,
        "src": backup["src"] or None,
        "rehearse_with": step.run.of(step.host).desired["backup"]["rehearse_with"] or None,
        "stall_timeout": options["stall_timeout"],
        "max_size": options["restore_max_size"],
        "skip_hash_check": options["restore_skip_hash_check"],
        "offsite_command": options["backup_offsite_command"],
        "offsite_timeout": options["backup_offsite_timeout"],
    }
    result = step.call(step.etcd("etcd_backup", **args)._replace(required=False))
    # A restore continues once the old data is saved. `check` reports a failed rehearsal or off-site copy.
    if result.get("failed") and not (step.run.desired["restores"] and "snapshot" in result):
        raise End(result)
    return tolerated(result)
