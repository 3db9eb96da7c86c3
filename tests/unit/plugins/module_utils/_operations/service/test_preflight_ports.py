# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The bind check tells the member's own listener from another process's."""

from __future__ import annotations

import os
import socket

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.service.preflight import PreflightFailed
from ansible_collections.quorum.etcd.plugins.module_utils._operations.service.preflight_ports import check_ports


@pytest.fixture
def listeners():
    sockets = [socket.create_server(("127.0.0.1", 0))]
    yield sockets
    sockets[-1].close()


def settings(listeners):
    url = f"http://127.0.0.1:{listeners[-1].getsockname()[1]}"
    return {"ETCD_LISTEN_CLIENT_URLS": url, "ETCD_LISTEN_PEER_URLS": "http://127.0.0.1:0"}


def test_only_the_service_may_hold_its_address(listeners):
    check_ports(settings(listeners), os.getpid)
    with pytest.raises(PreflightFailed):
        check_ports(settings(listeners), lambda: 0)


def test_a_service_that_restarts_during_every_query_of_its_pid_is_accepted(listeners):
    def restart():
        address = listeners[-1].getsockname()
        listeners[-1].close()
        listeners.append(socket.create_server(address))
        return 0

    check_ports(settings(listeners), restart)
    assert len(listeners) > 1
