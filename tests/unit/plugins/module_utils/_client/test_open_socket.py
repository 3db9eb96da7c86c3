# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Distinguishes the causes of a TLS connection that the server closes without an alert."""

import contextlib
import socket
import ssl
import threading
import time

import pytest
import trustme
from ansible_collections.quorum.etcd.plugins.module_utils._client import errors, rpcs
from ansible_collections.quorum.etcd.plugins.module_utils._client.endpoint import Connection
from ansible_collections.quorum.etcd.plugins.module_utils._client.gateway.transport_gateway import GatewayTransport
from ansible_collections.quorum.etcd.plugins.module_utils._client.grpc.transport_http2 import Http2Transport
from ansible_collections.quorum.etcd.plugins.module_utils._client.net.addresses import parse_endpoint
from ansible_collections.quorum.etcd.plugins.module_utils._client.transport_auto import AutoTransport

pytestmark = pytest.mark.parametrize("transport", [GatewayTransport, Http2Transport, AutoTransport])


def close_at_once(_sock):
    return


def close_after_request(sock):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    trustme.CA().issue_cert("127.0.0.1").configure_cert(context)
    with context.wrap_socket(sock, server_side=True) as secured:
        secured.recv(1)


def stay_silent(sock):
    while sock.recv(4096):
        continue


def serve(listener, handlers):
    """Gives each connection to the next handler, and stops listening before the last one runs."""
    for number, handler in enumerate(handlers, start=1):
        with contextlib.suppress(OSError), listener.accept()[0] as sock:
            if number == len(handlers):
                listener.close()
            handler(sock)


def failure_of(transport, handlers):
    with socket.create_server(("127.0.0.1", 0)) as listener:
        listener.settimeout(10)
        address = parse_endpoint(f"https://127.0.0.1:{listener.getsockname()[1]}")
        threading.Thread(target=serve, args=(listener, handlers), daemon=True).start()
        with pytest.raises(errors.EtcdError) as caught:
            transport(address, Connection(validate_certs=False)).unary(rpcs.STATUS, {}, time.monotonic() + 10, None)
    return caught.value.code, caught.value.sent


def test_a_server_that_exits_during_the_handshake_is_down(transport):
    assert failure_of(transport, [close_at_once]) == (errors.CONNECTION_REFUSED, False)


def test_a_server_that_exits_after_the_request_may_have_applied_it(transport):
    assert failure_of(transport, [close_after_request]) == (errors.CONNECTION_REFUSED, True)


def test_a_proxy_without_a_backend_is_down(transport):
    assert failure_of(transport, [close_at_once] * 3) == (errors.CONNECTION_REFUSED, False)


def test_a_server_that_still_performs_handshakes_has_rejected_the_client(transport):
    assert failure_of(transport, [close_after_request] * 2) == (errors.TLS_ERROR, True)


@pytest.mark.slow
def test_a_slow_server_is_not_down(transport):
    assert failure_of(transport, [close_after_request, stay_silent]) == (errors.TLS_ERROR, True)
