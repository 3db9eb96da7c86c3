# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A relay carries connections over the input and output of one command, here a local Python."""

from __future__ import annotations

import os
import socket
import socketserver
import sys
import threading
from contextlib import closing, suppress

import pytest

from etcd_testbed.docker.engine import EngineFailed
from etcd_testbed.docker.relay import Relay
from etcd_testbed.ports import PORTS

SECONDS = 60


class Echo(socketserver.BaseRequestHandler):
    def handle(self):
        with suppress(OSError):
            while (data := self.request.recv(65536)) not in (b"", b"quit"):
                self.request.sendall(data)


@pytest.fixture
def echo_port():
    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), Echo) as server:
        server.daemon_threads = True
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        yield server.server_address[1]
        server.shutdown()


def connect(relay, port):
    return socket.create_connection(("127.0.0.1", relay.ports[port]), SECONDS)


def test_a_stalled_connection_delays_no_other_and_loses_nothing(echo_port):
    data = os.urandom(20_000_000)
    with closing(Relay([sys.executable], [echo_port])) as relay, connect(relay, echo_port) as stalled:
        stalled.sendall(data)
        with connect(relay, echo_port) as other:
            other.sendall(b"x")
            assert other.recv(1) == b"x"
        with stalled.makefile("rb") as received:
            assert received.read(len(data)) == data


def test_a_connection_closes_if_the_server_closes_it_or_nothing_listens(echo_port):
    unused_port = PORTS.take()
    with closing(Relay([sys.executable], [echo_port, unused_port])) as relay:
        with connect(relay, unused_port) as refused:
            assert refused.recv(1) == b""
        with connect(relay, echo_port) as ended:
            ended.sendall(b"quit")
            assert ended.recv(1) == b""


def test_closing_ends_the_connections_and_releases_the_ports(echo_port):
    relay = Relay([sys.executable], [echo_port])
    with connect(relay, echo_port) as connection:
        connection.sendall(b"x")
        assert connection.recv(1) == b"x"
        relay.close()
        assert connection.recv(1) == b""
    with pytest.raises(ConnectionRefusedError):
        connect(relay, echo_port)


def test_a_command_that_fails_is_reported_with_its_error():
    with pytest.raises(EngineFailed, match="no such container"):
        Relay(["sh", "-c", "echo no such container >&2"], [1])
