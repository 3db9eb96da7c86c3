# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Waits for a TCP port as a call of role_host. ansible.builtin.wait_for would need a process for each port."""

from __future__ import annotations

import socket
import time

from ansible.module_utils.basic import AnsibleModule

from .calls import Adapter

_PAUSE_SECONDS = 0.5


def main(adapt: Adapter) -> None:
    types = {"host": "str", "port": "int", "timeout": "float", "msg": "str"}
    module = adapt(AnsibleModule)(
        argument_spec={name: {"type": kind, "required": True} for name, kind in types.items()}, supports_check_mode=True
    )
    deadline = time.monotonic() + module.params["timeout"]
    while (left := deadline - time.monotonic()) > 0:
        try:
            socket.create_connection((module.params["host"], module.params["port"]), left).close()
        except OSError:
            time.sleep(_PAUSE_SECONDS)
        else:
            module.exit_json(changed=False)
    module.fail_json(msg=module.params["msg"])
