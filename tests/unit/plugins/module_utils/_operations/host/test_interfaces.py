# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The interfaces of this machine, as the kernel reports them."""

from __future__ import annotations

from ansible_collections.quorum.etcd.plugins.module_utils._core.config.host_network import HostNetwork
from ansible_collections.quorum.etcd.plugins.module_utils._operations.host.interfaces import describe_interfaces


def test_the_loopback_interface_is_found():
    found = describe_interfaces()
    assert {"address": "127.0.0.1/8", "interface": "lo", "label": "lo", "secondary": False} in found["addresses"]
    assert not HostNetwork(found).lacks("127.0.0.2")
    assert HostNetwork(found).lacks("224.0.0.1")
