# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this plugin util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Identifies the run of a task as the holder of a lease."""

from __future__ import annotations

import os
import typing as t

from ansible import constants, context

from ..module_utils._core.deploy.run_lease import Holder
from ..module_utils._operations.lease.controller import current_run


def this_run(task: t.Any) -> Holder:
    playbook = ", ".join(map(str, context.CLIARGS.get("args") or ())) or "a playbook"
    # The parent of a worker is the process that runs the playbook, from the first play to the last.
    return current_run(os.getppid(), playbook, str(task.get_play().get_name()), str(constants.DEFAULT_LOCAL_TMP))
