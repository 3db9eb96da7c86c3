# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A callback plugin that appends each module call of the role's steps to the file in QUORUM_ETCD_MODULE_LOG."""

from __future__ import annotations

import json
import os

from ansible.plugins.callback import CallbackBase
from ansible_collections.quorum.etcd.plugins.plugin_utils._target import Target

_original_run = Target.run


def _run_and_log(target, name, args, check_mode, module_only=False):
    result = _original_run(target, name, args, check_mode, module_only)
    call = {"module": name, "host": target.variables["inventory_hostname"], "args": args, "check_mode": check_mode}
    with open(os.environ["QUORUM_ETCD_MODULE_LOG"], "ab", buffering=0) as log:
        log.write(json.dumps({**call, "result": result}, default=str).encode() + b"\n")
    return result


class CallbackModule(CallbackBase):
    """A callback that wraps Target.run. Ansible loads it in its main process, so every worker inherits the wrapper."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "module_log"

    def __init__(self):
        super().__init__()
        Target.run = _run_and_log
