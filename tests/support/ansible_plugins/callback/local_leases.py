# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives each host its own lease directory, for hosts that are this machine. See tests/support/step_parts.py."""

import os

from ansible.plugins.callback import CallbackBase
from ansible_collections.quorum.etcd.plugins.plugin_utils._target import Target


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "local_leases"

    def __init__(self):
        super().__init__()
        call = Target.call

        def call_with_directory(target, requests):
            directory = os.path.join(os.environ["QUORUM_ETCD_TEST_LEASES"], target.variables["inventory_hostname"])
            for request in requests:
                if request["name"].startswith("host_lease."):
                    request["args"] = {**request["args"], "directory": directory}
            return call(target, requests)

        Target.call = call_with_directory
