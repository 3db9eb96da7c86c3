# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A callback plugin that appends each call of the role's steps to the file in QUORUM_ETCD_MODULE_LOG."""

from __future__ import annotations

import json
import os

from ansible.plugins.callback import CallbackBase
from ansible_collections.quorum.etcd.plugins.plugin_utils import _step
from ansible_collections.quorum.etcd.plugins.plugin_utils._target import Target

_original_call = Target.call
_original_call_in_process = _step.call_in_process


def _logged(host, requests, results):
    with open(os.environ["QUORUM_ETCD_MODULE_LOG"], "ab", buffering=0) as log:
        for request, result in zip(requests, results, strict=False):
            log.write(json.dumps({**request, "host": host, "result": result}, default=str).encode() + b"\n")
    return results


def _call(target, requests):
    return _logged(target.variables["inventory_hostname"], requests, _original_call(target, requests))


def _call_in_process(requests, context):
    return _logged("localhost", requests, _original_call_in_process(requests, context))


class CallbackModule(CallbackBase):
    """A callback that wraps the calls. Ansible loads it in its main process, so every worker inherits the wrappers."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "module_log"

    def __init__(self):
        super().__init__()
        Target.call = _call
        _step.call_in_process = _call_in_process
