# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Probes of the other members' peer ports."""

import socket
import threading

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._operations.evidence import ports


@pytest.mark.parametrize("exits", [True, False])
def test_a_peer_that_exits_during_the_handshake_has_no_tls_error(exits):
    def close_connection():
        with listener.accept()[0]:
            if exits:
                listener.close()

    with socket.create_server(("127.0.0.1", 0)) as listener:
        url = f"https://127.0.0.1:{listener.getsockname()[1]}"
        threading.Thread(target=close_connection, daemon=True).start()
        (port,) = ports.probe_peers([url], {"certificate": "", "key": "", "ca_cert": ""}, 10)
    assert (bool(port["tls_error"]), port["unreachable"]) == (not exits, "")
